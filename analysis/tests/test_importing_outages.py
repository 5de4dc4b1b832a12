"""An outage is found however a tool writes its failures, or the import says why it is hidden."""

import random
from datetime import datetime, timedelta
from pathlib import Path

import pytest

from eraft_analysis.cli import main

DAY = datetime(2026, 3, 14, 10)


def log(header, good, bad, outage=(4, 7), count=200, step=0.05):
    """The rows are formats with the start `t`, the end `e`, the date `d` and the number `n`."""
    rows = (
        (bad if outage[0] <= n * step < outage[1] else good).format(
            t=f"{n * step:.2f}", e=f"{n * step + 0.004:.4f}", d=DAY + timedelta(seconds=n * step), n=n
        )
        for n in range(count)
    )
    return "".join(f"{line}\n" for line in [header, *rows])


def outages(run):
    return [
        (kind, round(start), round(end)) for kind, start, end in run.trace("outages")["kind", "start_s", "end_s"].rows()
    ]


PLAIN = ("start_s,latency_ms,status", "{t},4,ok", "{t},1,failed")


@pytest.mark.parametrize(
    ("header", "good", "bad"),
    [
        *(("start_s,latency_ms,status", "{t},4,ok", f"{{t}},{none},failed") for none in ("0", "", "-1", "inf")),
        *(("start_s,end_s,status", "{t},{e},ok", f"{{t}},{none},failed") for none in ("", "0")),
        ("start_s,latency_ms,status", "{t},4,200.0", "{t},1,503.0"),
        ("start_s,latency_ms,status", "{t},4,200 OK", "{t},1,503 Service Unavailable"),
        ("start_s,latency_ms,success", "{t},4,1.000000e+00", "{t},1,0.000000e+00"),
        ("start_s,latency_ms,error", "{t},4,0.000000", "{t},1,1.000000"),
        ("start_s,latency_ms,error_code", "{t},4,0", "{t},1,301"),
        ("start_s,latency_ms,error", "{t},4,", "{t},1,301 during leader election"),
        ("start_s,latency_ms,error", "{t},4,200", "{t},1,503"),
        ("start_s,latency_ms,error,timeout", "{t},4,False,False", "{t},1,False,True"),
        ("start_s,latency_ms,error,timeout", "{t},4,False,1000", "{t},1,True,1000"),
        ("time_s,from,to,latency_ms,ok", "{t},c1,n2,4,true", "{t},c1,n2,1,false"),
        *(
            (f"{names},latency_ms,ok", f"{{d:{form}}},4,true", f"{{d:{form}}},1,false")
            for names, form in (
                ("start", "%m/%d/%y %H:%M:%S.%f"),
                ("start", "%Y-%m-%d %H:%M:%S.%f +0100 CET m=+0.25"),
                ("date,time", "%d.%m.%Y,%H:%M:%S.%f"),
            )
        ),
    ],
)
def test_failures_in_any_form_are_an_outage(imported, header, good, bad):
    run = imported(log(header, good, bad))
    assert outages(run) == [("write", 4, 7)]
    assert run.trace("latency").filter(outcome="ok")["latency_ms"].to_list() == [4] * 140


@pytest.mark.parametrize(
    ("name", "good", "bad"),
    [("fail", "False", "True"), ("rejected", "no", "yes"), ("status", "true", "false"), ("errno", "0", "111")],
)
def test_a_flag_is_a_success_only_if_its_name_or_the_user_says_so(imported, name, good, bad):
    content = log(f"start_s,latency_ms,{name}", f"{{t}},4,{good}", f"{{t}},1,{bad}")
    refusal = imported(content, f"--outcome-column={name}")
    assert f"--ok {good}  #" in refusal
    assert f"--ok {bad}  #" in refusal
    assert outages(imported(content, f"--outcome-column={name}", f"--ok={good}")) == [("write", 4, 7)]


def test_a_delay_next_to_ends_may_be_the_injected_one(imported):
    content = log("start_s,end_s,delay_ms,ok", "{t},{e},10,true", "{t},{e},10,false")
    assert "--end-column end_s" in imported(content)
    assert set(imported(content, "--end-column=end_s").trace("latency")["latency_ms"]) == {4}


def test_a_success_needs_a_latency(imported):
    assert "line 82, column latency_ms: found '-1'" in imported(log(*PLAIN[:2], "{t},-1,ok"))


@pytest.mark.parametrize(
    ("header", "good", "bad"),
    [
        ("start_s,latency,ok", "{t},4ms,true", "{t},,false"),
        ("start,end,ok", "{d:%FT%T.%f},{d:%FT%T.%f},true", "{d:%FT%T.%f},,false"),
        ("start_s,latency_ms,code,error", "{t},4,200,", "{t},1,0,refused"),
    ],
)
def test_a_recording_may_begin_with_its_outage(imported, header, good, bad):
    assert outages(imported(log(header, good, bad, (0, 60), 1300))) == [("write", 0, 60)]


@pytest.mark.parametrize(("path", "options"), [("/v3/kv/range", ()), ("/find?n={n}", ("--read=POST /find*",))])
def test_reads_that_are_posted_hide_no_outage(imported, path, options):
    writes = log("start_s,method,url,latency_ms,ok", "{t},POST,/v3/kv/put,4,true", "{t},POST,/v3/kv/put,1,false")
    reads = log("", f"{{t}},POST,{path},2,true", "", (0, 0))
    assert outages(imported(writes + reads, *options)) == [("write", 4, 7)]


def test_a_service_that_takes_only_posts_is_pointed_out(imported):
    imported(log("start_s,method,url,latency_ms", "{t},POST,/a,4", "{t},POST,/b,4"))
    assert "count as writes, for the SLO and for outages: POST /a, POST /b" in imported.messages


def test_go_ycsb_counts_each_request_once(imported):
    header, start = "operation,timestamp_us,latency_us", "{t}e6"
    good = f"UPDATE,{start},4000\nTOTAL,{start},4000\nREAD_MODIFY_WRITE,{start},9000"
    run = imported(log(header, good, f"UPDATE_ERROR,{start},1000"))
    assert (len(run.trace("latency")), outages(run)) == (200, [("write", 4, 7)])
    assert imported.messages == ""


def test_jmeter_takes_response_codes_as_successes(imported):
    header = "timeStamp,elapsed,label,responseCode,success"
    run = imported(
        log(header, "1780000000{n:03},4,GET /,200,true", "1780000000{n:03},4,GET /,404,false"), "--ok=200", "--ok=404"
    )
    assert set(run.trace("latency")["outcome"]) == {"ok"}


def test_a_pause_after_failures_is_what_the_user_says(imported):
    assert outages(imported(log(*PLAIN), out="quick")) == [("write", 4, 7)]
    slow = log(*PLAIN, (20, 40), step=2)
    assert "write outages of 20.0 s or 0.0 s" in imported(slow)
    assert outages(imported(slow, "--pauses=idle", out="idle")) == []
    run = imported(slow, "--pauses=outage")
    assert outages(run) == [("write", 20, 40)]
    assert set(run.trace("latency").filter(outcome="ok")["latency_ms"]) == {4}


@pytest.mark.parametrize(
    ("rows", "end"),
    [
        (["30,1,failed", "30.5,1,failed", "31,1,failed"], 38),
        (["30,1,failed", "31,1,failed", "33,1,failed", "37,1,failed"], 45),
        (["30,1,failed"], 35),
        (["30,1,failed", "30.9,1,failed"], 32),
        (["29.95,200,ok", "30,1,failed"], 35),
    ],
    ids=["slow", "exponential", "once", "short", "late success"],
)
def test_the_last_backoff_is_part_of_the_outage(imported, rows, end):
    served = [f"{n / 10},4,ok" for n in range(600) if not 30 <= n / 10 < end]
    content = "\n".join([PLAIN[0], *served[:300], *rows, *served[300:]])
    assert "--pauses outage  #" in imported(content)
    assert outages(imported(content, "--pauses=outage")) == [("write", 30, end)]
    assert "in flight" not in imported.messages


def test_a_pause_that_changes_no_outage_is_not_asked_about(imported):
    assert outages(imported(log(*PLAIN, (20, 20.5), step=0.5))) == []


def test_a_lasting_fault_lasts_until_the_load_ends(imported):
    served = [f"{n / 20},{('get', 'put')[n % 2]},5,true" for n in range(1200)]
    failed = [f"{at},{kind},1,false" for at, kind in ((60, "put"), (62, "get"), (66, "put"), (90, "get"))]
    content = "\n".join(["start_s,op,latency_ms,ok", *served, *failed])
    assert "--pauses outage  #" in imported(content)
    assert outages(imported(content, "--pauses=outage", "--load-end=120s")) == [("write", 60, 120), ("read", 62, 120)]
    recovered = imported(content + "\n100,get,5,true", "--pauses=outage", "--load-end=120s", out="recovered")
    assert outages(recovered) == [("write", 60, 100), ("read", 62, 100)]


def rare_writes(failures):
    """A write every 2 s, between reads that all succeed."""
    reads = log("start_s,op,latency_ms,ok", "{t},get,4,true", "", (0, 0), 1200)
    return reads + "".join(f"{at},put,4,{at not in failures}\n" for at in range(0, 60, 2))


def test_scattered_errors_are_no_outage_while_their_site_is_served(imported):
    assert outages(imported(rare_writes([10, 30, 58]))) == []
    assert outages(imported(rare_writes([10, 30, 58]), "--pauses=outage", out="stated")) == []


@pytest.mark.parametrize("failures", [[20], [20, 21, 23]])
def test_reads_that_are_served_do_not_shorten_the_last_backoff_of_a_writer(imported, failures):
    reads = log("start_s,op,latency_ms,ok", "{t},get,4,true", "", (0, 0), 1200)
    served = [f"{n / 10},put,4,true\n" for n in range(600) if not 200 <= n < 300]
    content = reads + "".join(served + [f"{at},put,4,false\n" for at in failures])
    assert "--pauses outage  #" in imported(content)
    assert outages(imported(content, "--pauses=outage")) == [("write", 20, 30)]


def test_reads_that_are_served_hide_no_writes_that_keep_failing(imported):
    assert "--pauses outage  #" in imported(rare_writes(range(20, 41)))
    assert outages(imported(rare_writes(range(20, 41)), "--pauses=outage")) == [("write", 20, 40)]


def test_a_site_that_backs_off_has_an_outage_of_its_own(imported):
    served = log(f"{PLAIN[0]},site", "{t},4,ok,eu", "", (0, 0), 1200)
    content = served + log("", "{t},4,ok,us", "{t},1,failed,us", (20, 40), 30, 2)
    assert "their sites write outages of 20.0 s or 0.0 s" in imported(content)
    run = imported(content, "--pauses=outage")
    assert outages(run) == []
    assert run.trace("site_outages").select("site", "start_s", "end_s").rows() == [("us", 20, 40.004)]


def test_times_that_may_be_ends_need_the_option_if_it_changes_the_outages(imported):
    ends = [(n / 20, 4) for n in range(1, 120)] + [(10, 4050)] + [(10 + n / 20, 4) for n in range(1, 200)]
    content = "time_s,op,latency_ms\n" + "".join(f"{end},{op},{ms}\n" for end, ms in ends for op in ("get", "put"))
    assert "the start or the end of each operation, which gives write outages of 0.0 s or 4.0 s" in imported(content)
    assert outages(imported(content, "--times=end")) == [("read", 6, 10), ("write", 6, 10)]


def test_latencies_may_count_from_the_schedule_or_from_the_start(imported):
    content = log("scheduled_s,start_s,latency_ms", "{t},{e},4", "{t},{e},4")
    assert "expected --time-column with the one that latencies count from" in imported(content)
    assert imported(content, "--time-column=start_s").trace("latency")["intended_s"][0] == 0.004


def test_a_silent_client_leaves_only_a_header(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    for name, count in (("a", 0), ("b", 200), ("c", 0)):
        Path(name).write_text(log(*PLAIN, count=count))
    assert main(["import", "a", "b", "c", "--out=run"]) == 0
    printed = capsys.readouterr()
    assert "200 operations" in printed.out
    assert "these files have no operations: a, c" in printed.err
    assert main(["import", "a", "c", "--out=none"]) == 2
    assert "a: found no rows" in capsys.readouterr().err


def test_the_last_line_may_be_cut_or_a_note(imported):
    assert "delete it if the file was cut short" in imported(log(*PLAIN)[:-2])
    imported(log(*PLAIN) + "\n200 requests in 10.0s\n")
    assert "1 of notes below the table" in imported.output


def successes(reads, writes):
    rows = sorted([*((at, "read") for at in reads), *((at, "write") for at in writes)])
    return "start_s,op,latency_ms,ok\n" + "".join(f"{at:.3f},{kind},4,true\n" for at, kind in rows)


STEADY = [n / 20 for n in range(2000)]


@pytest.mark.parametrize(
    ("kind", "start", "end", "step"),
    [("write", 40, 70, 1), ("read", 40, 44, 1), ("write", 40, 70, 10), ("write", 70, 100, 1), ("write", 0, 30, 1)],
)
def test_a_gap_in_one_kind_is_asked_about(imported, kind, start, end, step):
    own = [at for at in STEADY[::step] if not start < at < end and at]
    content = successes(STEADY, own) if kind == "write" else successes(own, STEADY)
    found = f"no {kind} was in flight from {start:.1f} s to {end:.1f} s"
    assert found in imported(content)
    assert outages(imported(content, "--pauses=idle")) == []
    assert found in imported.messages


@pytest.mark.parametrize(
    ("reads", "writes"),
    [
        *((STEADY, random.Random(count).sample(STEADY, count)) for count in (3, 21, 40, 300)),
        (STEADY, [at + n / 1000 for at in range(0, 100, 10) for n in range(100)]),
        (STEADY[600:], STEADY),
        (STEADY[600:], STEADY[:610]),
        (STEADY + [50 + n / 4000 for n in range(8000)], STEADY[::40]),
        ([1, 21, 41], [*STEADY[:400], 20.5, *STEADY[433:]]),
    ],
    ids=["3", "21", "40", "300", "batches", "loaded first", "only loaded", "burst of reads", "rare reads"],
)
def test_a_kind_may_be_rare_or_have_a_phase(imported, reads, writes):
    assert outages(imported(successes(reads, writes))) == []
    assert "in flight" not in imported.messages


def test_a_tool_may_pause_one_kind(imported):
    both = "READ,{t}e6,4000\nUPDATE,{t}e6,4000"
    assert outages(imported(log("operation,timestamp_us,latency_us", both, "READ,{t}e6,4000"))) == []
    assert "in flight" not in imported.messages + imported.output


@pytest.mark.parametrize(
    ("error", "expected"),
    [("leader-not-found", [("write", 4, 7)]), ("cluster-id-mismatch", [("write", 4, 7)]), ("key-not-found", [])],
)
def test_an_error_about_the_cluster_is_no_reply_about_the_data(imported, error, expected):
    def entry(kind, time, rest=""):
        return f"{{:type :{kind}, :f :write, :process 0, :time {time * 10**7}{rest}}}\n"

    history = "".join(
        entry("invoke", n) + (entry("fail", n + 1, f", :error :{error}") if 400 <= n < 700 else entry("ok", n + 1))
        for n in range(0, 1000, 5)
    )
    assert outages(imported(history)) == expected
