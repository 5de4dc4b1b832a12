"""Random logs of operations, with the clocks, orders and stalls of real ones."""

from typing import NamedTuple


class Operation(NamedTuple):
    start_s: float
    latency_ms: float
    op: str
    client: str
    key: str
    outcome: str


ORDERS = {
    "start": lambda one: one.start_s,
    "end": lambda one: one.start_s + one.latency_ms / 1e3,
    "client": lambda one: (one.client, one.start_s),
    "latency": lambda one: one.latency_ms,
    "none": lambda one: hash((one.start_s, one.latency_ms)),
}


def random_log(draw, count, origin=0, rate=None, decimals=None, order=None):
    """`decimals` has those of the starts and of the latencies."""
    rate, decimals = rate or draw.choice([20, 300, 5000]), decimals or draw.choice([(3, 0), (3, 2), (6, 3)])
    stall, resumed = (origin + share * count / rate for share in (0.4, draw.choice([0.4, 0.5])))
    time, log = origin, []
    for _ in range(count):
        time += draw.expovariate(rate)
        latency = draw.lognormvariate(3, 0.6) + 1e3 * (resumed - time) * (stall < time < resumed)
        labels = draw.choice(["get", "put"]), f"c{draw.randrange(4)}", f"user{draw.randrange(1000)}"
        outcome = "ok" if draw.random() < 0.98 else "failed"
        log.append(Operation(round(time, decimals[0]), round(latency, decimals[1]), *labels, outcome))
    return sorted(log, key=ORDERS[order or draw.choice(list(ORDERS))])


def as_table(rows, columns=Operation._fields):
    """None stands for a blank line."""
    lines = ("" if row is None else ",".join(str(getattr(row, name)) for name in columns) for row in rows)
    return "\n".join([",".join(columns), *lines, ""])
