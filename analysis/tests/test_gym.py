"""The Gymnasium environments, and agents in the benchmark."""

import os
import runpy
import subprocess
import sys

import gymnasium
import numpy as np
import pytest
from benchmark import ERAFT, ROOT, SCENARIOS, SUITE_3, needs_program
from gymnasium.utils.env_checker import check_env

from eraft_analysis.evaluate.environment import BenchmarkEnv
from eraft_analysis.evaluate.suite import TRAINING_SEEDS
from eraft_analysis.traces.cells import table
from eraft_policy import agent
from eraft_policy.encoding import FEATURES, action, decode, features
from eraft_policy.gym import FleetEnv

SPEC = SCENARIOS / "flash-crowd.yaml"


@needs_program
def test_the_environment_passes_check_env():
    with FleetEnv(SPEC, ERAFT) as env:
        check_env(env, skip_render_check=True)


@needs_program
def test_the_return_is_the_bill_and_the_misses():
    def episode(action, usd_per_miss):
        settings = ["duration=80min", "costs.disk=none", "costs.transfer=false"]
        with FleetEnv(SCENARIOS / "price-spike.yaml", ERAFT, settings, usd_per_miss=usd_per_miss) as env:
            env.reset(seed=101)
            rewards, is_over = [], False
            while not is_over:
                _, reward, terminated, is_over, _ = env.step(np.array(action))
                assert not terminated, "a time limit that the agent cannot see is a truncation"
                rewards.append(reward)
            with pytest.raises(gymnasium.error.ResetNeeded):
                env.step(np.array(action))
        return sum(rewards)

    voters, observer = 3 * 0.085 * 80 / 60, 0.085 * (70 * 60 - 30) / 3600
    assert episode([0, 0, 0], 0) == pytest.approx(-voters, abs=0.002)
    assert episode([0, 4, 0], 0) == pytest.approx(-voters - 4 * observer, abs=0.002)
    assert episode([0, 4, 0], 1e-4) > episode([0, 0, 0], 1e-4)


@needs_program
def test_a_bad_spec_is_reported():
    with pytest.raises(RuntimeError, match=r"nowhere\.yaml"):
        FleetEnv("nowhere.yaml", ERAFT)


def lasting(minutes):
    return [f"duration={minutes}min", f"sampling.epoch={minutes}min"]


def episode(scenario, act, seed=101, **options):
    """Each feature's values over time, the rewards, and the score's row."""
    with BenchmarkEnv(scenario, program=ERAFT, **options) as env:
        seen, rewards, terminated = [env.reset(options={"seed": seed})[0]], [], False
        while not terminated:
            observation, reward, terminated, truncated, info = env.step(act(seen[-1]) if callable(act) else act)
            assert observation in env.observation_space
            assert not truncated
            seen.append(observation)
            rewards.append(reward)
        with pytest.raises(gymnasium.error.ResetNeeded):
            env.step(action())
    return dict(zip(FEATURES, np.transpose(seen), strict=True)), rewards, info["score"]


@needs_program
def test_the_benchmark_passes_check_env_and_draws_only_training_seeds():
    with BenchmarkEnv(["voters-on-spot", "moving-writers"], program=ERAFT, step_seconds=15) as env:
        check_env(env, skip_render_check=True)
        drawn = [env.reset(seed=seed)[1] for seed in (0, 1, 42)]
        assert all(info["seed"] in TRAINING_SEEDS for info in drawn)
        assert len({info["scenario"] for info in drawn}) == 2
        chosen = {"scenario": "voters-on-spot", "seed": 7}
        observation, info = env.reset(options=chosen)
        assert info == chosen
        assert not observation[FEATURES.index("exists_1") :].any()
        for options in ({"family": "diurnal"}, {"scenario": "diurnal"}, {"seed": 1.5}):
            with pytest.raises(ValueError, match="expected"):
                env.reset(options=options)


@needs_program
def test_an_agent_can_see_a_fourth_site():
    with BenchmarkEnv("moving-demand", program=ERAFT, visible_sites=4, step_seconds=15) as env:
        env.reset(options={"seed": 101})
        observation, *_ = env.step(action(sites=4, leader=4, pools_3=1))
        assert observation in env.observation_space
    assert observation[features(4).index("exists_3")] == 1
    assert features(4)[:71] == FEATURES
    with pytest.raises(ValueError, match="visible_sites: found 0"):
        BenchmarkEnv(visible_sites=0)


AGENT = """
from eraft_policy.encoding import FEATURES, action
print("loading")

def act(observation):
    print("thinking")
    return action(leader=1 + int(100 * observation[FEATURES.index("time")]) % 3, utilisation_0=3, pools_0=2)

class Model:
    def predict(self, observation, deterministic=False):
        assert deterministic
        return act(observation), None

model = Model()
act.step_seconds = model.step_seconds = 420
"""


@needs_program
def test_an_agent_has_the_same_score_in_the_environment_and_in_evaluate(tmp_path):
    (tmp_path / "mine.py").write_text(AGENT)
    act = runpy.run_path(tmp_path / "mine.py")["act"]
    _, rewards, _ = episode("correlated-revocations", act, step_seconds=420, settings=lasting(20))
    command = [sys.executable, "-m", "eraft_analysis", "evaluate", f"--eraft={ERAFT}", f"--suite={SUITE_3}", "--quick"]
    command += ["--agent=mine.py:act", "--name=file", "--agent=mine:model", "--name=module", "--jobs=1"]
    command += ["--scenario=correlated-revocations", "--seeds=101..101", *(f"--set={each}" for each in lasting(20))]
    command += ["--baseline=target-tracking", "--out=out", "--cache=cache"]
    subprocess.run(command, cwd=tmp_path, env=environment(), check=True)
    scores = {row["policy"]: float(row["score"]) for row in table(tmp_path / "out" / "scores.csv")}
    assert scores["file"] == scores["module"] == pytest.approx(-sum(rewards), abs=1e-5)


def environment():
    path = os.pathsep.join([os.path.dirname(ERAFT), os.environ["PATH"]])
    return {**os.environ, "PYTHONPATH": str(ROOT / "analysis"), "PATH": path}


@needs_program
def test_misses_are_charged_when_they_happen_and_the_clock_runs_out():
    seen, rewards, score = episode("moving-writers", action(leader=2))
    assert seen["leader_1"][1:].all()
    assert score["missed_ratio"] > 0.1
    assert sum(rewards) == pytest.approx(-score["score"], rel=1e-12)
    assert abs(rewards[-1] - rewards[-2]) < 0.05 * score["score"]
    assert (np.diff(seen["time_left"]) < 0).all()
    assert seen["time_left"][-1] == 0


@needs_program
@pytest.mark.parametrize(
    ("fault", "level", "feature"),
    [
        ("revoke: follower, notice: 1s", 1, "lost_voters"),
        ("revoke: follower, notice: 20min", 2, "leaving_voters"),
        ("crash: follower", 3, "unhealthy_voters"),
        ("disk: follower, problem: slow, slower_by: 100ms", 3, "unhealthy_voters"),
    ],
)
def test_voters_are_replaced_for_the_chosen_reasons(fault, level, feature):
    actions = iter([action(replace=level - 1), action(replace=level), action()])
    settings = [*lasting(12), f"faults=[{{at: 1min, {fault}}}]"]
    seen, _, _ = episode("slow-voter", lambda _: next(actions), settings=settings)
    assert (seen[feature] > 0).tolist() == [False, True, False, False]
    assert seen["voters_0"][-1] == seen["voters_0"][0]


@needs_program
def test_a_change_of_leader_makes_no_voter_unhealthy():
    scores = [episode("moving-writers", action(leader=2, replace=level), settings=lasting(11))[2] for level in (0, 3)]
    assert scores[0] == scores[1]


@needs_program
def test_voters_move_to_the_chosen_market():
    seen, _, _ = episode("voters-on-spot", action(replace=4), settings=lasting(12))
    assert seen["spot_voters"][[0, -1]].tolist() == [1, 0]


@needs_program
def test_the_fleet_has_the_chosen_size_and_market():
    seen, _, score = episode("price-spike", action(utilisation_0=3), settings=lasting(35))
    assert seen["spot_observers_0"][0] > seen["spot_observers_0"][-1] == 0
    assert 0.5 < seen["capacity_used_0"][-1] < 0.85
    assert score["missed_ratio"] < 0.01


@needs_program
@pytest.mark.parametrize(
    ("scenario", "chosen", "feature"),
    [("tight-reads", action(lease_1=1, lease_2=1), "lease"), ("write-heavy", action(secretaries=1), "secretaries")],
)
def test_leases_and_secretaries_are_placed(scenario, chosen, feature):
    seen, _, _ = episode(scenario, chosen, settings=lasting(11))
    assert [seen[f"{feature}_{site}"][-1] for site in range(3)] == [0, 1, 1]


@needs_program
@pytest.mark.parametrize(
    "options", [{"step_seconds": 20}, {"step_seconds": 0}, {"seeds": []}, {"settings": ["seed=1"]}]
)
def test_bad_arguments_are_reported(options):
    with pytest.raises(ValueError, match=f"{next(iter(options))}: found"):
        episode("voters-on-spot", action(), **options)


@pytest.mark.parametrize("vector", [None, [0], action(leader=4), action(leader=-1), action() + 0.5])
def test_a_bad_action_is_reported(vector):
    with pytest.raises(ValueError, match="expected 13 integers"):
        decode(vector)


@pytest.mark.parametrize(
    ("reference", "message"),
    [
        ("math", "expected MODULE:ATTRIBUTE"),
        ("nowhere:act", "cannot import nowhere"),
        ("nowhere.py:act", "cannot open nowhere"),
        ("math:act", "no attribute act"),
        ("math:pi", "found float"),
    ],
)
def test_a_bad_agent_is_reported(reference, message):
    with pytest.raises(SystemExit, match=message):
        agent.load(reference)


@needs_program
@pytest.mark.full
def test_the_example_trains_an_agent(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    script = ROOT / "experiments" / "policies" / "train.py"
    subprocess.run([sys.executable, script, "--generations=1", "--population=2"], env=environment(), check=True)
    assert decode(runpy.run_path(script)["trained"](np.zeros(len(FEATURES)))).leader == 0
