"""Sweeps on a real Slurm. Wrappers around its commands stand in for what needs an accounting database."""

import re

import pytest

from harness.lab import write_script
from harness.processes import ERAFT, wait_until
from harness.servers import SLURM_BIN, start_slurm

SPEC = """
name: demo
duration: 1s
warmup: 200ms
sites: [us-east-1]
group: {voters: {us-east-1: 1}}
workload: [{rate: 10/s, keys: {count: 10}}]
sweep: {seed: 1..4}
"""


@pytest.fixture(scope="module", autouse=True)
def slurm(lab):
    """One node, and arrays of at most three elements."""
    (lab.directory / "sweep.yaml").write_text(SPEC)
    scheduler = "SchedulerParameters=batch_sched_delay=0,sched_interval=1,max_array_tasks=3"
    start_slurm(lab, port=23100, cpus=3, settings=f"{scheduler}\nPartitionName=second Nodes=lab")
    lab.environment["PATH"] = f"{lab.directory}/wrappers:{lab.environment['PATH']}"


class Sweep:
    """A sweep in a directory of its own."""

    def __init__(self, lab, out):
        self.lab, self.out = lab, out
        self.calls = out.with_suffix(".calls")
        self.calls.touch()
        for name in ("sbatch", "squeue", "scontrol"):
            self.wrap(name, "real")

    def wrap(self, name, script):
        """Log the calls of a command and run `script`, in which `real` is the command without its --clusters."""
        write_script(
            self.lab.directory / "wrappers" / name,
            f'echo "{name} $*" >>{self.calls}\ncall=$*\n'
            'for word; do shift; [ "$word" = --clusters=other ] || set -- "$@" "$word"; done\n'
            + script.replace("real", f'{SLURM_BIN}/{name} "$@"'),
        )

    def called(self, name):
        return [line for line in self.calls.read_text().splitlines() if line.startswith(name)]

    def command(self, *options):
        return [ERAFT, "sweep", "sweep.yaml", "--slurm", "--out", self.out, *(f"--sbatch={each}" for each in options)]

    def run(self, *options, env=None, code=0):
        output = self.lab.run(*self.command(*options), env=env, code=code)
        assert code != 0 or "4 of 4 runs complete" in output
        return output

    def release_when_watched(self, *processes):
        """Release the held jobs once the commands have seen them, and expect these to complete the sweep."""
        wait_until(lambda: len(self.called("squeue")) >= 3 * len(processes) or processes[0].poll() is not None)
        for job in set(self.lab.run(SLURM_BIN / "squeue", "--noheader", "--format=%F").split()):
            self.lab.run(SLURM_BIN / "scontrol", "release", job)
        for process in processes:
            assert "4 of 4 runs complete" in self.lab.finish(process)


@pytest.fixture
def sweep(lab, tmp_path):
    yield Sweep(lab, tmp_path / "out")
    lab.run(SLURM_BIN / "scancel", "--user=root")


def test_a_banner_and_max_array_tasks(sweep):
    sweep.wrap("sbatch", 'echo "Welcome to cluster 9"; real; echo "Goodbye"')
    sweep.run()
    assert [re.search(r"--array=(\S+)", call)[1] for call in sweep.called("sbatch")] == ["1-3"]


def test_the_users_squeue_variables_and_a_concurrent_command(sweep):
    env = {"SQUEUE_PARTITION": "first", "SQUEUE_STATES": "all"}
    command = sweep.command("--hold", "--partition=second")
    sweep.release_when_watched(*(sweep.lab.start(*command, env=env) for _ in range(2)))
    assert len(sweep.called("sbatch")) == 1


def test_a_job_that_sbatch_submitted_before_failing_is_not_submitted_again(sweep):
    sweep.wrap("sbatch", 'real >/dev/null; echo "Socket timed out on send/recv operation" >&2; exit 1')
    assert "Socket timed out" in sweep.run("--hold", code=2)
    sweep.release_when_watched(sweep.lab.start(*sweep.command("--hold")))
    assert len(sweep.called("sbatch")) == 1


def test_a_job_on_another_cluster(sweep):
    sweep.wrap("sbatch", 'echo "$(real);other"')
    elsewhere = 'echo "Invalid job id specified" >&2; exit 1'
    sweep.wrap("squeue", f'case $call in *--clusters=other*) echo "CLUSTER: other"; real ;; *) {elsewhere} ;; esac')
    sweep.release_when_watched(sweep.lab.start(*sweep.command("--hold", "--clusters=other")))
    assert "--clusters=other" in sweep.called("scontrol")[0]


def test_a_design_search_gives_the_same_table_as_without_slurm(sweep):
    (sweep.lab.directory / "question.yaml").write_text(
        "{sites: [us-east-1], workload: [{rate: 10/s}], slo: {read: 1s}, duration: 10min, system: raft,\n"
        " resources: m5.large, clients: {read_from: leader},\n"
        " group: {voters: {us-east-1: 3}, learners: {}, relay: {followers: false}}}"
    )
    for name, options in (("here", []), ("jobs", ["--slurm", "--sbatch=--partition=second"])):
        sweep.lab.run(ERAFT, "design", "question.yaml", "--out", sweep.out / name, *options)
    assert (sweep.out / "jobs" / "designs.csv").read_text() == (sweep.out / "here" / "designs.csv").read_text()
    assert ["--partition=second" in call for call in sweep.called("sbatch")] == [True] * 4


def test_max_submit_jobs(sweep):
    reject = 'echo "sbatch: error: AssocMaxSubmitJobLimit" >&2; exit 1'
    sweep.wrap("sbatch", f'case $call in *"--array=1-1 "*) real ;; *) {reject} ;; esac')
    sweep.run()
    assert len(sweep.called("sbatch")) == 2


@pytest.mark.parametrize("name", ['it\'s "a" $dir 100%j', "a\\b"])
def test_the_log_of_a_job_that_died_is_named(sweep, name):
    sweep.out = sweep.out.with_name(name)
    sweep.wrap("sbatch", "sed 's/^exec .*/echo out of memory; exit 1/' | real")
    output = sweep.run(code=1)
    assert re.search(rf"see {re.escape(str(sweep.out))}/unfinished/slurm.*\.txt: out of memory", output), output


def test_a_job_that_could_not_write_its_log(sweep):
    assert "did not write" in sweep.run("--output=/no/such/directory/log", code=1)
