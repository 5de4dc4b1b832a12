"""Runs a command of the program, shows its progress, and collects its messages."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from tqdm import tqdm

from eraft._program import environment, find_program
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.process import Progress, run_to_end

_REFRESH_SECONDS = 0.5
#: Errors that repeat for every run of a sweep would fill the screen.
_MOST_LINES = 20
#: The note on replaced results has indented differences, and then says where the backup is.
_WARNING = re.compile(r"^.*warning: .*|^eraft: note: .*(?:\n  .*)*(?:\n.*\.previous.*)?", re.MULTILINE)
_BAR = "{desc}: {percentage:3.0f}%|{bar:20}| {n:.0f} of {total:.0f} {unit}, {elapsed}"
_STATUS = "{desc}, {elapsed}"


@dataclass(frozen=True)
class Reply:
    """The exit code, standard output and standard error of a command."""

    exit_code: int
    output: str
    errors: str

    @property
    def warnings(self) -> list[str]:
        """Each warning and note, once."""
        return list(dict.fromkeys(_WARNING.findall(self.errors)))

    @property
    def message(self) -> str:
        """Why the command failed, without its progress, warnings and usage."""
        start = re.search(r"^(error|failed): ", self.errors, re.MULTILINE | re.IGNORECASE)
        text = re.split(r"^(?:Help|Usage): ", self.errors[start.end() if start else 0 :], flags=re.MULTILINE)[0]
        lines = [line for line in _WARNING.sub("", text).splitlines() if line]
        if len(lines) > _MOST_LINES:
            lines[_MOST_LINES - 1 : -1] = ["..."]
        ending = f"signal {-self.exit_code}" if self.exit_code < 0 else f"exit code {self.exit_code}"
        return "\n".join(lines or self.output.splitlines()[-_MOST_LINES:]) or f"eraft ended with {ending}"


def flags(**options: object) -> list[str]:
    """Keyword arguments as command-line options. None and False are left out, and a list repeats its option."""
    return [
        f"--{name.strip('_').replace('_', '-')}" + ("" if value is True else f"={value}")
        for name, given in options.items()
        for value in (given if isinstance(given, list | tuple) else [given])
        if value is not None and value is not False
    ]


def execute(command: str, arguments: Sequence[str], progress: bool = False) -> Reply:
    """`run` and `sweep` get a progress bar. Other commands do not know their total, so they show their latest line."""
    with (
        tempfile.TemporaryDirectory() as folder,
        Path(folder, "output").open("w") as output,
        Path(folder, "errors").open("w") as errors,
        tqdm(desc=command, disable=not progress, bar_format=_STATUS, leave=False) as bar,
    ):
        status = Path(folder, "progress.json")

        def read(name: str) -> str:
            return Path(name).read_text(encoding="utf-8", errors="replace")

        def refresh() -> None:
            if (state := Progress.read(status)).total:
                bar.bar_format, bar.n, bar.total, bar.unit = _BAR, min(state.done, state.total), state.total, state.unit
            elif command not in ("run", "sweep"):
                bar.desc = ": ".join([command, *(line.strip() for line in read(errors.name).splitlines()[-1:])])
            bar.refresh()

        words = [str(find_program()), command, *flags(progress_file=command in ("run", "sweep") and status), *arguments]
        code = run_to_end(words, output, errors, refresh, environment(), _REFRESH_SECONDS)
        return Reply(code, read(output.name), read(errors.name))


def execute_checked(command: str, arguments: Sequence[str]) -> Reply:
    """Run a short command; raises AnalysisError with its message if it fails."""
    reply = execute(command, arguments)
    if reply.exit_code:
        raise AnalysisError(reply.message)
    return reply
