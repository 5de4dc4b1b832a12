"""When operations missed their SLO, and why. Causes are inferred from the state of the run at that time."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from eraft_analysis.evaluate.losses.history import History, Row
from eraft_analysis.evaluate.losses.items import Item, Span, counted, merged, overlap, scaled
from eraft_analysis.program.specs import duration
from eraft_analysis.traces.placement import DOWN
from eraft_policy.quorum import commit_quorum, fixed_quorum

RoundTrips = Mapping[str, Mapping[str, float]]
#: A code and a sentence.
_Cause = tuple[str, str]

#: Misses with the same cause are one interval if they are at most this many seconds apart.
_GAP = 15
#: For this many seconds before a failure, operations start that it catches in flight.
_IN_FLIGHT = 2
#: For this many seconds after a failure, clients time out, retry and work off their backlog.
_AFTERMATH = 15
#: From this busy ratio on, queues form.
_SATURATED = 0.9


def misses(history: History, shares: Sequence[tuple[str, str, float]], round_trips_ms: RoundTrips) -> list[Item]:
    """Intervals that add up to the measured time multiplied by the mean of `Result.misses`."""
    start, end = history.measured
    missed: dict[tuple[str, str], dict[Span, float]] = defaultdict(lambda: defaultdict(float))
    for row in history.rows("availability"):
        if "all" in (row["site"], row["operation"]) or float(row["end_s"]) <= start or not int(row["offered"]):
            continue
        if count := int(row["offered"]) * (1 - float(row["within_slo_ratio"])) * int(row.get("weight") or 1):
            missed[row["site"], "read" if row["operation"] == "read" else "write"][history.span(row)] += count
    causes, items = _Causes(history, round_trips_ms), []
    for site, kind, share in shares:
        if not share:
            continue
        own = []
        # A miss among millions of operations can be lost in the rounding of a ratio.
        for span, count in (missed[site, kind] or {(start, end): 1.0}).items():
            clipped = (min(max(span[0], start), end - 1e-3), min(span[1], end))
            cause, detail = causes.of(site, kind, clipped)
            own.append(Item(*clipped, count, "misses", cause, site * (cause not in _OF_THE_GROUP), detail))
        items += scaled(own, (end - start) * share / len(shares))
    return merged(items, lambda earlier, later: later.start - earlier.end <= _GAP)


def leaderless(history: History) -> list[Item]:
    """The times without a leader or a quorum, with their lengths as amounts; all the measured time if none is known."""
    spans = [span for span, _ in history.quorum_losses] + [span for span, _ in _elections(history)]
    start, end = history.measured
    clipped = [(max(first, start), min(last, end)) for first, last in spans if overlap((first, last), (start, end))]
    detail = "the time without a leader counts as missed, although few operations fell into it"
    return [Item(*span, span[1] - span[0], "misses", "no-leader", "", detail) for span in clipped or [(start, end)]]


#: The causes that affect all sites alike.
_OF_THE_GROUP = ("no-quorum", "election", "partition", "slow-disk", "link-fault")


def _elections(history: History) -> Iterator[tuple[Span, Row]]:
    return (((float(row["lost_s"]), float(row["won_s"])), row) for row in history.rows("elections"))


def _with_aftermath(span: Span) -> Span:
    return span[0] - _IN_FLIGHT, span[1] + _AFTERMATH


def _explains(event: Span, window: Span) -> bool:
    """A short event does not explain the misses of a long steady state."""
    return overlap(event, window) >= (window[1] - window[0]) / 2


class _Causes:
    """Finds the first rule that explains the misses of a window."""

    def __init__(self, history: History, round_trips_ms: RoundTrips) -> None:
        self._history, self._ms = history, round_trips_ms
        self._slo_ms = {kind: 1000 * duration(history.spec["slo"][kind]) for kind in ("read", "write")}
        self._has_leases = isinstance(history.spec["group"].get("read_leases"), dict)

    def of(self, site: str, kind: str, window: Span) -> _Cause:
        middle = (window[0] + window[1]) / 2
        traffic = next((rows for _, rows in self._history.traffic_during((middle, window[1]))), [])
        return (
            self._lost_quorum(window)
            or self._partition(window)
            or self._distance(site, kind, middle, traffic)
            or self._election(window)
            or self._overload(site, kind, middle, traffic)
            or self._slow_disk(window)
            or self._link(window)
            or self._failure(site, kind, window)
            or ("other", f"some {kind}s of {site} are too slow or fail; eraft explain traces one")
        )

    def _lost_quorum(self, window: Span) -> _Cause | None:
        since = previous_end = -math.inf
        for span, absent in self._history.quorum_losses:
            since, previous_end = since if span[0] == previous_end else span[0], span[1]
            if _explains(_with_aftermath(span), window):
                reasons = ", and ".join(self._history.absence(node, (span[0] + span[1]) / 2) for node in absent)
                return "no-quorum", f"the group has no quorum from {since:.0f} s on{': ' * bool(reasons)}{reasons}"
        return None

    def _partition(self, window: Span) -> _Cause | None:
        """One that separates sites or voters from each other, and not only some of the fleet from the rest."""
        for fault in self._history.faults:
            if fault.kind == "partition" and _explains(_with_aftermath(fault[:2]), window):
                fleet = {each.node for each in self._history.present(fault.start) if each.role != "voter"}
                if sum(not fleet.issuperset(side.split()) for side in fault.resolved.split("|")) > 1:
                    return "partition", f"the network is partitioned: {fault.target}"
        return None

    def _distance(self, site: str, kind: str, at: float, traffic: Sequence[Row]) -> _Cause | None:
        """Whether round trips alone exceed the SLO."""
        leader, slo = self._history.leader_site(at), self._slo_ms[kind]
        voters = [each for each in self._history.present(at) if each.role == "voter"]
        size = commit_quorum(len(voters), fixed_quorum(self._history.spec["group"].get("commit_quorum")))
        if leader is None or not slo or sum(not each.is_down for each in voters) < size:
            return None
        ms = self._ms[leader]
        quorum = sorted(ms[each.site] for each in voters if not each.is_down)[size - 1]
        holders = {row["site"] for row in traffic if row["lease_grantor"]}
        needs = f"{kind}s of {site} have an SLO of {slo:.0f} ms"
        if kind == "read" and self._has_leases:
            if site in holders or ms[site] <= slo:
                return None
            return "no-lease", f"{needs}, but no node there has a lease, and the leader is {ms[site]:.0f} ms away"
        if ms[site] + quorum > slo and site != leader:
            return "distant-leader", f"{needs}, but the leader in {leader} makes them take {ms[site] + quorum:.0f} ms"
        if ms[site] + quorum > slo:
            up = sum(each.site == site and not each.is_down for each in voters)
            return "distant-quorum", f"{needs}, but with {counted(up, 'voter')} up there a quorum takes {quorum:.0f} ms"
        farthest = max(holders, key=lambda holder: (ms[holder], holder), default=leader)
        if kind == "write" and ms[site] + ms[farthest] > slo:
            return "distant-lease", f"{needs}, but they wait {ms[farthest]:.0f} ms for a lease holder in {farthest}"
        return None

    def _election(self, window: Span) -> _Cause | None:
        for span, row in _elections(self._history):
            if row["trigger"] != "initial" and _explains(_with_aftermath(span), window):
                leaders = f"from {row['old_leader']} to {row['new_leader']}"
                return "election", f"the leader changes {leaders} ({row['trigger']})"
        return None

    def _slow_disk(self, window: Span) -> _Cause | None:
        voters = {each.node for each in self._history.present(window[0]) if each.role == "voter"}
        for fault in self._history.faults:
            if fault.kind == "disk" and fault.resolved in voters and _explains(fault[:2], window):
                return "slow-disk", f"voter {fault.resolved} has a faulty disk"
        return None

    def _link(self, window: Span) -> _Cause | None:
        for fault in self._history.faults:
            if fault.kind in ("link", "partition") and _explains(_with_aftermath(fault[:2]), window):
                return "link-fault", f"some links have a fault: {fault.target}"
        return None

    def _overload(self, site: str, kind: str, at: float, traffic: Sequence[Row]) -> _Cause | None:
        busy = [row for row in traffic if float(row["nic_busy_ratio"] or 0) >= _SATURATED]
        if kind == "read" and any(row["site"] == site for row in busy):
            replicas = [
                each
                for each in self._history.present(at)
                if each.site == site and each.role != "secretary" and not each.is_down and not each.is_witness
            ]
            return "overload", f"the reads of {site} saturate the NICs of its {counted(len(replicas), 'node')}"
        for row in busy:
            if row["role"] not in ("observer", "learner"):
                return "overload", f"{kind}s of {site} wait for the saturated NIC of {row['role']} {row['node']}"
        return None

    def _failure(self, site: str, kind: str, window: Span) -> _Cause | None:
        events = [(fault.start, fault.resolved) for fault in self._history.faults if fault.kind in DOWN]
        events += [(float(row["at_s"]), row["node"]) for row in self._history.rows("revocations")]
        for at, node in events:
            if _explains(_with_aftermath((at, at)), window):
                return "node-failure", f"{kind}s of {site} fail over, since {self._history.absence(node, at)}"
        return None
