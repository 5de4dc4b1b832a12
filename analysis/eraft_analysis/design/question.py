"""What is asked: a spec that leaves the design open, the facts to choose from, and what counts as an answer."""

from __future__ import annotations

import json
import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import pairwise
from pathlib import Path
from typing import Any

import yaml

from eraft_analysis.design.load import Load, base_units, site_steps
from eraft_analysis.design.members import Override, read_overrides
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.inputs import with_texts
from eraft_analysis.program.specs import Spec, call, duration
from eraft_analysis.traces.manifest import YAML_LOADER
from eraft_policy.quorum import fixed_quorum

#: The keys that may name files, and the inner key that does so, if any.
_FILES = {"workload": "trace", "links.matrix": "", "policy.command": ""} | {
    f"spot.{name}": "file" for name in ("price", "revocation", "pools")
}
#: What must hold after a failure.
QUORUM, LOAD, SLO = "quorum", "load", "slo"
#: The least `auto` disk, which is also a witness's unless its log needs more.
_LEAST_DISK_GIB = 10


@dataclass(frozen=True)
class Goal:
    """What counts as an answer, and how hard to look for it."""

    survive: str = "node"
    percentile: float = 99
    leases: bool = False
    effort: int = 1
    #: The seeds that confirm a design.
    seeds: tuple[int, ...] = (1, 2, 3)
    #: Whether designs are confirmed only in their steady state, without policies or revocations.
    is_steady: bool = False
    #: Whether the groups of Multi-Raft may share machines.
    shares_machines: bool = True
    in_failure: str = LOAD
    #: Whether the search adds witnesses and gives sites their own machines. The paper's systems have neither.
    varies_members: bool = False

    @property
    def search_seed(self) -> int:
        """The seed that chooses designs, and confirms none."""
        return 0 if 0 not in self.seeds else max(self.seeds) + 1


@dataclass(frozen=True)
class Machine:
    """An instance type. Times are in seconds, bandwidths in bytes per second, and prices in USD per hour, by site."""

    name: str
    on_demand: Sequence[float]
    spot: Sequence[float]
    cpu_per_turn: float
    cpu_per_message: float
    cpu_per_kib: float
    cpu_per_operation: float
    memory: float = math.inf
    egress: float = math.inf
    disk_throughput: float = math.inf
    #: Of a burstable type, the mean CPU ratio that its price includes.
    cpu_baseline: float = math.inf

    def price(self, market: str, site: int) -> float:
        """USD per hour."""
        return (self.spot if market == "spot" else self.on_demand)[site]


@dataclass(frozen=True)
class Link:
    """One direction between two sites; within a site, the price is that between its zones."""

    delay: float
    usd_per_byte: float
    bandwidth: float = math.inf


@dataclass(frozen=True)
class Question:
    """A spec and a goal. Sites are referred to by their index."""

    goal: Goal
    #: As its author wrote it, but with the content of its files. All of it is pinned.
    spec: Spec
    #: With every default filled in. Its group and system are placeholders unless they are pinned.
    resolved: Spec
    load: Load
    #: The type of `resources` comes first.
    machines: dict[str, Machine]
    links: list[list[Link]]
    zones: list[list[str]]
    #: USD per hour for one replica's disk.
    disk_prices: list[float]
    #: USD for an hour of CPU time beyond a baseline.
    credit_price: float
    state_bytes: float
    warnings: list[str]

    @staticmethod
    def read(program: str, path: Path, overrides: Sequence[str], goal: Goal) -> Question:
        """Have the program validate a spec, and supply the facts."""
        options = [f"--set={text}" for text in overrides]
        facts = json.loads(call(program, "design", "--describe", *options, "--", str(path)))
        spec = yaml.load(facts["written"], YAML_LOADER)
        resolved = with_texts(yaml.load(facts["resolved"], YAML_LOADER), facts["inputs"])
        if "duration" not in spec and (length := _recorded_length(spec, resolved)):
            return Question.read(program, path, [*overrides, f"duration={length}s"], goal)
        for key, inner in _FILES.items():
            if (written := value_of(spec, key)) is not None and inner in repr(written):
                spec = with_values(spec, {key: value_of(resolved, key)})
        load = Load.of(resolved, facts["mixes"])
        if not load.peaks:
            raise AnalysisError(f"{path}: workload: found no operations, expected a rate above 0")
        return Question(
            goal,
            spec,
            resolved,
            load,
            {machine["name"]: Machine(**machine) for machine in facts["machines"]},
            [[Link(**link) for link in row] for row in facts["links"]],
            facts["zones"],
            facts["disk_prices"],
            facts["credit_price"],
            facts["state_bytes"],
            facts["warnings"],
        )

    @cached_property
    def sites(self) -> list[str]:
        """Their names."""
        return [str(site) for site in self.resolved["sites"]]

    @cached_property
    def round_trips(self) -> list[list[float]]:
        """Between each pair of sites, in seconds."""
        return [
            [link.delay + self.links[to][at].delay for to, link in enumerate(row)] for at, row in enumerate(self.links)
        ]

    @cached_property
    def slo(self) -> dict[str, float]:
        """The limit of a `read` and of a `write`, in seconds."""
        return {kind: duration(limit) or math.inf for kind, limit in self.resolved["slo"].items()}

    @cached_property
    def intervals(self) -> dict[str, float]:
        """The group's settings that batch reads, in seconds."""
        return {key: duration(self.resolved["group"][key]) for key in ("read_batch", "read_index_interval")}

    @cached_property
    def commit_quorum(self) -> int | None:
        """The pinned size; None for a majority."""
        return fixed_quorum(self.pinned("group.commit_quorum"))

    @cached_property
    def overrides(self) -> tuple[Override, ...]:
        """The pinned ones."""
        return tuple(read_overrides(self.pinned("group.overrides") or [], self.sites))

    @cached_property
    def witness_disk_prices(self) -> list[float]:
        """USD per hour for one witness's disk."""
        disk, log = self.resolved["costs"]["disk"], self.resolved["group"].get("witness_log")
        size = 3 * self.state_bytes if disk in ("auto", "none") else base_units(disk)
        most = max(_LEAST_DISK_GIB, math.ceil(3 * base_units(log) / 2**30) if log not in (None, "auto") else 0)
        return [price * (most / max(most, math.ceil(size / 2**30))) for price in self.disk_prices]

    def credit_cost(self, machine: str, cpu_ratio: float) -> float:
        """USD per day for the surplus CPU credits of a machine at a mean CPU ratio."""
        baseline = self.machines[machine].cpu_baseline if machine in self.machines else math.inf
        return 24 * self.credit_price * max(0, cpu_ratio - baseline)

    def pinned(self, key: str) -> Any:
        """The value of a dotted key in its canonical form; None if the spec leaves it open."""
        written, resolved = value_of(self.spec, key), value_of(self.resolved, key)
        # Some keys are omitted from a resolved spec while they have their default.
        return written if written is None or resolved is None else resolved

    def at_rate(self, rate: float) -> Question:
        """The same question with its load scaled to a mean, in operations per second."""
        return replace(self, load=self.load.scaled(rate / self.load.mean_rate))

    def unpinned(self, key: str) -> Question:
        """The same question with a key left open."""
        return replace(self, spec=with_values(self.spec, {key: None}))


def value_of(spec: Spec, key: str) -> Any:
    """The value of a dotted key; None if there is none."""
    value: Any = spec
    for name in key.split("."):
        value = value.get(name) if isinstance(value, dict) else None
    return value


def with_values(spec: Spec, values: dict[str, Any]) -> Spec:
    """A copy with these dotted keys set; None removes one."""
    spec = dict(spec)
    for key, value in values.items():
        name, _, rest = key.partition(".")
        spec[name] = (with_values(spec.get(name) or {}, {rest: value}) or None) if rest else value
        if spec[name] is None:
            del spec[name]
    return spec


def _recorded_length(spec: Spec, resolved: Spec) -> int:
    """When the last phase's trace ends; 0 without a trace."""
    if "trace" not in spec["workload"][-1]:
        return 0
    phase, written = resolved["workload"][-1], spec["workload"][-1]["trace"]
    ends = [
        _end(steps, is_file=isinstance(written.get(site) if isinstance(written, dict) else written, str))
        for site in resolved["sites"]
        if len(steps := site_steps(phase, site)) > 1
    ]
    return math.ceil(duration(phase["from"]) + max(ends)) if ends else 0


def _end(steps: Sequence[tuple[float, float]], is_file: bool) -> float:
    """A last step lasts as long as the one before, unless it marks a file's end as `eraft import` writes it."""
    *earlier, repeats = (before[1] == after[1] for before, after in pairwise(steps))
    is_marker = is_file and not any(earlier) and (repeats or steps[-1][1] == 0)
    return steps[-1][0] if is_marker else 2 * steps[-1][0] - steps[-2][0]
