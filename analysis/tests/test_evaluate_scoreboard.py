"""Scores, the report and the options, from made-up results."""

from dataclasses import replace

import pytest
from benchmark import FAILURES, result

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import entrants, figure, placements, report, scoreboard, tables
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.evaluation import Evaluation
from eraft_analysis.evaluate.measures import measure
from eraft_analysis.evaluate.score import Bound
from eraft_analysis.evaluate.suite import Scenario, Suite
from eraft_analysis.plots import palette

SPEC = {"duration": "60s", "sites": ["a"], "workload": [{"sites": ["a"], "trace": [["0s", "5/s"]]}]}
ONE = Suite("1", 0.99, [Scenario("s", SPEC)], FAILURES)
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


def test_a_baseline_can_beat_only_another_one():
    assert scores()["safe"].beats_baselines
    alone = scoreboard.rows(ONE, [Entrant("safe", {}, True), Entrant("<mine>", {}, False)], RESULTS, {"s": 8.0})
    assert [row.beats_baselines for row in alone] == [False, True]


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


def evaluated():
    return Evaluation(ONE, range(1, 4), [Entrant(name, {}, True) for name in RUNS], RESULTS, {"s": [Bound(1, 0.5)] * 3})


def test_a_policy_has_one_look_in_every_chart():
    done = evaluated()
    assert [rank.policy for rank in done.ranks] != list(RUNS)
    panels = [*figure.ranking(done).panels, *figure.frontier(done, ONE.scenarios[0]).panels]
    looks = [{one.name: one.number for one in panel.series if one.name in RUNS} for panel in panels]
    assert looks == [{name: number for number, name in enumerate(RUNS)}] * 3


def test_the_charts_of_a_scenario_show_its_runs():
    series = {one.name: one for one in figure.frontier(evaluated(), ONE.scenarios[0]).panels[0].series}
    assert (*series["reckless"].x, *series["reckless"].y) == pytest.approx((2, 2 / 3))
    assert [name for name, one in series.items() if any(one.hollow)] == ["reckless"]
    assert series["Pareto frontier"].x == pytest.approx([2, 53 / 3])
    run = result(1.0) | {"epochs": [(0, 10, 0.5), (10, 20, 0.5), (20, 40, 1.0), (40, 60, 0.5)]}
    run["instances"].append((10.0, 40.0, "spot", "provider"))
    done = replace(evaluated(), results=RESULTS | {("s", "safe"): [run]})
    _, spot, revoked, *missed = figure.fleets(done, ONE.scenarios[0]).only("safe").panels[0].series
    assert (list(spot.x), list(spot.y), list(revoked.x)) == ([0, 10, 40, 60], [0, 1, 0, 0], [40])
    assert [list(span.x) for span in missed] == [[0, 20], [40, 60]]
    assert (revoked.colour, series["allowed by the SLO"].slo_dash) == (palette.FAULT, palette.SLO["linestyle"])


def test_names_stay_text_in_the_terminal_and_in_a_spreadsheet(tmp_path):
    row = replace(scores()["safe"], policy="=a\x1b[2J\nb")
    done = replace(evaluated(), entrants=[Entrant(row.policy, {}, True)], results={("s", row.policy): RUNS["safe"]})
    assert "\n=a\\x1b[2J b " in tables.as_text(done)
    scoreboard.write_csv(tmp_path / "rows.csv", [row])
    assert "s,\"'=a" in (tmp_path / "rows.csv").read_text()


def test_a_run_without_operations_gets_no_score(tmp_path):
    with pytest.raises(AnalysisError, match="no operation with an SLO"):
        measure(tmp_path, {"within_slo_ratio": ""})


def test_a_leader_takes_the_place_of_a_voter_that_is_up():
    stays = [("a", "voter", 0, 5), ("a", "voter that is down", 5, 9), ("a", "leader", 0, 9), ("a", "learner", 0, 5)]
    assert placements.bars([*stays, ("b", "voter", 0, 9)]) == {
        "leader": [("a", 0, 0, 5)],
        "learner": [("a", 1, 0, 5)],
        "voter that is down": [("a", 0, 5, 9)],
        "voter": [("b", 0, 0, 9)],
    }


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
