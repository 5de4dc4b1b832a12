"""Runs `eraft import` for traces on files with given contents."""

import contextlib
import io
import shlex
import tempfile
from dataclasses import dataclass
from pathlib import Path

from eraft_analysis.importing.inputs.command import main


@dataclass
class Converted:
    #: The output file; empty if the import failed.
    text: str
    #: The warnings, or the error.
    messages: str

    @property
    def table(self):
        return [line.split(",") for line in self.text.splitlines() if line[0] != "#"][1:]

    @property
    def rows(self):
        """Separated by spaces, without the one that only marks the end of a load."""
        table = self.table
        has_marker = self.text.startswith("# eraft trace: load") and len(table) > 1 and table[-2][1] == table[-1][1]
        return " ".join(map(",".join, table[: len(table) - has_marker]))

    def gives(self, rows, warning=None):
        assert self.rows == rows, self.messages
        assert warning in self.messages if warning else not self.messages

    def fails(self, *parts):
        assert not self.text
        for part in parts:
            assert part in self.messages


def converted(contents, options=""):
    """The files are named 0, 1 and so on."""
    contents = contents if isinstance(contents, list) else [contents]
    errors = io.StringIO()
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), contextlib.redirect_stderr(errors):
        for number, content in enumerate(contents):
            Path(str(number)).write_bytes(content if isinstance(content, bytes) else content.encode())
        code = main([*map(str, range(len(contents))), "--out=out.csv", *shlex.split(options)])
        assert len(list(Path().iterdir())) == len(contents) + (code == 0)
        return Converted("" if code else Path("out.csv").read_text(), errors.getvalue())


def answers(content, options=""):
    """The rows that each command of a refusal gives."""
    refusal = converted(content, options)
    refusal.fails()
    commands = [line.partition("--out out.csv")[2].partition("  #")[0] for line in refusal.messages.splitlines()]
    return [converted(content, command).rows for command in commands if command]


def in_spec(content, kind, options=""):
    """As a spec has a file converted."""
    return converted(content, f"--kind={kind} --in-spec=named.csv {options}")
