"""Loads from tables, exports of monitoring systems and logs."""

import gzip
import hashlib
import io
import json
import random
import tarfile
from datetime import datetime, timedelta
from itertools import accumulate, pairwise
from pathlib import Path

import pytest
from converted import answers, converted, in_spec

from eraft_analysis.importing.inputs.command import main

CORPUS = Path(__file__).parents[2] / "Tests" / "Tables"


def test_the_header_records_the_provenance_and_nothing_is_overwritten(tmp_path, monkeypatch, capsys):
    source = "time_s,requests\n0,6000\n60,18000\n120,9000\n"
    table = "time_s,rate_per_s\n0,100\n60,300\n120,150\n180,150\n"
    assert converted(source, "--source 'load balancer' --licence CC0").text == (
        "# eraft trace: load\n# source: load balancer\n# licence: CC0\n"
        f"# made of: 0, sha256 {hashlib.sha256(source.encode()).hexdigest()}\n"
        f"# sha256 of the lines below: {hashlib.sha256(table.encode()).hexdigest()}\n{table}"
    )
    monkeypatch.chdir(tmp_path)
    Path("in").write_text(source)
    Path("out.csv").write_text("mine")
    assert main(["in", "--out=out.csv"]) == 2
    assert "file exists" in capsys.readouterr().err
    assert {path.name: path.read_text() for path in Path().iterdir()} == {"in": source, "out.csv": "mine"}


@pytest.mark.parametrize("path", sorted((CORPUS / "accepted").iterdir()), ids=lambda path: path.name)
def test_every_accepted_table_has_the_same_rows(path):
    options = "--time-column time_s --value-column latency_ms --values rate --period 1.5s --sum --gaps zero"
    assert converted(path.read_bytes(), options).rows == "0,1234 1.5,2.25 3,987"


@pytest.mark.parametrize("path", sorted((CORPUS / "rejected").iterdir()), ids=lambda path: path.name)
def test_every_rejected_table_fails_at_the_line_in_its_name(path):
    converted(path.read_bytes(), "--kind round-trips").fails(f"line {path.suffixes[0][1:]}")


@pytest.mark.parametrize(
    ("text", "warnings"),
    [
        ("time_s rps\n0 100\n3600 250", 0),
        ("time,rate\n0s,100/s\n1 h,15000/min", 0),
        ("time,rps\nmin,\n0,100\n60,250", 0),
        ("time_s,rate_per_s\n1735689600,100\n1735693200,250", 0),
        ("time_s,rate_per_s\n3600,250\n0,100", 0),
        ("time_s;rate_per_s\n0;100,0\n3 600;250\nTotal;350", 1),
        ("timestamp,rps\n2025-01-01 00:00:00+00:00,100\n2025-01-01 01:00:00+00:00,250", 0),
        ("timestamp,rps\n31.01.2025 18:00 UTC,100\n31.01.2025 19:00 UTC,250", 0),
        ("timestamp,rps\n1/31/2025 6:00 PM UTC,100\n1/31/2025 7:00 PM UTC,250", 0),
        ("timestamp,rps\n31 Jan 2025 18:00 UTC,100\n31 Jan 2025 19:00 UTC,250", 0),
        ("timestamp,rps\n20250131T180000Z,100\n20250131T190000Z,250", 0),
        ("timestamp,requests\n2026030123,360000\n2026030200,900000", 0),
        ("date,time_s,rate,requests,rate_per_s\nMay,0,1,1,100\nMay,3600,2,2,250", 1),
        ("date,time_ms,rps\n2025-01-01 10:00,5,100\n2025-01-01 11:00,7,250", 1),
        ("time,rate\ns,req/min\n0,6000\n3600,15000", 0),
        ("timestamp,value,rate\n,,[1/s]\n2025-01-01 10:00,1,100\n2025-01-01 11:00,1,250", 1),
        ("time_s,rps\n,-\n0,100\n3600,250", 0),
        ("elapsed_ms,rps\n0,100\n3600000,250", 0),
        ('[{"time_s": 0, "rps": 100}, {"time_s": 3600, "rps": 250}]', 0),
    ],
)
def test_a_load_is_read_from_every_form_and_what_is_assumed_is_reported(text, warnings):
    found = converted(text)
    assert (found.rows, found.messages.count("warning")) == ("0,100 3600,250", warnings), found.messages


def test_the_units_of_times_and_rates_are_asked_for():
    assert answers("time,rps\n0,1\n2,5") == [f"0,1 {at},5" for at in ("0.000002", 0.002, 2, 120, 7200)]
    for name in ("rate", "throughput"):
        assert answers(f"time_s,{name}\n0,60\n60,180") == ["0,60 60,180", "0,1 60,3", "0,2"]
    assert answers("time_s,requests\n0,1.5\n10,3") == ["0,1.5 10,3", "0,0.15 10,0.3"]
    converted("time_s,rate\n0,60/min\n60,180").fails("--values rate")


def test_dates_without_a_time_and_three_decimals():
    converted("date,requests\n2025-01-01,86400\n2025-01-02,172800").gives("0,1 86400,2")
    converted("time_s,rps\n0,1.234\n1,5").gives("0,1.234 1,5")
    converted("time_s;rps\n0;1.234\n1;5").fails("--decimal-mark point", "--decimal-mark comma")
    converted("time_s;rps\n0;1.234\n1;5", "--decimal-mark comma").gives("0,1234 1,5")


@pytest.mark.parametrize("cell", ["fast", "-1", "0x10", "5 km", "inf", "1,5"])
def test_a_cell_that_is_no_rate_is_an_error_with_its_line(cell):
    converted(f"time_s,rate_per_s\n0,1\n\n1,{cell}\n").fails("line 4")


def test_a_spec_gets_the_rows_as_they_are():
    assert in_spec("time_s;rps\n5;1\n6;1\n9;2", "load").table == [["5", "1"], ["6", "1"], ["9", "2"]]
    assert in_spec("time_s,path\n0.1,/a\n1.5,/a\n0.7,/b\n4.2,/c", "load").rows == "0,2 1,1 2,0 4,1 5,0"
    assert in_spec("time\n2025-01-01 10:00\n2025-01-01 10:01", "load").table[-1] == ["120", "0"]
    in_spec("time_s,bytes\n0,5\n1,6", "load").fails("eraft import named.csv --out named-imported.csv", "--values rate")


def test_columns_are_chosen_by_name_or_number():
    table, named = "tick,requests,Hits\n0,1,600\n1,1,120\n", "--time-column tick --value-column hits"
    converted(table, "--kind load").fails("--time-column")
    converted(table, named).fails("--unit")
    converted(table, f"{named} --unit minutes").fails("--values")
    converted(table, f"{named} --unit minutes --values count").gives("0,10 60,2", "not used: requests")
    converted(table, f"{named}=usd_per_hour --unit hours --kind prices").gives("0,600 3600,120", "not used")
    converted(table, f"{named} --unit minutes --kind revocations").gives("0,600 60,120", "not used")
    converted(table, "--time-column tick --value-column hit").fails("tick, requests, Hits")
    numbered = "--time-column 2 --value-column 1 --unit seconds --values rate"
    for header in ("", "a;b\n"):
        converted(f"{header}5;893971817\n7;893971818", numbered).gives("0,5 1,7")
    converted("time_s,bytes\n0,5\n0,6\n1,5", "--values events").gives("0,2 1,1 2,0", "not used")


def test_a_gap_is_no_load_only_if_the_user_says_so():
    counts = "time_s,requests\n0,600\n60,600\n120,600\n420,60\n480,60"
    converted(counts).fails("no value for 4 of 9 periods of 60s", "eraft import 0 --out out.csv --gaps hold")
    converted(counts, "--gaps zero").gives("0,10 180,0 420,1")
    converted(counts, "--gaps hold").gives("0,10 420,1")
    converted(counts, "--gaps spread").gives("0,10 120,2 420,1")
    converted(counts, "--gaps zero --step 5min").gives("0,6 300,0.5")
    converted(counts, "--period 5min").fails("values 60s apart")
    sparse = "time_s,requests\n0,600\n60,600\n360,600"
    converted(sparse).fails("--period")
    converted(sparse, "--gaps spread").gives("0,10 60,2")
    converted(sparse, "--gaps zero --period 60s").gives("0,10 120,0 360,10")


def test_a_gap_in_dated_rates_is_asked_about():
    rates = "timestamp,rps\n" + "".join(f"{1790000000 + 60 * n},{n + 1}\n" for n in (0, 1, 2, 9))
    assert answers(rates) == ["0,1 60,2 120,3 180,0 540,10", "0,1 60,2 120,3 540,10"]


def test_an_empty_cell_does_not_lengthen_the_period():
    assert answers("time_s,requests\n0,600\n60,\n120,1200") == ["0,10 60,0 120,20", "0,10 120,20", "0,5 120,20"]


@pytest.mark.parametrize(
    ("header", "row"),
    [("", 'a - - [01/May/2026:10:{} +0000] "GET / HTTP/1.1" 200 5\n'), ("time\n", "2026-05-01 10:{}Z\n")],
)
def test_a_pause_in_a_log_is_asked_about(header, row):
    log = header + "".join(map(row.format, ("00:00", "00:01", "10:00")))
    assert answers(log, "--kind load") == ["0,1 2,0 600,1 601,0"]


@pytest.mark.parametrize("is_log", [True, False])
def test_the_hour_that_clocks_repeat_is_not_doubled(is_log):
    start = datetime(2026, 10, 25, 1, 30)
    times = [start + timedelta(seconds=second - 3600 * (second >= 5400)) for second in range(0, 10800, 10)]
    text = "timestamp,requests\n" + "".join(f"{time},1\n" for time in times)
    options = "--values events" * is_log
    converted(text, options).fails("--time-zone")
    found = converted(text, f"{options} --time-zone Europe/Berlin")
    assert found.table == [["0", "0.1"], ["10800", "0" if is_log else "0.1"]]


def test_several_series_are_selected_or_summed():
    long = "time_s,pod,rps\n0,a,1\n0,b,2\n0,Total,3\n9,a,4\n9,b,5\n9,Total,9"
    converted(long).fails("--where pod=VALUE")
    converted(long, "--where pod=b").gives("0,2 9,5")
    converted(long, "--where pod=c").fails("--where")
    converted(long, "--sum").gives("0,3 9,9", "'Total'")
    files = ["time_s,rps\n0,1\n9,2", "time_s,rps\n0,5\n9,2"]
    converted(files).fails("--sum")
    converted(files, "--sum").gives("0,6 9,4")
    converted("time_s,rps\n0,1\n0,2", "--sum").fails("two values at 0s")
    imports = ["time_s,rate_per_s\n0,5\n60,6\n120,7\n180,7", "time_s,rate_per_s\n0,5\n120,7\n180,7"]
    converted(imports, "--sum").gives("0,10 60,11 120,14")


def test_a_total_is_known_by_its_label_and_not_by_its_values():
    table = "time_s,eu,us,{}\n0,10,20,30\n10,30,20,50"
    converted(table.format("All regions"), "--sum --values rate").gives("0,30 10,50", "'All regions'")
    converted(table.format("asia"), "--sum --values rate").gives("0,60 10,100")


def test_how_long_each_series_of_a_sum_lasts():
    pods = "".join(f"{60 * minute},api-{minute // 4}-{pod},300\n" for minute in range(12) for pod in range(2))
    converted(f"time_s,pod,rps\n{pods}", "--sum --values rate").gives("0,600")
    changes = "time_s,region,rate_per_s\n0,a,100\n0,b,50\n600,b,80\n3600,a,200"
    converted(changes, "--sum").gives("0,150 600,180 3600,280")


def totals(found):
    """The time of the last row, and the requests until then."""
    rows = [(float(at), float(rate)) for at, rate in found.table]
    return rows[-1][0], sum(rate * (stop - start) for (start, rate), (stop, _) in pairwise(rows))


@pytest.mark.parametrize("seed", range(40))
def test_a_load_has_the_length_and_the_requests_of_its_recording(seed):
    draw = random.Random(seed)
    period = draw.choice([1, 15, 60, 3600])
    # Few distinct rates, so that rows merge. A table in which only the last row repeats would state its end.
    rates = [7, 7, *draw.choices([0, 50, 50, 1000], k=draw.randint(1, 40))]
    counts = [rate * period for rate in rates]
    header, values, options = [
        ("rate_per_s", rates, ""),
        ("value", rates, "--values rate"),
        ("requests", counts, ""),
        ("value", [0, *accumulate(counts)], "--values counter"),
        ("rps,pod", [f"{rate},api-{index // 2}" for index, rate in enumerate(rates)], "--sum"),
    ][seed % 5]
    text = f"time_s,{header}\n" + "".join(f"{index * period},{value}\n" for index, value in enumerate(values))
    options += f" --step {period * draw.randint(1, 5)}s" * (draw.random() < 0.5)
    found = converted(text + "0,0,idle" * ("pod" in header), options)
    for one in (found, converted(found.text)):
        assert totals(one) == pytest.approx((len(rates) * period, sum(counts)))


def test_a_log_ends_with_its_last_second_and_a_part_where_it_was_cut():
    assert totals(converted("time_s\n0.1\n0.2\n7.5", "--values events --step 3s")) == pytest.approx((8, 3))
    assert totals(converted("time_s,rate_per_s\n0,1\n60,2\n120,3", "--from 30s --to 100s")) == (70, 110)


def prometheus(*series, name=None, start=0):
    """A sample every 10 s, and a pod for each series."""
    result = [
        {
            "metric": {"pod": str(pod)} | ({"__name__": name} if name else {}),
            "values": [[1772359200.781 + start + 10 * index, value] for index, value in enumerate(values.split())],
        }
        for pod, values in enumerate(series)
    ]
    return json.dumps({"status": "success", "data": {"resultType": "matrix", "result": result}})


def test_rates_of_prometheus():
    pods = prometheus("1 2 3 4", "10 20")
    converted(pods).fails("--where pod=VALUE (0, 1)")
    converted(pods, "--sum").fails("--values rate")
    converted(pods, "--sum --values rate").gives("0,11 10,22 20,3 30,4")
    converted(pods, "--where pod=1 --values rate").gives("0,10 10,20")
    converted(pods.replace("pod", "le"), "--sum --values rate").fails("le=+Inf")
    converted(prometheus("NaN 1 2"), "--values rate").gives("0,1 10,2", "without a number")
    converted(prometheus("1 1 NaN 2 2"), "--values rate").fails("--gaps zero")
    converted([prometheus("2 3", start=10), prometheus("1 2")], "--values rate").gives("0,1 10,2 20,3", "overlapping")
    converted(pods.replace("matrix", "vector")).fails("query_range")
    converted('{"status": "error", "errorType": "timeout", "error": "too slow"}').fails("too slow")
    converted(pods[:-9]).fails("line 1", "JSON")


def test_counters_are_differenced_before_they_are_summed():
    pods = prometheus("9000 9100 50 250", "5000 5010 5020 5030", name="http_requests_total")
    converted(pods, "--sum").gives("0,11 10,6 20,21", "restart")
    converted(prometheus("14000 14110 5070 5280"), "--values counter").fails("not restarts")
    converted(prometheus("5 4 6 3 7"), "--values counter").fails("not restarts")
    stairs = prometheus("0 0 200 200 400 400 600 600 800")
    converted(stairs, "--values counter --step 20s").gives("0,10")
    converted(prometheus("1000 1200 700 900"), "--values counter").gives("0,20 10,70 20,20", "sum of counters")
    files = [prometheus("0 10", name="requests_total"), prometheus("0 500", name="bytes_total")]
    converted(files, "--sum").gives("0,51", "the metrics")


def test_grafana():
    wide = '"Time","200","500"\n2026-03-01 10:00:00,1.2K req/s,undefined\n2026-03-01 10:00:30,900 req/s,2 req/s'
    converted(wide, "--kind load").fails("--value-column 2  # 200", "--value-column 3  # 500")
    converted(wide, "--sum").gives("0,1200 30,902", "without a number for 500")
    converted(wide, "--kind load --value-column 200").gives("0,1200 30,900", "not used: 500")
    converted(wide, "--sum --values count").fails("--values rate")
    converted("sep=;\nSeries;Time;Value\na;1772359200000;1.5\na;1772359230000;2", "--values rate").gives("0,1.5 30,2")
    converted("time_s,api\n0,600 req/m\n10,1.2M req/s\n20,1.2K req/m").gives("0,10 10,1200000 20,20")
    converted("time_s,api\n0,600 req/m\n10,1.2m req/s").fails("line 3")


def test_cloudwatch_as_json():
    points = [
        {"Timestamp": f"2026-03-01T10:0{minute}:00+00:00", "Sum": count, "Average": 1.0, "Unit": "Count"}
        for minute, count in [(2, 60), (0, 600), (5, 120), (1, 600)]
    ]
    statistics = json.dumps({"Label": "RequestCount", "Datapoints": points})
    converted(statistics).fails("2 of 6 periods")
    converted(statistics, "--gaps zero").gives("0,10 120,1 180,0 300,2")
    converted(json.dumps(points), "--gaps zero").gives("0,10 120,1 180,0 300,2")
    converted(statistics, "--value-column Average").fails("--values")
    converted(statistics.replace('"Count"', '"Seconds"')).fails("--value-column")
    query = {"Id": "m1", "Label": "RequestCount", "StatusCode": "PartialData", "Values": [600.0, 300.0]}
    data = json.dumps({"MetricDataResults": [query | {"Timestamps": ["2026-03-01T10:05:00Z", "2026-03-01T10:00:00Z"]}]})
    converted(data).fails("--values")
    converted(data, "--values count").gives("0,1 300,2", "PartialData")


def test_the_console_of_cloudwatch():
    export = (
        "Id,m1,m2\nStatusCode,Complete,Complete\nMessages,,\n"
        "Full label,AWS/Lambda Invocations Sum 60,AWS/Lambda Duration Average 60\nLabel,Invocations,Duration\n"
        "2026/03/01 10:00:00,600,3.5\n2026/03/01 10:05:00,60,4"
    )
    converted(export).fails("--value-column")
    converted(export, "--value-column Invocations").fails("4 of 6 periods")
    converted(export, "--value-column Invocations --gaps zero").gives("0,10 60,0 300,1", "not used")
    converted(export, "--sum --gaps zero").fails("--values")
    twins = export.replace("Duration Average", "b Sum").replace("10:05", "10:01").replace("3.5", "60")
    twins = twins.replace("Invocations,Duration", "RequestCount,RequestCount").replace(",4", ",120")
    converted(twins, "--sum").gives("0,11 60,3")


def world_cup(*requests):
    return b"".join(((893971817 + second).to_bytes(4) + bytes(16)) * count for second, count in requests)


def test_records_of_the_world_cup_are_counted_across_chunks_and_files():
    first, second = world_cup((0, 300_000), (1, 2)), world_cup((3, 1), (1, 1))
    packed = gzip.compress(first)
    both = converted([second, packed, b""])
    both.gives("0,300000 1,3 2,0 3,1 4,0", "empty")
    assert hashlib.sha256(packed).hexdigest() in both.text
    converted(first, "--step 2s").gives("0,150001 2,0")
    converted([second, world_cup((901, 1))]).fails("missing", "--gaps zero")
    converted([second, world_cup((901, 1))], "--gaps zero").gives("0,1 1,0 2,1 3,0 900,1 901,0")
    for cut in (packed[:900], second[:30]):
        converted(cut).fails("truncated")
    converted([second, second]).fails("each file once")
    converted(second, "--where a=b").fails("does not apply")


def test_the_world_cup_as_text():
    converted("period,count\n1998-04-30 21:30:00,60\n1998-04-30 21:31:00,120").gives("0,1 60,2")
    converted("period,count,note\n1998-04-30 21:30,,a\n1998-04-30 21:31,,b").fails("no values")
    line = '7 - - [30/Apr/1998:21:30:17 +0000] "GET / HTTP/1.0" 200 99\r\n'
    later = line.replace("21:30:17 +00", "23:30:18 +02")
    converted(f"{line * 80_000}?\n{later}").gives("0,80000 1,1 2,0", "line 80001")
    converted(f"{line}?\n").fails("line 2")


def test_a_call_graph_is_one_request():
    calls = (
        b",traceid,timestamp,rpcid,um,rpctype,dm,interface,rt\n0,t1,301200,0.1.1,a,db,store,,1\n"
        b"1,t2,300100,0.1,(?),http,a,,5\n2,t1,300900,0.1,(?),http,a,,-7\n3,t3,301000,0.1,(?),http,a,,2"
    )
    with tarfile.open(fileobj=(packed := io.BytesIO()), mode="w:gz") as archive:
        (member := tarfile.TarInfo("calls")).size = len(calls)
        archive.addfile(member, io.BytesIO(calls))
    converted(packed.getvalue()).gives("0,2 1,1 2,0", "sample")
    converted(calls, "--where dm=store").gives("0,1 1,0", "sample")


def test_call_rates_are_summed_over_containers():
    rates = (
        ",timestamp,msname,msinstanceid,metric,value\n0,60000,a,a1,providerRPC_MCR,4\n1,0,a,a1,providerRPC_MCR,0.1\n"
        "2,0,a,a2,providerRPC_MCR,0.2\n3,0,b,b1,providerRPC_MCR,10\n4,0,b,b1,providerRPC_MCR,10\n"
        "5,0,a,a1,providerRPC_RT,99"
    )
    converted(rates).fails("--where msname=b")
    converted(rates, "--where msname=a").gives("0,0.3 60,4", "providerRPC_MCR")
    converted(rates, "--sum").gives("0,10.3 60,4", "duplicates")
    converted(rates, "--value-column providerRPC_RT").fails("a call rate")
    converted(rates.replace(",", ", "), "--sum").gives("0,10.3 60,4", "duplicates")
    converted(rates.replace(",", ";"), "--sum").fails("in another form")
    wide = "timestamp,msname,msinstanceid,providerrpc_mcr,http_mcr\n0,a,a1,0.5,7e-12\n60000,a,a1,0.5,0.25"
    converted(wide, "--value-column http_mcr").gives("0,7e-12 60,0.25", "normalized")


def test_a_block_trace():
    trace = "0,R,0,4096,1577808000000626\n1,W,0,512,1577808000900000\n0,W,0,512,1577808001000000\n"
    converted(trace).gives("0,2 1,1 2,0")
    converted(trace, "--where opcode=W").gives("0,1 2,0")


def monitor(header, minutes, cells, late=25):
    """A row for each minute, of which the tenth is late."""
    return header + "".join(f"{1790000000 + 60 * n + late * (n == 10)},{cells}\n" for n in minutes)


@pytest.mark.parametrize("late", [25, 40, 59])
def test_a_late_sample_is_no_gap_and_hides_none(late):
    converted(monitor("timestamp,rps\n", range(60), 100, late)).gives("0,100")
    with_gap = monitor("timestamp,rps\n", [*range(20), *range(40, 60)], 100, late)
    converted(with_gap).fails("no value for 20 of 60 periods of 60s", "first at 1200s")
    assert answers(with_gap) == ["0,100 1200,0 2400,100", "0,100"]
    converted(with_gap, "--period 60s --gaps zero").gives("0,100 1200,0 2400,100")
    counter = "".join(f"{at},{100 * at}\n" for at in (60 * n + late * (n == 10) for n in range(60)))
    converted(f"time_s,value\n{counter}", "--values counter").gives("0,100")


@pytest.mark.parametrize(
    ("minutes", "rows"),
    [
        (range(30), "0,200 1800,100"),
        (range(9, 12), "0,100 540,200 720,100"),
        (range(0, 60, 5), "0,200 3600,100"),
    ],
)
def test_a_series_of_a_sum_ends_despite_a_late_sample(minutes, rows):
    text = monitor("timestamp,service,rps\n", range(100), "a,100") + monitor("", minutes, "b,100")
    converted(text, "--sum").gives(rows)


@pytest.mark.parametrize("late", [15, 25, 40])
def test_a_late_count_is_no_peak(late):
    counts = monitor("timestamp,requests\n", range(60), 6000, late)
    converted(counts).fails("unevenly spaced", "--period 60s")
    assert answers(counts)[0] == "0,100"
    with_gap = monitor("timestamp,requests\n", [*range(20), *range(40, 60)], 6000, late)
    assert answers(with_gap, "--period 60s") == ["0,100 1200,0 2400,100", "0,100", "0,100 1140,4.761905 2400,100"]
    both = monitor("timestamp,pod,requests\n", range(60), "a,6000", late) + monitor("", range(60), "b,6000", 0)
    assert answers(both, "--sum")[0] == "0,200"


def test_a_pause_in_uneven_rates_is_asked_about_unless_they_are_changes():
    times = list(accumulate([5, 20, 60, 180] * 10))

    def table(rates, pause):
        rows = zip(times, rates, strict=True)
        return "timestamp,rps\n" + "".join(f"{1790000000 + at + pause * (at > 1060)},{rate}\n" for at, rate in rows)

    converted(table([7] * 40, 0)).gives("0,7")
    converted(table([7] * 40, 9000)).fails("no value between 1055s and 10060s")
    assert answers(table([7] * 40, 9000)) == ["0,7"]
    assert not converted(table(range(1, 41), 0)).messages
    changes = converted(table(range(1, 41), 9000))
    assert "1055,16 10060,17" in changes.rows
    assert "read as an unchanged rate" in changes.messages
