"""Describing a file, the tables of known tools, and files whose rows are no operations. All samples are made here."""

import random

import pytest

UNIX_MS = 1_780_000_000_000


def rows(run, *columns):
    return sorted(run.trace("latency", ["intended_s", *columns]).rows())


def table(header, row, count=20):
    return "".join(f"{line}\n" for line in [header, *map(row, range(count))])


@pytest.mark.parametrize("origin", [UNIX_MS, 0])
def test_ends_are_no_latencies(imported, origin):
    content = table("send_time_ms,recv_time_ms", lambda n: f"{origin + 50 * n},{origin + 50 * n + 7}")
    assert "or --latency-column or --end-column" in imported(content, "--time-column=send_time_ms")
    assert "use --end-column" in imported(content, "--time-column=send_time_ms", "--latency-column=recv_time_ms")
    run = imported(content, "--time-column=send_time_ms", "--end-column=recv_time_ms")
    assert rows(run, "latency_ms") == [(n / 20, 7) for n in range(20)]


def test_dates_are_no_latencies(imported):
    assert "use --end-column" in imported("start_s,response_time\n0,2026-03-01 10:00:00\n")
    assert "use --end-column" in imported(f"start_s,latency_ms\n0,{UNIX_MS}\n")


def test_latencies_may_grow_with_the_clock(imported):
    run = imported(table("start_ms,latency_ms", lambda n: f"{50 * n},{60 * n + 7}"))
    assert rows(run, "latency_ms")[-1] == (0.95, 1147)


def test_an_operation_without_an_end_did_not_succeed(imported):
    run = imported("start_s,end_s,outcome\n0,1,ok\n1,,failed\n")
    assert rows(run, "latency_ms", "outcome") == [(0, 1000, "ok"), (1, 0.001, "failed")]


def test_reads_of_a_path_hide_no_outage_of_writes(imported):
    def row(n):
        return f"{n / 50},{'PUT' if n % 2 else 'GET'} /items/{n},20,{not (n % 2 and 500 <= n < 1000)}"

    run = imported(table("start_s,label,latency_ms,success", row, 1500))
    assert run.operations == ["read", "update"]
    assert run.trace("outages").filter(kind="write")["duration_s"].sum() == pytest.approx(10, abs=0.1)


LABELS = ["getUser", "get_and_set", "Home page", "POST /search", "POST /items"]


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ([], ["read", "get_and_set", "home page", "post", "post"]),
        (["--read=home*", "--read=POST /search"], ["getuser", "get_and_set", "read", "read", "post"]),
    ],
)
def test_the_user_says_which_labels_are_reads(imported, options, expected):
    run = imported(table("start_s,label,latency_ms", lambda n: f"{n},{LABELS[n]},1", 5), *options)
    assert [name for _, name in rows(run, "operation")] == expected
    assert ("count as reads: getUser" in imported.messages) == (not options)


def test_each_file_has_its_site_and_operation(imported, tmp_path):
    (tmp_path / "first").write_text("start_s,latency_ms\n0,1\n")
    run = imported("# second\nstart_s,latency_ms\n1,2\n", "--site=east", "--site=west", "--operation=get", "first")
    assert rows(run, "site", "operation") == [(0, "east", "read"), (1, "west", "read")]
    assert imported.output.splitlines()[1:3] == [
        "first: 2 lines: 1 operation; 1 skipped (1 header)",
        "in: 3 lines: 1 operation; 2 skipped (1 comment, 1 header)",
    ]


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--site=a", "--site=b"], "--site: found 2 names, expected one, or one for each file (1)"),
        (["--site=a", "--site-column=op"], "found --site and --site-column, expected one of them"),
        (["--operation= "], "--operation: found nothing"),
        (["--end-column=1", "--latency-column=2"], "found --end-column and --latency-column"),
        (["--read=list*"], "--read: found list*, expected one of the operations put"),
        (["--decimal-mark=dot"], "--decimal-mark: found dot, expected point or comma"),
    ],
)
def test_no_description_is_ignored(imported, options, message):
    assert message in imported("start_s,latency_ms,op\n0,1,put\n", *options)


def test_jmeter_needs_no_options_and_counts_each_request_once(imported):
    samples = [
        (0, 30, "GET /", "OK", "true"),
        (0, 10, "GET /-0", "Found", "true"),
        (10, 20, "GET /-1", "OK", "true"),
        (500, 40, "PUT /cart", "Bad Gateway", "false"),
        (0, 540, "Visit", '"Number of samples in transaction : 2, number of failing samples : 1"', "false"),
    ]
    lines = [f"{UNIX_MS + at},{ms},{label},200,{message},{success},3,1" for at, ms, label, message, success in samples]
    run = imported("\n".join(["timeStamp,elapsed,label,responseCode,responseMessage,success,Latency,Connect", *lines]))
    assert rows(run, "operation", "latency_ms", "outcome") == [(0, "read", 30, "ok"), (0.5, "update", 40, "failed")]
    assert "6 lines: 2 operations; 4 skipped (1 header, 1 of transactions, 2 of sub-samples)" in imported.output


@pytest.mark.parametrize("outcome", ["expected_response", "subproto"])
def test_k6_needs_no_options_and_stamps_ends(imported, outcome):
    requests = [(100, "100.000000", ",,true,GET,200"), (1000, "250.500000", "refused,1212,false,POST,0")]
    lines = [f"metric_name,timestamp,metric_value,error,error_code,{outcome},method,status"]
    for end, ms, tags in requests:
        lines += [
            f"{name},{UNIX_MS + end},{value},{tags}" for name, value in (("http_reqs", 1), ("http_req_duration", ms))
        ]
    run = imported("\n".join([*lines, f"vus,{UNIX_MS},1,,,,,"]))
    assert rows(run, "operation", "latency_ms", "outcome") == [
        (0, "read", 100, "ok"),
        (0.7495, "post", 250.5, "failed"),
    ]
    assert imported.messages == ""
    assert "6 lines: 2 operations; 4 skipped (1 header, 3 with another metric_name)" in imported.output


def test_the_request_log_of_locust_needs_no_options(imported):
    header = "timestamp,request_type,name,response_time_ms,response_length,status_code,exception"
    run = imported(f"{header}\n1780000000.25,GET,/,3.5,10,200,\n1780000001.25,PUT,/,9,0,0,refused\n")
    assert rows(run, "operation", "latency_ms", "outcome") == [(0, "read", 3.5, "ok"), (1, "update", 9, "failed")]


LOCUST = table(
    "Timestamp,User Count,Type,Name,Requests/s,50%,Total Average Response Time",
    lambda n: f"{1780000000 + n},8,,Aggregated,400,12,12.5",
)
DBTESTER = table("UNIX-SECOND,MIN-LATENCY-MS,AVG-LATENCY-MS,AVG-THROUGHPUT", lambda n: f"{1780000000 + n},1,2.5,900")


@pytest.mark.parametrize(
    ("content", "options", "message"),
    [
        (table("time_s,avg_latency_ms,throughput", lambda n: f"{n},12,400"), [], "with the statistics avg_latency_ms"),
        (table("time_s,latency_ms,ops/s", lambda n: f"{n}.00{n % 3},12,400"), [], "steps of 1 s and a far higher rate"),
        (table("time_s,latency_ms,count", lambda n: f"{10 * n},12,400"), [], "a time series, with steps of 10 s"),
        (table("start_s,end_s,p99_ms", lambda n: f"{n},{n + 1},12"), [], "steps of 1 s and the column p99_ms"),
        (table("time_s,mean", lambda n: f"{n},12"), ["--latency-column=mean"], "with the statistics mean"),
        (table("time_s,latency_ms,throughput", lambda n: f"{n}.{n * n % 7},12,400"), [], "in the column throughput"),
        (
            table("time_s,latency_ms,ops_per_s", lambda n: f"{n / 20},12,4000"),
            [],
            "20 rows per second and a far higher",
        ),
        ("time_s,clients,rps,latency_ms\n3,1,500,2.1\n77,2,900,2.4\n", [], "a summary or a time series"),
        (table("time_s,latency_ms,status,count", lambda n: f"{n // 30},12,200,3{n % 3}", 300), [], "the column count"),
        (table("time_s,latency_ms,status,count", lambda n: f"{n + n // 2},12,200,3{n % 3}"), [], "the column count"),
        (table("time_s,latency_ms,status,requests", lambda n: f"{n**1.5},12,ok,90{n % 3}"), [], "the column requests"),
        (table("time_s,latency_ms,ok", lambda n: f"{n},12,{500 + n * 7 % 20}"), [], "counts in the column ok"),
        (LOCUST, [], "Locust's time series, expected the log of locust.contrib.csv_request_logger"),
        (LOCUST, ["--latency-column=50%", "--latency-unit=ms"], "Locust's time series"),
        ("Type,Name,Request Count,Median Response Time\nGET,/,9,3\n", [], "Locust's summary"),
        (DBTESTER, [], "dbtester's time series, expected a row for each operation, which dbtester cannot write"),
        (DBTESTER, ["--time-column=1", "--latency-column=3"], "dbtester's time series"),
        ("Running 9s test\n  Latency Distribution (HdrHistogram - Recorded Latency)\n 50.000%  1.2ms\n", [], "wrk2's"),
        ("Label,# Samples,Average\nHome,9,3\n", [], "JMeter's summary, expected the CSV file of jmeter -l FILE"),
        ("  http_req_duration....: avg=3ms min=1ms\n", [], "k6's summary, expected the file of k6 run --out csv=FILE"),
        ("[OVERALL], RunTime(ms), 3000\n", [], "YCSB's summary, expected its output with -p measurementtype=raw"),
    ],
    ids=lambda value: value[:24] if isinstance(value, str) else "",
)
def test_rows_that_are_no_operations_are_named(imported, content, options, message):
    assert message in imported(content, *options)


@pytest.mark.parametrize(
    "content",
    [
        table("time_s,latency_ms,rate", lambda n: f"{n / 5},12,5"),
        table("time_s,latency_ms,count", lambda n: f"{n * n / 10},12,400"),
        table("start_s,end_s,max_tries", lambda n: f"{n},{n + 0.1},3"),
        table("time_s,response_time_ms", lambda n: f"{900 + n},{1000 + n % 3}"),
    ],
    ids=["a probe with its rate", "scans with their lengths", "a limit", "latencies as large as the times"],
)
def test_operations_are_not_mistaken_for_something_else(imported, content):
    assert len(rows(imported(content))) == 20


@pytest.mark.parametrize(
    ("per_second", "column", "cell", "is_doubted"),
    [(1000, "bytes", 4096, False), (5, "bytes", 4096, True), (1000, "status", 200, False), (1000, "op", "get", True)],
)
def test_a_request_can_have_a_throughput_of_its_own(imported, per_second, column, cell, is_doubted):
    draw = random.Random(1)
    starts = sorted(draw.uniform(0, 300 / per_second) for _ in range(300))
    header = f"start_s,latency_ms,throughput,{column}"
    content = table(header, lambda n: f"{starts[n]:.6f},{2 + n % 7},{4_096_000 // (2 + n % 7)},{cell}", 300)
    assert len(rows(imported(content))) == 300
    assert ("like a time series" in imported.messages) == is_doubted


@pytest.mark.parametrize(("column", "cell"), [("leader", "{0}"), ("replicas", "3"), ("count", "{1}"), ("cpu", "4{0}")])
def test_a_probe_can_record_other_numbers(imported, column, cell):
    content = table(f"start_s,latency_ms,status,{column}", lambda n: f"{n / 2},12,ok,{cell.format(1 + n % 3, n)}")
    assert len(rows(imported(content))) == 20
    assert "time series" not in imported.messages


@pytest.mark.parametrize("column", ["num_requests", "slo_p99_ms"])
def test_a_log_can_repeat_its_settings(imported, column):
    assert len(rows(imported(table(f"start_s,latency_ms,{column}", lambda n: f"{n**1.5},12,900")))) == 20


@pytest.mark.parametrize("column", ["completed", "completed_s"])
def test_a_time_of_completion_is_no_count(imported, column):
    content = table(f"start_s,latency_ms,{column}", lambda n: f"{n**1.5:.4f},12,{n**1.5 + 0.012:.4f}")
    assert len(rows(imported(content))) == 20


def test_a_time_series_can_have_a_row_for_each_statistic(imported):
    content = table("time_s,type,latency_ms", lambda n: f"{n // 2},{'p99' if n % 2 else 'mean'},{12 + n % 5}", 60)
    assert "names of statistics in the column type" in imported(content)


def test_the_user_can_state_that_rows_with_a_high_rate_are_operations(imported):
    content = table("time_s,latency_ms,throughput", lambda n: f"{n * n / 10},12,400")
    assert len(rows(imported(content, "--rows=operations"))) == 20


@pytest.mark.parametrize("separator", [",", " "])
@pytest.mark.parametrize("second", ["start_s,latency_us", "latency_ms,start_s", "end_s,latency_ms"])
def test_a_commented_header_cannot_change_the_columns(imported, separator, second):
    first = table("# start_s,latency_ms", lambda n: f"{n / 50},12")
    changed = (first + table(f"# {second}", lambda n: f"{1 + n / 50},12")).replace(",", separator)
    assert "line 22: found a header with other columns or units" in imported(changed)
    same = (first + table("# second run\n#Start_s,latency_ms", lambda n: f"{1 + n / 50},12")).replace(",", separator)
    assert len(rows(imported(same))) == 40


def test_the_iterations_that_k6_dropped_are_counted(imported):
    metrics = [("http_req_duration", 5), ("dropped_iterations", 1), ("dropped_iterations", "2.000000")]
    imported(table("metric_name,timestamp,metric_value", lambda n: f"{metrics[n][0]},{UNIX_MS},{metrics[n][1]}", 3))
    assert "k6 dropped 3 iterations" in imported.messages
