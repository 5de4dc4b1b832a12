"""Kills each command that writes results, in a folder with earlier results and a user's files.

After each kill, every earlier result and every file of the user's must still be there, in its place or in .previous/,
and nothing partial may pass for whole. In the end, each command must succeed in that folder.
Two kills in three come after a random number of changes in the folder, and the others after a random time.
"""

import argparse
import csv
import hashlib
import json
import math
import os
import random
import shlex
import signal
import subprocess
import sys
import time
import zlib
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path

from harness.file_events import FileEvents
from harness.options import Parser
from harness.processes import ERAFT, wait_until
from harness.writers import WRITERS, Writer, write_inputs

#: They must stay where they are.
OWN_FILES = ("notes.txt", "figures/mine.png", "tasks/mine.yaml", "unfinished/chapter.tex")
#: Folders whose names say that their content is not whole.
DRAFTS = (".eraft-", "unfinished")
ENDINGS = {".html": b"</html>", ".svg": b"</svg>", ".png": b"IEND\xaeB`\x82", ".pdf": b"%%EOF", ".json": b"}"}
#: Only a hang takes as long.
TIMEOUT = 600


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = Parser(__doc__)
    parser.add_integer("--kills", 100, "the number of kills, over all commands")
    parser.add_integer("--seed", 1, "selects the moments")
    parser.add_argument("commands", metavar="COMMAND", nargs="*", help=f"of {', '.join(WRITERS)} (default: all)")
    options = parser.parse_args(arguments)
    if unknown := set(options.commands) - set(WRITERS):
        parser.error(f"found {min(unknown)}, expected one of {', '.join(WRITERS)}")
    return options


def digest(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


class Trial:
    """One command's working directory, and what must survive in it."""

    def __init__(self, directory: Path, writer: Writer) -> None:
        self.directory, self.writer, self.out = directory, writer, directory / "out"
        self.attempts = 0
        #: The paths of results and of the user's files, by their names and checksums.
        self.known: dict[tuple[str, str], Path] = {}
        self.own: set[str] = set()
        write_inputs(directory)
        self.out.mkdir()
        for command in writer.set_up:
            self.execute(command)
        self.attempt()
        for name in (*OWN_FILES, *writer.in_the_way):
            path = self.out / name
            path.parent.mkdir(exist_ok=True)
            if path.exists():
                self.known.pop((path.name, digest(path)), None)
                path.unlink()
            path.write_text(f"my own {name}\n")
            self.own.add(digest(path))
            self.known[path.name, digest(path)] = path

    def attempt(self, changes: float = math.inf, seconds: float = math.inf) -> tuple[bool, int, float]:
        """Runs the next attempt, and checks the folder. Returns what `execute` does."""
        *preparations, command = self.writer.commands(self.attempts)
        self.attempts += 1
        for preparation in preparations:
            self.execute(preparation)
        outcome = self.execute(command, changes, seconds)
        try:
            self.check()
        except AssertionError as error:
            raise AssertionError(f"after {command}{' was killed' * outcome[0]}: {error}") from None
        return outcome

    def execute(self, command: str, changes: float = math.inf, seconds: float = math.inf) -> tuple[bool, int, float]:
        """Kills the command after so many changes or seconds. Returns whether it did, and how many there were."""
        environment = os.environ | {"XDG_CACHE_HOME": str(self.directory / "cache"), "TMPDIR": str(self.directory)}
        environment |= {"ERAFT_PYTHON": sys.executable, "ERAFT_PROGRAM": str(ERAFT)}
        environment["PATH"] = f"{self.directory / 'bin'}:{os.environ['PATH']}"
        log, began = self.directory / "command.log", time.monotonic()
        with closing(FileEvents(self.out)) as events, log.open("w") as output:
            process = subprocess.Popen(
                shlex.split(command), cwd=self.directory, env=environment, stdout=output, stderr=output, process_group=0
            )
            try:
                while process.poll() is None and events.count < changes and time.monotonic() - began < seconds:
                    assert time.monotonic() - began < TIMEOUT, f"{command} hangs"
                    events.wait(0.001)
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
            code, took = process.wait(), time.monotonic() - began
        assert code in (0, -signal.SIGKILL), f"{command} exited with code {code}: {log.read_text()[-2000:]}"
        wait_until(lambda: not any(self.processes()), f"{command} left processes", interval=0.02)
        if code == 0:
            for pattern in self.writer.result:
                self.known |= {(path.name, digest(path)): path for path in self.out.glob(pattern)}
        return code != 0, events.count, took

    def processes(self) -> Iterator[bool]:
        """Whether each process works in the directory. Those in other process groups outlive a kill for a moment."""
        for link in Path("/proc").glob("[0-9]*/cwd"):
            with suppress(OSError):
                yield link.readlink().is_relative_to(self.directory)

    def check(self) -> None:
        every = {path: digest(path) for path in self.out.rglob("*") if path.is_file()}
        final = [
            path
            for path in every
            if not any(part.startswith(DRAFTS) for part in path.relative_to(self.out).parts)
            and every[path] not in self.own
        ]
        for name in OWN_FILES if self.own else ():
            assert every.get(self.out / name) in self.own, f"the user's {name} is gone"
        present = {(path.name, every[path]) for path in every if path in final or every[path] in self.own}
        lost = [str(path.relative_to(self.out)) for key, path in self.known.items() if key not in present]
        assert not lost, f"earlier files are lost: {', '.join(lost)}"
        for path in final:
            check_whole(path)
        marker, *others = self.writer.result
        if marker == "report.html" and self.out / marker in final:
            missing = [pattern for pattern in others if not any(self.out.glob(pattern))]
            assert not missing, f"there is a report, but no {', '.join(missing)}"


def check_whole(path: Path) -> None:
    content = path.read_bytes()
    assert content.rstrip().endswith(ENDINGS.get(path.suffix, b"")), f"{path} is cut off"
    if path.name == "manifest.json" and (manifest := json.loads(content)).get("complete", True):
        for listed in manifest.get("files", []):
            trace = path.with_name(listed["name"])
            assert trace.exists(), f"{path} is complete without {trace.name}"
            assert f"{zlib.crc32(trace.read_bytes()):08x}" == listed["crc32"], f"{path} has another {trace.name}"
    # A table that is kept on its own has no plan next to it.
    if path.name == "sweep.csv" and path.with_name("plan.json").exists():
        for row in csv.DictReader(content.decode().splitlines()):
            run, task = path.parent / row["run"] / "manifest.json", path.parent / "tasks" / f"{row['run']}.yaml"
            assert run.exists(), f"{path} has a row without a run"
            assert json.loads(run.read_bytes())["spec"] == task.read_text(), f"{path} has a row of another spec"


def test_no_result_is_lost(executable: None, directory: Path, options: argparse.Namespace) -> None:
    names, generator = options.commands or list(WRITERS), random.Random(options.seed)
    for index, name in enumerate(names):
        trial, kills = Trial(directory.resolve() / name, WRITERS[name]), 0
        _, changes, seconds = trial.attempt()
        while kills < len(range(index, options.kills, len(names))):
            assert trial.attempts < 20 * options.kills + 20, f"{name} keeps ending before it is killed"
            if generator.random() < 2 / 3:
                was_killed, _, _ = trial.attempt(changes=generator.randint(1, max(1, changes)))
            else:
                was_killed, _, _ = trial.attempt(seconds=generator.uniform(0, seconds))
            kills += was_killed
        trial.attempt()
        print(f"{name}: {kills} kills in {trial.attempts} attempts; all {len(trial.known)} files are there")
