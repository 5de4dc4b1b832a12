"""The specs that test a design: at its peak, in a failure, and over the whole load curve."""

from __future__ import annotations

import math
from typing import Any

from eraft_analysis.design.design import GEO_RAFT, LEADER_LEASE, READ_LEASES, Design
from eraft_analysis.design.failures import Failure
from eraft_analysis.design.load import Level, base_units
from eraft_analysis.design.members import WITNESS
from eraft_analysis.design.question import Question, value_of, with_values
from eraft_analysis.design.space import COUNT_KEYS, system_of
from eraft_analysis.program.specs import Spec, duration

#: Assumed unless the spec has its own, because spot instances that are never revoked would be a free gain.
REVOCATION = {"model": "exponential", "mean": "24h"}
_DRIFT = "200ppm"
#: A probe's state, which its observers fetch before the load starts, and the sum of their copies.
_PROBE_KEYS, _PROBE_BYTES, _PROBE_FLEET_BYTES = 10_000, 32e6, 200e6
#: Fewer keys make more lease reads wait for writes. Beyond this many, a holder's 16,384 hash slots decide instead.
_LEASE_PROBE_KEYS = 20 * 16_384
#: A group's share of fewer keys would vary by over 3 %, and the fullest group limits the load.
_PROBE_KEYS_PER_GROUP = 1000
#: For TCP's slow start and its backlog.
_SETTLING_SECONDS = 4
#: The default of `policy.groups`.
_DEFAULT_GROUP_LIMIT = 16
#: Of `clients.sessions` and `clients.queue_limit`.
_DEFAULT_SESSIONS, _MOST_SESSIONS = 100_000, 2**24
_HIGHEST_PRIORITY = 255


def whole(question: Question, design: Design, seed: int) -> Spec:
    """The question's own run with this design."""
    seconds = duration(question.resolved["duration"])
    lacks_weights = question.pinned("sampling") not in (None, "auto") and question.load.mean_rate >= 1000
    defaults: dict[str, Any] = {
        "name": question.resolved["name"],
        "duration": question.resolved["duration"],
        "warmup": f"{min(max(seconds / 10, 300), 1800):.0f}s",
        "sampling": "auto",
        "resolution": "auto" if lacks_weights else None,
        **_settings(question, design),
        "record.latency": "none",
        "record.history": False,
        "record.windows": f"{max(1, seconds / 144):.0f}s",
    }
    if question.pinned("sampling") != "none":
        defaults["max_simulated"] = f"{_most_simulated(question, design) / 60:.0f}min"
    if design.family == GEO_RAFT:
        defaults["fleet.market"] = design.market
    if any(design.learners):
        defaults["group.learner_market"] = design.market
    if (design.non_voters and design.market == "spot") or _has_spot_members(question):
        defaults |= {"spot.revocation": REVOCATION, "policy.name": "static", "policy.epoch": "15s"}
        if design.scaling is None and question.pinned("policy.name") is None:
            defaults["policy.fallback"] = True
    if design.scaling is not None:
        defaults |= {
            "policy.name": design.scaling.name,
            "policy.epoch": "15s",
            "policy.params.target": design.scaling.target,
        }
        if any(design.secretaries):
            # Otherwise the policy dismisses secretaries that save transfer but relieve no machine.
            defaults["policy.params.fan_out"] = 2
    return with_values(_filled(question, defaults), {"seed": seed})


def answer(question: Question, design: Design) -> Spec:
    """Such as `best.yaml`. The search's limit on simulated time would stop it as soon as a user adds a fault."""
    spec = whole(question, design, question.goal.seeds[0])
    return with_values(spec, {"max_simulated": value_of(question.spec, "max_simulated")})


def probe(
    question: Question, design: Design, level: Level, seed: int, failure: Failure | None = None, stretch: int = 1
) -> Spec:
    """A few seconds of steady state with all nodes ready, or those that follow the recovery from a failure."""
    resolved = question.resolved
    phase = resolved["workload"][level.phase]
    value, timeout = base_units(phase["value"]), duration(resolved["group"]["election_timeout"][1])
    keys = min(phase["keys"]["count"], _probe_key_limit(question, design, value))
    start = math.ceil(5 + 3 * timeout + 2 * sum(design.observers) * keys * value / _slowest_path(question, design))
    warmup = start + (_SETTLING_SECONDS if failure is None else 1 + recovery_seconds(question))
    length = stretch * min(60, max(3, math.ceil(3000 / sum(level.rates))))
    rates = zip(question.sites, level.rates, strict=True)
    load = {name: phase[name] for name in ("mix", "value", "read")} | {
        "keys": phase["keys"] | {"count": keys},
        "trace": {site: [["0s", "0/s"], [f"{start}s", f"{rate:.3f}/s"]] for site, rate in rates if rate},
    }
    removed = ("sampling", "max_simulated", "policy", "budget", "group.market", "group.learner_market", "fleet.market")
    values = dict.fromkeys(removed) | {
        "name": "probe",
        "seed": seed,
        "system": system_of(design.family),
        "duration": f"{warmup + length}s",
        "start": "cold",
        "warmup": f"{warmup}s",
        "spot": {"start_up": "0s"},
        "workload": [load],
        "faults": [] if failure is None else [{"at": f"{start + 1}s", "crash": failure.target}],
        "record": {"latency": "none", "history": False},
        "policy.groups": _group_limit(design),
    }
    if failure and failure.successor is not None:
        # An election cannot be steered, so the successor leads from the start.
        values["group.leader"] = name = question.sites[failure.successor]
        if any(each.priority is not None for each in design.overrides):
            steering = {
                "nodes": f"{name}.{design.preferred(failure.successor).position}",
                "priority": _HIGHEST_PRIORITY,
            }
            values["group.overrides"] = [*question.pinned("group.overrides"), steering]
    return with_values(_filled(question, {"resolution": "auto", **_settings(question, design)}), values)


def postponed(spec: Spec, seconds: int) -> Spec:
    """A probe that measures this much later."""
    return spec | {key: f"{duration(spec[key]) + seconds:.0f}s" for key in ("warmup", "duration")}


def prolonged(question: Question, spec: Spec, most_seconds: int) -> Spec:
    """A probe that goes on until its operations have reached their deadline."""
    seconds = duration(spec["duration"]) + min(most_seconds, duration(question.resolved["clients"]["deadline"]))
    return spec | {"duration": f"{math.ceil(seconds)}s"}


def _probe_key_limit(question: Question, design: Design, value_bytes: float) -> int:
    most_bytes = min(_PROBE_BYTES, _PROBE_FLEET_BYTES / max(1, sum(design.observers)))
    small = min(_PROBE_KEYS, math.ceil(most_bytes / max(1, value_bytes)))
    # Traces do not show whether a state transfer crossed zones, so it must be too small to matter in the bill.
    may_cross_zones = any(design.observers) and max(map(len, question.zones)) > 1
    if design.lease == READ_LEASES:
        return small if may_cross_zones else _LEASE_PROBE_KEYS
    if design.groups > 1:
        return max(small, _PROBE_KEYS_PER_GROUP * design.groups)
    return min(small, 64) if may_cross_zones else small


def recovery_seconds(question: Question) -> int:
    """How long after a crash reads and writes must succeed again."""
    timeouts = (question.resolved["group"]["election_timeout"][1], question.resolved["clients"]["timeout"])
    return math.ceil(5 * max(map(duration, timeouts)))


def session_limits(question: Question, seconds: float) -> dict[str, int]:
    """The keys that give each operation of that many seconds a session, unless the spec or the defaults decide."""
    rate = max(max(level.rates) for level in question.load.peaks)
    sessions = min(2 ** math.ceil(math.log2(max(1, rate * seconds))), _MOST_SESSIONS)
    keys = ("clients.sessions", "clients.queue_limit") if sessions > _DEFAULT_SESSIONS else ()
    return {key: sessions for key in keys if question.pinned(key) is None}


def _has_spot_members(question: Question) -> bool:
    return "spot" in (question.pinned("group.market"), *(each.market for each in question.overrides))


def _group_limit(design: Design) -> int | None:
    return design.groups if design.groups > _DEFAULT_GROUP_LIMIT else None


def _filled(question: Question, defaults: dict[str, Any]) -> Spec:
    return with_values(
        question.spec,
        {key: value for key, value in defaults.items() if value_of(question.spec, key) is None} | {"sweep": None},
    )


def _settings(question: Question, design: Design) -> dict[str, Any]:
    found: dict[str, Any] = {"system": system_of(design.family), "resources": design.machine}
    for role, key in COUNT_KEYS.items():
        if any(counts := getattr(design, role) or ()):
            found[key] = {site: count for site, count in zip(question.sites, counts, strict=True) if count}
    # A window that can fill adds latency, and prevents weighted writes.
    in_flight = (
        1.5 * max(sum(level.writes) for level in question.load.peaks) * (max(map(max, question.round_trips)) + 0.002)
    )
    found |= session_limits(question, seconds=1)
    return found | {
        "group.leader": None if design.leader is None else question.sites[design.leader],
        "group.overrides": [
            {"nodes": each.target(question.sites), "instance": each.instance} for each in design.all_overrides
        ]
        or None,
        "group.count": design.groups if design.groups > 1 else None,
        "policy.groups": _group_limit(design),
        "group.relay.followers": design.relays or None,
        "group.read_confirmation": {"lease": _DRIFT} if design.lease == LEADER_LEASE else None,
        "group.read_leases": {"drift": _DRIFT} if design.lease == READ_LEASES else None,
        "group.max_inflight": 2 ** math.ceil(math.log2(in_flight)) if in_flight > 256 else None,
        "fleet.instance": _fleet_type(question, design) if design.family == GEO_RAFT else None,
        "clients.read_from": design.read_from,
        "costs.transfer": True,
    }


def _fleet_type(question: Question, design: Design) -> str | None:
    """A mapping in `resources` has the prices of its preset. Some presets cannot be a fleet's type."""
    name = value_of(question.spec, "resources.preset") if design.fleet_machine == "custom" else design.fleet_machine
    return None if name in ("ideal", "measured", "m5.xlarge") else name


def _slowest_path(question: Question, design: Design) -> float:
    """In bytes per second."""
    names = [each.machine for roster in design.roster for each in roster if each.role != WITNESS]
    cards = (question.machines[name].egress for name in names + [design.fleet_machine] * any(design.observers))
    return min(*cards, *(link.bandwidth for row in question.links for link in row))


def _most_simulated(question: Question, design: Design) -> float:
    """Several times what a healthy run simulates: its windows, its changes of load, and its state transfers."""
    days = max(1, duration(question.resolved["duration"]) / 86400)
    transfer = 20 + 8 * question.state_bytes / _slowest_path(question, design)
    voting = sum(design.voter_machines + design.witnesses)
    replaced = design.non_voters + voting * _has_spot_members(question)
    revocation = question.pinned("spot.revocation") or REVOCATION
    # Other models get the lifetime of the harshest presets.
    lifetime = duration(revocation.get("mean", "24h" if revocation["model"] == "none" else "2h"))
    launches = (1 + 2 * max(1, 86400 / lifetime)) * replaced + len(question.resolved["faults"])
    windows = 2e6 / question.load.mean_rate
    if question.pinned("sampling") in (None, "auto"):
        # The windows may grow up to a budget of events. These are the fewest that a second can have.
        events = 5 * min(question.load.mean_rate, 300) + 20 * (voting + design.non_voters)
        windows = max(windows, min(duration(question.resolved["duration"]) / 2, 1e7 / events))
    return windows + 15 * question.load.changes + days * (600 + launches * transfer)
