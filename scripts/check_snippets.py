"""Runs the shell snippets of Markdown pages, as a reader who pastes them would.

`check_snippets.py [PAGE...]` runs the `sh` blocks of each page, in order, in one shell that stops at the first error.
The default pages are the README, the tutorials and the operations guide.
Each page gets an empty temporary directory that looks like a built
checkout. Blocks in other languages, or without one, are not run.

ERAFT names the executable (default: .build/release/eraft) and VENV the Python environment (default: .venv).
Exit codes: 0 all snippets work; 1 one fails or times out; 2 a page, the executable or the environment is missing.
"""

import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SNIPPET = re.compile(r"^```sh\n(.*?)^```$", re.MULTILINE | re.DOTALL)
TIMEOUT_SECONDS = 300


def run(script: str, links: dict[str, Path]) -> str | None:
    """Runs a script in a directory with these symbolic links. Returns its trace and output if it fails."""
    with tempfile.TemporaryDirectory(prefix="eraft-snippets-") as directory, tempfile.TemporaryFile() as output:
        for name, target in links.items():
            link = Path(directory, name)
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(target)
        # A session of its own, so that nodes left in the background can be killed with the shell.
        shell = subprocess.Popen(
            ["bash", "-euxo", "pipefail", "-c", script],
            cwd=directory,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        try:
            code = shell.wait(TIMEOUT_SECONDS)
            if code == 0:
                return None
            reason = f"exit code {code}"
        except subprocess.TimeoutExpired:
            reason = f"timed out after {TIMEOUT_SECONDS} s"
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)
            shell.wait()
        output.seek(0)
        return output.read().decode(errors="replace") + reason


def main(names: list[str]) -> int:
    """Checks pages, and returns the exit code."""
    default = [ROOT / "README.md", *sorted(ROOT.glob("docs/tutorial-*.md")), ROOT / "docs/operations.md"]
    pages = [Path(name) for name in names] or default
    links = {
        ".build/release/eraft": Path(os.environ.get("ERAFT", ROOT / ".build/release/eraft")).resolve(),
        ".venv": Path(os.environ.get("VENV", ROOT / ".venv")).resolve(),
        "analysis": ROOT / "analysis",
        "experiments": ROOT / "experiments",
    }
    for path in [*pages, *links.values()]:
        if not path.exists():
            print(f"cannot open {path}: no such file or directory", file=sys.stderr)
            return 2
    code = 0
    for page in pages:
        snippets = SNIPPET.findall(page.read_text(encoding="utf-8"))
        failure = run("".join(snippets), links) if snippets else "found no sh block, expected at least one"
        print(f"{page.name}: failed\n{failure}" if failure else f"{page.name}: {len(snippets)} passed", flush=True)
        if failure:
            code = 1
    return code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
