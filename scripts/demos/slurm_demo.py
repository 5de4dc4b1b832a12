"""Runs a sweep on a private one-node Slurm while jobs are killed and requeued.

The sweep's table must be byte-identical to that of the same sweep without Slurm. With `-- COMMAND...`, runs that
command with the private Slurm instead, such as `eraft sweep SPEC --slurm`, and returns its exit code.

Needs root and apt: Debian's Slurm and MUNGE are unpacked into .build-clusters. They run in private namespaces with no
route to the outside, on the ports from PORT (default: 24000); the system's own are not touched.
"""

import os
import time
from pathlib import Path

import pytest

from harness.options import Parser
from harness.processes import ERAFT, CommandError, step
from harness.servers import start_slurm

SPEC = """
name: demo
duration: 2s
warmup: 500ms
sites: [us-east-1]
group: {voters: {us-east-1: 3}, heartbeat: 20ms, election_timeout: [100ms, 200ms]}
workload: [{rate: 200/s, mix: ycsb-a}]
"""
SETTINGS = "SchedulerParameters=batch_sched_delay=1,sched_interval=2\nReturnToService=2\nMinJobAge=60\nKillWait=5"


def parse(arguments):
    parser = Parser(__doc__, usage="%(prog)s [--runs N | -- COMMAND...]")
    parser.add_integer("--runs", 200, "runs in the sweep")
    if arguments == ["--"]:
        parser.error("-- needs a command")
    options = parser.parse_args([] if arguments[:1] == ["--"] else arguments)
    options.command = arguments[1:] if arguments[:1] == ["--"] else None
    return options


def start_sweep(lab, out, *flags):
    return lab.start(ERAFT, "sweep", "sweep.yaml", "--out", out, *flags, log=f"{out}.log")


def finish_sweep(lab, sweep, out):
    """Waits without a timeout, since the user chooses the size. Returns the exit code."""
    code = sweep.wait()
    print(*(lab.directory / f"{out}.log").read_text().splitlines()[-4:], sep="\n")
    return code


def disturb(lab):
    """Kills and requeues running jobs alternately, for ten seconds."""
    # SIGKILL, as from the OOM killer, leaves a job no time to report anything.
    actions = {"killed": ["scancel", "--signal=KILL", "--full"], "requeued": ["scontrol", "requeue"]}
    counts = dict.fromkeys(actions, 0)
    for name, command in [*actions.items()] * 10:
        for job in lab.run("squeue", "--noheader", "--array", "--states=RUNNING", "--format=%F_%K").split()[:1]:
            process = lab.start(*command, job)
            lab.finish(process)
            counts[name] += process.returncode == 0
        time.sleep(0.5)
    return counts


def test_a_disturbed_sweep_gives_the_same_table(request, lab, options):
    if not options.command:
        request.getfixturevalue("executable")
    port = os.environ.get("PORT") or "24000"
    if not port.isdecimal() or not 0 < int(port) < 65535:
        pytest.skip(f"PORT: found '{port}', expected a port number")
    start_slurm(lab, int(port), len(os.sched_getaffinity(0)), SETTINGS)
    if options.command:
        if code := lab.call(*options.command, cwd=Path.cwd()):
            raise CommandError(f"the command exited with code {code}", code)
        return

    (lab.directory / "sweep.yaml").write_text(f"{SPEC}sweep: {{seed: 1..{options.runs}}}\n")
    step(f"A sweep of {options.runs} runs without Slurm")
    assert finish_sweep(lab, start_sweep(lab, "plain"), "plain") == 0, "the sweep without Slurm failed"

    step("The same sweep as a job array, with jobs killed and requeued")
    sweep = start_sweep(lab, "array", "--slurm")
    counts = disturb(lab)
    code = finish_sweep(lab, sweep, "array")
    print(f"killed: {counts['killed']}, requeued: {counts['requeued']}, exit code: {code}")
    if code != 0:
        step("The same command again, for the missing runs")
        assert finish_sweep(lab, start_sweep(lab, "array", "--slurm"), "array") == 0, "the repeated sweep failed"

    plain, array = ((lab.directory / out / "sweep.csv").read_bytes() for out in ("plain", "array"))
    assert array.count(b"\n") == options.runs + 1, "rows are missing"
    assert array == plain, "the tables differ"
    step(f"Both tables have the same {len(plain)} bytes")
