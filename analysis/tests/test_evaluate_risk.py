"""The price of lost fault tolerance."""

import math
import random
from itertools import product

import pytest
from benchmark import result

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import ranking, score
from eraft_analysis.evaluate.suite import Suite
from eraft_policy.risk import FailureModel

MODEL = FailureModel(node=0.02, zone=0.006, region=0.003)


def enumerated(voters, alive):
    """Sums over every combination of failed nodes, zones and regions."""
    shares = dict.fromkeys(range(len(alive)), MODEL.node) | dict.fromkeys(alive, MODEL.zone)
    shares |= {site: MODEL.region for site, _ in alive}
    total = 0
    for states in product([False, True], repeat=len(shares)):
        down = dict(zip(shares, states, strict=True))
        if 2 * sum(not (down[node] or down[zone] or down[zone[0]]) for node, zone in enumerate(alive)) <= voters:
            total += math.prod(share if down[key] else 1 - share for key, share in shares.items())
    return total


@pytest.mark.parametrize("seed", range(12))
def test_the_probability_is_that_of_all_combinations_of_failures(seed):
    draw = random.Random(seed)
    voters = draw.randint(1, 5)
    alive = [(draw.choice("xyz"), draw.choice("ab")) for _ in range(draw.randint(voters // 2 + 1, voters))]
    assert MODEL.risk(voters, alive, True) == pytest.approx(enumerated(voters, alive))


def test_a_lost_quorum_is_not_charged_twice():
    assert MODEL.risk(4, [("x", "a"), ("y", "a")], True) == 0


def test_keeping_no_voter_in_another_region_costs_more_if_there_is_one():
    model, home = FailureModel(node=0, zone=0, region=0.01, total_loss_factor=20), [("x", "a"), ("x", "b"), ("x", "c")]
    assert model.risk(3, home, True) == pytest.approx(0.21)
    assert model.risk(3, home, False) == pytest.approx(0.01)
    assert model.risk(3, [*home[:2], ("y", "a")], True) == pytest.approx(0.012)


def test_a_dead_voter_costs_more_than_it_saves_unless_risk_is_far_cheaper():
    zones = [("x", "a"), ("y", "a"), ("z", "a")]
    results = {
        ("s", "repair"): [result(0.3) | {"placements": [(3600, 3, zones)]}],
        ("s", "neglect"): [result(0.2) | {"placements": [(3600, 3, zones[:2])], "no_spare_voter_s": 3600}],
    }
    repair, neglect = scores = score.scores(results, {"s": [score.Bound(0.1, 0.1)]}, [1], 10, MODEL)
    assert neglect.risk_usd == pytest.approx(10 * (1 - (0.98 * 0.994 * 0.997) ** 2))
    assert (neglect.score, neglect.no_spare_ratio) == (pytest.approx((0.2 + neglect.risk_usd) / 0.1), 1)
    assert repair.penalty_usd == 0
    winners = {row.risk_factor: row.policy for row in ranking.risk_sensitivities(scores) if row.rank == 1}
    assert (winners[0.1], winners[0.3], winners[1]) == ("neglect", "repair", "repair")


@pytest.mark.parametrize("rates", ["", "failures.node.per_week = 1"])
def test_incomplete_failure_rates_are_rejected(tmp_path, rates):
    (tmp_path / "suite.toml").write_text(f"version = 1\nslo_share = 0.9\nscenarios.a = []\n{rates}")
    with pytest.raises(AnalysisError, match=r"failures: found .* expected per_week and minutes"):
        Suite.load("eraft", tmp_path)


def test_a_witness_counts_for_the_quorum_but_not_against_total_loss():
    places = [("x", "a"), ("y", "a"), ("z", "a")]
    model = FailureModel(0.1, 0, 0, total_loss_factor=10)
    assert model.risk(3, places, True) == pytest.approx(0.028 + 10 * 0.1**3)
    assert model.risk(3, places[:2], True, places[2:]) == pytest.approx(0.028 + 10 * 0.1**2)


def test_a_small_commit_quorum_needs_more_voters_for_an_election():
    places = [(site, "a") for site in "vwxyz"]
    assert FailureModel(0.1, 0, 0).risk(5, places, True, fixed_quorum=2) == pytest.approx(1 - 0.9**5 - 0.5 * 0.9**4)
