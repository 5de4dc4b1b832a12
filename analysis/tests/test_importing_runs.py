"""Several runs in one table stay apart."""

import gc
import io

import polars as pl
import pytest
from test_table_dialects import read

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.importing.tables.ambiguity import AmbiguityError
from eraft_analysis.traces.run import Run


def table(header, values, origin=lambda _: 0):
    """Each run has 20 operations per second for 30 s, and fails for 2 s, 3 s and so on."""
    rows = [
        f"{value},{origin(place) + n / 20},put,5,{'failed' if 200 <= n < 240 + 20 * place else 'ok'}\n"
        for place, value in enumerate(values)
        for n in range(600)
    ]
    return f"{header},start_s,op,latency_ms,outcome\n" + "".join(rows)


@pytest.fixture
def runs(tmp_path, monkeypatch):
    """Imports a table, and gives its runs by their directories."""
    monkeypatch.chdir(tmp_path)

    def run(content, *options):
        (tmp_path / "in").write_text(content)
        assert main(["import", "in", "--out=all", *options]) == 0
        return {path.name: Run(path) for path in sorted((tmp_path / "all").iterdir())}

    return run


def test_each_run_has_its_own_rate_and_outage(runs, capsys):
    found = runs(table("run", [1, 2, 3]))
    assert list(found) == ["run-1", "run-2", "run-3"]
    assert capsys.readouterr().out.endswith("next: eraft plot all/*\n")
    results = api.load(*(run.path for run in found.values())).table()
    assert results["offered_per_s"].to_list() == [20] * 3
    assert results["unavailable_ms"].to_list() == pytest.approx([2005, 3005, 4005])


@pytest.mark.parametrize(
    ("header", "values", "options", "axes", "seeds"),
    [
        ("trial", [1, 2], [], [], [None, None]),
        ("seed", [7, 9], [], [], [7, 9]),
        ("run", ["cold", "warm/../x"], [], ["run"], [None, None]),
        ("system,seed", ["a,1", "a,2", "b,1", "b,2"], [], ["system"], [1, 2, 1, 2]),
        ("replicas", [3, 5], ["--run-column=replicas"], ["replicas"], [None, None]),
        ("name", ["etcd", "consul"], ["--run-column=name"], ["run_name"], [None, None]),
        ("warmup", ["true", "false"], ["--run-column=warmup"], ["run_warmup"], [None, None]),
    ],
)
def test_only_repetitions_are_pooled(runs, header, values, options, axes, seeds):
    found = runs(table(header, values), *options).values()
    assert [run.manifest.seed for run in found] == seeds
    assert api.load(*(run.path for run in found)).axes == axes


def test_one_run_needs_no_directory_of_its_own(imported):
    assert len(imported(table("run", [1, 2]), "--where=run=2", out="chosen").trace("latency")) == 600
    assert len(imported(table("seed", [""]), out="empty").trace("latency")) == 600
    assert len(imported(table("run", [1, 2]), "--run-column=none").trace("latency")) == 1200


def test_a_row_needs_its_run(imported):
    assert "line 602, column run: found nothing" in imported(table("run", [1, ""]))


@pytest.mark.parametrize(("header", "is_asked"), [("client", True), ("site", False)])
def test_a_clock_that_starts_again_may_be_another_run(imported, header, is_asked):
    result = imported(table(header, ["a", "b"]))
    assert ("found 2 parts that cover the same time" in imported.messages) == is_asked
    assert isinstance(result, Run) != is_asked
    assert "COLUMN" not in imported.messages


def interleaved(header, values, origin=0):
    """Only the names of the columns tell these groups from the clients of one run."""
    rows = [f"{value},{origin + n / 10},put,5,ok\n" for n in range(20) for value in values]
    return f"{header},start_s,op,latency_ms,status\n" + "".join(rows)


def choices(content, **options):
    with pytest.raises(AmbiguityError) as refusal:
        read(content, **options)
    return [f"{choice.option} {choice.value}" for choice in refusal.value.choices]


@pytest.mark.parametrize(
    "header",
    [
        *("iteration", "foo", "label", "n_clients", "node_count", "batch_size", "election_timeout_ms"),
        *("name", "endpoint", "path", "db_path", "method", "size", "payload_bytes", "target"),
    ],
)
def test_groups_under_any_unknown_name_may_be_runs(header):
    assert choices(interleaved(header, [1, 2, 3])) == ["--run-column none", f"--run-column {header}"]


def test_a_name_that_is_no_path_of_a_post_may_be_runs():
    assert "--run-column name" in choices(interleaved("name", ["etcd", "consul"]).replace("put", "post"))


@pytest.mark.parametrize("header", ["method", "type", "kind"])
def test_a_column_without_any_known_operation_may_be_runs(runs, header):
    def content(*values):
        return interleaved(header, values).replace(",op,", ",").replace(",put,", ",")

    assert choices(content("raft", "paxos")) == ["--run-column none", f"--run-column {header}"]
    found = runs(content("raft", "paxos"), f"--run-column={header}").values()
    assert [set(run.trace("latency")["operation"]) for run in found] == [{"operation"}] * 2
    for options in ({"run_column": "none"}, {"operation_column": header}, {"read": ["raft"]}):
        assert set(read(content("raft", "paxos"), **options).operations["operation"]) == {"raft", "paxos"}
    assert len(read(content("getUser", "login")).operations) == 40


def test_the_latency_that_was_not_chosen_may_be_a_parameter():
    assert "--run-column rtt_ms" in choices(interleaved("rtt_ms", [10, 50]), latency_column="latency_ms")


def test_groups_without_a_name_may_be_runs(runs):
    assert choices(interleaved("", ["etcd", "consul"])) == ["--run-column none", "--run-column 1"]
    assert len(runs(interleaved(",", ["a,1", "a,2", "b,1", "b,2"]), "--run-column=1,2")) == 4


def test_the_commands_of_that_refusal_settle_it(imported, runs):
    header = "Versuch"
    content = interleaved(header, [1, 2, 3])
    refusal = imported(content)
    assert f"--run-column {header}  #" in refusal
    assert "--run-column none  #" in refusal
    assert len(runs(content, f"--run-column={header}")) == 3
    assert len(imported(content, "--run-column=none").trace("latency")) == 60


def test_the_commands_of_that_refusal_keep_the_known_runs_apart(imported, runs):
    content = interleaved("seed,config", ["1,a", "1,b", "2,a", "2,b"])
    refusal = imported(content)
    assert "--run-column seed,config  #" in refusal
    assert "--run-column seed  #" in refusal
    assert len(runs(content, "--run-column=seed,config")) == 4


def test_each_of_several_columns_may_tell_the_runs_apart():
    found = choices(interleaved("foo,bar", ["1,a", "2,b"]))
    assert found == [f"--run-column {value}" for value in ("none", "foo,bar", "foo", "bar")]


def test_a_question_about_many_columns_offers_all_and_those_with_the_fewest_groups():
    content = interleaved("a,b,c,d,e", [f"{n % 6},{n % 5},{n % 4},{n % 3},{n % 2}" for n in range(6)])
    assert choices(content) == [f"--run-column {value}" for value in ("none", "e,d,c,b,a", "e", "d", "c")]


def test_a_question_names_the_empty_cell_that_keeps_a_column_from_being_offered(imported):
    assert "to tell runs apart, foo needs a value in line 4\n" in imported(interleaved("foo", ["a", "b", ""]))


def test_a_question_offers_no_column_that_would_be_rejected():
    assert choices(interleaved("foo", ["a", ""])) == ["--run-column none"]
    content = interleaved("seed,foo", [f"{seed},{n}" for seed in range(30) for n in range(40)])
    assert choices(content) == ["--run-column seed"]


@pytest.mark.parametrize("cell", [lambda n: n % 100 / 10, lambda n: n // 30], ids=["measurement", "revision"])
def test_a_column_with_many_values_has_no_groups(cell):
    rows = "".join(f"{n / 10},5,{cell(n)}\n" for n in range(3000))
    assert len(read(f"start_s,latency_ms,foo\n{rows}").operations) == 3000


@pytest.mark.parametrize(("header", "count"), [("run_no", 50), ("Iteration", 50), ("repId", 49), ("rng_seed", 1000)])
def test_a_name_that_mentions_runs_may_have_many(header, count):
    assert choices(interleaved(header, range(count))) == ["--run-column none", f"--run-column {header}"]
    assert len(read(interleaved("round_trip_ms", range(count))).operations) == 20 * count


def test_errors_with_many_texts_may_be_outcomes():
    rows = "".join(f"{n / 10},5,{f'port {n} refused' * (n > 1500)}\n" for n in range(1600))
    assert choices(f"start_s,latency_ms,foo\n{rows}") == ["--outcome-column none", "--outcome-column foo"]


def test_one_refusal_asks_about_outcomes_and_runs():
    content = interleaved("foo", "ab").replace(",status", "").replace(",ok", "")
    assert choices(content) == [
        "--outcome-column none",
        "--outcome-column foo",
        "--run-column none",
        "--run-column foo",
    ]
    assert choices(content, run_column="none") == ["--outcome-column none", "--outcome-column foo"]
    assert len(read(content, run_column="foo").operations) == 40


@pytest.mark.parametrize(
    "header",
    ["client_id", "goroutine", "node", "key", "message", "thread_name", "node_name", "client_ip", "worker_pid"],
)
def test_the_details_of_an_operation_need_no_option(header):
    assert len(read(interleaved(header, [1, 2])).operations) == 40


def test_the_parts_of_heys_latencies_are_no_runs():
    header = "response-time,DNS+dialup,DNS,Request-write,Response-delay,Response-read,status-code,offset\n"
    rows = "".join(f"0.005,{f'0.000{n % 2},' * 5}200,{n / 10}\n" for n in range(20))
    assert len(read(header + rows, unit="s", latency_unit="s").operations) == 20


def test_groups_that_overlap_on_a_wall_clock_may_be_runs():
    assert "--run-column db" in choices(interleaved("db", ["etcd", "consul"], origin=1_780_000_000))


@pytest.mark.parametrize(
    ("header", "values", "known"), [("foo", "abab", ""), ("seed,foo", ["1,a", "1,b", "2,a", "2,b"], "seed,")]
)
def test_groups_that_follow_each_other_on_a_wall_clock_may_be_runs(header, values, known):
    assert f"--run-column {known}foo" in choices(table(header, values, lambda place: 1_780_000_000 + 30 * place))


def test_a_constant_tells_no_runs_apart(imported):
    assert len(imported(interleaved("config", "aa")).trace("latency")) == 40


def test_another_column_does_not_hide_a_clock_that_starts_again(imported):
    rows = [f"{n / 10},put,{128 << n % 2},5,ok\n" for n in range(100)]
    assert "found 3 parts" in imported("start_s,op,key,latency_ms,status\n" + "".join(3 * rows))


@pytest.mark.parametrize("header", ["Erfolg", "message"])
def test_groups_under_an_unknown_name_may_be_outcomes(imported, header):
    rows = "".join(f"{n / 10};put;5;{'FALSCH' if n == 1500 else 'WAHR'}\n" for n in range(1600))
    content = f"start_s;op;latency_ms;{header}\n{rows}"
    assert f"--outcome-column {header}  #" in imported(content)
    assert "--outcome-column none  #" in imported(content)
    run = imported(content, f"--outcome-column={header}", "--ok=WAHR")
    assert run.trace("latency")["outcome"].to_list().count("failed") == 1


def test_files_that_cover_the_same_time_may_be_other_runs(imported, tmp_path):
    (tmp_path / "a").write_text(table("batch", "a").replace(",5,", ",6,"))
    assert "--run-column none  # if all operations belong to one run" in imported(table("batch", "b"), "a")
    assert len(imported(table("batch", "b"), "--run-column=none", "a").trace("latency")) == 1200


def test_events_belong_to_the_run_that_they_name(runs, imported, tmp_path):
    (tmp_path / "events").write_text("time_s,event\n10,crash\n")
    assert "found events for several runs" in imported(table("run", [1, 2]), "--events=events")
    (tmp_path / "events").write_text("run,time_s,event\n1,10,crash\n2,11,pause\n")
    found = runs(table("run", [1, 2]), "--events=events").values()
    assert [[fault.label for fault in run.faults] for run in found] == [["crash"], ["pause"]]
    alone = imported(table("run", [1, 2]), "--events=events", "--where=run=2")
    assert [fault.label for fault in alone.faults] == ["pause"]


def test_dated_events_belong_to_the_run_of_their_time(runs, tmp_path, capsys):
    (tmp_path / "events").write_text("time_s,event\n1780000110,crash\n")
    found = runs(table("run", [1, 2], lambda place: 1_780_000_000 + 100 * place), "--events=events").values()
    assert [[fault.start for fault in run.faults] for run in found] == [[], [10]]
    assert capsys.readouterr().err == ""


def test_a_data_frame_can_have_several_runs():
    study = api.load(pl.read_csv(io.StringIO(table("seed", [1, 2]))))
    first, second = study.runs
    folder = first.path.parents[1]
    del study, first
    gc.collect()
    assert len(second.trace("latency")) == 600
    del second
    gc.collect()
    assert not folder.exists()
