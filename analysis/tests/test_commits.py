"""How long leaders waited for a majority, as the wire shows it."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from matplotlib.figure import Figure
from pictures import legend_entries, named
from synthetic import HEADERS, write_csv

from eraft_analysis.report.summary import summarise
from eraft_analysis.traces.commits import commits
from eraft_analysis.traces.run import Run

VOTERS = ("a", "b", "c", "d", "e")
DELAYS_MS = {"b": 40.0, "c": 10.0, "d": 20.0, "e": 30.0, "s": 10.0}


def entries(sent: float, first: int, last: int, to: str, message: str = "append-entries", sender: str = "a") -> tuple:
    return (f"{sent:.6f}", f"{sent + 0.01:.6f}", sender, to, "g0", message, 1, 1, first, last, 0, 200)


def accepted(arrived: float | None, match: int, node: str, term: int = 1) -> tuple:
    end = "" if arrived is None else f"{arrived:.6f}"
    return ("1.000000", end, node, "a", "g0", "append-accepted", term, 1, "", match, "", 44)


def run_with(directory: Path, wire: list[tuple], membership: list[tuple] | None = None, links: bool = True) -> Run:
    (directory / "manifest.json").write_text('{"name": "wan", "world": "netns", "warmup_s": 1}\n')
    write_csv(directory / "wire.csv", HEADERS["wire"].split(","), wire)
    members = [(0.0, "initial", node, "follower") for node in VOTERS] if membership is None else membership
    rows = [
        (f"{at:.6f}", "g0", change, node, role, "x", "", "spec", "", 5, 0, 0, 0) for at, change, node, role in members
    ]
    write_csv(directory / "membership.csv", HEADERS["membership"].split(","), rows)
    if links:
        numbers = ["", "", "", "", "", "", "0", 0, "", "", "", "ok", ""]
        pairs = [(*pair, delay) for node, delay in DELAYS_MS.items() for pair in (("a", node), (node, "a"))]
        rows = [(one, other, 9, f"{delay:.3f}", *numbers) for one, other, delay in pairs]
        write_csv(directory / "links.csv", HEADERS["links"].split(","), rows)
    return Run(directory)


def latencies(run: Run) -> list[float]:
    return commits(run)["latency_ms"].to_list()


def test_the_second_of_four_others_makes_the_majority(tmp_path: Path) -> None:
    wire = [entries(2.0, 1, 3, node) for node in "bcde"]
    wire += [accepted(2.09, 3, "b"), accepted(2.02, 3, "c"), accepted(2.041, 3, "d"), accepted(2.06, 3, "e")]
    rows = commits(run_with(tmp_path, wire))
    assert rows["latency_ms"].to_list() == pytest.approx([41])
    # The two nearest are c and d.
    assert rows["rtt_ms"].to_list() == [40]


def test_a_relayed_batch_counts_from_when_it_left_the_leader(tmp_path: Path) -> None:
    wire = [entries(2.0, 1, 1, "s", "relay-append"), entries(2.01, 1, 1, "c", sender="s")]
    wire += [entries(2.01, 1, 1, "d", sender="s"), accepted(2.02, 1, "c"), accepted(2.03, 1, "d")]
    assert latencies(run_with(tmp_path, wire)) == pytest.approx([30])


def test_an_answer_for_less_or_from_another_term_or_node_does_not_count(tmp_path: Path) -> None:
    wire = [entries(2.0, 5, 8, "c"), accepted(2.01, 7, "b"), accepted(2.02, 8, "c"), accepted(2.03, 8, "d", term=2)]
    wire += [accepted(2.04, 8, "z"), accepted(None, 8, "d")]
    assert latencies(run_with(tmp_path, wire)) == []
    # What is answered for later covers it, too.
    assert latencies(run_with(tmp_path, [*wire, accepted(2.5, 11, "b")])) == pytest.approx([500])


def test_what_is_sent_again_or_before_the_warm_up_ends_is_no_batch(tmp_path: Path) -> None:
    wire = [entries(0.5, 1, 1, "c"), entries(2.0, 2, 4, "c"), entries(2.1, 2, 4, "c"), entries(2.2, 2, 5, "c")]
    wire += [accepted(3.0, 5, node) for node in "cd"]
    assert latencies(run_with(tmp_path, wire)) == pytest.approx([1000, 800])


def test_the_majority_is_of_those_who_vote_at_the_time(tmp_path: Path) -> None:
    members = [(0.0, "initial", node, "follower") for node in "abcd"] + [(0.0, "initial", "e", "learner")]
    members += [(5.0, "remove", "d", "voter"), (8.0, "add-voter", "e", "voter"), (8.0, "add-voter", "d", "voter")]
    wire = []
    for index, sent in enumerate((2.0, 6.0, 9.0), 1):
        wire.append(entries(sent, index, index, "b"))
        wire += [accepted(sent + late, index, node) for node, late in (("e", 0.1), ("b", 0.2), ("c", 0.3), ("d", 0.4))]
    assert latencies(run_with(tmp_path, wire, members)) == pytest.approx([300, 200, 200])


def test_a_leader_without_a_vote_is_not_one_of_the_majority(tmp_path: Path) -> None:
    wire = [entries(2.0, 1, 1, "b"), accepted(2.1, 1, "b"), accepted(2.2, 1, "c"), accepted(2.3, 1, "d")]
    members = [(0.0, "initial", node, "follower") for node in "abcd"] + [(1.0, "remove", "a", "voter")]
    assert latencies(run_with(tmp_path, wire, members)) == pytest.approx([200])


def test_answers_that_secretaries_carry_say_nothing(tmp_path: Path) -> None:
    wire = [entries(2.0, 1, 1, "c"), accepted(2.1, 1, "c"), accepted(2.1, 1, "d")]
    carried = ("2.0", "2.1", "s", "a", "g0", "carried-responses", 1, 1, "", 1, "", 90)
    assert latencies(run_with(tmp_path, [*wire, carried])) == []


def test_the_round_trip_is_drawn_and_told_when_it_is_known(tmp_path: Path, drawn: Callable[[str, Run], Figure]) -> None:
    wire = [entries(2.0, 1, 1, "c"), accepted(2.041, 1, "c"), accepted(2.041, 1, "d")]
    run = run_with(tmp_path, wire, links=False)
    assert legend_entries(drawn("commits", run)) == ["a (n = 1)"]
    assert "commits    1 by a: p50 41.0, p95 41.0 ms" in summarise(run).splitlines()
    run = run_with(tmp_path, wire)
    figure = drawn("commits", run)
    assert legend_entries(figure) == ["a (n = 1)", "round trip to its nearest majority: 40.0 ms"]
    assert len(named(figure, "rtt")) == 1
    assert "p95 41.0 ms; round trip to a majority 40.0 ms" in summarise(run)


def test_a_commit_quorum_of_two_waits_for_the_first_reply(tmp_path):
    run_with(tmp_path, [entries(2, 1, 1, "b"), accepted(2.03, 1, "b"), accepted(2.2, 1, "c")])
    (tmp_path / "manifest.json").write_text('{"world": "netns", "warmup_s": 1, "spec": "group: {commit_quorum: 2}"}')
    assert commits(Run(tmp_path))["latency_ms"].to_list() == [pytest.approx(30)]
