"""Finds the moments of a run that a sequence diagram is worth: an election, and a take-over from a secretary."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

import polars as pl

from eraft_analysis.plots.sequence.frames import ASKS, VOTES, longest_delay, wire
from eraft_analysis.traces.run import Run

#: No diagram of an election is longer than this many seconds before its end: split votes can take many.
_LONGEST_CAMPAIGN_S = 1.0
#: A secretary counts as active if it relayed a message within this many seconds before it was lost.
_AT_WORK_S = 2.0
#: Another node must take over its followers within this many seconds.
_LONGEST_TAKE_OVER_S = 5.0
_LEADING = ("append-entries", "relay-append", "heartbeat")


@dataclass(frozen=True)
class Mark:
    """What happened to a node at an instant: it `leads` from then on, is `gone`, or something else was `noted`."""

    at: float
    node: str
    kind: str
    text: str


@dataclass(frozen=True)
class Moment:
    """A span of a run's time in seconds, with those who play a part in it, from left to right, and what happens."""

    title: str
    start: float
    end: float
    nodes: tuple[str, ...]
    group: str | None = None
    #: What a node is, under its name.
    roles: Mapping[str, str] = field(default_factory=dict)
    marks: tuple[Mark, ...] = ()


def election(run: Run) -> Moment | None:
    """Find an election with its votes on the wire; rather one after the loss of a leader than the first of all."""
    rows = wire(run)
    if rows.is_empty():
        return None
    for won in sorted(run.elections, key=lambda won: (won.old_leader is None, won.won)):
        group = rows.filter(pl.col("group") == won.group)
        leading = group.filter(
            (pl.col("from") == won.leader) & (pl.col("term") == won.term) & pl.col("message").is_in(_LEADING)
        )
        at = min([won.won, *leading["sent_s"].head(1)])
        votes = group.filter(pl.col("message").is_in(VOTES) & pl.col("sent_s").is_between(won.started - 0.05, at))
        asked = votes.filter(pl.col("message").is_in(ASKS) & (pl.col("sent_s") >= at - _LONGEST_CAMPAIGN_S))
        if asked.is_empty():
            continue
        start, delay = asked["sent_s"][0], longest_delay(votes)
        end = at + 2.4 * delay
        marks = [Mark(at, won.leader, "leads", f"leads term {won.term}")]
        roles = {won.leader: "is elected"}
        if won.old_leader is not None and won.old_leader != won.leader:
            roles[won.old_leader] = "led before"
        rounds = f", {won.rounds} rounds" if won.rounds > 1 else ""
        return Moment(
            f"election of term {won.term} after {won.leaderless_ms:,.0f} ms without a leader ({won.trigger}{rounds})",
            start - 0.03 * (end - start),
            end,
            _by_site([won.leader, *votes["from"], *votes["to"]]),
            won.group,
            roles,
            tuple(marks),
        )
    return None


def take_over(run: Run) -> Moment | None:
    """Find a secretary that was at work when it was lost, and who went on; else the start of a secretary's work."""
    rows = wire(run)
    for at, secretary, why in sorted(_losses(run)):
        moment = _loss(rows, at, secretary, why)
        if moment is not None:
            return moment
    return _start_of_work(rows)


def chosen(run: Run, start: float, end: float) -> Moment:
    """Make a moment of a span that the user chose, with all nodes that send in it."""
    rows = wire(run).filter(pl.col("sent_s").is_between(start, end))
    marks = [
        Mark(won.won, won.leader, "leads", f"leads term {won.term}") for won in run.elections if start <= won.won <= end
    ]
    marks += [Mark(at, node, "gone", why) for at, node, why in sorted(_losses(run)) if start <= at <= end]
    busiest = rows.group_by("from").len().sort(["len", "from"], descending=[True, False])["from"]
    nodes = _by_site([*busiest, *rows["to"]])
    return Moment(f"from {start:g} s to {end:g} s", start, end, nodes, marks=tuple(marks))


def _by_site(nodes: Iterable[str]) -> tuple[str, ...]:
    """Put the nodes of a site side by side, and the site of the first one in the middle."""
    sites: dict[str, list[str]] = {}
    for node in dict.fromkeys(nodes):
        sites.setdefault(node.rpartition(".")[0], []).append(node)
    ordered: list[str] = []
    for number, members in enumerate(sites.values()):
        ordered = [*ordered, *members] if number % 2 == 0 else [*reversed(members), *ordered]
    return tuple(ordered)


def _losses(run: Run) -> Iterator[tuple[float, str, str]]:
    """When a secretary was gone or knew that it would be, which one, and why."""
    members = run.trace("membership").filter(pl.col("role") == "secretary")
    secretaries = set(members["node"])
    revoked = run.trace("revocations").filter(pl.col("role") == "secretary", pl.col("activity").ne_missing("booting"))
    for row in revoked.iter_rows(named=True):
        secretaries.add(row["node"])
        if row["noticed_s"] is None:
            yield row["at_s"], row["node"], "revoked"
        else:
            yield row["noticed_s"], row["node"], "given notice"
    for row in members.filter(pl.col("change").is_in(["dismiss", "revoke"])).iter_rows(named=True):
        yield row["at_s"], row["node"], "dismissed" if row["change"] == "dismiss" else "revoked"
    # What a revocation as a fault did stands among the revocations: with notice the node goes on for a while.
    faults = run.trace("faults").filter((pl.col("outcome") == "injected") & (pl.col("fault") != "revoke"))
    for row in faults.iter_rows(named=True):
        for node in (row["resolved"] or "").split():
            if node in secretaries:
                yield row["at_s"], node, f"gone ({row['fault']})"


def _loss(rows: pl.DataFrame, at: float, secretary: str, why: str) -> Moment | None:
    sent = pl.col("sent_s")
    entries = rows.filter(pl.col("message") == "append-entries")
    handed_on = entries.filter((pl.col("from") == secretary) & sent.is_between(at - _AT_WORK_S, at))
    after = entries.filter(
        pl.col("to").is_in(handed_on["to"].unique()) & (pl.col("from") != secretary) & (sent > at)
    ).filter(sent <= at + _LONGEST_TAKE_OVER_S)
    if handed_on.is_empty() or after.is_empty():
        return None
    batches = rows.filter((pl.col("message") == "relay-append") & (pl.col("to") == secretary) & (sent <= at))
    leader = batches["from"][-1] if len(batches) else after["from"][0]
    first = after.unique("to", keep="first", maintain_order=True)
    taken, delay = first["sent_s"][0], longest_delay(pl.concat([batches.tail(50), handed_on, first]))
    others = dict.fromkeys(name for name in first["from"] if name != leader)
    roles = {leader: "leader", secretary: "secretary", **dict.fromkeys(others, "secretary")}
    roles |= dict.fromkeys(first["to"], "follower")
    return Moment(
        f"{secretary} is {why} at {at:,.3f} s; others serve its followers after {(taken - at) * 1000:,.0f} ms",
        at - 3.2 * delay,
        max(taken, min(first["sent_s"][-1], taken + 1)) + 2.4 * delay,
        tuple(roles),
        handed_on["group"][0],
        roles,
        (
            Mark(at, secretary, "noted" if "told" in why else "gone", why),
            Mark(taken, first["from"][0], "noted", "takes over"),
        ),
    )


def _start_of_work(rows: pl.DataFrame) -> Moment | None:
    batches = rows.filter(pl.col("message") == "relay-append")
    for leader, secretary, at, group in batches.select("from", "to", "sent_s", "group").head(1).iter_rows():
        since = rows.filter((pl.col("sent_s") >= at) & (pl.col("sent_s") <= at + _LONGEST_TAKE_OVER_S))
        handed_on = since.filter((pl.col("from") == secretary) & (pl.col("message") == "append-entries"))
        if handed_on.is_empty():
            return None
        delay = longest_delay(pl.concat([batches.head(50), handed_on.head(50)]))
        served = tuple(dict.fromkeys(handed_on["to"]))
        roles = {leader: "leader", secretary: "secretary", **dict.fromkeys(served, "follower")}
        end = handed_on["sent_s"][0] + 2.4 * delay
        mark = Mark(at, secretary, "noted", "gets its first batch")
        return Moment(
            f"{secretary} begins to serve {len(served)} followers at {at:,.3f} s",
            at - 2.4 * delay,
            end,
            tuple(roles),
            group,
            roles,
            (mark,),
        )
    return None
