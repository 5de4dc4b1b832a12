"""A table of operations is enough, and every figure follows it. The reference is what the real program records."""

import random
import shutil
import subprocess

import numpy as np
import pandas as pd
import polars as pl
import pytest
from benchmark import ERAFT, needs_program
from polars.testing import assert_frame_equal

import eraft
from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.derived.percentiles import Sample
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.scope import Scope

pytestmark = needs_program

SLO = {"read": "40ms", "write": "150ms"}
SPEC = {
    "name": "small",
    "duration": "30s",
    "warmup": "4s",
    "sites": ["us-east-1", "us-west-2"],
    "group": {"voters": {"us-east-1": 3}},
    "workload": [{"rate": "100/s"}],
    "faults": [{"at": "20s", "crash": "leader"}],
    "slo": SLO,
}
METRICS = ["goodput_per_s", "success_ratio", "within_slo_ratio", "read_p99_ms", "update_p50_ms", "unavailable_ms"]


def recorded(directory, **changes):
    return eraft.run(SPEC | changes, out=directory, progress=False).path


@pytest.fixture(scope="module")
def whole(tmp_path_factory):
    return recorded(tmp_path_factory.mktemp("runs") / "whole")


@pytest.fixture
def copy(whole, tmp_path):
    return shutil.copytree(whole, tmp_path / "copy")


def drawn(seed):
    draw = random.Random(seed)
    faults = [
        {"crash": "leader"},
        {"pause": "us-east-1", "for": "3s"},
        {"partition": [["us-east-1"], ["us-west-2"]], "for": "12s"},
    ]
    return {
        "seed": seed,
        "workload": [
            draw.choice([{"rate": "150/s"}, {"clients": 6}]) | {"mix": draw.choice(["ycsb-a", "ycsb-b", "ycsb-f"])}
        ],
        "faults": [{"at": f"{draw.randint(5000, 15000)}ms"} | draw.choice(faults)],
        "record": {"history": False},
    } | draw.choice([{}, {"system": "multi-raft", "group": {"voters": {"us-east-1": 3}, "count": 2}}])


@pytest.mark.parametrize("seed", [1, 2, 3, *(pytest.param(seed, marks=pytest.mark.full) for seed in range(4, 9))])
def test_latency_csv_alone_gives_the_values_of_the_whole_directory(seed, tmp_path, warnings):
    run = recorded(tmp_path / "whole", **drawn(seed))
    (tmp_path / "alone").mkdir()
    shutil.copy(run / "latency.csv", tmp_path / "alone")
    full, alone = api.load(run), api.load(tmp_path / "alone", warmup="4s", slo=SLO, warn=warnings.append)
    for name in ("latency_windows", "availability"):
        # The last window ends when the engine notices that all operations are over.
        keys = ["start_s", "site", "operation"]
        expected = full.runs[0].trace(name).filter(pl.col("end_s") <= 30).sort(keys)
        assert_frame_equal(alone.runs[0].trace(name).join(expected.select(keys), on=keys).sort(keys), expected)
    for name in ("outages", "site_outages"):
        assert_frame_equal(*(one.runs[0].trace(name).drop("cause") for one in (alone, full)), check_row_order=False)
    metrics = [name for name in full.table().drop("no_spare_ms").columns if name.endswith(("_ms", "_ratio", "_per_s"))]
    assert_frame_equal(alone.table().select(metrics), full.table().select(metrics))
    for chart in ("time-series", "latency-distribution", "site-latency"):
        values = [
            api.values(one, chart).filter(pl.col("series") != "fault").select("panel", "y") for one in (alone, full)
        ]
        assert_frame_equal(*values, check_row_order=False)
    assert len(warnings) == 1


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_a_site_that_is_cut_off_is_no_outage_of_the_group(seed, tmp_path, warnings):
    faults = [{"at": "5s", "partition": "us-west-2", "for": "40s"}, {"at": "25s", "pause": "us-east-1", "for": "6s"}]
    load = [{"rate": "10/s", "mix": "ycsb-b"}]
    run = recorded(tmp_path / "whole", seed=seed, duration="60s", workload=load, faults=faults)
    (tmp_path / "alone").mkdir()
    shutil.copy(run / "latency.csv", tmp_path / "alone")
    written, derived = (
        api.load(path, warn=warnings.append).runs[0].trace("outages").drop("cause")
        for path in (run, tmp_path / "alone")
    )
    assert_frame_equal(derived, written, check_row_order=False)
    assert 24 < written["start_s"].min() < written["end_s"].max() < 36


def test_staggered_partitions_are_an_outage_while_they_overlap(tmp_path, warnings):
    sites = ["us-east-1", "us-west-2", "eu-central-1"]
    run = recorded(
        tmp_path / "whole",
        duration="45s",
        sites=sites,
        group={"voters": dict.fromkeys(sites, 1), "leader": "us-east-1"},
        workload=[{"rate": "100/s", "sites": ["us-east-1", "eu-central-1"]}],
        faults=[{"at": "5s", "partition": "eu-central-1", "for": "25s"}, {"at": "15s", "partition": "us-east-1"}],
    )
    (tmp_path / "alone").mkdir()
    shutil.copy(run / "latency.csv", tmp_path / "alone")
    written, derived = (
        api.load(path, warn=warnings.append).runs[0].trace("outages").drop("cause")
        for path in (run, tmp_path / "alone")
    )
    assert_frame_equal(derived, written, check_row_order=False)
    assert 14 < derived["duration_s"].max() < 20


@pytest.mark.parametrize(
    ("load", "at", "assumed"),
    [
        ({"clients": 6, "think": "200ms"}, 26, "clients were blocked"),
        ({"clients": 2, "think": "20ms"}, 26, "clients were blocked"),
        ({"rate": "50/s"}, 26, "load was over"),
        ({"rate": "200/s"}, 29.5, "load was over"),
    ],
)
def test_an_outage_at_the_end_is_kept(tmp_path, warnings, load, at, assumed):
    run = recorded(tmp_path / "whole", workload=[load], faults=[{"at": f"{at}s", "pause": "us-east-1", "for": "9s"}])
    (tmp_path / "alone").mkdir()
    shutil.copy(run / "latency.csv", tmp_path / "alone")
    expected = api.load(run).table().select(METRICS)
    assert expected["unavailable_ms"].item() == pytest.approx(4000 if at == 26 else 0, rel=0.1)
    for name, options in (("guessed", []), ("stated", ["--load-end=30s"])):
        command = [ERAFT, "import", run / "latency.csv", "--kind=operations", f"--out={tmp_path / name}", *options]
        subprocess.run(command, check=True, capture_output=True)
    alone, guessed, stated = (
        api.load(tmp_path / name, warmup="4s", slo=SLO, warn=warnings.append).table()
        for name in ("alone", "guessed", "stated")
    )
    assert_frame_equal(stated.select(METRICS), expected)
    assert stated["remarks"].item() is None
    for found in (alone, guessed):
        assert f"assuming that the {assumed}" in found["remarks"].item()
        assert found["remark_codes"].item() == "import-caveat"
        assert found["unavailable_ms"].item() >= expected["unavailable_ms"].item()
        if "rate" in load:
            assert_frame_equal(found.select(METRICS), expected)
    # An edited run still knows when its load ended.
    pl.read_csv(run / "latency.csv").filter(pl.col("intended_s") >= 2).write_csv(run / "latency.csv")
    assert_frame_equal(api.load(run, warn=warnings.append).table().select(METRICS), expected)


def test_a_lone_table_gets_its_figures_and_says_what_it_lacks(whole, tmp_path, capsys):
    columns = ["intended_s", "site", "operation", "latency_ms", "outcome"]
    pl.read_csv(whole / "latency.csv", columns=columns).write_csv(tmp_path / "latency.csv")
    assert main(["plot", str(tmp_path), "--formats", "svg"]) == 0
    printed = capsys.readouterr()
    assert printed.out.count(".svg") == 6
    assert printed.err.endswith("its rows cover 0 s to 30 s, with no warm-up (--warmup) and no SLO (--slo)\n")


@pytest.mark.parametrize(("start", "end"), [(0, 15), (12, 26)])
def test_a_trimmed_trace_is_noticed_and_gives_the_results_of_its_time(whole, copy, warnings, start, end):
    rows = pl.read_csv(copy / "latency.csv").filter(pl.col("intended_s").is_between(start, end, "left"))
    rows.write_csv(copy / "latency.csv")
    trimmed = api.load(copy, warn=warnings.append).table()
    assert_frame_equal(trimmed.select(METRICS), api.load(whole, from_=max(start, 4), to=end).table().select(METRICS))
    reads = rows.filter(pl.col("intended_s") >= 4, operation="read")["latency_ms"]
    assert trimmed["read_p99_ms"].item() == pytest.approx(reads.quantile(0.99, "higher"), rel=0.02)
    assert trimmed.select("elections", "cost_usd").row(0) == (int(end > 20), None)
    assert len(warnings) == 1
    assert "latency.csv was edited" in warnings[0]


def test_shifted_times_leave_the_events_and_the_warm_up_behind(whole, copy, warnings):
    rows = pl.read_csv(copy / "latency.csv").filter(pl.col("intended_s") >= 15)
    rows.with_columns(pl.col("intended_s") - 15).write_csv(copy / "latency.csv")
    study = api.load(copy, warn=warnings.append)
    assert_frame_equal(study.table().select(METRICS), api.load(whole, from_=15).table().select(METRICS))
    assert study.runs[0].faults == study.runs[0].elections == []
    assert "has other times than the run" in warnings[1]


def test_an_edit_that_keeps_the_size_is_noticed(copy, warnings):
    path = copy / "latency.csv"
    path.write_text(path.read_text().replace("us-west-2", "eu-west-1"))
    assert "eu-west-1" in Run(copy, warnings.append).trace("availability")["site"]
    assert "was edited" in warnings[0]


def test_only_a_plot_that_draws_replaces_figures_and_an_edit_outdates_them(copy, capsys):
    def plot(*options):
        code = main(["plot", str(copy), "--formats=svg", *options])
        return code, sorted(path.stem for path in (copy / "figures").glob("*.svg"))

    assert plot("--only=latency-tail") == (0, ["latency-tail"])
    assert plot("--only=cost", "--from=10s") == (2, ["latency-tail"])
    (copy / "latency.csv").write_text((copy / "latency.csv").read_text().replace("us-west-2", "eu-west-1"))
    assert plot("--only=table") == (0, [])


def test_an_edit_within_the_warm_up_is_noticed(copy, warnings):
    slower = pl.col("latency_ms") + pl.when(pl.col("intended_s") < 2).then(50).otherwise(0)
    pl.read_csv(copy / "latency.csv").with_columns(slower).write_csv(copy / "latency.csv")
    Run(copy, warnings.append)
    assert "was edited" in warnings[0]


def test_an_edited_sample_is_noticed(tmp_path, warnings):
    run = recorded(tmp_path / "run", sampling={"epoch": "60s", "window": "5s"}, duration="10min", faults=[])
    pl.read_csv(run / "latency.csv").head(50).write_csv(run / "latency.csv")
    Run(run, warnings.append)
    assert "was edited, but has too little to recompute" in warnings[0]


@pytest.mark.parametrize("index", [True, False])
def test_files_that_pandas_saved_again_read_the_same(whole, copy, index):
    for path in copy.glob("*.csv"):
        pd.read_csv(path).to_csv(path, index=index)
    before, after = api.load(whole), api.load(copy)
    assert_frame_equal(before.table().drop("run"), after.table().drop("run"))
    for name in ("latency", "traffic", "cost", "elections", "outages"):
        assert_frame_equal(before.runs[0].trace(name), after.runs[0].trace(name))


def test_a_sweep_that_pandas_saved_again_gains_no_axis(tmp_path):
    sweep = eraft.sweep(SPEC | {"duration": "5s", "faults": []}, seeds=2, out=tmp_path / "sweep", progress=False).path
    pd.read_csv(sweep / "sweep.csv").to_csv(sweep / "sweep.csv")
    assert eraft.load(sweep).axes == []
    assert (
        eraft.load(sweep, from_="2s").table()["goodput_per_s"].to_list()
        != eraft.load(sweep).table()["goodput_per_s"].to_list()
    )
    assert "operations" not in eraft.load(sweep, from_="2s").table()
    assert main(["report", str(sweep), "--from", "2s"]) == 0
    assert "2 runs, from 2 s to 5 s" in (sweep / "report.html").read_text()


@pytest.mark.parametrize("folder", ["paper [2026]", "r[1]", "r*", "~"])
def test_a_path_is_no_pattern(whole, tmp_path, monkeypatch, folder):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "r1").mkdir()
    (tmp_path / "r1" / "latency.csv").write_text("other\n")
    shutil.copytree(whole, folder)
    assert len(api.load(folder).trace("latency")) == len(table(whole / "latency.csv"))
    command = [ERAFT, "import", f"{folder}/latency.csv", "--kind=operations", f"--out={folder}/again"]
    assert f"{len(table(whole / 'latency.csv')):,} operations" in subprocess.check_output(command, text=True)


def test_a_chosen_time_counts_its_own_operations_and_events(whole):
    rows = pl.read_csv(whole / "latency.csv").filter(pl.col("intended_s").is_between(18.5, 24, "left"))
    study = api.load(whole, from_="18.5s", to=24)
    row = study.table().row(0, named=True)
    assert row["offered_per_s"] == pytest.approx(len(rows) / 5.5)
    assert (row["elections"], row["cost_usd"], len(study.trace("latency"))) == (1, None, len(rows))
    assert (study.runs[0].reigns[0].start, study.runs[0].reigns[0].end) == (18.5, 20)
    assert study.runs[0].manifest.window_s < 1
    for name in ("overview", "latency", "latency-by-site", "throughput", "elections", "availability", "traffic"):
        assert api.draw(study, name).axes[-1].get_xlim() == (18.5, 24)
    assert api.values(study, "time-series")["x"].cast(pl.Float64).is_between(18.5, 24).all()
    assert api.load(whole, to="19s").table()["unavailable_ms"].item() == 0


def test_availability_has_a_line_for_the_slo_only_if_there_is_one(whole, tmp_path, warnings):
    shutil.copy(whole / "latency.csv", tmp_path)
    for run, has_slo in ((whole, True), (tmp_path, False)):
        figure = api.draw(api.load(run, warn=warnings.append), "availability")
        assert bool(figure.findobj(lambda artist: artist.get_gid() == "within_slo_ratio")) == has_slo


def test_a_chosen_time_that_ends_in_an_outage_needs_an_slo(whole, tmp_path, warnings):
    shutil.copy(whole / "latency.csv", tmp_path)
    api.load(tmp_path, from_="19s", to="20.1s", warn=warnings.append)
    assert "without --slo, they count as goodput" in warnings[-1]


def test_each_line_of_the_overview_has_its_own_name(whole, tmp_path):
    assert main(["plot", str(whole), "--only=overview", "--formats=svg", f"--out={tmp_path}"]) == 0
    names = set(pl.read_csv(tmp_path / "overview.values.csv", infer_schema=False)["series"].drop_nulls())
    assert {name for name in names if name.startswith("p99")} == {"p99: read p99", "p99: update p99"}


def test_without_operations_a_chosen_time_is_counted_from_windows(whole, tmp_path, warnings):
    run = recorded(tmp_path / "run", record={"latency": "none"})
    estimated = api.load(run, from_="10.2s", to="26s", warn=warnings.append).table().select(METRICS)
    assert_frame_equal(estimated, api.load(whole, from_="10s", to="26s").table().select(METRICS), rel_tol=0.05)
    assert warnings == ["some runs have only windows of 1 s, so 10 s to 26 s is counted"]
    with pytest.raises(api.AnalysisError, match="keeps its own SLO"):
        api.load(run, slo="1s")
    api.load(run, from_="15s", to="21s", warn=warnings.append)
    assert "slow ones cross 21 s" in warnings[1]


def test_a_chosen_time_of_a_sampled_run_has_the_rate_of_that_time(tmp_path):
    load = [{"trace": [["0s", "100/s"], ["30min", "300/s"]]}]
    run = recorded(tmp_path / "run", sampling={"epoch": "1h", "window": "10s"}, duration="1h", faults=[], workload=load)
    for start, end, rate in ((600, 1200, 100), (1500, 2100, 200), (600, 605, 100)):
        study = api.load(run, from_=start, to=end)
        assert study.table()["throughput_per_s"].item() == pytest.approx(rate, rel=0.1)
        assert study.runs[0].counted_operations(["weight"]).sum().item() == pytest.approx((end - start) * rate, rel=0.1)
        share = study.table()["within_slo_ratio"].item()
        assert api.values(study, "time-series", panel="goodput")["y"].mean() == pytest.approx(rate * share, rel=0.1)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--from=40s"], "within its load, 0 s to 30 s"),
        (["--from=9s", "--to=8s"], "--to: found 8s, expected a time after 9 s"),
        (["--to=3s"], "warms up until 4 s; add --from 0s"),
        (["--to=soon"], "--to: found soon, expected a duration"),
        (["--slo=50"], "--slo: found 50, expected a latency"),
    ],
)
def test_a_scope_that_makes_no_sense(whole, tmp_path, capsys, options, message):
    assert main(["plot", str(whole), "--only=table", f"--out={tmp_path}", *options]) == 2
    assert message in capsys.readouterr().err


def test_a_scope_need_not_fit_the_runs_that_are_not_selected(whole, tmp_path):
    short = recorded(tmp_path / "short", duration="6s", faults=[])
    options = ["--where=duration=30s", "--from=10s", "--only=table", f"--out={tmp_path}"]
    assert main(["plot", str(whole), str(short), *options]) == 0
    assert "Results from 10 s to 30 s" in (tmp_path / "table.md").read_text()


def test_another_slo_changes_the_goodput_only(whole):
    before, after = (
        Run(whole, scope=scope).manifest.summary["operations"][-1] for scope in (None, Scope.parse(slo="1h"))
    )
    assert before["good"] < after["good"] == after["ok"] == before["ok"]


@pytest.mark.parametrize("longest", [70, 2**32 + 1])
@pytest.mark.parametrize(("weights", "median"), [(None, 0.008), (np.array([1, 9, 1, 1, 1]), 0.009)])
def test_successes_are_ordered_by_latency_however_long(longest, weights, median):
    found = Sample(np.array([longest, 9, 5, 0, 8]), weights).percentiles(np.array([0, 0, 1, 0, 0]), False)
    assert found["p50_ms"].to_list() == pytest.approx([median, 0.005], rel=0.01)
    assert found["max_ms"].to_list() == [longest / 1000, 0.005]
