"""The scripts that check the manual's snippets, build its site and select its files for packages."""

import runpy
from pathlib import Path

import pytest

SCRIPTS = Path(__file__).parents[2] / "scripts" / "manual"
snippets = runpy.run_path(str(SCRIPTS / "check_snippets.py"))
site = runpy.run_path(str(SCRIPTS / "build_manual.py"))
packaged = runpy.run_path(str(SCRIPTS.parents[1] / "packaging/linked_files.py"))


def write(path: Path, text: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def example(command: str, marker: str = "output", shown: str = "old") -> str:
    return f"```sh\n{command}\n```\n\n<!-- {marker} -->\n```text\n{shown}\n```\n"


def test_stale_output_fails_until_it_is_rewritten(tmp_path: Path) -> None:
    first, second = ("n=3; echo new >&2", "output"), ("seq $n", "output: tail -n 1")
    page = write(tmp_path / "a.md", example(*first) + example(*second))
    with pytest.raises(snippets["PageError"], match=r"-old\n\+new"):
        snippets["check"](page, {}, rewrite=False)
    snippets["check"](page, {}, rewrite=True)
    assert page.read_text() == example(*first, "new") + example(*second, "3")
    assert snippets["check"](page, {}, rewrite=False) == 2


def test_varying_output_and_figures_are_rewritten_but_not_compared(tmp_path: Path) -> None:
    page = write(tmp_path / "a.md", example("seq 1 | tee x", "varies") + "<!-- figure: x -->\n![x](figures/x.svg)\n")
    snippets["check"](page, {}, rewrite=False)
    assert list(tmp_path.iterdir()) == [page]
    snippets["check"](page, {}, rewrite=True)
    assert "old" not in page.read_text()
    assert (tmp_path / "figures/x.svg").read_text() == "1\n"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("prose\n", "no sh block"),
        (example("false"), "failed: false\nexit code 1"),
        (example("echo a", "varies: grep b"), "selects nothing"),
        (example("echo a") + "<!-- output -->\nprose\n", "without its text block"),
        (example("echo a") + "<!-- figure: x -->\n![x](x.svg)\n", "did not write x"),
        ("<!-- output -->\n```text\n```\n" + example("echo a"), "before the first"),
    ],
)
def test_a_broken_page_is_not_rewritten(tmp_path: Path, text: str, message: str) -> None:
    page = write(tmp_path / "a.md", text)
    with pytest.raises(snippets["PageError"], match=message):
        snippets["check"](page, {}, rewrite=True)
    assert page.read_text() == text


def test_pages_get_the_commands_but_no_checkout(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("eraft", "python"):
        write(tmp_path / "an env/bin" / name, f'#!/bin/sh\necho {name} "$@"\n').chmod(0o755)
    monkeypatch.setenv("VENV", str(tmp_path / "an env"))
    monkeypatch.setenv("ERAFT", str(tmp_path / "an env/bin/eraft"))
    shown = "eraft a\npython b\npython -P -m eraft_analysis c"
    plain = write(tmp_path / "a.md", example("ls; eraft a; python b; eraft-analysis c", shown=shown))
    assert snippets["main"]([str(plain)]) == 0
    assert snippets["main"]([str(plain), "--installed", str(tmp_path)]) == 2


def test_packages_have_the_tracked_files_that_pages_link_to(tmp_path: Path) -> None:
    write(tmp_path / "docs/a.md", "[b](../b.md#x) `[i](../code)` [u](../untracked) [w](https://example.org)")
    write(tmp_path / "b.md", "[a](docs/a.md) [`s`](specs/)")
    linked = ["b.md", "docs/a.md", "specs/s.yaml"]
    assert packaged["linked_files"](tmp_path, [*linked, "code", "specs-2/s.yaml"], ["docs"]) == linked


def test_links_that_leave_docs_stay_in_the_site(tmp_path: Path) -> None:
    root, out = tmp_path / "root", tmp_path / "out"
    write(root / "README.md", "[a](docs/a.md)")
    write(root / "docs/a.md", "[`r`](../README.md#x) [s](../specs) ![p](../p.svg) `[i](j)` [w](https://example.org)")
    write(root / "docs/README.md", "")
    write(root / "docs/guides/b.md", "# B")
    write(root / "specs/s.yaml", "name: s")
    write(root / "p.svg", "<svg/>")
    site["Sources"](root, out).add_manual()
    expected = "[`r`](../index.md#x) [s](../specs.md) ![p](../p.svg) `[i](j)` [w](https://example.org)"
    assert (out / "docs/a.md").read_text() == expected
    assert (out / "docs/guides/b.md").read_text() == "# B"
    assert "\ndocs/guides/b.md\n" in (out / "index.md").read_text()
    assert "(specs/s.yaml.md)" in (out / "specs.md").read_text()
    assert "yaml\nname: s" in (out / "specs/s.yaml.md").read_text()
    assert (out / "p.svg").read_text() == "<svg/>"


@pytest.mark.parametrize("link", ["missing.md", ".."])
def test_a_broken_link_stops_the_build(tmp_path: Path, link: str) -> None:
    write(tmp_path / "README.md", f"[a]({link})")
    with pytest.raises(SystemExit, match="broken link"):
        site["Sources"](tmp_path, tmp_path / "out").add_manual()


def test_the_navigation_lists_each_page_once_in_the_order_of_the_contents() -> None:
    contents = "## A\n| **b** | [z](t/z.md#x), [y](y.md), [z](t/z.md) |\n| c | [y](y.md) |\n## D\n| b | [w](w.md) |\n"
    lines = site["navigation"](contents, [f"docs/{name}.md" for name in ("README", "t/z", "w", "x", "y")]).splitlines()
    listed = [line.removeprefix(":caption: ").removeprefix("docs/") for line in lines if line.endswith((".md", '"'))]
    assert listed == ['"Manual"', "README.md", '"A: b"', "t/z.md", "y.md", '"D: b"', "w.md", '"More"', "x.md"]
