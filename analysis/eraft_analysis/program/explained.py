"""The causes of a run's largest latency spikes, from `eraft explain`, which replays the run."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path

#: The environment variable in which `eraft report` and `eraft plot` pass their own path.
PROGRAM = "ERAFT_PROGRAM"


@dataclass(frozen=True)
class Explanation:
    """Why the slowest operation of a spike was slow."""

    title: str
    start_s: float
    latency_ms: float
    cause: str
    summary: str
    #: Names and milliseconds, largest first; they add up to the latency.
    parts: tuple[tuple[str, float], ...]
    #: Prints the critical path and draws it.
    command: str


def spikes(run_dir: Path, count: int = 3, timeout: float = 60) -> tuple[list[Explanation], str | None]:
    """Explain up to `count` spikes, slowest first; if there are none, the second result says why."""
    program = os.environ.get(PROGRAM)
    if not program:
        return [], "only eraft report can replay a run"
    command = [program, "explain", "--slowest", f"--count={count}", "--json", "--", str(run_dir)]
    by_hand = f"eraft explain {shlex.quote(str(run_dir))}"
    try:
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, encoding="utf-8") as replay:
            try:
                output, errors = replay.communicate(timeout=timeout)
            except subprocess.TimeoutExpired:
                # Unlike SIGKILL, this lets the replay remove its temporary files.
                replay.terminate()
                replay.communicate()
                return [], f"the replay takes more than {timeout:g} s; run {by_hand} --slowest"
    except OSError as error:
        return [], f"{program} cannot be started: {error.strerror}"
    if replay.returncode != 0:
        reason = errors.strip().rpartition("\n")[2].removeprefix(f"eraft: cannot explain {run_dir}: ")
        # The advice names options of `eraft explain`, which `eraft report` does not have.
        reason = re.sub(r"--(run-policy|any-build)$", lambda flag: f"{by_hand} --slowest {flag[0]}", reason)
        reason = re.sub(r"--at$", lambda _: f"{by_hand} --at TIME", reason)
        return [], reason or f"eraft explain ended with code {replay.returncode}"
    explanations = [
        Explanation(
            item["title"],
            item["start_s"],
            item["latency_ms"],
            item["cause"] or "none",
            item["summary"],
            tuple(item["parts_ms"].items()),
            f"{by_hand} --at {item['start_s']:.6f}s",
        )
        for item in json.loads(output)
    ]
    return explanations, None
