"""Rows of statistics never count as operations, and operations are never left out as statistics."""

import os
import random
from statistics import mean, median, stdev

import numpy as np
import pytest
from logs import Operation, as_table, random_log
from test_table_dialects import read

from eraft_analysis import api
from eraft_analysis.errors import TraceError

SEEDS = range(1000 if os.environ.get("ERAFT_FULL") == "1" else 80)
STATISTICS = {"Total": sum, "Average": mean, "Phase mean": mean, "Median": median, "Max": max, "Min": min}
STATISTICS |= {"StDev": stdev, "Count": len, "p95": lambda values: np.percentile(values, 95)}
BARE = ("key", "start_s", "latency_ms")


def random_columns(draw):
    columns = [*BARE, *draw.sample(["op", "client", "outcome"], draw.randint(0, 3))]
    return draw.sample(columns, len(columns))


def row_of(label, log, time=None, others=("", "", "")):
    start, latency = (round(float(STATISTICS[label](column)), 2) for column in list(zip(*log, strict=True))[:2])
    return Operation(start if time is None else time, latency, *others[:2], label, others[2])


def latencies(content, warn=lambda _: None, **options):
    return read(content, warn, decimal_mark="point", **options).operations["latency"].to_list()


def expected(log):
    return [round(1000 * one.latency_ms) for one in log]


def test_random_statistics_are_left_out_or_rejected():
    rejected = 0
    for seed in SEEDS:
        draw = random.Random(seed)
        labels, time = draw.sample(list(STATISTICS), draw.randint(1, 3)), draw.choice(["own", "own", "last", "none"])
        others = draw.choice([("", "", ""), ("get", "c0", "ok")])
        is_above, gap, log, rows = draw.random() < 0.2, [None] * draw.randrange(2), [], []
        for _ in range(draw.choice([1, 2, 5])):
            origin = max((one.start_s for one in log), default=draw.choice([0, 1_780_000_000]))
            phase = random_log(draw, draw.choice([30, 400]), origin)
            stamp = {"own": None, "last": phase[-1].start_s, "none": ""}[time]
            block = [row_of(label, phase, stamp, others) for label in labels]
            log, rows = log + phase, rows + (block + phase if is_above else phase + block) + gap
        try:
            assert latencies(as_table(rows, random_columns(draw))) == expected(log), seed
        except TraceError as error:
            if "may hold statistics" not in str(error):
                pytest.fail(f"seed {seed}: {error}")
            rejected += 1
    assert rejected < len(SEEDS) / 5


def test_random_operations_stay_whatever_they_are_called():
    rejected = 0
    for seed in SEEDS:
        draw = random.Random(seed)
        word, share = draw.choice(list(STATISTICS)).lower(), draw.choice([0, 0.005, 0.05, 0.4])
        log = random_log(draw, draw.choice([40, 1500]), draw.choice([0, 1_780_000_000]))
        log = [one._replace(key=word) if draw.random() < share else one for one in log]
        content = as_table(log, random_columns(draw))
        try:
            found = latencies(content)
        except TraceError as error:
            if f"may hold statistics: key is '{word}'" not in str(error):
                pytest.fail(f"seed {seed}: {error}")
            found, rejected = latencies(content, rows="operations"), rejected + 1
        assert found == expected(log), seed
    assert rejected < len(SEEDS) / 20


FIRST, SECOND = (random_log(random.Random(n), 600, 31 * n, 20, (3, 2), "start") for n in range(2))


def test_an_average_after_each_phase_is_left_out():
    found = read(as_table([*FIRST, row_of("Average", FIRST), *SECOND, row_of("Average", SECOND)], BARE))
    assert (len(found.operations), found.tally.skipped["of totals"]) == (1200, 2)


def test_a_key_named_total_is_told_from_the_total():
    log = [one._replace(key="total") if n % 20 == 0 else one for n, one in enumerate(FIRST)]
    assert latencies(as_table([*log, row_of("Total", log)], BARE)) == expected(log)


@pytest.mark.parametrize("change", [{"latency_ms": 99.5}, {"key": "Keskiarvo"}], ids=["outdated", "an unknown word"])
def test_an_average_without_proof_is_rejected_also_between_phases(change):
    with pytest.raises(TraceError, match=r"line 602 may hold statistics: key is .* out of order"):
        read(as_table([*FIRST, row_of("Average", FIRST)._replace(**change), *SECOND], BARE))


def test_a_table_that_is_too_long_for_a_spreadsheet_is_searched_whole():
    half = "".join(f"k1,{n},{5 + n % 2}\n" for n in range(530_000)) + "Average,264999.5,5.5\n"
    found = read(f"key,start_ms,latency_ms\n{half}{half}\nThe end\n")
    assert (len(found.operations), found.tally.skipped["of totals"]) == (1_060_000, 2)


def test_an_error_that_starts_like_a_label_is_a_failure():
    found = read("start_s,latency_ms,error\n0,5,\n1,6,\n2,,max retries exceeded\n")
    assert found.operations["outcome"].to_list() == ["ok", "ok", "failed"]


@pytest.mark.parametrize("message", ["Max retries exceeded with url: /items", "max retries", "max"])
@pytest.mark.parametrize("status", ["", "timeout"])
def test_timeouts_are_no_maxima(message, status):
    rows = [f"1000,{status},{message}" if 200 <= n < 260 else f"{993.97 - n % 50},200," for n in range(600)]
    content = "start_s,latency_ms,status,message\n" + "".join(f"{n / 100},{row}\n" for n, row in enumerate(rows))
    assert (read(content, ok=["200"]).operations["outcome"] != "ok").sum() == 60


@pytest.mark.parametrize("name", ["TOTAL", "ALL", "wall_clock"])
def test_the_duration_of_the_whole_run_is_no_latency(name):
    whole = FIRST[0]._replace(op=name, latency_ms=round(1000 * FIRST[-1].start_s + 9))
    with pytest.raises(TraceError, match=r"line 602 .* as long as the whole recording"):
        read(as_table([*FIRST, whole]))


def test_the_index_of_a_data_frame_can_hold_the_label():
    frame = pytest.importorskip("pandas").DataFrame(FIRST)[["start_s", "latency_ms"]]
    frame.loc["max"] = frame.max()
    assert len(api.load(frame, warn=lambda _: None).runs[0].trace("latency")) == len(FIRST)


@pytest.mark.parametrize("library", ["polars", "pandas"])
def test_a_data_frame_can_have_a_column_of_lists(library):
    frame = pytest.importorskip(library).DataFrame({"start_s": [0, 1], "latency_ms": [2, 3], "tags": [["a"], None]})
    assert len(api.load(frame, warn=lambda _: None).runs[0].trace("latency")) == 2


def test_a_timeout_that_ties_with_another_is_no_maximum():
    log = [one._replace(key="") for one in FIRST]
    for place, message in ((100, ""), (400, "exceeded max retries")):
        log[place] = log[place]._replace(latency_ms=5001, outcome="timeout", key=message)
    assert latencies(as_table(log)) == expected(log)


def test_a_rare_operation_may_lack_a_key():
    log = [one._replace(op="scan", key="") if n % 200 == 50 else one for n, one in enumerate(FIRST)]
    assert latencies(as_table(log, (*BARE, "op"))) == expected(log)
