"""What the axes and legends of figures call spec keys and the origin of runs."""

from __future__ import annotations

import re
from collections.abc import Sequence

from eraft_analysis.traces.run import Run

#: A bill has minimum charges and boot times that belong to no moment, so it is never cut to the measured time.
COST = "Cost of the run"
COST_PERIOD = "Cost is the bill of the whole run, including the warm-up."

#: The keys whose own words would be unclear. Those of the workload are without its phase.
_KEYS = {
    "rate": "request rate",
    "scale": "load factor",
    "think": "think time",
    "mix": "operation mix",
    "value": "value size",
    "read": "read consistency",
    "keys.count": "number of keys",
    "warmup": "warm-up",
    "resources": "machine",
    "policy.name": "policy",
    "group.count": "Raft groups",
    "group.heartbeat": "heartbeat interval",
    "group.leader": "leader's site",
    "group.market": "voters' market",
    "group.max_inflight": "appends in flight",
    "group.snapshot_every": "snapshot interval",
    "fleet.instance": "fleet's instance type",
    "fleet.market": "fleet's market",
    "links.loss": "packet loss",
    "links.matrix": "latency matrix",
    "spot.notice": "revocation notice",
    "spot.revocation": "revocation model",
    "spot.revocation.mean": "mean spot lifetime",
    "spot.revocation.median": "median spot lifetime",
    "spot.start_up": "spot start-up time",
    "clients.read_from": "source of reads",
    "slo.read": "read SLO",
    "slo.write": "write SLO",
}
#: What the first part of a key adds to the rest.
_SECTIONS = {"group": "", "fleet": "", "spec": "", "links": "link", "clients": "client", "faults": "fault"}
_WORDS = {"slo": "SLO", "cpu": "CPU", "nic": "NIC", "params": "", "max": "max."}


def key(name: str) -> str:
    """Such as `election timeout` for `group.election_timeout`. An axis that is no spec key keeps its words."""
    name = name.removeprefix("workload[0].")
    if name in _KEYS:
        return _KEYS[name]
    if phase := re.fullmatch(r"workload\[(\d+)\]\.(.+)", name):
        return f"{key(phase[2])} in phase {int(phase[1]) + 1}"
    if not re.fullmatch(r"[a-z][\w.\[\]-]*", name):
        return name
    section, *parts = re.split(r"[._]", re.sub(r"\[(\d+)\]", lambda index: f".{int(index[1]) + 1}", name))
    first = _SECTIONS.get(section, section) if "." in name else section
    return " ".join(filter(None, (_WORDS.get(word, word) for word in (first, *parts))))


def origin_among(own: Sequence[Run], runs: Sequence[Run]) -> str | None:
    """`simulated` or `measured`, if all of the `own` runs are that and some of the others are not."""
    kinds, others = (
        {"simulated" if run.manifest.world == "simulated" else "measured" for run in part if run.manifest.world}
        for part in (own, runs)
    )
    return kinds.pop() if len(kinds) == 1 and len(others) > 1 else None


def with_origin(name: str, origin: str | None) -> str:
    """Such as `etcd (measured)`."""
    return name if origin is None or origin in name else f"{name} ({origin})"
