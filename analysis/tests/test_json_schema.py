"""The JSON Schema of `eraft init`, compared with `eraft validate`. ERAFT_ALL_MUTATIONS=1 tries every mutation."""

import copy
import json
import os
import random
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from benchmark import ERAFT, ROOT, needs_program
from jsonschema import Draft7Validator

pytestmark = needs_program

Steps = tuple[str | int, ...]
DELETE = "DELETE"
#: No key takes these, except those with free-form content.
WRONG_TYPES: list[Any] = [None, [[[[]]]], {"x": {"x": {"x": {}}}}]
FREE_FORM = {"params", "matrix"}
MINIMAL = "{name: a, sites: [us-east-1], group: {voters: {us-east-1: 3}}, workload: [{rate: 5/s}]}"


def eraft(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([ERAFT, *arguments], capture_output=True, text=True, timeout=120)


def validate(spec: Any, directory: Path) -> subprocess.CompletedProcess[str]:
    (directory / "mutant.yaml").write_text(json.dumps(spec))
    return eraft("validate", directory / "mutant.yaml")


def load(text: str) -> Any:
    """YAML as the JSON that an editor validates, in which dates and keys are text."""
    return json.loads(json.dumps(yaml.safe_load(text), default=str))


def positions(value: Any, steps: Steps = ()) -> Iterator[Steps]:
    inner = value.items() if isinstance(value, dict) else enumerate(value[:2]) if isinstance(value, list) else ()
    for step, item in inner:
        yield (*steps, step)
        yield from positions(item, (*steps, step))


def mutated(spec: Any, steps: Steps, value: Any) -> Any:
    parent = spec = copy.deepcopy(spec)
    for step in steps[:-1]:
        parent = parent[step]
    if value == DELETE:
        del parent[steps[-1]]
    else:
        parent[steps[-1]] = value
    return spec


@pytest.fixture(scope="module")
def schema() -> Draft7Validator:
    return Draft7Validator(json.loads(eraft("init", "--schema").stdout))


@pytest.fixture(scope="module")
def bundled(tmp_path_factory: pytest.TempPathFactory) -> dict[Path, Any]:
    """The bundled specs and that of `eraft init`, in a copy, so that mutants can stand next to their input files."""
    directory = tmp_path_factory.mktemp("schema") / "experiments"
    shutil.copytree(ROOT / "experiments", directory)
    assert eraft("init", directory / "study.yaml").returncode == 0
    files = {path: load(path.read_text()) for path in sorted(directory.rglob("*.yaml"))}
    return {path: spec for path, spec in files.items() if "name" in spec}


def test_the_schema_is_valid(schema: Draft7Validator) -> None:
    Draft7Validator.check_schema(schema.schema)


def test_bundled_specs_are_accepted(schema: Draft7Validator, bundled: dict[Path, Any]) -> None:
    assert len(bundled) > 50
    assert [(path.name, error.message) for path, spec in bundled.items() for error in schema.iter_errors(spec)] == []


ACCEPTED = [
    "name: 5, seed: '7', warmup: 0, duration: 1.5 min, record: {history: 'FALSE', latency: 1%}",
    "workload: [{rate: 5/s, sites: us-east-1}, {from: 1s, mix: {read: 1}, value: [1B, 1KiB]}]",
    "zones: {us-east-1: 2}, sampling: auto, links: {jitter: none, routes: cloud}",
    "policy: {name: external, command: [sleep, 1], wake: [start, ready], params: {a: [1]}}",
    "system: geo-raft, spot: {revocation: {model: correlated, base: {model: exponential, mean: 1h}, shocks: {}}}",
    "system: geo-raft, spot: {pools: [{site: us-east-1, price: {model: recorded, steps: [[0, 0.01]]}}]}",
    "name: DELETE, sweep: {name: [a, b]}",
    "group: DELETE, sweep: {group.voters.us-east-1: 1..3}",
    "group: {}, sweep: {size: {small: {group: {voters: {us-east-1: 1}}}}}",
    "workload: [{}], sweep: {'workload[0].clients': [1, 2]}",
    "workload: [{rate: 5/s}, {}], sweep: {'workload[1].from': [1s]}",
    "faults: [{crash: leader}], sweep: {'faults[0].at': [1s]}",
    "links: {jitter: {model: normal}}, sweep: {links.jitter.deviation: [1ms]}",
    "links: {jitter: {model: normal}}, sweep: {links.jitter.model: [none]}",
    "policy: {name: external, command: [cat]}, sweep: {policy.params.a.b: [1]}",
]
REJECTED = [
    *(f"{key}: DELETE" for key in ("name", "sites", "group", "workload")),
    *("duration: 20", "duration: 20MB", "seed: 1.5", "seed: one", "sites: us-east-1", "system: paxos", "typo: 1"),
    *("group: 3", "group: {}", "group: {voters: 3}", "group: {voters: {us-east-1: many}}", "links: {loss: 2}"),
    *("workload: {rate: 5/s}", "workload: [{}]", "workload: [{rate: 5}]", "workload: [{rate: 5/s}, {rate: 6/s}]"),
    *("faults: [{at: 1s}]", "faults: [{crash: leader}]", "faults: [{at: 1s, pause: leader}]"),
    *("links: {jitter: {model: normal}}", "policy: {name: external}", "record: {history: 3}"),
    *("sweep: {seed: 3}", "sweep: {sede: [1]}", "sweep: {'workload[0].rate': [5]}", "sweep: {a: {b: {seed: x}}}"),
    "group: {}, sweep: {group.heartbeat: [50ms]}",
    "group: DELETE, sweep: {group: {a: {seed: 1}}}",
    "world: remote, hosts: [{site: us-east-1}]",
]


@pytest.mark.parametrize("change", ACCEPTED + REJECTED)
def test_the_schema_agrees_with_validate(schema: Draft7Validator, change: str, tmp_path: Path) -> None:
    spec = {key: value for key, value in (load(MINIMAL) | load(f"{{{change}}}")).items() if value != DELETE}
    result = validate(spec, tmp_path)
    assert result.returncode == (0 if change in ACCEPTED else 2), result.stderr
    assert schema.is_valid(spec) == (change in ACCEPTED)


def test_mutations_of_bundled_specs(schema: Draft7Validator, bundled: dict[Path, Any]) -> None:
    # Without its sweep, a spec uses all its values. Each position is taken from one spec.
    sources: dict[Steps, tuple[Path, Any]] = {}
    for path, whole in sorted(bundled.items(), key=lambda item: item[0].stat().st_size):
        spec = {key: value for key, value in whole.items() if key != "sweep"}
        if schema.is_valid(spec):
            sources = dict.fromkeys(positions(spec), (path, spec)) | sources
    mutations = [(steps, value) for steps in sources for value in (DELETE, *WRONG_TYPES, 0, "1", True, "none")]
    if not os.environ.get("ERAFT_ALL_MUTATIONS"):
        mutations = random.Random(1).sample(mutations, 80)
    disagreements = []
    for steps, value in mutations:
        path, spec = sources[steps]
        mutant = mutated(spec, steps, value)
        if not schema.is_valid(mutant):
            agrees = validate(mutant, path.parent).returncode == 2
        elif value == DELETE:
            agrees = f"{steps[-1]}: found nothing" not in validate(mutant, path.parent).stderr
        else:
            agrees = value not in WRONG_TYPES or not FREE_FORM.isdisjoint(steps)
        if not agrees:
            disagreements.append((path.name, steps, value))
    assert disagreements == []
