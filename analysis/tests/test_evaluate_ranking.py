"""The score, its aggregates and the tuning search, on made-up results."""

import numpy as np
import pytest
from benchmark import FAILURES, result

from eraft_analysis.evaluate import ranking, score, tuning
from eraft_analysis.evaluate.command import parse_seeds
from eraft_analysis.evaluate.score import Bound
from eraft_analysis.evaluate.suite import TRAINING_SEEDS


def scores(**runs):
    seeds = range(len(next(iter(runs.values()))))
    return score.scores(
        {("s", name): each for name, each in runs.items()}, {"s": [Bound(2, 1)] * len(seeds)}, seeds, 10, FAILURES
    )


def test_the_reads_and_the_writes_of_each_site_count_equally():
    run = result(3.0) | {"misses": [("a", "read", 0), ("a", "write", 0), ("b", "read", 0), ("b", "write", 0.02)]}
    (scored,) = scores(mine=[run])
    assert (scored.fixed_usd, scored.avoidable_usd, scored.penalty_usd) == pytest.approx((1, 2, 0.05))
    assert scored.score == pytest.approx(3.05 / 2)
    assert not score.meets_slo(run, 0.99)
    assert score.meets_slo(run, 0.97)


def test_time_without_a_leader_counts_as_missed_although_all_operations_succeed():
    run = result(3.0) | {"leaderless_s": 1800.0}
    (scored,) = scores(mine=[run])
    assert (scored.missed_ratio, scored.penalty_usd) == (0.5, 5)
    assert not score.meets_slo(run, 0.99)


def test_missing_everything_for_an_hour_costs_the_penalty():
    traces = {"a": [["0s", "100/s"], ["90min", "300/s"]], "b": [["0s", "10/s"]]}
    phase = {"mix": {"read": 9, "update": 1}, "trace": traces}
    each = score.usd_per_miss({"warmup": "1h", "duration": "2h", "sites": ["a", "b", "idle"], "workload": [phase]}, 10)
    rates = {("a", "read"): 180, ("a", "write"): 20, ("b", "read"): 9, ("b", "write"): 1}
    assert each == pytest.approx({key: 2.5 / 3600 / rate for key, rate in rates.items()})


def test_aggregates_by_hand():
    (rank,) = ranking.ranks(scores(mine=[result(cost) for cost in (2, 4, 8, 64)]))
    assert (rank.score, rank.interquartile_mean, rank.score_low) == (pytest.approx(4), 3, None)


def test_comparisons_are_paired_and_ties_count_half():
    costs = [2, 20, 200, 2000, 20000]
    runs = {"a": [result(0.9 * cost) for cost in costs], "b": [result(cost) for cost in costs]}
    runs["c"] = [*runs["a"][:2], *runs["b"][2:]]
    table = {(each.policy, each.other): each for each in ranking.comparisons(scores(**runs))}
    assert (table["a", "b"].ratio_low, table["a", "b"].ratio_high) == pytest.approx((0.9, 0.9))
    assert [table[pair].probability_of_improvement for pair in (("a", "b"), ("b", "a"), ("c", "b"))] == [1, 0, 0.7]
    assert table["a", "b"].probability_low == pytest.approx(5 / (5 + 1.96**2), abs=1e-3)


def test_the_ranking_flips_where_the_penalty_equals_the_saving():
    table = ranking.sensitivities(scores(safe=[result(4.0)], cheap=[result(2.0, share=0.9)]), 10)
    assert all((each.policy == "safe") == (each.penalty_usd_per_hour > 20) for each in table if each.rank == 1)


@pytest.mark.parametrize("means", [np.linspace(-3, 3, 13), np.zeros(1)])
def test_intervals_cover_the_true_mean_and_ignore_differences_between_scenarios(means):
    generator = np.random.RandomState(1)
    samples = [np.exp(means[:, None] + generator.normal(0, 0.3, (len(means), 5))) for _ in range(400)]
    intervals = [ranking.mean_estimate(sample) for sample in samples]
    assert 0.92 < np.mean([low < 1 < high for _, low, high in intervals]) < 0.98


def test_private_seeds_are_new_and_were_not_trained_on():
    first, second = parse_seeds("private", 10), parse_seeds("private", 10)
    assert len(first) == 10
    assert first != second
    assert first[0] > TRAINING_SEEDS[-1]


def test_the_search_steps_along_each_axis_within_its_budget():
    def loss(point):
        return abs(point[0] - 4) + point[1]

    assert list(tuning.descend(loss, (2, 1), [6, 2], 4)) == [(2, 1), (1, 1), (3, 1), (3, 0)]
    assert tuning.descend(loss, (2, 1), [6, 2], 100)[4, 0] == 0
