"""When a site's traffic was billed, and what it was. `cost.csv` has the amounts, and `traffic.csv` their parts."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Iterator
from functools import partial

from eraft_analysis.evaluate.losses.history import History, Row
from eraft_analysis.evaluate.losses.items import Item, at_similar_rates, merged, overlap, scaled

#: Traffic is summed over this many seconds, since a single second is noisy.
_STEP = 60

#: A cause, its detail and its bytes.
_Flow = tuple[str, str, int]


def transfer(history: History) -> Iterator[Item]:
    """For each site, its traffic to other sites and between its zones."""
    bills = defaultdict(list)
    for row in history.rows("cost"):
        if row["kind"] == "transfer":
            bills[row["site"], row["site"] == row["detail"]].append(row)
    for (site, is_local), rows in bills.items():
        if not (usd := sum(float(row["cost_usd"]) for row in rows)):
            continue
        if is_local:
            items = _by_step(history, site, partial(_local, site))
        else:
            items = _by_step(history, site, partial(_sent, site))
            # Requests are the rest of the billed bytes. They are counted where they arrive, so their times are unknown.
            requests = sum(int(row["bytes"]) for row in rows) - sum(item.amount for item in items)
            detail = f"the clients of {site} send requests to other sites"
            items += [Item(0.0, history.measured[1], requests, "transfer", "remote-requests", site, detail)]
        yield from merged(scaled(items, usd), at_similar_rates)


def _local(site: str, row: Row) -> Iterator[_Flow]:
    if row["site"] == site:
        count = int(row["local_bytes_out"]) + int(row["local_request_bytes"])
        yield "between-zones", f"traffic between the zones of {site}", count


def _sent(site: str, row: Row) -> Iterator[_Flow]:
    if row["site"] == site:
        replies, snapshots = int(row["wan_reply_bytes"]), int(row["wan_snapshot_bytes"] or 0)
        yield "remote-replies", f"{site} serves clients at other sites, mostly at {row['wan_reply_site']}", replies
        yield "state-transfer", f"{row['node']} sends the state to a node at another site", snapshots
        rest = int(row["wan_bytes_out"]) - replies - snapshots
        yield "replication", f"{site} sends the log and other protocol messages to other sites", rest


def _by_step(history: History, site: str, flows: Callable[[Row], Iterator[_Flow]]) -> list[Item]:
    """Items whose amounts are bytes: one for each cause in each step, with the detail that has the most."""
    end = history.measured[1]
    steps = [(float(at), float(min(at + _STEP, end))) for at in range(0, math.ceil(end), _STEP)]
    counts: dict[tuple[int, str], dict[str, float]] = defaultdict(lambda: defaultdict(float))
    for span, rows in history.traffic.items():
        # What is sent after the end of the load counts in the last step.
        first = min(int(span[0] // _STEP), len(steps) - 1)
        shares = {i: overlap(span, steps[i]) for i in range(first, min(len(steps), math.ceil(span[1] / _STEP)))}
        seconds = sum(shares.values())
        shares = {index: each / seconds for index, each in shares.items()} if seconds else {first: 1.0}
        for row in rows:
            for cause, detail, count in flows(row):
                for index, share in shares.items() if count else ():
                    counts[index, cause][detail] += share * count * int(row.get("weight") or 1)
    return [
        Item(*steps[index], sum(details.values()), "transfer", cause, site, max(details, key=details.__getitem__))
        for (index, cause), details in counts.items()
    ]
