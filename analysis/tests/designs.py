"""Small questions for `design`, and an enumeration that uses neither its model nor its search."""

import json
from itertools import product

from benchmark import ERAFT

from eraft_analysis.design.design import Design
from eraft_analysis.design.question import Goal, Question
from eraft_analysis.design.tasks import together
from eraft_analysis.design.trial import Trial

SITES = ["us-east-1", "us-west-2", "eu-central-1"]
NONE = (0, 0, 0)
#: A t3.micro sends 117 of these values per second, so few operations saturate it.
LOAD = {"mix": {"read": 98, "update": 2}, "rate": "390/s", "value": "64KiB", "keys": {"count": 20}}


def written(folder, name="question.yaml", **keys):
    spec = {"sites": SITES, "workload": [LOAD], "slo": {"read": "1s", "write": "1s"}, "resources": "t3.micro"} | keys
    (folder / name).write_text(json.dumps({key: value for key, value in spec.items() if value is not None}))
    return folder / name


def asked(folder, goal=None, **keys):
    return Question.read(str(ERAFT), written(folder, **keys), [], goal or Goal(is_steady=True, seeds=(1,)))


def design(**changes):
    plain = {"machine": "t3.micro", "fleet_machine": "t3.micro", "voters": (1, 1, 1), "leader": 0, "market": "spot"}
    plain |= {"read_from": "nearest", "lease": "none", "relays": False}
    return Design(**plain | dict.fromkeys(("learners", "secretaries", "observers"), NONE) | changes)


def enumerated(question, **choices):
    """A task that probes every combination, and returns the trials that pass."""
    trials = [Trial(question, design(**dict(zip(choices, each, strict=True)))) for each in product(*choices.values())]
    yield from together(trial.probe() for trial in trials)
    return [trial for trial in trials if not trial.problem]
