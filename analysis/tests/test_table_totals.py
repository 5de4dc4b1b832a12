"""A row that is labelled as a statistic is left out if its form shows that it is one, and else the user is asked."""

import random

import pytest
from logs import random_log
from test_table_dialects import read

from eraft_analysis import api
from eraft_analysis.errors import AnalysisError

FIRST = random_log(random.Random(0), 600, rate=20)


def operations_with(footer, header="id,start_s,latency_ms", row="r{n},{t},{ms}"):
    lines = [row.format(n=n, t=n * n / 100, ms=5 + n % 3) for n in range(30)]
    return "\n".join([header, *lines, footer])


WITH_OUTCOMES = ("op,start_s,latency_ms,outcome", "get,{t},{ms},ok")


@pytest.mark.parametrize(
    ("content", "totals", "notes"),
    [
        (operations_with("Total,8.41,180"), 1, 0),
        (operations_with("Average,4,6\nMax,8.41,7\n\nMeasured on Tuesday, by night."), 2, 1),
        (operations_with("8.41,180,Sum:", "start_s,latency_ms,note", "{t},{ms},"), 1, 0),
        (operations_with("mean,4,6", ",start_s,latency_ms", "{n},{t},{ms}"), 1, 0),
        (operations_with("Total,,180\nAverage,,6", "start_s,op,latency_ms", "{t},get,{ms}"), 2, 0),
        (operations_with("Average,4,6,\np99,8,7,", *WITH_OUTCOMES), 2, 0),
        (operations_with("").replace("r9,", "Subtotal,,54\nr9,"), 1, 0),
    ],
    ids=range(7),
)
def test_totals_and_notes_are_no_operations(content, totals, notes):
    messages = []
    found = read(content, messages.append)
    assert (len(found.operations), found.operations["latency"].sum()) == (30, 180_000)
    assert [found.tally.skipped.get(why, 0) for why in ("of totals", "of notes below the table")] == [totals, notes]
    assert any(f"rows of totals are left out: {totals}" in text for text in messages)


@pytest.mark.parametrize(
    ("content", "line", "others", "labelled"),
    [
        (operations_with("").replace("r9,", "Subtotal,0.64,54\nr9,"), 11, 30, 1),
        (operations_with("").replace("r0,", "Average,4,6\nr0,"), 2, 30, 1),
        (operations_with("", *WITH_OUTCOMES).replace("get,8.41", "count,8.41"), 31, 29, 1),
        (operations_with("Total,8.41,180").replace("r9,", "max,"), 11, 29, 2),
        (operations_with("").replace("r1", "count,0,1\nr1").replace("r0,", "count,"), 2, 29, 12),
    ],
    ids=["within", "above", "with an outcome", "a key", "many"],
)
def test_other_labelled_rows_are_what_the_user_says(content, line, others, labelled):
    with pytest.raises(AnalysisError, match=f"line {line}, .* expected --rows"):
        read(content)
    assert len(read(content, rows="with-totals").operations) == others
    assert len(read(content, rows="operations").operations) == others + labelled


def test_a_table_of_counts_is_no_footer():
    with pytest.raises(AnalysisError, match="line 2, column op: found 'count'"):
        read(operations_with("", "start_s,latency_ms,op", "{t},{ms},count"))


def test_a_sum_without_a_label_and_a_time_cannot_be_read():
    with pytest.raises(AnalysisError, match="line 32, column start_s: found nothing"):
        read(operations_with(",,180,", *WITH_OUTCOMES))


def test_an_operation_named_total_can_be_selected():
    assert len(read(operations_with("Total,9,1"), where=["id=Total"]).operations) == 1


def test_a_table_that_is_too_long_for_a_spreadsheet_is_searched_whole():
    half = "".join(f"k1,{n},{5 + n % 2}\n" for n in range(530_000)) + "Average,,5.5\n"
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


def test_the_index_of_a_data_frame_can_hold_the_label():
    frame = pytest.importorskip("pandas").DataFrame(FIRST)[["start_s", "latency_ms"]]
    frame.loc["max"] = frame.max()
    assert len(api.load(frame, warn=lambda _: None).runs[0].trace("latency")) == len(FIRST)


@pytest.mark.parametrize("library", ["polars", "pandas"])
def test_a_data_frame_can_have_a_column_of_lists(library):
    frame = pytest.importorskip(library).DataFrame({"start_s": [0, 1], "latency_ms": [2, 3], "tags": [["a"], None]})
    assert len(api.load(frame, warn=lambda _: None).runs[0].trace("latency")) == 2
