"""The names of designs, and whether each is what its name says and faces the same test as the others."""

from __future__ import annotations

import math
from collections.abc import Mapping
from statistics import mode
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


def fleet_of(name: str) -> str:
    """The size of a design's service, and its workload."""
    return name.partition("/")[0]


def system_of(name: str) -> str:
    """Without the details."""
    return name.partition("/")[2].partition(",")[0]


def objections(manifests: Mapping[str, Manifest]) -> dict[str, str]:
    """By name: why a design may not compete; empty if it may. The test is what most designs face."""
    tests = {name: _test(manifest) for name, manifest in manifests.items()}
    found = {}
    for name, test in tests.items():
        alike = [
            each for other, each in tests.items() if (NO_WRITES in fleet_of(other)) == (NO_WRITES in fleet_of(name))
        ]
        changed = [
            key for key in test if test[key] != mode(each[key] for each in (alike if key == "mix" else tests.values()))
        ]
        found[name] = _misnomer(name, manifests[name].spec) or (
            f"it faces another test than the other designs, since it changes {', '.join(changed)}" if changed else ""
        )
    return found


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


def _test(manifest: Manifest) -> dict[str, str]:
    """The parts of a spec that no design may choose. Times count from the warm-up's end, so it may begin later."""
    spec = manifest.spec

    def timed(item: Spec, key: str) -> Spec:
        return item | ({key: duration(item[key]) - manifest.warmup_s} if key in item else {})

    first, *later = (_without(phase, "rate", "mix") for phase in spec["workload"])
    found: dict[str, Any] = {key: spec.get(key) for key in ("sites", "links", "slo", "costs")} | {
        "faults": [timed(each, "at") for each in spec.get("faults", ())],
        "workload": [_without(first, "from"), *(timed(each, "from") for each in later)],
        "mix": [each["mix"] for each in spec["workload"]],
        "spot": _without(spec.get("spot", {}), "on_revocation"),
        "clients.deadline": spec["clients"]["deadline"],
        "duration": (manifest.load_end_s or math.nan) - manifest.warmup_s,
    }
    return {key: repr(value) for key, value in found.items()}


def _without(item: Spec, *keys: str) -> Spec:
    return {key: value for key, value in item.items() if key not in keys}
