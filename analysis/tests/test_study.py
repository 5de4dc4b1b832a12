"""Runs as a study: their labels, their data frames, and the example notebook."""

from __future__ import annotations

import shutil
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path

import polars as pl
import pytest
import studies
from studies import RATE
from sweeps import Sweep

from eraft_analysis import api
from eraft_analysis.plots import tables
from eraft_analysis.plots.charts.view import view
from eraft_analysis.results.study import load_table
from eraft_analysis.traces import bins
from eraft_analysis.traces.cells import csv_text, escaped, unescaped
from eraft_analysis.traces.quantity import scale
from eraft_analysis.traces.run import Run


@pytest.fixture(scope="module")
def root(tmp_path_factory: pytest.TempPathFactory) -> Path:
    made = tmp_path_factory.mktemp("checkout")
    studies.three_systems(made / "runs" / "three-systems-sweep")
    return made


@pytest.fixture(scope="module")
def study(root: Path) -> api.Study:
    return api.load(root / "runs" / "three-systems-sweep")


def labels(tmp_path: Path, *specs: dict[str, object]) -> tuple[list[dict[str, str]], list[str]]:
    warnings: list[str] = []
    paths = [studies.run(tmp_path / str(place), spec, spec.get("seed", 1)) for place, spec in enumerate(specs)]
    return [dict(member.labels) for member in api.load(*paths, warn=warnings.append).members], warnings


def test_runs_are_labelled_by_what_differs_and_the_rest_is_told(tmp_path: Path) -> None:
    raft, multi = {"group": {"count": 1}, "system": "raft"}, {"group": {"count": 2}, "system": "multi-raft"}
    found, warnings = labels(tmp_path, raft, raft | {"seed": 2}, multi)
    assert found == [{"system": "raft"}, {"system": "raft"}, {"system": "multi-raft"}]
    assert warnings == ["runs are labelled by system; their specs also differ in group.count"]


def test_a_setting_of_one_system_does_not_split_the_figure(tmp_path: Path) -> None:
    geo = [{"system": "geo-raft", "fleet": {"observers": count}} for count in (1, 2)]
    found, _ = labels(tmp_path, {"system": "raft"}, *geo)
    assert [one["case"] for one in found] == ["raft", "geo-raft, fleet.observers 1", "geo-raft, fleet.observers 2"]


def test_the_same_seed_twice_is_not_two_samples(tmp_path: Path) -> None:
    found, _ = labels(tmp_path, {}, {})
    assert found == [{"directory": str(tmp_path / name)} for name in "01"]


def test_sweeps_of_different_specs_are_not_pooled(tmp_path: Path) -> None:
    paths = [
        studies.sweep(tmp_path / size, [({"seed": str(n)}, {"spec": {"value": size}, "seed": n}) for n in (1, 2)])
        for size in ("1KiB", "128B")
    ]
    assert api.load(*paths).values("value") == ["128B", "1KiB"]


def test_a_table_has_types_and_no_cost_of_0(study: api.Study) -> None:
    table = study.table()
    assert table.schema["case"] == pl.Enum(["geo-raft", "raft", "multi-raft"])
    columns = ("case", RATE, "seed", "goodput_per_s", "elections", "cost_usd", "remarks")
    assert table.select(columns).row(0) == ("geo-raft", 2000.0, 1, 601.0, 3, 3.0, None)
    assert table.select(columns).row(9) == ("raft", 2000.0, 1, 201.0, 3, None, "1 operations did not succeed")
    types = api.to_pandas(table).dtypes
    assert [str(types[name]) for name in columns] == [
        "category",
        "float64",
        "UInt64",
        "float64",
        "Int64",
        "float64",
        "string",
    ]


def test_a_summary_has_intervals(study: api.Study) -> None:
    (row,) = study.summary().filter(pl.col(RATE) == 400, case="raft", metric="goodput_per_s").iter_rows(named=True)
    # By hand: 41, 42 and 43 have a deviation of 1, and t(2) = 4.303. The limits m solve (m - 42)² = half² m / 42.
    assert (row["mean"], row["runs"]) == (42, 3)
    assert (row["high"] - 42) ** 2 == pytest.approx(4.303**2 / 3 * row["high"] / 42)


def test_the_interval_of_a_share_stays_below_100_percent(tmp_path: Path) -> None:
    study = api.load(*(studies.run(tmp_path / str(good), {}, good, good) for good in (1800, 1990)))
    share = study.mean("within_slo_ratio", 100)
    assert 0 < share.low < share.mean == pytest.approx(94.75)
    assert share.mean < share.high < 100


def test_every_value_of_the_table_selects_its_rows(study: api.Study) -> None:
    table = study.table()
    for column in table:
        for value in column.unique():
            expected = table.filter(column.eq_missing(value))["run"].to_list()
            for wanted in (value, "" if value is None else str(value)):
                assert [one.name for one in study.where({column.name: wanted})] == expected, (column.name, wanted)


@pytest.mark.parametrize(
    ("column", "wanted", "count"),
    [
        (RATE, 400, 9),
        (RATE, "24000/min", 9),
        (RATE, "400ms", 0),
        ("seed", range(1, 3), 18),
        ("seed", [1, 4], 0),
        ("success_ratio", 0.100833, 1),
        ("verdict", "fail", 0),
        ("sed", 1, 0),
    ],
)
def test_other_spellings_of_a_value(study: api.Study, column: str, wanted: object, count: int) -> None:
    with nullcontext() if count else pytest.raises(api.AnalysisError, match=r"found no .*, expected"):
        assert len(study.where({column: wanted})) == count


def test_large_seeds_are_told_apart(tmp_path: Path) -> None:
    study = api.load(*(studies.run(tmp_path / str(n), {}, 2**60 + n) for n in (0, 1)))
    assert len(study.where(seed=2**60 + 1)) == 1
    with pytest.raises(api.AnalysisError):
        study.where(seed=2**60 + 2)


def test_every_column_of_a_sweep_is_in_the_table(tmp_path: Path) -> None:
    sweep = Sweep(tmp_path)
    for seed in (1, 2):
        sweep.add({"delay": "50ms", "seed": str(seed)}, {}, manifest={"seed": seed}, leaderless_ms=10 * seed)
    sweep.write()
    study = api.load(tmp_path)
    assert set(sweep.rows[0]) <= set(study.table().columns)
    assert study.where(delay="50ms").where(delay=0.05).mean("leaderless_ms").mean == 15
    for member in study:
        shutil.rmtree(member.path)
    assert load_table(tmp_path, print).where(seed=2).table()["leaderless_ms"].item() == 20


def test_a_member_can_be_relabelled(study: api.Study) -> None:
    member = replace(study.members[0], labels={"case": "ours"})
    assert (member["case"], member.metrics) == ("ours", study.members[0].metrics)


def test_a_table_by_seed_has_a_row_for_each_run(study: api.Study) -> None:
    assert len(tables.table(view(study, by="seed")).rows) == len(study)


def test_parts_keep_the_class_and_its_attributes(study: api.Study) -> None:
    mine = type("Mine", (api.Study,), {})(study.members, print)
    mine.title = "mine"
    for part in (mine.where(seed=1), mine.split(["seed"])[("2",)]):
        assert (type(part), part.title, len(part), len(mine)) == (type(mine), "mine", 9, 27)


def test_traces_come_with_their_labels_and_weights(study: api.Study) -> None:
    rows = study.where({RATE: "400/s"}, case=["raft", "geo-raft"]).trace("latency", ["latency_ms"])
    assert rows.columns == ["run", "case", RATE, "seed", "latency_ms", "weight"]
    assert (len(rows), rows["weight"].sum()) == (6 * 8, 6 * 22)
    with pytest.raises(api.AnalysisError, match="found no run with case=paxos, expected geo-raft, raft, multi-raft"):
        study.where(case="paxos")


def test_runs_that_broke_a_check_are_named_and_not_averaged(tmp_path: Path) -> None:
    paths = [studies.run(tmp_path / "a", {}), studies.run(tmp_path / "b", {}, 2, good=1, verdict="fail")]
    warnings: list[str] = []
    assert api.load(*paths, warn=warnings.append).summary().filter(metric="goodput_per_s")["mean"].item() == 100
    assert warnings == ["b is left out: its verdict is fail"]


@pytest.mark.parametrize(
    ("texts", "unit", "values"),
    [
        (["1s", "0s", "50ms"], "ms", [1000, 0, 50]),
        (["4KiB", "128B"], "B", [4096, 128]),
        (["0", "0.1%", "0.01"], "%", [0, 0.1, 1]),
        (["3", "5"], "", [3, 5]),
    ],
)
def test_quantities(texts: list[str], unit: str, values: list[float]) -> None:
    found = scale(texts)
    assert (found.unit, list(found.values.values())) == (unit, pytest.approx(values))
    assert scale([*texts, "none"]) is scale([*texts, "1Gbps"]) is None


@pytest.mark.parametrize("text", ["=1+1", "+2 observers", "-5% busy\nsecond line", "@SUM(1)", "'=1", "''+"])
def test_formulas_are_escaped_and_read_back(tmp_path: Path, text: str) -> None:
    assert escaped(text) == f"'{text}"
    assert unescaped(escaped(text)) == text
    path = studies.run(tmp_path / "run", {})
    rows = [("epoch", "at_s", "policy", "action", "target", "reason", "outcome", "refusal")]
    (path / "actions.csv").write_text(csv_text([*rows, (1, 0.5, "'p", None, "-1.5", text, "done", None)]))
    assert Run(path).trace("actions").select("policy", "target", "reason").row(0) == ("'p", "-1.5", text)
    # Nothing was escaped before format 3.
    (path / "manifest.json").write_text('{"format": 2}')
    assert Run(path).trace("actions")["reason"].item() == f"'{text}"


@pytest.mark.parametrize(("length", "width"), [(60, 1), (3600, 10), (48 * 3600, 600), (180 * 86400, 86400)])
def test_long_runs_have_round_bins(length: float, width: float) -> None:
    assert bins.round_width(length, 1, bins.MOST_PRINTED) == width
