"""Importing the operations that other tools recorded. All samples are made here."""

import gc
import gzip
import json
import shlex
from datetime import UTC, datetime, timedelta

import pandas as pd
import polars as pl
import pytest
from polars.testing import assert_frame_equal
from studies import run as simulated

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.totals import Totals

#: 10 s at 20/s, over the end of a month: seconds, operation, milliseconds and outcome.
ROWS = [
    (n / 20, "update" if n % 4 == 0 else "read", 1.5 + 100 * (n % 13), "failed" if n == 7 else "ok") for n in range(200)
]
START = datetime(2026, 3, 31, 23, 59, 55, tzinfo=UTC)


def text(header="start_s,operation,latency_ms,outcome", row="{s},{op},{ms},{outcome}", **fields):
    lines = [
        row.format(s=s, op=op, ms=ms, outcome=outcome, **{name: make(s, ms) for name, make in fields.items()})
        for s, op, ms, outcome in ROWS
    ]
    return "\n".join([*filter(None, [header]), *lines, ""])


def dated(pattern, separator=","):
    header = separator.join(["start", "operation", "latency_ms", "outcome"])
    row = separator.join(["{t}", "{op}", "{ms}", "{outcome}"])
    return text(header, row, t=lambda s, _: (START + timedelta(seconds=s)).strftime(pattern))


def operations(run):
    return sorted(run.trace("latency", ["intended_s", "operation", "latency_ms", "outcome"]).rows())


K6 = text("metric_name,start_s,op,metric_value,outcome", "count,{s},{op},1,{outcome}\nduration,{s},{op},{ms},{outcome}")
FORMS = {
    "plain": text(),
    "crlf": text().replace("\n", "\r\n"),
    "cr": text().replace("\n", "\r"),
    "bom": text().encode("utf-8-sig"),
    "utf-16": text().replace(",", "\t").encode("utf-16"),
    "gzip": gzip.compress(text().encode()),
    "decimal commas": text().replace(",", ";").replace(".", ","),
    "semicolons with points": text().replace(",", ";"),
    "thousands": text(row='{s},{op},"{ms:,}",{outcome}'),
    "spaces": text().replace(",", "   "),
    "titles, comments and blank rows": "Run 7, Tuesday\n\n" + text().replace("\n", ",\n# note\n,,,\n\n", 3),
    "other names": text(
        "Start (ms),Op,Response Time [µs],Status",
        "{t},{op},{us},{outcome}",
        t=lambda s, _: 1e3 * s,
        us=lambda _, ms: 1e3 * ms,
    ),
    "units in cells": text("start,operation,latency,outcome", "{s}s,{op},{ms} ms,{outcome}"),
    "units in a column": text(
        "start_s,operation,latency,unit,outcome",
        "{s},{op},{cells},{outcome}",
        cells=lambda _, ms: f"{ms},ms" if ms < 1000 else f"{ms / 1000},s",
    ),
    "ends": text("end_s,operation,latency_ms,outcome", "{t},{op},{ms},{outcome}", t=lambda s, ms: s + ms / 1e3),
    "starts and ends": text("start_s,end_s,op,outcome", "{s},{t},{op},{outcome}", t=lambda s, ms: s + ms / 1e3),
    "unix": text(
        "start_ms,op,latency_ms,outcome", "{t},{op},{ms},{outcome}", t=lambda s, _: 1775001595000 + round(1e3 * s)
    ),
    "http": text()
    .replace("outcome", "status")
    .replace(",ok", ",200")
    .replace(",failed", ",503")
    .replace("read", "GET"),
    "errors": text().replace("outcome", "error").replace(",ok", ",").replace(",failed", ",refused"),
    "go": text().replace("outcome", "error").replace(",ok", ",<nil>").replace(",failed", ",refused"),
    "go-ycsb": text("start_s,op,latency_ms", "{s},{op}_{outcome},{ms}").replace("_ok", "").replace("_failed", "_ERROR"),
    "success": text().replace("outcome", "success").replace(",ok", ",1").replace(",failed", ",0"),
    "iso": dated("%Y-%m-%dT%H:%M:%S.%fZ"),
    "offset": dated("%Y-%m-%d %H:%M:%S.%f+02:00"),
    "german": dated("%d.%m.%Y %H:%M:%S,%f", ";"),
    "american": dated("%m/%d/%Y %I:%M:%S.%f %p"),
    "named": dated("%a %b %d %H:%M:%S.%f %Y"),
    "units below the header": text("start,operation,latency,outcome\n[s],,[ms],"),
    "json": text("", '{{"start_s": {s}, "op": "{op}", "latency_ms": {ms}, "outcome": "{outcome}"}}'),
    "british": dated("%d/%m/%Y %H:%M:%S.%f UTC"),
}


@pytest.mark.parametrize("form", FORMS)
def test_every_form_of_a_table_reads_the_same(imported, form):
    run = imported(FORMS[form])
    assert imported.messages == ""
    assert operations(run) == ROWS
    assert Totals(run).goodput(Totals(run).whole) == pytest.approx(19.9)


@pytest.mark.parametrize(
    ("content", "options"),
    [
        (
            text("when,what,took,result"),
            ["--time-column=when", "--unit=seconds", "--latency-unit=ms", "--operation-column=what"],
        ),
        (
            text(""),
            [
                "--time-column=1",
                "--unit=s",
                "--latency-column=3",
                "--latency-unit=ms",
                "--operation-column=2",
                "--outcome-column=4",
            ],
        ),
        (text().replace(",ok", ",0").replace(",failed", ",1"), ["--ok=0"]),
        (FORMS["ends"].replace("end_s", "time_s"), ["--times=end"]),
        (K6, ["--where=metric_name=duration", "--latency-column=metric_value", "--latency-unit=ms"]),
    ],
)
def test_options_say_what_a_header_does_not(imported, content, options):
    assert operations(imported(content, *options)) == ROWS


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (text().replace("latency_ms", "latency"), "column latency: found no unit, expected --latency-unit"),
        (text().replace("start_s", "time"), "column time: found no unit, expected --unit"),
        ("time_s,elapsed_ms,latency_ms\n0,1,2\n", "elapsed_ms (2) and latency_ms (3), expected --latency-column"),
        ("a,b\n1,2\n", "found the columns a, b, expected time_s and latency_ms, or --time-column"),
        ("a,rtt_ms\n1,2\n", "found the columns a, rtt_ms, expected time_s, or --time-column"),
        (
            "time_s,latency_ms,status\n0,1,0\n",
            "line 2, column status: found '0', expected ok, failed or unknown, or --ok",
        ),
        ("time_s,latency_ms\n0,1\n\n1,\n", "line 4, column latency_ms: found nothing"),
        ("time_s,latency_ms\n0,1\n1,-2\n", "line 3, column latency_ms: found '-2'"),
        ("time_s,latency_ms,outcome\n0,1,ok\nsoon,2,\n", "line 3, column time_s: found 'soon'"),
        ("time_s,latency_ms\n0,1\n1,2,5\n", "line 3: found more than the 2 fields"),
        (
            'time_s,latency_ms\n0,"1,234"\n1,987\n',
            "line 2, column latency_ms: found '1,234', expected a number that shows",
        ),
        ("time_s;latency_ms\n0;1.234\n1;987\n", "whether '.' marks thousands or decimals"),
        ("time,latency_ms\n01/02/2026 23:59:59,1\n02/02/2026 00:00:01,1\n", "day and month could be either way round"),
        ("time_s,latency_ms,site\n0,1,Zürich\n".encode("cp1252"), "neither UTF-8 nor UTF-16"),
        ("time_s,latency_ms\n", "found no rows"),
        ("time_s,latency_ms,unit\n0,1,ms\n1,1,s\n", "line 3, column unit: found 's', expected the unit of latency_ms"),
        ("time_s,latency,unit\n0,1,ms\n1,1,ticks\n", "line 3, column unit: found 'ticks'"),
        ("time_s,latency,unit\n0,1,ms\n1,1,\n", "line 3, column unit: found nothing"),
        ("time_s,latency,unit\n0,1 ms,s\n", "found units in the cells and in a column"),
        (K6, "found the metrics count, duration, expected --where metric_name=NAME"),
        ("", "found no table"),
        ("time_s,latency_ms,op\n" + "".join(f"{n},1,/{n}\n" for n in range(30)), "or --operation-column none"),
        ("3\t:invoke\t:read\tnil\n", "expected the history.edn"),
    ],
)
def test_what_is_wrong_or_ambiguous_is_an_error_that_leaves_nothing(imported, content, message):
    assert message in imported(content)


def test_an_option_does_not_override_a_column_of_units(imported):
    assert "expected the unit of --latency-unit" in imported(FORMS["units in a column"], "--latency-unit=ms")


def test_what_a_table_lacks_is_said(imported):
    run = imported("time_s,latency_ms,bytes\n" + "".join(f"{n / 100},2,9\n" for n in range(6000)))
    for part in ("not used: bytes", "counts as a success", "read as the start", "count as writes"):
        assert part in imported.messages
    assert api.load(run.path).table().select("goodput_per_s", "elections", "cost_usd").row(0) == (100, None, None)


def test_a_time_in_whole_seconds_stands_for_its_second(imported):
    run = imported("start_s,latency_ms\n" + "".join(f"{n // 200},2\n" for n in range(6000)))
    assert "whole seconds" in imported.messages
    assert run.measured == 30


@pytest.mark.parametrize(
    "content",
    [
        text().replace("start_s", "start"),
        text().replace("latency_ms", "latency"),
        "start_s,latency_ms,duration_ms\n0,1,5\n1,2,6\n",
        "start_s;latency_ms\n0;1.234\n1;987\n",
        "start,latency_ms\n01/02/2026 10:00:00,1\n",
        "start_s,latency_ms,ops/s\n0,1,900\n",
        "key,start_s,latency_ms\nmax,0,1\nk,1,1\n",
        "start_s,latency_ms,ok\n0,1,false\n5,1,false\n",
    ],
    ids=["unit", "latency unit", "column", "decimal mark", "date order", "rows", "totals", "pauses"],
)
def test_each_command_that_a_refusal_prints_settles_it(imported, tmp_path, content):
    lines = imported(content, "--name=my system", "--label=rate=5").splitlines()
    commands = [shlex.split(line, comments=True) for line in lines if line.startswith("  ")]
    assert commands
    for number, command in enumerate(commands):
        assert command[:5] == ["eraft", "import", "in", "--kind", "operations"]
        assert main(["import", "in", *command[5:]]) == 0
        assert Run(tmp_path / "run").manifest.name == "my system"
        (tmp_path / "run").rename(tmp_path / str(number))


def test_a_refusal_of_a_data_frame_names_the_keyword():
    with pytest.raises(api.AnalysisError, match=r"found no unit(.*\n)*  latency_unit='ms'"):
        api.load(pl.DataFrame({"start_s": [0], "latency": [1]}))


def test_an_existing_directory_is_kept(imported, tmp_path):
    (tmp_path / "taken").mkdir()
    (tmp_path / "taken" / "mine").touch()
    assert "taken exists" in imported(text(), "--out=taken")


def test_labels_stay_text(imported, tmp_path):
    names = ["=1+1", "$x_$", "<b>&", "#007", "all"]
    run = imported(
        "site,start_s,latency_ms\n" + "".join(f"{names[n % 5]},{n / 10},2\n" for n in range(100)), "--name=@$a^$"
    )
    assert sorted(run.sites) == sorted([*names[:4], "named all"])
    assert main(["plot", "run", "--formats=svg", "--only=latency-by-site", "--only=site-latency", "--only=table"]) == 0
    assert main(["report", "run"]) == 0
    assert "<b>&" not in (run.path / "report.html").read_text()
    assert not any(",=1+1" in path.read_text() for path in run.path.rglob("*.csv"))


def test_events_mark_faults_and_elections(imported, tmp_path):
    (tmp_path / "events.csv").write_text(
        "time_s;end_s;event;node\n3;;crash;n1\n3;4,5;election;n2\n6;7;partition;\n99;;crash;n3\n"
    )
    run = imported(FORMS["iso"], "--events=events.csv")
    assert [(fault.label, fault.start, fault.end) for fault in run.faults] == [
        ("crash n1", 3, None),
        ("partition", 6, 7),
    ]
    assert [(won.leader, won.leaderless_ms) for won in run.elections] == [("n2", 1500)]
    assert "outside the recording are left out: 1" in imported.messages
    assert len(api.values(api.load(run.path), "around-failovers", span="2s"))


def test_an_imported_run_is_compared_with_simulated_ones(imported, tmp_path, warnings):
    run = imported(text(), "--name=etcd")
    study = api.load(run.path, simulated(tmp_path / "ours", {"system": "raft"}), warn=warnings.append)
    assert (study.axes, warnings) == (["system"], [])
    for chart in ("latency-distribution", "latency-tail"):
        assert set(api.values(study, chart)["series"]) == {"etcd", "raft"}
    assert set(api.values(study, "time-series", guides=True)["series"]) >= {
        "etcd",
        "raft",
        "offered, etcd",
        "offered, raft",
    }
    strict = [simulated(tmp_path / limit, {"system": limit, "slo": {"read": limit}}) for limit in ("1ms", "2ms")]
    api.values(api.load(run.path, *strict, warn=warnings.append), "goodput")
    assert any("different SLOs" in warning for warning in warnings)


@pytest.mark.parametrize("library", [pl, pd])
def test_a_data_frame_loads_like_its_file(imported, library):
    expected = api.load(imported(text(), "--slo=read=1s").path).table().drop("run")
    columns = {
        "start": [START + timedelta(seconds=row[0]) for row in ROWS],
        "op": [row[1] for row in ROWS],
        "latency": [timedelta(milliseconds=row[2]) for row in ROWS],
        "ok": [row[3] == "ok" for row in ROWS],
    }
    study = api.load(library.DataFrame(columns), slo={"read": "1s"})
    assert_frame_equal(study.table().drop("run"), expected)
    path = study.runs[0].path
    del study
    gc.collect()
    assert not path.exists()
    with pytest.raises(api.AnalysisError, match="column latency_ms: row 1: found nothing"):
        api.load(library.DataFrame({"start_s": [0, 1], "latency_ms": [1.0, None], "outcome": ["ok", "ok"]}))


def ycsb(**sections):
    lines = ["Raw data measurement: will output to stdout.", "[OVERALL], RunTime(ms), 3000"]
    for name, rows in sections.items():
        name = name.replace("_", "-")
        lines.append(f"{name} latency raw data: op, timestamp(ms), latency(us)")
        lines += [*(f"{name},{1775001595000 + end},{latency}" for end, latency in rows), f"[{name}], p99, 1"]
    return "\n".join(lines)


def test_ycsb_timestamps_are_ends(imported):
    run = imported(ycsb(READ=[(2, 2000), (3000, 2500000)], UPDATE_FAILED=[(100, 1500)], CLEANUP=[(3001, 5)]))
    assert operations(run) == [(0, "read", 2, "ok"), (0.0985, "update", 1.5, "failed"), (0.5, "read", 2500, "ok")]
    assert json.loads((run.path / "manifest.json").read_text())["imported"]["start"].startswith("2026-03-31T23:59:55")


def test_ycsb_operations_count_once(imported):
    run = imported(ycsb(READ=[(9, 1000)], Intended_READ=[(9, 4000)], Intended_READ_MODIFY_WRITE=[(12, 7000)]))
    assert operations(run) == [(0, "read", 4, "ok")]
    assert "READ-MODIFY-WRITE is left out" in imported.output
    assert imported.messages == ""


def test_ycsb_appends_a_second_run_to_its_file(imported):
    content = ycsb(READ=[(9, 1000)]) + "\n" + ycsb(READ=[(900, 1000)])
    assert "line 8: found a measurement for the second time" in imported(content)
    assert len(operations(imported(content, "--run-column=none"))) == 2


def test_an_update_of_ycsb_does_not_include_its_read(imported):
    both = {"UPDATE": [(12, 3000)], "Intended_UPDATE": [(12, 7000)], "Intended_READ_MODIFY_WRITE": [(12, 7000)]}
    run = imported(ycsb(READ=[(9, 1000)], Intended_READ=[(9, 4000)], **both))
    assert operations(run) == [(0, "read", 4, "ok"), (0.004, "update", 3, "ok")]


@pytest.mark.parametrize(
    ("name", "options", "error", "outcome"),
    [
        ("cas", [], "", "ok"),
        ("cas", [], ':error [:precondition-failed "expected 1"]', "ok"),
        ("cas", [], ':error [22 "expected 1"]', "ok"),
        ("read", [], ':error [:key-does-not-exist "no"]', "ok"),
        ("cas", [], ":error :connection-refused", "failed"),
        ("cas", [], ':error [:node-not-found "n7"]', "failed"),
        ("transfer", [], "", "failed"),
        ("transfer", ["--ok=transfer"], "", "ok"),
        ("transfer", ["--ok=transfer"], ":error :connection-refused", "failed"),
    ],
)
def test_a_reply_about_the_data_was_served(imported, name, options, error, outcome):
    history = "{:type :invoke :f :X :time 0 :process 0}\n{:type :fail :f :X :time 1000000 :process 0 " + error + "}"
    assert operations(imported(history.replace("X", name), *options))[0][2:] == (1, outcome)
    assert ("count as ok, despite :fail: 1" in imported.output) == (outcome == "ok")
    assert imported.messages == ""


def test_an_event_ends_with_the_recording_at_the_latest(imported, tmp_path):
    (tmp_path / "events.csv").write_text("time_s,end_s,event\n1,33000,crash\n")
    run = imported("start_s,latency_ms\n0,1\n1,1\n2,1\n", "--events=events.csv")
    assert run.trace("faults")["until_s"].item() == 3
    assert "are cut at 3 s" in imported.messages


def test_the_load_cannot_end_before_its_last_start(imported):
    assert "expected a time after the last start, 2 s" in imported("start_s,latency_ms\n0,1\n2,1\n", "--load-end=1s")


def test_a_damaged_ycsb_row_is_an_error(imported):
    assert "line 5: expected an operation" in imported(ycsb(READ=[(1, 1), (2, "")]))


HISTORY = r"""{:type :invoke, :f :read, :value nil, :time 0, :process 0}
{:type :info, :f :start-partition, :value :majority, :time 1000000000, :process :nemesis}
{:type :info, :f :start-partition, :value [:isolated {"n1" #{"n2"}}], :time 1100000000, :process :nemesis}
#jepsen.history.Op{:index 3, :time 1200000000, :type :invoke, :process 1, :f :cas, :value {:time 7, :type :ok}}
{:type :ok, :f :read, :value "} \" {", :time 1500000000, :process 0}
{:type :info, :f :kill, :value :one, :time 2000000000, :process :nemesis}
{:type :info, :f :kill, :value {"n3" :killed}, :time 2100000000, :process :nemesis}
{:exception #error {:cause #object[java.lang.Object 0x1f "a]"]}, :error :time,
 :type :info, :f :cas, :time 3200000000, :process 1}
{:type :info, :f :stop-partition, :time 4000000000, :process :nemesis}
{:type :info, :f :stop-partition, :time 4100000000, :process :nemesis}
{:type :invoke, :f :write, :value \}, :time 5000000000, :process 0}
{:type :fail, :f :write, :time 5001000000, :process 0}
{:type :info, :f :start, :time 6000000000, :process :nemesis}
{:type :info, :f :start, :time 6500000000, :process :nemesis}
{:type :invoke, :f :read, :time 7000000000, :process 6}
{:type :info, :f :bump-clock, :time 8000000000, :process :nemesis}
"""


@pytest.mark.parametrize("form", ["{}", "[{}]", '{}{{:type :ok, :value "cut'])
def test_a_history_has_its_outcomes_and_its_nemesis_intervals(imported, form):
    run = imported(form.format(HISTORY), "--pauses=idle")
    assert operations(run) == [
        (0, "read", 1500, "ok"),
        (1.2, "compare-and-swap", 2000, "unknown"),
        (5, "update", 1, "failed"),
        (7, "read", 1000, "unknown"),
    ]
    faults = [(fault.label, fault.start, fault.end) for fault in run.faults]
    assert faults == [("partition majority", 1, 4.1), ("crash n3", 2, 6.5), ("bump-clock", 8, None)]
    assert "count as unknown until the end: 1" in imported.messages
    assert ("ends within this operation" in imported.messages) == ("cut" in form)


def test_a_history_that_contradicts_itself_is_an_error(imported):
    assert "line 4: found :ok of process 0, expected :invoke" in imported(HISTORY.partition("\n")[2])
    assert "--latency-unit: does not apply to a history" in imported(HISTORY, "--latency-unit=ms")


def test_a_short_gap_in_a_busy_recording_is_asked_about(imported):
    content = "start_s,latency_ms\n" + "".join(f"{n / 100},5\n" for n in range(6000) if not 4000 <= n < 4400)
    assert "--pauses idle" in imported(content)
    assert isinstance(imported(content, "--pauses=idle"), Run)
    assert "no operation was in flight from 40.0 s to 44.0 s" in imported.messages
