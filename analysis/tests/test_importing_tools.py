"""Describing a file, the tables of known tools, and files whose rows are no operations. All samples are made here."""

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
    assert imported.messages == ""


def test_the_labels_of_jmeter_are_its_users_own(imported):
    imported(table("timeStamp,elapsed,label,success", lambda n: f"{UNIX_MS + 50 * n},3,Show total price,true"))
    assert "count as writes, for the SLO and for outages: show total price" in imported.output
    assert imported.messages == ""


@pytest.mark.parametrize("outcome", ["expected_response", "subproto"])
def test_k6_needs_no_options_and_stamps_ends(imported, outcome):
    requests = [(100, "100.000000", ",,true,GET,200"), (1000, "250.500000", "refused,1212,false,POST,0")]
    lines = [f"metric_name,timestamp,metric_value,error,error_code,{outcome},method,status"]
    for end, ms, tags in requests:
        metrics = (("http_reqs", 1), ("http_req_duration", ms), ("http_req_blocked", "0.000000"))
        lines += [f"{name},{UNIX_MS + end},{value},{tags}" for name, value in metrics]
    run = imported("\n".join([*lines, f"vus,{UNIX_MS},1,,,,,"]))
    assert rows(run, "operation", "latency_ms", "outcome") == [
        (0, "read", 100, "ok"),
        (0.7495, "post", 250.5, "failed"),
    ]
    assert imported.messages == ""
    assert "8 lines: 2 operations; 6 skipped (1 header, 5 with another metric_name)" in imported.output


def test_the_whole_seconds_of_k6_are_noted_without_a_warning(imported):
    def request(n):
        second = UNIX_MS // 1000 + n // 10
        return f"http_req_duration,{second},3.000000,PUT,true\nhttp_req_blocked,{second},0.500000,PUT,true"

    imported(table("metric_name,timestamp,metric_value,method,expected_response", request, 50))
    assert imported.messages == ""
    assert "whole seconds, so outages may be off by a second; record with K6_CSV_TIME_FORMAT" in imported.output


def test_a_request_of_k6_includes_its_wait_for_a_connection(imported):
    def request(n):
        wait = 4000 if n == 1 else 0.5
        end = UNIX_MS + 100 * n + 3 + wait
        return (
            f"http_req_duration,{end * 1000:.0f},3.000000,PUT,true\nhttp_req_blocked,{end * 1000:.0f},{wait:f},PUT,true"
        )

    content = table("metric_name,timestamp,metric_value,method,expected_response", request, 2)
    assert rows(imported(content), "latency_ms") == [(0, 3.5), (0.1, 4003)]
    alone = imported(content, "--where=metric_name=http_req_duration", out="alone")
    assert [ms for _, ms in rows(alone, "latency_ms")] == [3, 3]
    imported(content.replace("http_req_blocked", "http_reqs"), out="filtered")
    assert "2 requests have no http_req_blocked" in imported.messages


LOCUST_LOG = "timestamp,request_type,name,response_time_ms,response_length,status_code,exception"


def test_locust_logs_the_ends_of_clients_that_pass_no_start(imported):
    run = imported(f"{LOCUST_LOG}\n1780000000,GET,/,3,0,200,\n1780000001.5,grpc,/kv/Put,500,0,0,\n")
    assert rows(run, "latency_ms") == [(0, 3), (1, 500)]
    assert imported.messages == ""


def test_times_of_locust_that_go_back_are_no_ends(imported):
    content = f"{LOCUST_LOG}\n1780000001,ws,/,3,0,0,\n1780000000,ws,/,1500,0,0,\n"
    assert "line 3, column timestamp: found '1780000000', expected the order of ends" in imported(content)
    assert rows(imported(content, "--times=start"), "latency_ms") == [(0, 1500), (1, 3)]


def test_the_request_log_of_locust_needs_no_options(imported):
    run = imported(f"{LOCUST_LOG}\n1780000000.25,GET,/,3.5,10,200,\n1780000001.25,PUT,/,9,0,0,refused\n")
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
        (table("time_s,latency_ms,ops/s", lambda n: f"{n}.00{n % 3},12,400"), [], "with the column ops/s"),
        (table("time_s,latency_ms,count", lambda n: f"{10 * n},12,400"), [], "with the column count"),
        (table("start_s,end_s,p99_ms", lambda n: f"{n},{n + 1},12"), [], "with the column p99_ms"),
        (table("time_s,mean", lambda n: f"{n},12"), ["--latency-column=mean"], "with the statistics mean"),
        (table("time_s,latency_ms,throughput", lambda n: f"{n}.{n * n % 7},12,400"), [], "with the column throughput"),
        (
            table("time_s,latency_ms,ops_per_s", lambda n: f"{n / 20},12,4000"),
            [],
            "with the column ops_per_s",
        ),
        ("time_s,clients,rps,latency_ms\n3,1,500,2.1\n77,2,900,2.4\n", [], "a summary or a time series"),
        (table("time_s,latency_ms,status,count", lambda n: f"{n // 30},12,200,3{n % 3}", 300), [], "the column count"),
        (table("time_s,latency_ms,status,count", lambda n: f"{n + n // 2},12,200,3{n % 3}"), [], "the column count"),
        (table("time_s,latency_ms,status,requests", lambda n: f"{n**1.5},12,ok,90{n % 3}"), [], "the column requests"),
        (table("time_s,latency_ms,ok", lambda n: f"{n},12,{700 + n * 7 % 20}"), [], "line 2, column ok"),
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
        table("start_s,end_s,max_tries", lambda n: f"{n},{n + 0.1},3"),
        table("start_s,response_time_ms", lambda n: f"{900 + n},{1000 + n % 3}"),
    ],
    ids=["a probe with its rate", "a limit", "latencies as large as the times"],
)
def test_operations_are_not_mistaken_for_something_else(imported, content):
    assert len(rows(imported(content))) == 20


@pytest.mark.parametrize(("column", "cell"), [("leader", "{0}"), ("replicas", "3"), ("cpu", "4{0}")])
def test_a_probe_can_record_other_numbers(imported, column, cell):
    content = table(f"start_s,latency_ms,status,{column}", lambda n: f"{n / 2},12,ok,{cell.format(1 + n % 3)}")
    assert len(rows(imported(content, "--run-column=none"))) == 20
    assert "time series" not in imported.messages


def test_a_time_of_completion_is_no_count(imported):
    content = table("start_s,latency_ms,completed_s", lambda n: f"{n**1.5:.4f},12,{n**1.5 + 0.012:.4f}")
    assert len(rows(imported(content))) == 20


def test_a_time_series_can_have_a_row_for_each_statistic(imported):
    content = table("time_s,type,latency_ms", lambda n: f"{n // 2},{'p99' if n % 2 else 'mean'},{12 + n % 5}", 60)
    assert "line 2, column type: found 'mean'" in imported(content)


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
