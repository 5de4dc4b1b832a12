"""Builds the README and docs/ as a searchable static site that works offline, with Sphinx. Warnings are errors.

The README is the front page, and the tables of docs/README.md are the navigation; pages that they omit come last.
Files and directories that pages link to become pages too, so no link leaves the site.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Code is matched so that what looks like a link in it is skipped.
CODE_OR_LINK = re.compile(r"^```.*?^```|`[^`\n]+`|\]\((?!\w+:)([^)\s#]+)(#[^)\s]*)?\)", re.MULTILINE | re.DOTALL)
CONTENTS = "docs/README.md"
LANGUAGES = {".py": "python", ".swift": "swift", ".yaml": "yaml", ".toml": "toml", ".json": "json"}


class Sources:
    """Sphinx's source directory, filled from a checkout."""

    def __init__(self, root: Path, directory: Path) -> None:
        """Starts with no pages."""
        self.root, self.directory = root.resolve(), directory
        self.added: set[Path] = set()

    def add_manual(self) -> None:
        """Adds all pages, and the navigation."""
        pages = sorted(self.root.glob("docs/**/*.md"))
        for page in pages:
            self.add(page)
        index = self.add(self.root / "README.md")
        contents = (self.root / CONTENTS).read_text(encoding="utf-8")
        with index.open("a", encoding="utf-8") as file:
            file.write(navigation(contents, [page.relative_to(self.root).as_posix() for page in pages]))

    def add(self, path: Path) -> Path:
        """Adds a file or directory with all that it links to, and returns its place among the sources."""
        name = path.relative_to(self.root).as_posix()
        is_listing = path.is_dir() or path.suffix in LANGUAGES
        target = self.directory / ("index.md" if name == "README.md" else f"{name}.md" if is_listing else name)
        if path in self.added:
            return target
        self.added.add(path)
        target.parent.mkdir(parents=True, exist_ok=True)
        if not is_listing and path.suffix != ".md":
            return shutil.copyfile(path, target)
        if path.is_dir():
            entries = "".join(f"* [{entry.name}]({path.name}/{entry.name})\n" for entry in sorted(path.glob("[!._]*")))
            text = self.relink(f"# `{name}/`\n\n{entries}", path, target)
        elif is_listing:
            text = f"# `{name}`\n\n`````{LANGUAGES[path.suffix]}\n{path.read_text(encoding='utf-8')}\n`````\n"
        else:
            text = self.relink(path.read_text(encoding="utf-8"), path, target)
        is_manual = name == "README.md" or (name.startswith("docs/") and not is_listing)
        target.write_text(text if is_manual else f"---\norphan: true\nnosearch: true\n---\n{text}", encoding="utf-8")
        return target

    def relink(self, text: str, page: Path, target: Path) -> str:
        """A page's text, with its links leading to the added copies."""

        def replace(match: re.Match[str]) -> str:
            if not match[1]:
                return match[0]
            linked = (page.parent / match[1]).resolve()
            if not linked.exists() or not linked.is_relative_to(self.root):
                sys.exit(f"{page.relative_to(self.root)}: broken link to {match[1]}")
            return f"]({os.path.relpath(self.add(linked), target.parent)}{match[2] or ''})"

        return CODE_OR_LINK.sub(replace, text)


def navigation(contents: str, pages: list[str]) -> str:
    """A table of contents for each table row of the contents page, which together list each page once."""
    heading, sections = "", [("Manual", [CONTENTS])]
    for line in contents.splitlines():
        if line.startswith("## "):
            heading = f"{line.removeprefix('## ')}: "
        elif row := re.match(r"\| (.+?) \|(.*)", line):
            linked = [os.path.normpath(f"docs/{link}") for link in re.findall(r"\]\(([^)#]+)", row[2])]
            sections.append((re.sub(r'[*`"]', "", heading + row[1]), linked))
    text, remaining = "", set(pages)
    for caption, linked in [*sections, ("More", pages)]:
        if entries := [page for page in dict.fromkeys(linked) if page in remaining]:
            remaining.difference_update(entries)
            text += "\n".join(["", "```{toctree}", ":hidden:", f':caption: "{caption}"', "", *entries, "```", ""])
    return text


def main() -> int:
    """Replaces dist/manual/ if the build succeeds, and returns the exit code."""
    with tempfile.TemporaryDirectory(prefix="eraft-manual-") as work:
        Sources(ROOT, Path(work, "sources")).add_manual()
        options = ["--quiet", "--fail-on-warning", "--conf-dir", str(ROOT / "scripts/manual"), "--doctree-dir", "cache"]
        if code := subprocess.call([sys.executable, "-m", "sphinx", *options, "sources", "site"], cwd=work):
            return code
        shutil.rmtree(ROOT / "dist/manual", ignore_errors=True)
        shutil.copytree(Path(work, "site"), ROOT / "dist/manual")
    return 0


if __name__ == "__main__":
    sys.exit(main())
