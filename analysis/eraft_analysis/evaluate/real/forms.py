"""One-minute, light forms of suite 3's families about voters and leaders.

A form keeps its draw's sites, voters, prices and SLO, and gets a new timeline. Scaling the draw's own would shrink
its outages below an election timeout, and below every policy's patience. So a form has one change that lasts, early
enough for a policy that waits 30 s. Times are seconds, and all are assumed.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from random import Random

from eraft_analysis.program.specs import Spec, with_keys

SECONDS = 60
#: Operations per second at a site whose users are awake.
_RATE = 100
_LIGHT = {
    "duration": f"{SECONDS}s",
    "warmup": "5s",
    # The only system that an adapter can run, and these loads need no fleet.
    "system": "raft",
    "clients.read_from": "leader",
    "policy.epoch": "2s",
    "spot.start_up": "1s",
    "spot.boot": "2s",
    "spot.revocation": {"model": "none"},
    "faults": [],
}


def shorten(family: str, drawn: Spec) -> Spec:
    """The form of a family's resolved spec."""
    # By default every operation is executed, recorded and checked.
    kept = {key: value for key, value in drawn.items() if key not in ("sampling", "resolution", "record", "fleet")}
    pools = [pool for pool in drawn["spot"]["pools"] if "revocation" not in pool]
    spec = with_keys(kept, {**_LIGHT, "spot.pools": pools, **_load(drawn, [(0, drawn["sites"][:1])])})
    return with_keys(spec, FORMS[family](Random(f"{family} {drawn['seed']}"), spec))


def why_left_out(family: str, has_adapter: bool) -> str | None:
    """None if the family can run."""
    if family in ("slow-voter", "mixed-consensus"):
        return "disk faults cannot be injected into real processes"
    if family == "tight-reads" and has_adapter:
        return "an adapter has no read leases"
    return None if family in FORMS else "only the families about voters and leaders have a light form"


def _time(seconds: float) -> str:
    return f"{round(1000 * seconds)}ms"


def _load(spec: Spec, awake: Sequence[tuple[float, Sequence[str]]], idle_rate: int = 0) -> Spec:
    """The workload in which, from each time on, these sites have the load."""
    trace = {
        site: [[_time(at), f"{_RATE if site in sites else idle_rate}/s"] for at, sites in awake]
        for site in spec["sites"]
        if idle_rate or any(site in sites for _, sites in awake)
    }
    # With the draw's share of writes, an epoch would have too few to tell where the writers are.
    phase = {"mix": {"read": 4, "update": 1}, "keys": {"count": 1000, "distribution": "uniform"}}
    return {"workload": [{**phase, "value": spec["workload"][0]["value"], "trace": trace}]}


def _droughts(spec: Spec, zones: Mapping[str, float], length: float, **selector: str) -> Spec:
    """The selected pools of each zone, named by its letter, lose their instances and offer none for a while."""
    pools = list(spec["spot"]["pools"])
    for letter, at in zones.items():
        steps = [["0s", 1], [_time(at), 0], [_time(at + length), 1]]
        revocation = {"model": "trace", "replays": "availability", "steps": steps}
        pools.append({"zone": spec["sites"][0] + letter, **selector, "revocation": revocation})
    return {"spot.pools": pools}


def _outage(place: str, at: float, length: float = SECONDS) -> Spec:
    return {"at": _time(at), "crash": place} | ({"restart_after": _time(length)} if at + length < SECONDS else {})


def _moving_writers(random: Random, spec: Spec) -> Spec:
    home, *others = spec["sites"]
    return _load(spec, [(0, [home]), (random.uniform(10, 15), [random.choice(others)])])


def _tight_reads(random: Random, spec: Spec) -> Spec:
    first, second = random.sample([spec["sites"][:2], spec["sites"][2:]], 2)
    return _load(spec, [(0, first), (random.uniform(20, 25), second)], idle_rate=1) | {"clients.read_from": "nearest"}


def _moving_demand(random: Random, spec: Spec) -> Spec:
    """A visit that is over before a voter could follow it, and then a move."""
    home, *others = spec["sites"]
    away, visit = random.choice(others), random.uniform(7, 9)
    # Each site weighs the same in the score, so the misses of one that is only visited would dominate it.
    return _load(spec, [(0, [home]), (visit, [away]), (visit + 2, [home]), (random.uniform(17, 20), [away])])


def _zone_outage(random: Random, spec: Spec) -> Spec:
    return {"faults": [_outage(spec["sites"][0] + random.choice("ab"), random.uniform(10, 15))]}


def _region_failure(random: Random, spec: Spec) -> Spec:
    brief, lasting = random.sample(spec["sites"][:3], 2)
    return {"faults": [_outage(brief, random.uniform(7, 9), 5), _outage(lasting, random.uniform(19, 22))]}


def _transient_faults(random: Random, _: Spec) -> Spec:
    pause = {"at": _time(random.uniform(7, 9)), "pause": "follower", "for": "5s"}
    return {"faults": [pause, _outage("follower", random.uniform(19, 22))]}


def _voters_on_spot(random: Random, spec: Spec) -> Spec:
    """As in the family, a notice is just long enough for a successor."""
    first, second = random.sample("abc", 2)
    times = {first: random.uniform(15, 20), second: random.uniform(40, 45)}
    return _droughts(spec, times, 0.5, instance=spec["resources"]) | {"spot.notice": "5s"}


def _voters_without_notice(random: Random, spec: Spec) -> Spec:
    """The loss comes late, since the decision is to leave spot instances before it."""
    return _droughts(spec, dict.fromkeys(random.sample("abc", 2), random.uniform(47, 50)), SECONDS)


def _voter_count(random: Random, spec: Spec) -> Spec:
    """Single losses, which three voters survive if they are replaced in time."""
    first, second = random.sample("abc", 2)
    return _droughts(
        spec, {first: random.uniform(15, 20), second: random.uniform(40, 45)}, 0.5, instance=spec["resources"]
    )


#: For each family, the keys that make its timeline.
FORMS: Mapping[str, Callable[[Random, Spec], Spec]] = {
    "moving-writers": _moving_writers,
    "tight-reads": _tight_reads,
    "zone-outage": _zone_outage,
    "voters-on-spot": _voters_on_spot,
    "voters-without-notice": _voters_without_notice,
    "moving-demand": _moving_demand,
    "region-failure": _region_failure,
    "transient-faults": _transient_faults,
    "voter-count": _voter_count,
}
