"""Scores, the report and the options, from made-up results."""

from dataclasses import replace

import pytest
from benchmark import result

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import entrants, report, scoreboard
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.evaluation import Evaluation
from eraft_analysis.evaluate.measures import measure, time_concentrated, time_without_spare_voter
from eraft_analysis.evaluate.score import Bound, missed_ratio
from eraft_analysis.evaluate.suite import Scenario, Suite

SPEC = {"duration": "60s", "sites": ["a"], "workload": [{"sites": ["a"], "trace": [["0s", "5/s"]]}]}
ONE = Suite("1", 0.99, [Scenario("s", SPEC)])
RUNS = {
    "safe": [result(10.0), result(20.0), result(30.0)],
    "reckless": [result(1.0), result(2.0), result(3.0, share=0.98)],
    "<mine>": [result(9.0), result(18.9), result(28.8)],
    "lucky": [result(1.0), result(21.0), result(31.0)],
}
RESULTS = {("s", name): runs for name, runs in RUNS.items()}


def scores():
    policies = [Entrant(name, {}, name in ("safe", "reckless")) for name in RUNS]
    return {row.policy: row for row in scoreboard.rows(ONE, policies, RESULTS, {"s": 8.0})}


def test_intervals_are_paired_by_seed():
    mine = scores()["<mine>"]
    assert (mine.best_baseline, mine.beats_baselines) == ("safe", True)
    assert mine.cost_difference_usd == pytest.approx(-1.1)
    assert mine.cost_difference_high_usd == pytest.approx(-1.1 + 4.303 * 0.1 / 3**0.5)
    assert scores()["safe"].gap_to_bound == 1.5


def test_one_bad_seed_misses_the_slo_and_a_lower_mean_is_not_enough():
    assert scores()["reckless"].within_slo_ratio > 0.99
    assert not scores()["reckless"].meets_slo
    assert not scores()["reckless"].beats_baselines
    assert scores()["lucky"].cost_difference_usd < 0
    assert not scores()["lucky"].beats_baselines


def test_the_report_has_the_frontier_and_escapes_what_policies_say():
    table = list(scores().values())
    assert [row.policy for row in report.pareto(table)] == ["reckless", "lucky"]
    policies = [Entrant(name, {}, True) for name in RUNS]
    noted = replace(ONE, notes=["<script>.csv: not used"])
    page = report.render(Evaluation(noted, range(1, 4), policies, RESULTS, {"s": [Bound(1, 0.5)] * 3}), b"")
    assert "&lt;script&gt;.csv: not used" in page
    assert "<script" not in page
    assert "<mine>" not in page
    assert "&lt;mine&gt;" in page


def test_a_run_without_operations_gets_no_score(tmp_path):
    with pytest.raises(AnalysisError, match="no operation with an SLO"):
        measure(tmp_path, {"within_slo_ratio": ""})


def test_time_without_a_spare_voter():
    changes = [(0, "initial", node, "follower") for node in "abc"]
    changes += [(5, "revoke", "o", "observer"), (10, "revoke", "a", "leader"), (20, "add-learner", "d", "learner")]
    changes += [(40, "add-voter", "d", "follower"), (45, "remove", "a", "follower"), (90, "revoke", "b", "follower")]
    rows = [dict(zip(("at_s", "change", "node", "role"), change, strict=True)) for change in changes]
    assert time_without_spare_voter(rows, 15, 100) == 30 + 10


@pytest.mark.parametrize(
    ("first", "added", "removed", "seconds"),
    [
        ("a0 b0 c0", "b1", "b0", 0),
        ("a0 b0 c0", "a1", "b0", 40),
        ("a0 b0 c0", "a1 a2", "", 50),
        ("a0 a1 b0", "a2 a3", "", 0),
        ("a0 a1 b0", "a2", "b0", 40),
        ("a0 a1 a2", "a0x", "a1", 40),
        ("a0 a1 a2", "a0x", "a0", 0),
    ],
)
def test_time_with_concentrated_voters_counts_as_missed(first, added, removed, seconds):
    rows = [
        {"at_s": at, "change": change, "node": node, "role": "voter"}
        for at, change, nodes in ((0, "initial", first), (50, "add-voter", added), (60, "remove", removed))
        for node in nodes.split()
    ]
    zones = {row["node"]: (row["node"][0], row["node"][1]) for row in rows}
    assert missed_ratio(result(1.0) | {"concentrated_s": time_concentrated(rows, zones, 10, 100)}) == seconds / 3600


def test_policies_of_the_command_line():
    taken = [Entrant("tuned", {"policy.name": "tuned", "policy.params.a": 1})]
    command, built_in = entrants.from_options([f"python3 '{__file__}' -v", "tuned"], [], ["a=[2]"], None, taken)
    assert (command.name, command.settings["policy.command"]) == (
        "test_evaluate_scoreboard",
        ["python3", __file__, "-v"],
    )
    assert command.settings["policy.params"] == {"a": ["2"]}
    assert (built_in.name, built_in.settings) == ("tuned-2", {"policy.name": "tuned", "policy.params.a": ["2"]})


@pytest.mark.parametrize(
    ("policies", "names", "params", "message"),
    [
        ([""], [], [], "expected a command"),
        (["a 'b"], [], [], "No closing quotation"),
        (["a"], ["tuned"], [], "no other policy has"),
        (["a", "b"], ["c"], [], "one for each"),
        (["a"], [], ["x"], "KEY=VALUE"),
        ([], [], ["x=1"], "need a --policy"),
    ],
)
def test_bad_options(policies, names, params, message):
    with pytest.raises(AnalysisError, match=message):
        entrants.from_options(policies, names, params, None, [Entrant("tuned", {})])
