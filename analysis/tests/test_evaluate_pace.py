"""The times that `evaluate` announces."""

import pytest

from eraft_analysis.evaluate.pace import Pace
from eraft_analysis.program.cache import ResultCache
from eraft_analysis.program.process import Progress


class Sweep:
    """A `Pace` whose clock the test sets."""

    def __init__(self, cache, families=10, seeds=2, resumes=False, policy=None):
        self.now, self.runs = 1000, families * seeds
        cases = {f"{n} {seed}": {"seed": seed, "policy": policy} for seed in range(seeds) for n in range(families)}
        self.pace = Pace(ResultCache(cache, "binary"), cases, 1, resumes, lambda: self.now)

    def report(self, seconds, done):
        self.now = 1000 + seconds
        return self.pace.report(Progress(done, self.runs))


@pytest.mark.parametrize(("families", "seeds", "enough"), [(10, 2, 10), (10, 10, 10), (10, 1, 5), (1, 10, 4)])
def test_an_estimate_waits_for_a_fair_sample(tmp_path, families, seeds, enough):
    sweep = Sweep(tmp_path, families, seeds)
    assert sweep.report(1, enough - 1) == f"{enough - 1} of {sweep.runs} after 1 s"
    assert sweep.report(enough / 2, enough).endswith(f", about {sweep.runs // 2} s in all")


def test_the_runs_that_a_sweep_keeps_count_neither_for_its_speed_nor_for_the_next_time(tmp_path):
    sweep = Sweep(tmp_path, seeds=10, resumes=True)
    assert sweep.pace.report(Progress()) == "0 of 100 after 0 s"
    assert sweep.report(10, 60) == "60 of 100 after 10 s"
    assert sweep.report(70, 70) == "70 of 100 after 70 s, about 4 min in all"
    sweep.pace.record()
    assert Sweep(tmp_path, seeds=10).pace.announcement() == "not yet timed on this machine"


def test_a_time_is_remembered_for_one_policy_on_one_machine(tmp_path, monkeypatch):
    first = Sweep(tmp_path, policy={"params": {"trend": 0}})
    first.now += 180
    first.pace.record()
    assert Sweep(tmp_path, policy={"params": {"trend": 0}}).pace.announcement() == "last time they took 3 min"
    assert Sweep(tmp_path, policy={"params": {"trend": 1}}).pace.announcement() == "not yet timed on this machine"
    monkeypatch.setattr("platform.node", lambda: "another")
    assert Sweep(tmp_path, policy={"params": {"trend": 0}}).pace.announcement() == "not yet timed on this machine"
