"""The rules of E12 and E15 to E23 on made-up sweeps: what they accept, and what they must not."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from mechanisms import (
    acknowledging,
    crossing,
    feeding,
    half_a_year,
    interruption,
    observing,
    offload,
    racing,
    showing,
    succession,
)
from sweeps import check_figure, verdicts

from eraft_analysis.reproduce.experiments import EXPERIMENTS
from eraft_analysis.results.study import Study

BY_ID = {experiment.id: experiment for experiment in EXPERIMENTS}
MAKERS: dict[str, Callable[..., Study]] = {
    "E12": half_a_year, "E15": offload, "E16": lambda path, **changes: crossing(path, **{"ours": 0.5, **changes}),
    "E17": interruption, "E18": succession, "E19": observing, "E20": feeding, "E21": acknowledging, "E22": racing,
    "E23": showing,
}  # fmt: skip


@pytest.mark.parametrize("name", MAKERS)
def test_expected_results_pass_and_are_drawn(name: str, tmp_path: Path) -> None:
    results = MAKERS[name](tmp_path)
    assert set(verdicts(BY_ID[name], results)) == {"reproduced"}
    check_figure(BY_ID[name], results)


CASES: list[tuple[str, dict[str, Any], int, str]] = [
    ("E12", {"verdict": "fail"}, 0, "5 runs failed their checks"),
    ("E15", {"worse": 1.1}, 0, "the deviation with F="),
    ("E15", {"bend": -20}, 1, "below 0.99"),
    ("E16", {"ours": 1}, 0, "is 1, below 1.05"),
    ("E16", {"paper": 1}, 1, "is 1, below 1.05"),
    ("E17", {"elections": 1}, 0, "the number of elections is 1"),
    ("E17", {"verdict": "fail"}, 1, "10 runs failed their checks"),
    ("E17", {"delays": {"with": 200}}, 2, "above 1"),
    ("E17", {"delays": {"without": 470}}, 3, "relay timeout of 450 ms, 3 heartbeats"),
    ("E17", {"delays": {"without": 700}}, 4, "the share of the bound"),
    ("E18", {"verdict": "fail"}, 0, "10 runs failed their checks"),
    ("E18", {"slower": 3}, 1, "above 2"),
    ("E19", {"saturates_at": 24}, 0, "below 0.8"),
    ("E19", {"double": 2}, 1, "the ratio of leader egress is 2, above 1.2"),
    ("E20", {"egress": {"secretary": 9000}}, 0, "is 1, below 1.05"),
    ("E20", {"egress": {"follower": 9500}}, 1, "below 1.05"),
    ("E20", {"waits": {"secretary": 70}}, 2, "with the leader, 72 ms with the secretary"),
    ("E21", {"added": 30}, 0, "above 1.1"),
    ("E21", {"added": 400}, 1, "above 300"),
    ("E22", {"free": 1.2}, 0, "below 1.05"),
    ("E22", {"narrow": 1}, 1, "below 1.05"),
    ("E23", {"trigger": "initial"}, 0, "another leader in 0 of 5 runs"),
    ("E23", {"voters": 3}, 1, "a fourth voter in 0 of 5 runs"),
    ("E23", {"verdict": "fail"}, 2, "10 runs failed their checks"),
]


@pytest.mark.parametrize(("name", "changes", "claim", "why"), CASES)
def test_other_results_are_not_reproduced(
    name: str, changes: dict[str, Any], claim: int, why: str, tmp_path: Path
) -> None:
    found = verdicts(BY_ID[name], MAKERS[name](tmp_path, **changes))[claim]
    assert found.startswith("not reproduced: ")
    assert why in found


def test_every_claim_has_a_failing_case() -> None:
    every = {(name, claim) for name in MAKERS for claim in range(len(BY_ID[name].claims))}
    assert {(name, claim) for name, _, claim, _ in CASES} == every


@pytest.mark.parametrize(
    ("name", "changes", "why"),
    [
        ("E12", {"days": 100}, "shorter than 180 days"),
        ("E12", {"verdict": "unknown"}, "the checks of 5 runs decided nothing"),
        ("E15", {"copy": 0.0}, "it does not grow with the number of followers"),
        ("E17", {"given_up": 2}, "writes around the revocations did not succeed"),
        ("E18", {"leaderless": 0}, "was never without a leader"),
        ("E18", {"verdict": "fail"}, "broke a check"),
        ("E19", {"served": 1.2}, "at twice the rate 1.2 times the reads were served"),
        ("E19", {"working": 0.5}, "were at work after the warm-up"),
        ("E20", {"waits": {"leader": 80, "secretary": 80, "follower": 80}}, "the same within 0.1 ms"),
        ("E21", {"seeds": ("1", "2", "3")}, "a verdict needs 5 seeds, and there are 3"),
    ],
)
def test_uninformative_results_are_not_comparable(name: str, changes: dict[str, Any], why: str, tmp_path: Path) -> None:
    found = verdicts(BY_ID[name], MAKERS[name](tmp_path, **changes))
    assert any(verdict.startswith("not comparable: ") and why in verdict for verdict in found), found
