"""Last rows that are no operations or are cut; ordinary logs raise no suspicion."""

import random
import re
from statistics import mean, median

import polars as pl
import pytest
from test_table_dialects import read

from eraft_analysis import api
from eraft_analysis.errors import AnalysisError, TraceError


def drawn(count=300, seed=5):
    """Starts in seconds and latencies in milliseconds, a few of them long."""
    draw = random.Random(seed)
    starts = sorted(round(draw.uniform(0, count / 10), 3) for _ in range(count))
    return [(t, round(draw.lognormvariate(3, 1) * (100 if draw.random() < 0.04 else 1), 2)) for t in starts]


ROWS = drawn()
PLAIN = "start_s,latency_ms\n" + "".join(f"{t},{ms}\n" for t, ms in ROWS)
SHUFFLED = "start_s,latency_ms\n" + "".join(f"{t},{ms}\n" for t, ms in random.Random(1).sample(ROWS, len(ROWS)))


def with_ids(pattern="{}", rows=ROWS):
    return "id,start_s,latency_ms\n" + "".join(f"{pattern.format(n)},{t},{ms}\n" for n, (t, ms) in enumerate(rows))


def line_of(statistic):
    return ",".join(f"{statistic(column):.2f}" for column in zip(*ROWS, strict=True)) + "\n"


def doubts(content, **options):
    messages = []
    read(content, messages.append, **options)
    return [text for text in messages if re.search("may hold statistics|cut short", text)]


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (with_ids() + ",15.2,120.4\n", "line 302 .* id is empty, and its time is out of order"),
        (with_ids() + "合计,15.2,120.4\n", "line 302 .* id is '合计'"),
        (with_ids("req-{}") + "Keskiarvo,15.2,120.4\nHajonta,8.7,300.1\n", "line 302 .* id is 'Keskiarvo'"),
        (
            with_ids(rows=sorted(ROWS, key=lambda row: row[0] + row[1] / 1e3)) + ",15.2,120.4\n",
            "line 302 .* out of order",
        ),
        (PLAIN + "\n4567.1,39999.5\n", "line 303 .* out of order, and its latency exceeds"),
        (SHUFFLED + line_of(mean), "line 302 .* time is the mean .* latency is the mean"),
        (SHUFFLED + "\n" + line_of(max) + line_of(median), "line 303 .* maximum"),
    ],
    ids=range(7),
)
def test_statistics_are_known_by_their_shape(content, message):
    with pytest.raises(TraceError, match=f"{message}.* --rows operations"):
        read(content)
    assert len(read(content, rows="operations").operations) == len(content.split()) - 1


def test_a_data_frame_can_end_in_statistics():
    with pytest.raises(AnalysisError, match=r"row 300 .* id is empty"):
        api.load(pl.read_csv((with_ids() + ",15.2,120.4\n").encode()), warn=lambda _: None)


@pytest.mark.parametrize(
    "content",
    [PLAIN + "15.2,120.4\n", PLAIN + "\n0.1,12\n0.2,14\n", with_ids() + ",31,12\n"],
    ids=["an earlier time", "another client", "no ID"],
)
def test_a_last_row_that_may_be_either_is_kept_with_a_warning(content):
    (doubt,) = doubts(content)
    assert "counts as an operation" in doubt


def test_a_last_operation_may_be_slow_or_the_first_of_its_kind():
    assert not doubts(PLAIN + "1.5,30000\n")
    table = "start_s,latency_ms,op,outcome,server\n" + "".join(f"{t},{ms},get,ok,1\n" for t, ms in ROWS)
    assert not doubts(table + "1.5,30000,get,timeout,\n")
    assert not doubts(table + "\n31,5,cleanup,ok,1\n")


@pytest.mark.parametrize("order", ["start", "end", "client", "latency", "none"])
def test_ordinary_logs_end_in_operations(order):
    keys = {"start": lambda n, t, ms: t, "end": lambda n, t, ms: t + ms / 1e3, "client": lambda n, t, ms: (n % 3, t)}
    keys |= {"latency": lambda n, t, ms: ms, "none": lambda n, t, ms: hash((t, ms))}
    for seed in range(24):
        rows = [(n, *row) for n, row in enumerate(drawn([15, 40, 300][seed % 3], seed))]
        rows.sort(key=lambda row: keys[order](*row))
        lines = (f"{n},{t:.{3 * (seed % 2)}f},{ms:.{2 * (seed % 2)}f},c{n % 3}\n" for n, t, ms in rows)
        assert not doubts("id,start_s,latency_ms,client\n" + "".join(lines)), seed


@pytest.mark.parametrize(
    ("row", "last", "is_cut"),
    [
        ("{},12.25", "30,12.2", True),
        ("{},12.25", "30,1", True),
        ("{},1225", "30,12", True),
        ("{};12,25", "30;12,", True),
        ("{}  12.25", "30  12.2", True),
        ("{},12.25", "30,12.2\n", False),
        ("{},12.25", "30,1.25", False),
        ("{},12.25", '30,"12.2"', False),
        ("{},12.25", "30,12.2\n# end", False),
    ],
)
def test_a_last_line_may_be_cut_within_a_number(row, last, is_cut):
    header = "start_ms" + re.search("[,; ]", row)[0] + "latency_ms"
    found = doubts("\n".join([header, *map(row.format, range(30)), last]))
    assert ["line 32 may be cut short" in text for text in found] == [True] * is_cut
