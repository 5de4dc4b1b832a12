"""Runs the shell snippets of Markdown pages, as a reader who pastes them would, and checks the output that they show.

The `sh` blocks of each page run in order, in one shell that stops at the first error, in an empty temporary directory.
As after installing the wheel, `eraft`, `eraft-analysis` and `python` are on PATH.
The default pages are all of the README and docs/ that have such a block.

A comment on the line before a `text` block or an image says where it comes from:

  <!-- output -->             what the preceding `sh` block prints, which must match exactly
  <!-- output: head -n 3 -->  the same, through a filter that selects an excerpt
  <!-- varies: head -n 3 -->  output that differs between runs; it only must not be empty
  <!-- figure: runs/a.svg --> a file that the snippets must write; its content is not compared

With --rewrite, the blocks and images are replaced instead of compared.
ERAFT names the executable (default: .build/release/eraft) and VENV the Python environment (default: .venv).
PROGRAMS names the built examples (default: examples/.build/debug), which only the pages that run one need.
Exit codes: 0 all snippets work; 1 one fails, times out or prints something else; 2 a page, a program or the
environment is missing.
"""

import argparse
import contextlib
import difflib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SNIPPET = re.compile(r"^```sh\n(.*?)^```$", re.MULTILINE | re.DOTALL)
MARKER = re.compile(r"^<!-- (?:output|varies|figure)\b", re.MULTILINE)
OUTPUT = re.compile(r"^(<!-- (output|varies)(?:: ([^\n]+))? -->\n```text\n).*?^```$", re.MULTILINE | re.DOTALL)
FIGURE = re.compile(r"^<!-- figure: (\S+) -->\n!\[.*\]\((\S+)\)$", re.MULTILINE)
EXAMPLES = "examples/.build/debug"
#: Ends a hang. The slowest page takes about eight minutes.
TIMEOUT_SECONDS = 1800


class PageError(Exception):
    """A page's snippets fail, or do not produce what it shows."""


def write_commands(directory: Path, eraft: Path, python: Path) -> None:
    """Writes scripts that stand in for the commands of a virtual environment with the wheel."""
    commands = {
        "eraft": ["env", f"ERAFT_PYTHON={python}", str(eraft)],
        "eraft-analysis": [str(python), "-P", "-m", "eraft_analysis"],
        "python": [str(python)],
        "python3": [str(python)],
    }
    for name, command in commands.items():
        (directory / name).write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n', encoding="utf-8")
        (directory / name).chmod(0o755)


def links_for(text: str) -> dict[str, Path]:
    """The link to the built examples, by their path in a checkout, if a page runs one."""
    if any(f"{EXAMPLES}/" in snippet for snippet in SNIPPET.findall(text)):
        return {EXAMPLES: Path(os.environ.get("PROGRAMS", ROOT / EXAMPLES)).resolve()}
    return {}


def run(snippets: list[str], directory: Path, commands: Path | None) -> list[str]:
    """Runs snippets in one shell with the directory `commands` first on PATH, and returns what each printed."""
    logs = [directory / f".output-{number}" for number in range(len(snippets))]
    script = "trap 'echo \"failed: $BASH_COMMAND\" >&2' ERR\n"
    if commands:
        script += f'export PATH={shlex.quote(str(commands))}:"$PATH"\n'
    for log, snippet in zip(logs, snippets, strict=True):
        log.touch()
        script += f"exec >>{shlex.quote(str(log))} 2>&1\n{snippet}"
    # A session of its own, so that nodes left in the background can be killed with the shell.
    shell = subprocess.Popen(
        ["bash", "-Eeuo", "pipefail", "-c", script], cwd=directory, stdin=subprocess.DEVNULL, start_new_session=True
    )
    try:
        code = shell.wait(TIMEOUT_SECONDS)
        failure = f"exit code {code}" if code else None
    except subprocess.TimeoutExpired:
        failure = f"timed out after {TIMEOUT_SECONDS} s"
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        shell.wait()
    outputs = [log.read_text(encoding="utf-8", errors="replace") for log in logs]
    if failure:
        raise PageError("".join(outputs) + failure)
    return outputs


def excerpt(output: str, command: str) -> str:
    """Output after a filter, without trailing spaces and surrounding blank lines."""
    result = subprocess.run(
        ["bash", "-c", command], input=output, capture_output=True, encoding="utf-8", timeout=TIMEOUT_SECONDS
    )
    if result.returncode or not result.stdout.strip():
        raise PageError(f"{output}{result.stderr}`{command}` selects nothing of this output")
    return "\n".join(line.rstrip() for line in result.stdout.splitlines()).strip("\n")


def with_outputs(text: str, outputs: list[str], rewrite: bool) -> str:
    """A page that shows these outputs of its snippets. Those that vary are replaced only with `rewrite`."""

    def replace(block: re.Match[str]) -> str:
        opening, kind, command = block.groups()
        preceding = len(SNIPPET.findall(text, 0, block.start()))
        if not preceding:
            raise PageError("found output before the first sh block")
        shown = excerpt(outputs[preceding - 1], command or "cat")
        return f"{opening}{shown}\n```" if rewrite or kind == "output" else block[0]

    return OUTPUT.sub(replace, text)


def check(page: Path, links: dict[str, Path], rewrite: bool, commands: Path | None = None) -> int:
    """Checks or rewrites a page in a directory with these symbolic links, and returns its number of snippets."""
    text = page.read_text(encoding="utf-8")
    snippets, figures = SNIPPET.findall(text), FIGURE.findall(text)
    if not snippets:
        raise PageError("found no sh block, expected at least one")
    if len(MARKER.findall(text)) != len(OUTPUT.findall(text)) + len(figures):
        raise PageError("found a comment without its text block or image on the next line")
    with tempfile.TemporaryDirectory(prefix="eraft-snippets-") as directory:
        for name, target in links.items():
            link = Path(directory, name)
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(target)
        current = with_outputs(text, run(snippets, Path(directory), commands), rewrite)
        for source, image in figures:
            if not Path(directory, source).is_file():
                raise PageError(f"the snippets did not write {source}")
            if rewrite:
                (page.parent / image).parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(Path(directory, source), page.parent / image)
    if rewrite:
        page.write_text(current, encoding="utf-8")
    elif current != text:
        lines = difflib.unified_diff(text.splitlines(), current.splitlines(), "shown", "printed", lineterm="")
        raise PageError("\n".join([*lines, "If this is intended, repeat with --rewrite and reread the page's text."]))
    return len(snippets)


def check_all(pages: dict[Path, dict[str, Path]], rewrite: bool, commands: Path) -> int:
    """Checks each page with its links, prints the results, and returns the exit code."""
    code = 0
    for page, links in pages.items():
        # Pages in different folders may have the same name.
        start, name = time.monotonic(), Path(page.parent.name, page.name)
        try:
            count = check(page, links, rewrite, commands)
            print(f"{name}: {count} passed in {time.monotonic() - start:.1f} s", flush=True)
        except PageError as error:
            print(f"{name}: failed\n{error}", flush=True)
            code = 1
    return code


def main(arguments: list[str]) -> int:
    """Checks pages, and returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("pages", nargs="*", type=Path, metavar="PAGE")
    parser.add_argument("--rewrite", action="store_true", help="update the output and the figures that pages show")
    parser.add_argument("--skip", type=Path, metavar="PAGE", help="leave this page out")
    parser.add_argument("--installed", type=Path, metavar="VENV", help="use the wheel in this virtual environment")
    options = parser.parse_args(arguments)
    manual = [ROOT / "README.md", *sorted(ROOT.glob("docs/**/*.md"))]
    pages = options.pages or [page for page in manual if SNIPPET.search(page.read_text(encoding="utf-8"))]
    pages = [page for page in pages if not options.skip or page.resolve() != options.skip.resolve()]
    venv = Path(options.installed or os.environ.get("VENV", ROOT / ".venv")).resolve()
    built = Path(os.environ.get("ERAFT", ROOT / ".build/release/eraft")).resolve()
    eraft, python = venv / "bin/eraft" if options.installed else built, venv / "bin/python"
    links = {page: links_for(page.read_text(encoding="utf-8")) for page in pages if page.exists()}
    for path in [*pages, eraft, python, *(target for needed in links.values() for target in needed.values())]:
        if not path.exists():
            print(f"cannot open {path}: no such file or directory", file=sys.stderr)
            return 2
    if options.installed:
        return check_all(links, options.rewrite, venv / "bin")
    with tempfile.TemporaryDirectory(prefix="eraft-commands-") as commands:
        write_commands(Path(commands), eraft, python)
        return check_all(links, options.rewrite, Path(commands))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
