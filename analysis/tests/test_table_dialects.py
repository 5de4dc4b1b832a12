"""Tables as spreadsheets and people save them: each reads exactly, or is rejected with the ambiguity named."""

import os
import random
import re
import tempfile
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path

import pytest

from eraft_analysis.errors import TraceError
from eraft_analysis.importing import operations
from eraft_analysis.importing.options import Options
from eraft_analysis.importing.table import Table
from eraft_analysis.importing.text import TextFile

#: The program's reader of tables passes the same files.
CORPUS = Path(__file__).parents[2] / "Tests" / "Tables"


def read(content, warn=lambda _: None, **options):
    """The recording, without the run directory, which takes much longer."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "in").write_bytes(content if isinstance(content, bytes) else content.encode())
        scratch, how = Path(folder, "scratch"), Options(**options)
        file = TextFile.open(Path(folder, "in"), scratch)
        table = Table.of_file(file, scratch, partial(operations.is_header, options=how))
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
    with pytest.raises(TraceError) as caught:
        read(path.read_bytes())
    assert caught.value.line == int(path.suffixes[0][1:])


NUMBERED = {"time_column": "1", "unit": "s", "latency_column": "2", "latency_unit": "ms"}


@pytest.mark.parametrize("empty", [",", ""])
def test_rows_without_a_header_are_no_titles(empty):
    content = "".join(f"{n / 10},2.5{',refused' if n == 40 else empty}\n" for n in range(100))
    assert read(content, **NUMBERED).operations["start"].to_list() == [100_000 * n for n in range(100)]


def test_a_row_whose_labels_are_names_of_columns_is_no_header():
    assert len(read("0,1,end\n1,1,start\n", **NUMBERED).operations) == 2


def test_a_header_that_was_sorted_below_its_rows_is_an_error():
    with pytest.raises(TraceError, match="line 1: found a row above the header on line 3"):
        read("0,1\n1,1\ntime_s,latency_ms\n2,1\n3,1\n")


def test_every_line_is_accounted_for():
    table = "time_s,latency_ms,site\n0,1,a\n\n# note\n1,1,b\n"
    found = read(f'```\nMonday\n{table}2,1,"a\nb"\n\ufeff{table}```', where=["site=a"])
    assert found.tally.skipped == {
        **{"code fence": 2, "title or note": 1, "header": 2, "blank": 2, "comment": 2, "within quotes": 1},
        "with another site": 3,
    }
    assert str(found.tally).startswith("15 lines: 2 operations; 13 skipped (")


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
    with pytest.raises(TraceError, match=r"line 2, column latency_us: .* thousands or decimals, or --decimal-mark"):
        read(content)
    assert [read(content, decimal_mark=mark).operations["latency"][0] for mark in ("comma", "point")] == [1234, 1]


def test_thousands_after_many_whole_numbers_are_noticed():
    with pytest.raises(TraceError, match=r"line 1502, .* thousands or decimals"):
        read("start_ms,latency_us\n" + "".join(f"{n},987\n" for n in range(1500)) + "1500,1.000\n")


def test_the_stated_decimal_mark_must_fit():
    with pytest.raises(TraceError, match=r"line 3, .* found '2\.5', expected the decimal mark of --decimal-mark"):
        read("start_s;latency_ms\n0;1\n1;2.5\n", decimal_mark="comma")


def test_times_that_a_spreadsheet_rounded_are_an_error():
    with pytest.raises(TraceError, match="which a spreadsheet has rounded"):
        read("start_ms,latency_ms\n1.78E+12,1\n1.78E+12,2\n")


def test_a_missing_error_is_a_success():
    content = "start_s,latency_ms,error\n0,1,NA\n1,1,FALSCH\n2,1,refused\n"
    assert read(content).operations["outcome"].to_list() == ["ok", "ok", "failed"]


def random_operations(draw):
    """Starts and latencies in microseconds, operations and outcomes. Coarse or narrow ranges make ambiguous numbers."""
    step, grain = draw.choice([1, 1000, 10**6]), draw.choice([1, 1, 1000])
    least, most = draw.choice([(1, 999), (1000, 9999), (1, 5000), (1, 3_000_000)])
    starts = sorted(draw.sample(range(0, 3000 * 10**6 if step > 1000 else 20 * 10**6, step), draw.randint(1, 70)))
    return [
        (
            start,
            grain * draw.randint(least, most // (grain if most > 10**6 else 1)),
            draw.choice(["read", "update"]),
            draw.choice(["ok"] * 9 + ["failed"]),
        )
        for start in starts
    ]


def random_file(draw, rows):
    """The bytes, the options, the clock's origin in microseconds, and the decimal mark."""
    separator, mark = draw.choice(",,;;\t| "), draw.choice(".,")
    # Spreadsheets mark thousands. They write no bars or spaces, and the separator of their locale.
    is_sheet = separator == "\t" or separator + mark in (",.", ";,")
    thousands = draw.choice(["", "", *([{".": ",", ",": "."}[mark]] * 2 * is_sheet), "\u202f", "'"])
    is_fixed, clock = draw.random() < 0.4, draw.choice(["s", "ms", "unix", "iso", "dotted"])
    unit, places = draw.choice([("us", 0), ("ms", 3), ("s", 6)])

    def number(value, places):
        whole, part = divmod(value, 10**places)
        decimals = f"{part:0{places}}"[:places]
        decimals = decimals if is_fixed else decimals.rstrip("0")
        return f"{whole:,}".replace(",", thousands) + (decimals and mark + decimals)

    origin = 0 if clock in ("s", "ms") else 1_775_001_595 * 10**6

    def time(start):
        if clock in ("s", "ms", "unix"):
            return number(origin + start, 3 if clock == "ms" else 6)
        moment = datetime.fromtimestamp(0, UTC) + timedelta(microseconds=origin + start)
        return moment.strftime("%Y-%m-%dT%H:%M:%S.%fZ" if clock == "iso" else f"%d.%m.%Y %H:%M:%S{mark}%f")

    time_unit = {"s": "s", "ms": "ms", "unix": "s"}.get(clock)
    style = draw.choice(["{}_{}", "{} ({})", "{} [{}]"])
    columns = [
        (style.format("Start", time_unit) if time_unit else "start", [time(row[0]) for row in rows]),
        (style.format("latency", unit), [number(row[1], places) for row in rows]),
        ("operation", [row[2] for row in rows]),
        ("error", ["" if row[3] == "ok" else "refused" for row in rows]),
    ]
    if draw.random() < 0.4:
        notes = ["fine", "a, b; c", 'a 5" disk', "two\nlines", "#3", "Zürich"]
        columns.append(("note", [draw.choice(notes) for _ in rows]))
    draw.shuffle(columns)
    options, has_header = {}, draw.random() < 0.8
    if not has_header:
        place = {name[:3].lower(): str(index + 1) for index, (name, _) in enumerate(columns)}
        options = {"time_column": place["sta"], "unit": time_unit, "latency_column": place["lat"], "latency_unit": unit}
        options |= {"operation_column": place["ope"], "outcome_column": place["err"], "ok": [""]}
    quotes_all, padding = draw.random() < 0.2, draw.choice(["", "", "", " "])
    trailing = "" if separator == " " else separator * draw.choice([0, 0, 1, 3])

    def line(cells):
        def quoted(cell):
            is_plain = (
                separator not in cell and "\n" not in cell and not (separator == " " and not re.fullmatch(r"\S+", cell))
            )
            return cell if is_plain and not quotes_all else '"' + cell.replace('"', '""') + '"'

        return (separator + padding).join(map(quoted, cells)) + trailing

    lines = [line(cells) for cells in zip(*(cells for _, cells in columns), strict=True)]
    for _ in range(draw.choice([0, 0, 3])):
        lines.insert(draw.randint(0, len(lines)), draw.choice(["", trailing, "# paused, 5 s", '# a 5" disk']))
    titles = ["Latency over time", "Start time, latency", "Run 7; Tuesday", "", "Clients: 8", f"sep={separator}"]
    titles = draw.sample(titles, draw.choice([0, 0, 1, 3])) if has_header else []
    lines = [*titles, *[line(name for name, _ in columns)] * has_header, *lines]
    lines = ["```csv", *lines, "```"] if draw.random() < 0.15 else lines
    text = "\n".join(lines) + draw.choice(["\n", "\n", "", "\n\n"])
    text = text.replace("\n", draw.choice(["\n", "\r\n", "\r"]))
    return text.encode(draw.choice(["utf-8", "utf-8", "utf-8-sig", "utf-16"])), options, origin, mark


def test_random_operations_in_random_dialects_read_exactly():
    seeds, ambiguous = range(700 if os.environ.get("ERAFT_FULL") == "1" else 120), 0
    for seed in seeds:
        draw = random.Random(seed)
        rows = random_operations(draw)
        content, options, origin, mark = random_file(draw, rows)
        try:
            found = read(content, **options)
        except TraceError as error:
            if "marks thousands or decimals" not in str(error):
                pytest.fail(f"seed {seed}: {error}")
            found, ambiguous = read(content, **options, decimal_mark="point" if mark == "." else "comma"), ambiguous + 1
        expected = [(origin + start, *rest) for start, *rest in rows]
        assert found.operations.select("start", "latency", "operation", "outcome").rows() == expected, seed
        text = content.decode("utf-16" if content.startswith(b"\xff") else "utf-8")
        assert found.tally.total == len(text.splitlines()) == len(rows) + sum(found.tally.skipped.values()), seed
    assert 0 < ambiguous < len(seeds) / 5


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
        (operations_with(",,180,", *WITH_OUTCOMES), 1, 0),
        (operations_with("").replace("r9,", "Subtotal,0.64,54\nr9,"), 1, 0),
        (operations_with("").replace("r0,", "Average,4,6\nr0,"), 1, 0),
        (operations_with("", "start_s,latency_ms,stat", "{t},{ms},").replace(",5,\n", ",5,Total\n", 1), 0, 0),
        (operations_with("", "start_s,latency_ms,op", "{t},{ms},count"), 0, 0),
        (operations_with("", *WITH_OUTCOMES).replace("get,8.41", "count,8.41"), 0, 0),
        (operations_with("").replace("r9,", "max,"), 0, 0),
    ],
    ids=range(13),
)
def test_totals_and_notes_are_no_operations(content, totals, notes):
    found = read(content)
    assert (len(found.operations), found.operations["latency"].sum()) == (30, 180_000)
    assert [found.tally.skipped.get(why, 0) for why in ("of totals", "of notes below the table")] == [totals, notes]


def test_an_operation_named_total_can_be_selected():
    assert len(read(operations_with("Total,9,1"), where=["id=Total"]).operations) == 1


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (operations_with(",8.41,180"), "line 32 .* its latency is the sum of other rows"),
        (operations_with("get,,,failed", *WITH_OUTCOMES), "line 32, column start_s: found nothing"),
        ("start_ms;latency_us\n0;217,507\n100;83,307\n", "whether ',' marks thousands or decimals"),
        ("start_s,latency_ms,outcome,timed_out\n0,1,ok,True\n", "expected no error where outcome is a success"),
        ("0.5,get,2,ok\n0.7,get,3,ok\n", "found no header above 4 columns, .* --time-column 1"),
        ("response-time,offset\n0.1,0.5\n", "--unit with .* and --latency-unit for column response-time"),
    ],
    ids=["an unlabelled sum", "a last row without a time", "semicolons", "a contradiction", "no header", "no units"],
)
def test_an_error_says_what_is_unclear(content, message):
    with pytest.raises(TraceError, match=message):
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
def test_a_time_series_is_known_by_its_shape(header, cells):
    content = header + "".join(f"\n{n},12.5,{cells.format(n % 7)}" for n in range(30))
    for times in (None, "start", "end"):
        with pytest.raises(TraceError, match=r"a time series, with steps of 1 s .* --rows operations"):
            read(content, times=times)
    assert len(read(content, rows="operations").operations) == 30


@pytest.mark.parametrize(
    ("header", "row", "options", "is_doubted"),
    [
        ("time_s,latency_ms", "{n},12.5", {}, True),
        ("time_s,latency_ms", "{n},12.5", {"times": "start"}, True),
        ("time_s,op,latency_ms", "{n},get,12.5\n{n},put,20", {}, True),
        ("time_s,latency_ms,errors", "{n},12.5,0", {}, True),
        ("time_s,latency_ms", "{n},12.5", {"rows": "operations"}, False),
        ("time_s,latency_ms,outcome", "{n},12.5,ok", {}, False),
        ("time_ms,latency_ms", "{n},12.5", {}, False),
    ],
)
def test_a_probe_cannot_be_told_from_a_time_series(header, row, options, is_doubted):
    messages = []
    read("\n".join([header, *(row.format(n=n) for n in range(30))]), messages.append, **options)
    assert any("regular steps of 1 s, like a time series" in text for text in messages) == is_doubted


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
    with pytest.raises(TraceError, match=f"line {line}, .*'{text}', which is one number or two cells"):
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


def test_decimals_that_spill_in_every_row_are_mentioned():
    messages = []
    read("start_ms,latency_ms,note\n1,8,165\n3,2,065\n", messages.append)
    assert any("2,065 is read as two cells, so latency_ms is 2" in text for text in messages)


def test_a_probe_may_have_numbers_of_its_own():
    content = "time_s,latency_ms,nr,bytes,thread_id" + "".join(f"\n{n},12.5,{n},51{n % 7},4" for n in range(30))
    assert len(read(content).operations) == 30


@pytest.mark.parametrize(
    ("header", "cells", "expected"),
    [
        ("code", ["200", "503", "204"], ["ok", "failed", "ok"]),
        ("code,error", ["200,", "503,", "0,refused"], ["ok", "failed", "failed"]),
        ("code,outcome", ["404,ok"], ["ok"]),
        ("code", ["A7", "503", "17"], ["ok"] * 3),
    ],
)
def test_a_code_is_an_outcome_only_if_it_is_an_http_status(header, cells, expected):
    content = f"start_s,latency_ms,{header}\n" + "".join(f"0,1,{one}\n" for one in cells)
    assert read(content).operations["outcome"].to_list() == expected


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
    with pytest.raises(TraceError, match=f"line 2: found more than the 3 fields of the header: {ending}$"):
        read(f"start_s,latency_ms,op\n{row}\n")
