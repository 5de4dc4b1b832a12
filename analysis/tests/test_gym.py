"""The Gymnasium environments, and agents in the benchmark."""

import gymnasium
import numpy as np
import pytest
from benchmark import ERAFT, SUITE, needs_program
from gymnasium.utils.env_checker import check_env

from eraft_policy.gym import FleetEnv

SPEC = SUITE / "flash-crowd.yaml"


@needs_program
def test_the_environment_passes_check_env():
    with FleetEnv(SPEC, ERAFT) as env:
        check_env(env, skip_render_check=True)


@needs_program
def test_the_return_is_the_bill_and_the_misses():
    def episode(action, usd_per_miss):
        settings = ["duration=80min", "costs.disk=none", "costs.transfer=false"]
        with FleetEnv(SUITE / "price-spike.yaml", ERAFT, settings, usd_per_miss=usd_per_miss) as env:
            env.reset(seed=101)
            rewards, is_over = [], False
            while not is_over:
                _, reward, is_over, _, _ = env.step(np.array(action))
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
