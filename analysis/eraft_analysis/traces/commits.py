"""How long leaders waited for a quorum, read from the wire, compared with the minimum round trips of their links."""

from __future__ import annotations

import numpy as np
import polars as pl

from eraft_analysis.traces.run import Run
from eraft_policy.quorum import commit_quorum, fixed_quorum

_COLUMNS = ["sent_s", "arrived_s", "from", "to", "group", "message", "term", "first_index", "last_index"]
_SCHEMA = {"sent_s": pl.Float64, "leader": pl.String, "latency_ms": pl.Float64, "rtt_ms": pl.Float64}

#: The roles without a vote; all others are parts that a voter has.
_VOTELESS = ("learner", "secretary", "observer")


def quorum_setting(run: Run) -> int | None:
    """The size of the run's commit quorum; None for a majority."""
    return fixed_quorum(run.manifest.spec.get("group", {}).get("commit_quorum"))


def commits(run: Run) -> pl.DataFrame:
    """Give a row for each batch of entries that a leader sent after the warm-up and got a quorum for.

    `latency_ms` is from its first sending to the answer that completed the quorum, `rtt_ms` the configured round trip
    to the nearest quorum, null when `links.csv` does not say. Without rows when secretaries carried the answers back:
    the wire does not show whose they were.
    """
    rows = run.trace("wire", _COLUMNS)
    if (rows["message"] == "carried-responses").any():
        return pl.DataFrame(schema=_SCHEMA)
    rows = rows.filter(pl.col("message").is_in(["append-entries", "relay-append", "append-accepted"]))
    # A follower that relays in one term may lead in another.
    relays = rows.filter(pl.col("message") == "relay-append").select("group", "term", pl.col("to").alias("from"))
    batches = rows.filter(pl.col("last_index").is_not_null() & (pl.col("message") != "append-accepted")).join(
        relays.unique(), on=["group", "term", "from"], how="anti", maintain_order="left"
    )
    answers = rows.filter((pl.col("message") == "append-accepted") & pl.col("arrived_s").is_not_null())
    delays = {(row["from"], row["to"]): row["delay_ms"] for row in run.trace("links").iter_rows(named=True)}
    found = [pl.DataFrame(schema=_SCHEMA)]
    for (group, term, leader), sent in batches.group_by(["group", "term", "from"], maintain_order=True):
        said = answers.filter((pl.col("group") == group) & (pl.col("term") == term) & (pl.col("to") == leader))
        found += _reign(run, group, leader, _news(sent, run.manifest.warmup_s), said, delays)
    return pl.concat(found).sort("sent_s", maintain_order=True)


def _news(sent: pl.DataFrame, since: float) -> pl.DataFrame:
    """The batches that carry a newer entry than all before them: when each was sent, and its last entry."""
    sent = sent.sort("sent_s", maintain_order=True)
    is_new = pl.col("last_index").cum_max().shift(1).fill_null(0) < pl.col("last_index")
    return sent.filter(is_new & (pl.col("sent_s") >= since)).select("sent_s", "last_index")


def _reign(
    run: Run,
    group: str,
    leader: str,
    news: pl.DataFrame,
    said: pl.DataFrame,
    delays: dict[tuple[str, str], float],
) -> list[pl.DataFrame]:
    """The commits of one leader in one term, for each time in which the same nodes had a vote."""
    arrivals = {node: _reached(part, news["last_index"]) for (node,), part in said.group_by("from")}
    sent = news["sent_s"].to_numpy()
    found = []
    for start, end, voters in _electorates(run, group):
        chosen = (sent >= start) & (sent < end)
        others = sorted(voters - {leader})
        # A leader that a change removes has no vote any more.
        needed = commit_quorum(len(voters), quorum_setting(run)) - (leader in voters)
        if not chosen.any() or not 0 < needed <= len(others):
            continue
        never = np.full(len(sent), np.inf)
        times = np.sort([arrivals.get(node, never)[chosen] for node in others], axis=0)[needed - 1]
        trips = sorted(
            delays[leader, node] + delays[node, leader]
            for node in others
            if (leader, node) in delays and (node, leader) in delays
        )
        rows = pl.DataFrame(
            {
                "sent_s": sent[chosen],
                "leader": [leader] * int(chosen.sum()),
                "latency_ms": 1000 * (times - sent[chosen]),
                "rtt_ms": [trips[needed - 1] if len(trips) >= needed else None] * int(chosen.sum()),
            },
            schema=_SCHEMA,
        )
        found.append(rows.filter(pl.col("latency_ms").is_finite()))
    return found


def _reached(answers: pl.DataFrame, indices: pl.Series) -> np.ndarray:
    """When a node's answers first covered each index; infinite when they never did."""
    answers = answers.sort("arrived_s", maintain_order=True)
    matches = answers["last_index"].fill_null(0).cum_max().to_numpy()
    times = np.append(answers["arrived_s"].to_numpy(), np.inf)
    return times[np.searchsorted(matches, indices.to_numpy(), side="left")]


def _electorates(run: Run, group: str) -> list[tuple[float, float, frozenset[str]]]:
    """From when until when which nodes of a group had a vote."""
    voters: set[str] = set()
    steps: list[tuple[float, frozenset[str]]] = []
    for row in run.trace("membership").filter(pl.col("group") == group).sort("at_s").iter_rows(named=True):
        if row["role"] not in _VOTELESS and row["change"] != "remove":
            voters.add(row["node"])
        else:
            voters.discard(row["node"])
        steps.append((row["at_s"], frozenset(voters)))
    ends = [start for start, _ in steps[1:]] + [np.inf]
    return [(start, end, members) for (start, members), end in zip(steps, ends, strict=False) if start < end]
