"""The names of designs, and whether each is what its name says and faces the same test as the others."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping, Sequence
from statistics import multimode
from typing import Any

from eraft_analysis.program.specs import Spec, duration
from eraft_analysis.traces.manifest import Manifest
from eraft_policy.quorum import fixed_quorum, working_quorum

#: A design is named `FLEET/SYSTEM` or `FLEET/SYSTEM, DETAILS`.
LARGE, SMALL, NO_WRITES = "large", "small", ", no writes"
FLEETS = (LARGE, SMALL, LARGE + NO_WRITES, SMALL + NO_WRITES)
GEO_RAFT, MULTI_RAFT, SPOT_LEARNERS, SPOT_MULTI_RAFT = "geo-raft", "multi-raft", "spot learners", "multi-raft on spot"
#: By the system in a name: the key `system`, and whether it may buy spot instances as members.
_SYSTEMS = {
    GEO_RAFT: ("geo-raft", False),
    MULTI_RAFT: ("multi-raft", False),
    SPOT_LEARNERS: ("raft", True),
    SPOT_MULTI_RAFT: ("multi-raft", True),
}
_FLEET_ROLES = ("secretary", "observer")
#: The rows of `cost.csv` for a design's instances. Unlike its spec, they show what a policy bought.
Instances = Sequence[Mapping[str, str]]
#: The keys that a design may choose. Every other one is part of the test, so that a new key cannot be overlooked.
_CHOSEN = ("name", "seed", "record", "system", "group", "fleet", "policy", "budget", "resources")
_CLIENTS_OF_THE_TEST = ("deadline", "sessions", "queue_limit")
#: With fewer sites, no group survives the loss of each.
_SITES_TO_LOSE_ONE = 3


def fleet_of(name: str) -> str:
    """The size of a design's service, and its workload."""
    return name.partition("/")[0]


def system_of(name: str) -> str:
    """Without the details."""
    return name.partition("/")[2].partition(",")[0]


def objections(manifests: Mapping[str, Manifest], instances: Mapping[str, Instances]) -> dict[str, str]:
    """By name: why a design may not compete; empty if it may."""
    found = {
        name: _misnomer(name, manifest.spec, instances[name])
        or _foreign_machine(manifest.spec, instances[name])
        or _vital_site(manifest.spec)
        for name, manifest in manifests.items()
    }
    # A design that is refused has no say in what the test is.
    tests = {name: _test(manifest) for name, manifest in manifests.items() if not found[name]}
    return found | {name: _other_test(name, tests) for name in tests}


def _misnomer(name: str, spec: Mapping[str, Any], instances: Instances) -> str:
    if fleet_of(name) not in FLEETS:
        return f"found the fleet {fleet_of(name)}, expected one of {'; '.join(FLEETS)}"
    if system_of(name) not in _SYSTEMS:
        return f"found the system {system_of(name)}, expected one of {'; '.join(_SYSTEMS)}"
    system, may_buy_spot = _SYSTEMS[system_of(name)]
    if spec["system"] != system:
        return f"found system: {spec['system']}, expected {system} for this name"
    if not may_buy_spot and any(each["market"] == "spot" and each["role"] not in _FLEET_ROLES for each in instances):
        return "found members on spot instances, expected them on demand for this name"
    if NO_WRITES in fleet_of(name) and any(set(phase["mix"]) != {"read"} for phase in spec["workload"]):
        return "found a mix with more than reads, expected none for this name"
    return ""


def _foreign_machine(spec: Mapping[str, Any], instances: Instances) -> str:
    """Other machines than the test's have another speed for their price."""
    offered = [each["name"] for each in spec.get("instance_types", ())]
    expected = f"expected one of instance_types: {', '.join(offered)}"
    if spec["resources"] not in offered:
        return f"found other resources, {expected}"
    if foreign := sorted({each["detail"] for each in instances} - set(offered)):
        return f"found instances of {foreign[0]} in fleet.instance, group.overrides or the policy, {expected}"
    return ""


def _other_test(name: str, tests: Mapping[str, Mapping[str, str]]) -> str:
    """The test is what most designs face. In a tie, no design can be trusted."""
    alike = [each for other, each in tests.items() if (NO_WRITES in fleet_of(other)) == (NO_WRITES in fleet_of(name))]
    changed = [
        key
        for key in dict.fromkeys(key for test in tests.values() for key in test)
        if multimode(each.get(key) for each in (alike if key == "mix" else tests.values())) != [tests[name].get(key)]
    ]
    return f"most designs must face one test, but it differs from others in {', '.join(changed)}" if changed else ""


def _vital_site(spec: Mapping[str, Any]) -> str:
    if len(spec["sites"]) < _SITES_TO_LOSE_ONE:
        return ""
    group = spec["group"]
    votes = Counter(group["voters"]) + Counter(group.get("witnesses", {}))
    quorum = working_quorum(votes.total(), fixed_quorum(group.get("commit_quorum")))
    [(site, most)] = votes.most_common(1)
    return f"its voters do not survive the loss of {site}" if votes.total() - most < quorum else ""


def _test(manifest: Manifest) -> dict[str, str]:
    """The parts of a spec that no design may choose. Times count from the warm-up's end, so it may begin later."""
    spec = manifest.spec

    def timed(item: Spec, key: str) -> Spec:
        return item | ({key: duration(item[key]) - manifest.warmup_s} if key in item else {})

    first, *later = (_without(phase, "rate", "mix") for phase in spec["workload"])
    found = _without(spec, *_CHOSEN, "warmup") | {
        "faults": [timed(each, "at") for each in spec.get("faults", ())],
        "workload": [_without(first, "from"), *(timed(each, "from") for each in later)],
        "mix": [_shares(each["mix"]) for each in spec["workload"]],
        "the sites' shares of the load": [_shares(_rates(each)) for each in spec["workload"]],
        "spot": _without(spec.get("spot", {}), "on_revocation"),
        "clients": [spec["clients"].get(key) for key in _CLIENTS_OF_THE_TEST],
        "duration": (manifest.load_end_s or math.nan) - manifest.warmup_s,
    }
    return {key: repr(value) for key, value in found.items()}


def _rates(phase: Spec) -> dict[str, float]:
    """In proportion to each site's load. The sites share a single rate equally."""
    if isinstance(rate := phase.get("rate"), dict):
        return {site: float(each.removesuffix("/s")) for site, each in rate.items()}
    return dict.fromkeys(phase.get("sites", ()), 1)


def _shares(weights: Mapping[str, float] | str) -> object:
    """The same for weights in another order or scale. A workload's name stays as it is."""
    if isinstance(weights, str):
        return weights
    return [(key, f"{weight / sum(weights.values()):.3g}") for key, weight in sorted(weights.items()) if weight]


def _without(item: Mapping[str, Any], *keys: str) -> Spec:
    return {key: value for key, value in item.items() if key not in keys}
