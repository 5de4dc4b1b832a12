"""Parameters get the types of their defaults."""

import json
from collections.abc import Iterable

import pytest

from eraft_policy import Observation, Policy
from eraft_policy.actions import Action


class Tunable(Policy):
    spare = True
    count = 1
    label = "a"
    sites = ("a",)
    anything = None

    def decide(self, seen: Observation) -> Iterable[Action]:
        return []


def received(name: str, value: object) -> object:
    policy = Tunable()
    policy.respond(json.dumps({"trigger": "epoch", "events": [], "outcomes": [], "params": {name: value}}))
    return getattr(policy, name)


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        *[("spare", value, False) for value in (False, "False", "no", "OFF", 0)],
        *[("spare", value, True) for value in (True, "yes", "on", 1)],
        ("count", 0, 0),
        ("count", 1.5, 1.5),
        ("label", 7, "7"),
        ("label", False, "false"),
        ("sites", [], []),
        ("anything", "no", "no"),
    ],
)
def test_a_value_is_converted(name: str, value: object, expected: object) -> None:
    assert repr(received(name, value)) == repr(expected)


@pytest.mark.parametrize(
    ("name", "value"),
    [("spare", "nope"), ("spare", 2), ("count", "many"), ("count", True), ("label", []), ("sites", "b")],
)
def test_another_type_is_rejected_by_name(name: str, value: object) -> None:
    with pytest.raises(SystemExit, match=f"policy.params.{name}: found"):
        received(name, value)
