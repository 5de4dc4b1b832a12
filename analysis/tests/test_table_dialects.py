"""Tables as spreadsheets and people save them: each reads exactly, or is rejected with the ambiguity named."""

import json
import tempfile
from pathlib import Path

import pytest

from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing import operations
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.tables.table import Table
from eraft_analysis.importing.tables.text import TextFile

#: The program's reader of tables passes the same files.
CORPUS = Path(__file__).parents[2] / "Tests" / "Tables"


def read(content, warn=lambda _: None, **options):
    """The recording, without the run directory, which takes much longer."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "in").write_bytes(content if isinstance(content, bytes) else content.encode())
        scratch, how = Path(folder, "scratch"), Options(**options)
        file = TextFile.open(Path(folder, "in"), scratch)
        table = Table.of_file(file, operations.wanted(how))
        return operations.read(table, how, warn)


@pytest.mark.parametrize("path", sorted((CORPUS / "accepted").iterdir()), ids=lambda path: path.stem)
def test_every_accepted_file_has_the_same_rows(path):
    rows = read(path.read_bytes()).operations.select("start", "latency", "site").rows()
    assert rows == [(0, 1_234_000, "east"), (1_500_000, 2250, "Zürich"), (3_000_000, 987_000, "east")]


@pytest.mark.parametrize("path", sorted((CORPUS / "rejected").iterdir()), ids=lambda path: path.stem)
def test_every_rejected_file_fails_at_the_line_in_its_name(path):
    if path.name.startswith("total."):
        # Only a table of operations skips its totals.
        assert read(path.read_bytes()).tally.skipped["of totals"] == 1
        return
    with pytest.raises(AnalysisError, match=rf"in: line {path.suffixes[0][1:]}\b"):
        read(path.read_bytes())


NUMBERED = {"time_column": "1", "unit": "s", "latency_column": "2", "latency_unit": "ms"}


@pytest.mark.parametrize("empty", [",", ""])
def test_rows_without_a_header_are_no_titles(empty):
    content = "".join(f"{n / 10},2.5{',refused' if n == 40 else empty}\n" for n in range(100))
    found = read(content, **NUMBERED, outcome_column="3", ok=[""])
    assert found.operations["start"].to_list() == [100_000 * n for n in range(100)]


def test_a_row_whose_labels_are_names_of_columns_is_no_header():
    assert len(read("0,1,end\n1,1,start\n", **NUMBERED).operations) == 2


def test_a_header_that_was_sorted_below_its_rows_is_an_error():
    with pytest.raises(AnalysisError, match="line 1: found a row above the header on line 3"):
        read("0,1\n1,1\ntime_s,latency_ms\n2,1\n3,1\n")


def test_every_line_is_accounted_for():
    table = "time_s,latency_ms,site\n0,1,a\n\n# note\n1,1,b\n"
    found = read(f'```\nMonday\n{table}2,1,"a\nb"\n\ufeff{table}```', where=["site=a"])
    assert found.tally.skipped == {
        **{"code fence": 2, "title or note": 1, "header": 2, "blank": 2, "comment": 2, "within quotes": 1},
        "with another site": 3,
    }
    assert str(found.tally).startswith("15 lines: 2 operations; 13 skipped (")


@pytest.mark.parametrize(
    "head",
    [
        "start,latency,op\ns,ms,",
        "Run 7\nstart,latency,op\n[s],[ms],[-]",
        "start,latency,op\n(seconds),(ms),text",
        "start_s,latency,op\n,ms",
    ],
)
@pytest.mark.parametrize("separator", ",;\t")
def test_units_can_have_a_row_of_their_own(head, separator):
    found = read(f"{head}\n0,1.5,get\n1,2,put\n".replace(",", separator))
    assert found.operations.select("start", "latency").rows() == [(0, 1500), (1_000_000, 2000)]
    assert found.tally.skipped["row of units"] == 1


def test_a_row_of_units_belongs_to_a_header_of_unknown_names():
    found = read("when took\nms us\n1 2\n3 4\n", time_column="when", latency_column="took")
    assert found.operations.select("start", "latency").rows() == [(1000, 2), (3000, 4)]


@pytest.mark.parametrize(
    ("content", "message"),
    [
        ("start_s,latency_ms\ns,us\n0,1\n", "line 2, column latency_ms: found 'us', expected the unit of the name"),
        ("start,latency\ns,ms\n0,1\nstart,latency\ns,us\n1,1\n", "line 5, column start: found 's'"),
        ("id start latency\ns ms\n7 0 1\n", "line 2: found fewer than the 3 fields"),
    ],
)
def test_a_row_of_units_is_never_misplaced_or_ignored(content, message):
    with pytest.raises(AnalysisError, match=message):
        read(content)


RECORDS = [
    {"start_s": 0, "latency_ms": 1.234, "op": "get", "error": None, "tags": ["a"]},
    {"op": "put", "start_s": 1.5, "latency_ms": 987, "error": {"code": 14}},
    {"start_s": "3", "latency_ms": 2.5e-1, "op": "get"},
]


@pytest.mark.parametrize(
    "content",
    [
        "\n".join(map(json.dumps, RECORDS)),
        json.dumps(RECORDS),
        json.dumps(RECORDS, indent=2).encode("utf-16"),
        json.dumps({"tool": "bench", "duration_s": 3, "hosts": ["a"], "results": RECORDS}, indent=1),
    ],
    ids=["lines", "a list", "indented", "in an object"],
)
def test_json_records_are_a_table(content):
    found = read(content, run_column="none")
    rows = found.operations.select("start", "latency", "operation", "outcome").rows()
    assert rows == [(0, 1234, "get", "ok"), (1_500_000, 987_000, "put", "failed"), (3_000_000, 250, "get", "ok")]
    assert str(found.tally) == "3 records: 3 operations; 0 skipped"


def test_an_object_around_records_can_state_their_unit_but_has_one_list():
    records = [{"start_s": 0, "latency": 2}]
    assert read(json.dumps({"unit": "s", "results": records})).operations["latency"].to_list() == [2_000_000]
    with pytest.raises(AnalysisError, match="found records in results, errors, expected one list"):
        read(json.dumps({"results": records, "errors": [{"start_s": 1}]}))


def test_a_key_of_json_may_be_nested_or_first_occur_late():
    records = [{"at": {"ms": n}, "latency_ms": 1} for n in range(50_001)]
    records[-1]["error"] = "refused"
    found = read("\n".join(map(json.dumps, records)), time_column="at.ms").operations
    assert found.filter(outcome="failed")["start"].to_list() == [50_000_000]


@pytest.mark.parametrize(
    ("last", "message"),
    [
        ('{"start_s": 1, "latency_ms": "slow"}', "line 3, column latency_ms: record 2: found 'slow'"),
        ('{"start_s": 1, "latency_', "line 3: does not read as JSON"),
        ("7", "line 3: found 7, expected a JSON object"),
    ],
)
def test_a_record_that_cannot_be_read_is_an_error_with_its_line(last, message):
    with pytest.raises(AnalysisError, match=message):
        read('{"start_s": 0, "latency_ms": 1}\n\n' + last)


def test_a_markdown_table_has_a_rule():
    found = read("| time_s | latency_ms |\n| --- | ---: |\n| 0 | 1.5 |\n| 1 | 2 |\n")
    assert (found.operations["latency"].to_list(), found.tally.skipped["rule"]) == ([1500, 2000], 1)


@pytest.mark.parametrize(
    "content",
    [
        "start;latency_us\n14.03.2026 10:00:00,000;1.234\n14.03.2026 10:00:00,100;2.235\n",
        "start|latency_us\n14.03.2026 10:00:00,000|1.234\n14.03.2026 10:00:00,100|2.235\n",
        "start_ms\tlatency_us\n0\t1.234\n100\t2.235\n",
        "start_ms,latency_us\n0,1.234\n100,2.235\n200,987\n",
        "start_ms,latency_us\n" + "".join(f"{n},1.234\n" for n in range(1500)) + "1500,987\n",
    ],
    ids=["semicolons", "comma in times", "tabs", "whole numbers", "a late whole number"],
)
def test_a_point_that_may_mark_thousands_needs_the_option(content):
    with pytest.raises(AnalysisError, match=r"line 2, column latency_us: .* thousands or decimals, or --decimal-mark"):
        read(content)
    assert [read(content, decimal_mark=mark).operations["latency"][0] for mark in ("comma", "point")] == [1234, 1]


def test_thousands_after_many_whole_numbers_are_noticed():
    with pytest.raises(AnalysisError, match=r"line 1502, .* thousands or decimals"):
        read("start_ms,latency_us\n" + "".join(f"{n},987\n" for n in range(1500)) + "1500,1.000\n")


def test_the_stated_decimal_mark_must_fit():
    with pytest.raises(AnalysisError, match=r"line 3, .* found '2\.5', expected the decimal mark of --decimal-mark"):
        read("start_s;latency_ms\n0;1\n1;2.5\n", decimal_mark="comma")


def test_times_that_a_spreadsheet_rounded_are_an_error():
    with pytest.raises(AnalysisError, match="which a spreadsheet has rounded"):
        read("start_ms,latency_ms\n1.78E+12,1\n1.78E+12,2\n")


def test_a_missing_error_is_a_success():
    content = "start_s,latency_ms,error\n0,1,NA\n1,1,FALSCH\n2,1,refused\n"
    assert read(content).operations["outcome"].to_list() == ["ok", "ok", "failed"]


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (
            "op,start_s,latency_ms,outcome\nget,0,1,ok\nget,1,1,ok\nget,,,failed",
            "line 4, column start_s: found nothing",
        ),
        ("start_ms;latency_us\n0;217,507\n100;83,307\n", "whether ',' marks thousands or decimals"),
        ("start_s,latency_ms,outcome,timed_out\n0,1,ok,True\n", "expected no error where outcome is a success"),
        ("0.5,get,2,ok\n0.7,get,3,ok\n", "found no header above 4 columns, .* --time-column 1"),
        ("response-time,offset\n0.1,0.5\n", "column offset: found no unit, expected --unit"),
    ],
    ids=["a last row without a time", "semicolons", "a contradiction", "no header", "no units"],
)
def test_an_error_says_what_is_unclear(content, message):
    with pytest.raises(AnalysisError, match=message):
        read(content)


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, ["ok", "failed", "unknown", "failed", "failed"]),
        ({"ok": ["200", "404"]}, ["ok", "failed", "unknown", "ok", "failed"]),
        ({"outcome_column": "http_status", "ok": ["200"]}, ["ok", "ok", "ok", "failed", "failed"]),
    ],
)
def test_an_error_counts_despite_the_status(options, expected):
    cells = ["200,", "200,connection reset", "200,timeout", "404,not found", "0,refused"]
    content = "start_s,latency_ms,http_status,error\n" + "".join(f"0,1,{one}\n" for one in cells)
    assert read(content, **options).operations["outcome"].to_list() == expected


def test_a_name_is_an_operation_only_if_it_is_a_request():
    assert read("start_s,latency_ms,name\n0,1,GET /items/7\n").operations["operation"].to_list() == ["GET /items/7"]
    assert "operation" not in read("start_s,latency_ms,name\n0,1,alice\n").operations


def test_finished_at_is_an_end():
    assert read("finished_at_s,duration_ms\n3,500\n").operations["start"].to_list() == [2_500_000]


@pytest.mark.parametrize(
    ("header", "cells"),
    [
        ("Time (s),Latency (ms),Req/Sec", "90{}"),
        ("Time (s),Latency (ms),Throughput (kops/s)", "0.{}"),
        ("time_s,latency_ms,completed,failed", "99{},0"),
        ("time_s,latency_ms,reads,writes", "90{},100"),
        ("Mean latency per second\ntime_s,latency_ms", ""),
    ],
)
def test_a_time_series_is_known_by_its_names(header, cells):
    content = header + "".join(f"\n{n},12.5,{cells.format(n % 7)}" for n in range(30))
    for times in (None, "start", "end"):
        with pytest.raises(AnalysisError, match=r"a summary or a time series, with the (column|title)"):
            read(content, times=times)
    assert len(read(content, rows="operations", run_column="none", outcome_column="none").operations) == 30


@pytest.mark.parametrize(
    ("content", "options", "line", "text"),
    [
        ("start_s,op,latency_ms,note\n0.004,put,2,165\n0.077,get,823\n", {}, 2, "2,165"),
        ("start_s,latency_ms,error\n0.1,823,\n0.2,2,165,\n", {}, 3, "2,165"),
        ("start_s,latency_ms,error\n0.1,823\n0.2,2,5\n", {}, 3, "2,5"),
        ("start_s,latency_ms,op,note\n0.1,823,get\n0.2,2,165.5,get\n", {}, 3, "2,165.5"),
        ("start_s,latency_ms,op,note\n0.1,823,get\n0.2,2,165,get\n", {"where": ["op=get"]}, 3, "2,165"),
        ("start_ms,latency_ms,note\n900,8.5\n1,000,7.5\n", {}, 3, "1,000"),
        ("start_s,latency_ms,bytes,error\n0.1,8.5,512\n0.2,7.5,1,024\n", {}, 3, "1,024"),
        ("start,latency_ms,note\n10:00:00,8.5\n10:00:01,250,7.5\n", {}, 3, "10:00:01,250"),
        ('start_s,op,latency_ms,note\n0.1,"a,b",823\n0.2, "a,b",2,165\n', {}, 3, "2,165"),
        ("start_s latency_ms error\n0.1 823\n0.2 2 165\n", {}, 3, "2 165"),
        ("0.1,2,165\n0.2,823\n", NUMBERED, 1, "2,165"),
        ("start_s,latency_ms,note\n" + "0.1,823\n" * 1500 + "0.2,2,165", {}, 1502, "2,165"),
    ],
    ids=range(12),
)
def test_a_number_that_spills_into_an_optional_column_is_an_error(content, options, line, text):
    with pytest.raises(AnalysisError, match=f"line {line}, .*'{text}', which is one number or two cells"):
        read(content, **options)


@pytest.mark.parametrize(
    "content",
    [
        "start_ms,latency_ms,error_code\n1,8,\n3,2,503\n",
        "start_ms,latency_ms,status,error\n1,8,200\n3,2,503,refused\n",
        "start_ms,latency_ms,op,tries\n1,8,get\n3,2,get,4\n",
        'start_ms,latency_ms,tries\n"1","8"\n"3","2","165"\n',
        "start_ms,latency_ms,tries\n1, 8\n3, 2, 165\n",
        "id,start_ms,latency_ms,status\na,1,8,200\nb,3,2,200\nTotal,4,10\n",
    ],
    ids=range(6),
)
def test_rows_of_different_widths_need_not_have_a_split_number(content):
    assert read(content).operations["latency"].to_list() == [8000, 2000]


def test_decimals_that_may_spill_in_every_row_need_the_option():
    content = "start_ms,latency_ms,note\n1,8,165\n3,2,065\n"
    with pytest.raises(AnalysisError, match="found 2,065, which is one number or two cells"):
        read(content)
    assert read(content, decimal_mark="point").operations["latency"].to_list() == [8000, 2000]


def test_a_probe_may_have_numbers_of_its_own():
    content = "time_s,latency_ms,nr,bytes,thread_id" + "".join(f"\n{n},12.5,{n},5{n % 70},4" for n in range(300))
    assert len(read(content).operations) == 300


@pytest.mark.parametrize(
    ("header", "cells", "expected"),
    [
        ("code", ["200", "503", "204"], ["ok", "failed", "ok"]),
        ("code,error", ["200,", "503,", "0,refused"], ["ok", "failed", "failed"]),
        ("code,outcome", ["404,ok"], ["ok"]),
        ("code,error", ["A7,", "503,", "17,"], ["ok"] * 3),
    ],
)
def test_a_code_is_an_outcome_only_if_it_is_an_http_status(header, cells, expected):
    content = f"start_s,latency_ms,{header}\n" + "".join(f"0,1,{one}\n" for one in cells)
    assert read(content).operations["outcome"].to_list() == expected


def test_other_codes_are_not_taken_for_successes(imported):
    content = "start_s,latency_ms,code\n0,1,OK\n1,1,Unavailable\n"
    refusal = imported(content)
    assert "--outcome-column code" in refusal
    assert "--outcome-column none" in refusal
    imported(content, "--outcome-column=code", "--ok=OK")
    assert "1 ok, 1 failed" in imported.output


def test_r_and_w_are_a_read_and_a_write(imported):
    assert imported("start_s,latency_ms,op\n0,1,R\n1,1,W\n").operations == ["read", "update"]
    assert "count as" not in imported.messages


@pytest.mark.parametrize(
    ("row", "ending"),
    [
        ("1,2,get,,Total,12.5", "'Total' in field 5; name its column in a header, or delete it"),
        ("0.5,2,5,get", "'get' in field 4; a number with a decimal comma needs quotes, .*"),
        ("0.5,2.5,get,slow", "'slow' in field 4; a cell with a comma needs quotes, .*"),
    ],
)
def test_a_cell_without_a_header_gets_only_a_hint_that_fits(row, ending):
    with pytest.raises(AnalysisError, match=f"line 2: found more than the 3 fields of the header: {ending}$"):
        read(f"start_s,latency_ms,op\n{row}\n")
