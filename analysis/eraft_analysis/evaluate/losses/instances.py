"""When the cost of instances was incurred. `cost.csv` has the amounts, and the prices say how they are spread."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from statistics import fmean
from typing import NamedTuple

from eraft_analysis.evaluate.losses.history import History, Row
from eraft_analysis.evaluate.losses.items import Item, Span, at_similar_rates, merged, overlap
from eraft_analysis.program.specs import value_at
from eraft_analysis.traces.placement import plural

#: The shortest life, in seconds. An instance that ends at its launch can have a minimum charge.
_INSTANT = 1e-6


class _Life(NamedTuple):
    """A time for which an instance ran."""

    span: Span
    market: str
    #: With its share of the node's disk and CPU credits.
    usd: float
    prices: Sequence[tuple[float, float]]


def instances(history: History) -> Iterator[Item]:
    """For each site and role, the intervals with the same instances at similar prices."""
    for (site, role), lives in _lives(history).items():
        changes = {at for life in lives for at, _ in life.prices if life.span[0] < at < life.span[1]}
        spans = list(pairwise(sorted(changes.union(*(life.span for life in lives)))))
        usd: dict[Span, float] = defaultdict(float)
        markets: dict[Span, Counter[str]] = defaultdict(Counter)
        for life in lives:
            own = [span for span in spans if life.span[0] <= span[0] < life.span[1]]
            weights = [(end - start) * (value_at(life.prices, start) or _INSTANT) for start, end in own]
            for span, weight in zip(own, weights, strict=True):
                usd[span] += life.usd * weight / sum(weights)
                markets[span][life.market] += 1
        cause = plural(role)
        items = [Item(*span, usd[span], "instances", cause, site, _fleet(markets[span], role, site)) for span in usd]
        for item in merged(items, at_similar_rates):
            rate = f", for {3600 * item.amount / (item.end - item.start):.3f} USD/h" * (item.end - item.start >= 60)
            yield item._replace(detail=item.detail + rate + (_use(history, item) if role == "observer" else ""))


def _lives(history: History) -> dict[tuple[str, str], list[_Life]]:
    """By site and role."""
    prices: dict[tuple[str, ...], list[tuple[float, float]]] = defaultdict(list)
    for row in history.rows("prices"):
        pool = (row["site"], row["zone"], row["instance"], row["market"])
        prices[pool].append((float(row["at_s"]), float(row["price_per_hour_usd"])))
    extras: dict[str, float] = defaultdict(float)
    by_node: dict[str, list[tuple[Span, Row]]] = defaultdict(list)
    for row in history.rows("cost"):
        if row["kind"] in ("disk", "credits"):
            extras[row["item"]] += float(row["cost_usd"])
        elif row["kind"] == "instance" and row["start_s"]:
            start = float(row["start_s"])
            by_node[row["item"]].append(((start, max(float(row["end_s"]), start + _INSTANT)), row))
    lives = defaultdict(list)
    for node, rows in by_node.items():
        extra_per_second = extras[node] / sum(end - start for (start, end), _ in rows)
        for span, row in rows:
            usd = float(row["cost_usd"]) + extra_per_second * (span[1] - span[0])
            steps = prices[row["site"], row["zone"], row["detail"], row["market"]]
            lives[row["site"], row["role"]].append(_Life(span, row["market"], usd, steps))
    return lives


def _fleet(markets: Mapping[str, int], role: str, site: str) -> str:
    noun = role if sum(markets.values()) == 1 else plural(role)
    return f"{' and '.join(f'{count} {market}' for market, count in sorted(markets.items()))} {noun} in {site}"


def _use(history: History, item: Item) -> str:
    """How busy a site's observers were, which shows whether fewer would have done."""
    busy = seconds = 0.0
    for span, rows in history.traffic_during(item[:2]):
        if own := [row for row in rows if (row["site"], row["role"]) == (item.site, "observer")]:
            busy += overlap(span, item[:2]) * fmean(float(row["nic_busy_ratio"] or 0) for row in own)
            seconds += overlap(span, item[:2])
    return f"; their NICs are {busy / seconds:.0%} busy" if seconds else "; none runs yet"
