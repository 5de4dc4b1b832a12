"""An `eraft run` whose policy is the calling process."""

from __future__ import annotations

import csv
import json
import shlex
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from eraft_policy.actions import Action

#: The command that eraft runs as the policy: it relays lines between its standard streams and a Unix socket.
_RELAY = """
import socket, sys
peer = socket.socket(socket.AF_UNIX)
peer.connect(sys.argv[1])
replies = peer.makefile()
for line in sys.stdin:
    peer.sendall(line.encode())
    print(replies.readline() or sys.exit(), end="", flush=True)
"""


class SteppedRun:
    """A run that waits at each decision."""

    def __init__(
        self, program: str | Path, spec: str | Path, settings: Sequence[str], seed: int, keeps_policy: bool = True
    ) -> None:
        """Run until the first decision, whose observation is `first`. For `keeps_policy`, see `can_keep_policy`."""
        with ExitStack() as resources:
            enter = resources.enter_context
            folder = Path(enter(tempfile.TemporaryDirectory(prefix="eraft-gym-")))
            self.directory, self._log = folder / "run", folder / "log"
            listener = enter(socket.socket(socket.AF_UNIX))
            listener.bind(str(folder / "socket"))
            listener.listen()
            relay = [sys.executable, "-IS", "-c", _RELAY, str(folder / "socket")]
            command = [str(program), "run", str(spec), f"--seed={seed}", f"--out={self.directory}"]
            if not keeps_policy:
                command += [f"--policy={shlex.join(relay)}", "--set=policy.wake=none"]
            command += _options(settings, relay)
            log = enter(self._log.open("w"))
            self._process = enter(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=log))
            resources.callback(self._process.kill)
            self.first = self._connect(listener, resources)
            self._resources = resources.pop_all()

    def reply(self, actions: Iterable[Action]) -> dict[str, Any] | None:
        """Run until the next decision and return its observation, or None once `directory` has the results."""
        self._peer.sendall(json.dumps(list(actions)).encode() + b"\n")
        if line := self._lines.readline():
            return dict(json.loads(line))
        if self._process.wait() != 0:
            raise RuntimeError(f"the run failed: {self._log.read_text()}")
        return None

    def total(self, file: str, column: str) -> float:
        """The sum of a column of the results."""
        with (self.directory / file).open(encoding="utf-8", newline="") as lines:
            return sum(float(row[column]) for row in csv.DictReader(lines))

    def close(self) -> None:
        """Stop the run and delete its files."""
        self._resources.close()

    def _connect(self, listener: socket.socket, resources: ExitStack) -> dict[str, Any]:
        listener.settimeout(0.1)
        while self._process.poll() is None:
            try:
                self._peer = resources.enter_context(listener.accept()[0])
            except TimeoutError:
                continue
            self._lines = resources.enter_context(self._peer.makefile(encoding="utf-8"))
            if line := self._lines.readline():
                return dict(json.loads(line))
        raise RuntimeError(f"eraft ended before the first decision: {self._log.read_text()}")


def can_keep_policy(program: str | Path, spec: str | Path, settings: Sequence[str]) -> bool:
    """Whether a command can take all settings of the spec's policy, such as `voters`."""
    command = [program, "validate", spec, *_options(settings, [sys.executable])]
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def _options(settings: Sequence[str], relay: list[str]) -> list[str]:
    # An agent may train for a long time between two steps.
    policy = ["name=external", f"command={json.dumps(relay)}", "timeout=24h", "record=false"]
    return [*(f"--set={setting}" for setting in settings), *(f"--set=policy.{key}" for key in policy)]
