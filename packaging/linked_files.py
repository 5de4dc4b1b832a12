"""`linked_files.py ROOT PATH...` prints the tracked files under these paths, and all that their Markdown pages link to.

The names are relative to ROOT, and each ends with a NUL byte.
"""

import posixpath
import re
import subprocess
import sys
from pathlib import Path

# Code is matched so that what looks like a link in it is skipped.
CODE_OR_LINK = re.compile(r"^```.*?^```|`[^`\n]+`|\]\((?!\w+:)([^)\s#]+)[^)\s]*\)", re.MULTILINE | re.DOTALL)


def linked_files(root: Path, tracked: list[str], paths: list[str]) -> list[str]:
    """Follow links from the paths. A directory stands for all its files."""
    found: set[str] = set()
    pending = list(paths)
    while pending:
        path = posixpath.normpath(pending.pop())
        for name in {name for name in tracked if name == path or name.startswith(f"{path}/")} - found:
            found.add(name)
            if name.endswith(".md"):
                links = CODE_OR_LINK.findall((root / name).read_text(encoding="utf-8"))
                pending += [posixpath.join(posixpath.dirname(name), link) for link in links if link]
    return sorted(found)


def main(root: str, *paths: str) -> None:
    """Print the names."""
    tracked = subprocess.check_output(["git", "-C", root, "ls-files", "-z"], encoding="utf-8").split("\0")
    for name in linked_files(Path(root), tracked, list(paths)):
        print(name, end="\0")


if __name__ == "__main__":
    main(*sys.argv[1:])
