"""The names of designs, and whether each is what its name says and faces the same test as the others."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Collection, Mapping
from statistics import multimode
from typing import Any

from eraft_analysis.program.specs import Spec, duration
from eraft_analysis.traces.manifest import Manifest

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


def objections(manifests: Mapping[str, Manifest], machines: Mapping[str, Collection[str]]) -> dict[str, str]:
    """By name: why a design may not compete; empty if it may. `machines` are the instance types that it paid for."""
    tests = {name: _test(manifest) for name, manifest in manifests.items()}
    return {
        name: _misnomer(name, manifest.spec)
        or _foreign_machine(manifest.spec, machines[name])
        or _other_test(name, tests)
        or _vital_site(manifest.spec)
        for name, manifest in manifests.items()
    }


def _misnomer(name: str, spec: Mapping[str, Any]) -> str:
    if fleet_of(name) not in FLEETS:
        return f"found the fleet {fleet_of(name)}, expected one of {'; '.join(FLEETS)}"
    if system_of(name) not in _SYSTEMS:
        return f"found the system {system_of(name)}, expected one of {'; '.join(_SYSTEMS)}"
    (system, may_buy_spot), group = _SYSTEMS[system_of(name)], spec["group"]
    if spec["system"] != system:
        return f"found system: {spec['system']}, expected {system} for this name"
    markets = [group.get("market"), group.get("learner_market"), spec.get("policy", {}).get("voters")]
    markets += [each.get("market") for each in group.get("overrides", ())]
    if not may_buy_spot and "spot" in markets:
        return "found members on spot instances, expected them on demand for this name"
    if NO_WRITES in fleet_of(name) and any(set(phase["mix"]) != {"read"} for phase in spec["workload"]):
        return "found a mix with more than reads, expected none for this name"
    return ""


def _foreign_machine(spec: Mapping[str, Any], machines: Collection[str]) -> str:
    """Other machines than the test's have another speed for their price."""
    offered = [each["name"] for each in spec.get("instance_types", ())]
    expected = f"expected one of instance_types: {', '.join(offered)}"
    if spec["resources"] not in offered:
        return f"found other resources, {expected}"
    if foreign := sorted(set(machines) - set(offered)):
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
    commit = group.get("commit_quorum", "majority")
    quorum = votes.total() // 2 + 1 if commit == "majority" else max(commit, votes.total() - commit + 1)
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
        "mix": [each["mix"] for each in spec["workload"]],
        "the sites' shares of the load": [_shares(each.get("rate")) for each in spec["workload"]],
        "spot": _without(spec.get("spot", {}), "on_revocation"),
        "clients": [spec["clients"].get(key) for key in _CLIENTS_OF_THE_TEST],
        "duration": (manifest.load_end_s or math.nan) - manifest.warmup_s,
    }
    return {key: repr(value) for key, value in found.items()}


def _shares(rate: object) -> dict[str, float]:
    """By site; empty for one rate, which the sites share equally."""
    if not isinstance(rate, dict):
        return {}
    rates = {site: float(each.removesuffix("/s")) for site, each in rate.items()}
    return {site: round(each / (sum(rates.values()) or 1), 2) for site, each in rates.items()}


def _without(item: Mapping[str, Any], *keys: str) -> Spec:
    return {key: value for key, value in item.items() if key not in keys}
