"""Random logs of operations."""

from typing import NamedTuple


class Operation(NamedTuple):
    start_s: float
    latency_ms: float
    op: str
    client: str
    key: str
    outcome: str


def random_log(draw, count, rate, origin=0):
    """In the order of their starts."""
    time, log = origin, []
    for _ in range(count):
        time += draw.expovariate(rate)
        labels = draw.choice(["get", "put"]), f"c{draw.randrange(4)}", f"user{draw.randrange(1000)}"
        outcome = "ok" if draw.random() < 0.98 else "failed"
        log.append(Operation(round(time, 3), round(draw.lognormvariate(3, 0.6), 2), *labels, outcome))
    return log


def as_table(rows, columns=Operation._fields):
    lines = (",".join(str(getattr(row, name)) for name in columns) for row in rows)
    return "\n".join([",".join(columns), *lines, ""])
