"""What happened in a run, each thing with the sentence that explains it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import polars as pl

from eraft_analysis.traces import tolerance
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.schema import UNKNOWN

#: Up to this many events of a kind are shown individually; more are binned by time.
MOST = 1500
_SPANS = 300
#: The maximum number of groups that get a row for their leaders.
MOST_GROUPS = 8
#: The same for sites and their outages.
_MOST_SITES = 8
_MOST_CAUSES = 5

#: What a change of the membership is called.
_CHANGES = {
    "initial": "was present at the start",
    "add-voter": "became a voter",
    "add-learner": "joined as a learner",
    "remove": "was removed",
    "hire": "was hired",
    "dismiss": "was dismissed",
    "revoke": "was revoked by its provider",
}


@dataclass(frozen=True)
class Event:
    """Something that happened at a moment, or went on until another one."""

    at: float
    until: float | None
    #: What its colour goes by: a site, a kind of fault or a kind of change.
    tone: str
    text: str
    #: In a few words, for counting many events together.
    brief: str = ""
    #: For many events together: how many they are, relative to the fullest bin.
    share: float | None = None


def moment(seconds: float) -> str:
    """A moment of the run or a length of time, as precise as its size asks for."""
    if seconds < 1200:
        digits = f"{seconds:.3f}".rstrip("0").rstrip(".")
        return f"{digits} s"
    minutes = round(seconds / 60)
    days, rest = divmod(minutes, 1440)
    clock = f"{rest // 60:02}:{rest % 60:02} h"
    return f"day {days}, {clock}" if days else clock


def span(seconds: float) -> str:
    """A length of time in the unit that it is spoken of in."""
    for unit, size, least in (("days", 86400, 3), ("hours", 3600, 2), ("minutes", 60, 10)):
        if seconds >= least * size:
            return f"{seconds / size:.1f}".removesuffix(".0") + f" {unit}"
    return f"{seconds:.1f}".removesuffix(".0") + " s"


def milliseconds(value: float) -> str:
    """A length of time in ms, or in s when it is long."""
    return f"{value:,.1f} ms" if value < 1000 else f"{value / 1000:,.2f} s"


def leaders(run: Run) -> dict[str, list[Event]]:
    """The reigns of each group as events."""
    found: dict[str, list[Event]] = {}
    for reign in run.reigns:
        term = f" in term {reign.term}" if reign.term else ""
        text = f"{reign.leader} led group {reign.group}{term}, from {moment(reign.start)} to {moment(reign.end)}"
        found.setdefault(reign.group, []).append(Event(reign.start, reign.end, reign.site, text, reign.leader))
    return found


def elections(run: Run) -> list[Event]:
    """The elections that were won."""
    several = len({election.group for election in run.elections}) > 1
    found = []
    for election in run.elections:
        where = f" of group {election.group}" if several else ""
        term = f"Term {election.term}{where}: " if election.term else ""
        why = "" if election.trigger == UNKNOWN else f" ({election.trigger})"
        old = f" {election.old_leader} was lost{why}" if election.old_leader else " the start"
        votes = f"; {election.rounds} rounds, since votes were split" if election.rounds > 1 else ""
        text = (
            f"{term}{election.leader} won the election at {moment(election.won)}, "
            f"{milliseconds(election.leaderless_ms)} after{old}{votes}"
        )
        found.append(Event(election.won, None, "election", text, election.trigger))
    return found


def faults(run: Run) -> list[Event]:
    """The faults that were injected."""
    found = []
    for fault in run.faults:
        span = f"at {moment(fault.start)}" if fault.end is None else f"{moment(fault.start)} to {moment(fault.end)}"
        found.append(Event(fault.start, fault.end, fault.kind, f"{fault.label}, {span}", fault.kind))
    return found


def outages(run: Run) -> list[Event]:
    """The spells in which no operation of a kind succeeded."""
    return [_outage(run, row) for row in run.trace("outages").sort("start_s").iter_rows(named=True)]


def site_outages(run: Run, site: str | None = None) -> list[Event]:
    """The same for the clients of each site, or of one; none if the run has a single site."""
    rows = run.trace("site_outages").sort("start_s", maintain_order=True)
    rows = rows if site is None else rows.filter(site=site)
    return [_outage(run, row) for row in rows.iter_rows(named=True)] if len(run.sites) > 1 else []


def _outage(run: Run, row: Mapping[str, Any]) -> Event:
    where = f" from {row['site']}" if "site" in row else ""
    text = (
        f"No {row['kind']}{where} succeeded for {_outage_length(run, row)}, "
        f"from {moment(row['start_s'])} on; cause: {_cause(row['cause'] or 'unexplained')}"
    )
    return Event(row["start_s"], row["end_s"], row["kind"], text, row["kind"])


def quorum_losses(run: Run) -> list[Event]:
    """The times in which the effective voters of a group were no quorum."""
    return [
        Event(start, end, "quorum", f"No quorum from {moment(start)} to {moment(end)}", "no quorum")
        for start, end, level in tolerance.steps(run)
        if level == tolerance.NO_QUORUM
    ]


def _cause(text: str) -> str:
    """The crash of a site is one cause per node."""
    causes = text.split("; ")
    rest = len(causes) - _MOST_CAUSES
    return f"{'; '.join(causes[:_MOST_CAUSES])} and {rest:,} more" if rest > 0 else text


def _outage_length(run: Run, row: Mapping[str, Any]) -> str:
    weighted = row["duration_s"]
    single = run.segments.single(row["start_s"], row["end_s"], weighted)
    counts = f" (weighted: {milliseconds(1000 * weighted)})" if weighted - single > 1e-3 else ""
    return milliseconds(1000 * single) + counts


def changes(run: Run) -> list[Event]:
    """The changes of voters and fleet after the start, but for revocations."""
    rows = run.trace("membership").filter(~pl.col("change").is_in(["initial", "revoke"])).sort("at_s")
    return [
        Event(
            row["at_s"],
            None,
            row["change"],
            f"{row['role'].capitalize()} {row['node']} {_CHANGES.get(row['change'], row['change'])} "
            f"at {moment(row['at_s'])}; "
            f"{row['decided_by']}: {row['reason'] or 'no reason given'}",
            row["change"],
        )
        for row in rows.iter_rows(named=True)
    ]


def revocations(run: Run) -> list[Event]:
    """The instances that were taken back."""
    found = []
    for row in run.trace("revocations").sort("at_s").iter_rows(named=True):
        noticed = row["rebalance_s"] if row["noticed_s"] is None else row["noticed_s"]
        warned = (
            "unannounced" if noticed is None else f"announced {milliseconds(1000 * (row['at_s'] - noticed))} before"
        )
        verb = "released" if row["ended_by"] == "user" else "lost"
        text = (
            f"{row['role'].capitalize()} {row['node']} {verb} its spot instance at {moment(row['at_s'])}, {warned}; "
            f"cause: {row['cause']}; price ${row['price_per_hour_usd']:.4f}/h; it was {row['activity']}"
        )
        found.append(Event(row["at_s"], None, "revoke", text, row["cause"]))
    return found


_KINDS: dict[str, Callable[[Run], list[Event]]] = {
    "Elections": elections,
    "Faults": faults,
    "Outages": outages,
    "No quorum": quorum_losses,
    "Membership": changes,
    "Revocations": revocations,
}


def shown(run: Run, find: Callable[[Run], list[Event]]) -> list[Event]:
    """The events of a kind, without the earlier changes that an excerpt needs for its state."""
    return [event for event in find(run) if event.at >= run.start]


def lanes(run: Run) -> Iterator[tuple[str, str, list[Event]]]:
    """The rows of the chart of events, from above: their kind, their name, and what happened.

    Each group has a row for its leaders, and each site one for its outages, up to some number of them.
    """
    led = leaders(run)
    for group, reigned in list(led.items())[:MOST_GROUPS]:
        yield "Leader", "Leader" if len(led) == 1 else f"Leader {group}", reigned
    for kind, find in _KINDS.items():
        happened = shown(run, find)
        if happened:
            yield kind, kind, happened
        if find is outages:
            lengths = run.trace("site_outages").group_by("site").agg(pl.col("duration_s").sum())
            for site in lengths.sort("duration_s", "site", descending=[True, False])["site"][:_MOST_SITES].sort():
                if own := site_outages(run, site):
                    yield kind, site, own


def few(events: Sequence[Event], duration: float) -> list[Event]:
    """The events themselves, or how many of them fell into each span of time when there are too many."""
    return list(events) if len(events) <= MOST else list(_counted(events, duration / _SPANS))


def _counted(events: Sequence[Event], length: float) -> Iterator[Event]:
    spans: dict[int, list[Event]] = {}
    for event in events:
        spans.setdefault(int(event.at / length), []).append(event)
    most = max(len(inside) for inside in spans.values())
    for number, inside in sorted(spans.items()):
        start, end = number * length, (number + 1) * length
        kinds = ", ".join(f"{count} {kind}" for kind, count in Counter(event.brief for event in inside).most_common(4))
        tone = Counter(event.tone for event in inside).most_common(1)[0][0]
        yield Event(
            start,
            end,
            tone,
            f"{len(inside)} from {moment(start)} to {moment(end)}: {kinds}",
            "",
            round(len(inside) / most, 2),
        )
