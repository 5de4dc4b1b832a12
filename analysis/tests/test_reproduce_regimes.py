"""The maps of E26 to E28: arithmetic by hand, the search against a made-up simulator, and one small real run."""

from pathlib import Path

import numpy as np
import polars as pl
import pytest
import yaml
from benchmark import ERAFT, needs_program
from sweeps import check_figure, judged

from eraft_analysis.cli import main
from eraft_analysis.design.outcome import Outcome
from eraft_analysis.reproduce.controls import controls
from eraft_analysis.reproduce.experiments import e26, e27, e28
from eraft_analysis.reproduce.regimes import answers, closed_form, confirmation, maps, rules
from eraft_analysis.reproduce.regimes.curves import Curve, Point, Pricing, Rivals
from eraft_analysis.reproduce.searches import Source
from eraft_analysis.results.loading import row_member
from eraft_analysis.results.study import Study
from eraft_analysis.traces.cells import table
from eraft_analysis.traces.pooling import share_within

SPEC = Path(__file__).parents[2] / "experiments" / "iwqos19" / "E26.yaml"
#: The reads per second of a machine of the CPU-bound service.
WORTH = 1e6 / 101.022


def fleet(size, writes=0.0):
    machines = 5 + 3 * size
    load = machines / (1 - writes + writes * machines)
    return Point(size, machines, machines, load, 5, 3 * size, 0.5, load)


def groups(size):
    return Point(size, 3 * size, 3 * size, 3 * size, 3 * size, 0, 0.3 * size, 3 * size)


def test_interpolation_is_exact_for_amdahls_law():
    curve = Curve([fleet(size, 0.01) for size in (0, 3, 27)])
    needed = 0.9 * fleet(14, 0.01).load
    assert [curve.serving(needed * factor).size for factor in (0.999, 1.001)] == [14, 15]
    assert curve.serving(fleet(27, 0.01).load) is None


def test_saving_and_goodput_by_hand():
    pair = Rivals(Curve([fleet(0), fleet(243)]), [Curve([groups(2), groups(21)], is_divisible=True)])
    # 128 / 0.9 needs 143 machines: 5 and 138 spot ones, or 144.
    assert pair.saving(128, Pricing(0.1)) == pytest.approx(100 * (1 - 18.8 / 144))
    assert pair.goodput(128, Pricing(0.1)) == pytest.approx(143 / 18)
    assert pair.saving(128, Pricing(0.1, is_whole=True)) == pytest.approx(100 * (1 - 147.3 / 286.4))
    assert pair.saving(128, Pricing(1)) == pytest.approx(100 / 144)
    assert pair.saving(1024, Pricing(0.1)) is None


def test_each_bill_gets_the_design_of_multi_raft_that_is_cheapest_by_it():
    chatty = Curve([groups(2)], is_divisible=True)
    lean = Curve([Point(2, 6, 6, 5, 6, 0, 0.6, 0)], is_divisible=True)
    geo = Curve([fleet(0), fleet(243)])
    for is_whole, best in ((False, chatty), (True, lean)):
        for metric in (Rivals.saving, Rivals.goodput):
            pricing = Pricing(0.1, is_whole)
            assert metric(Rivals(geo, [chatty, lean]), 64, pricing) == metric(Rivals(geo, [best]), 64, pricing)


@pytest.mark.parametrize(
    ("contour", "expected"), [(85, ("few", [8, 4])), (88, ("none", [8, 4])), (99, ("none", [8, 4])), (1, ("many", [2]))]
)
def test_the_confirmed_cells_have_the_most_writes_that_cross_the_contour(contour, expected):
    values = {"none": {2: 80, 4: 86, 8: 90}, "few": {2: 70, 4: 80, 8: 86}, "many": {2: 5}}
    assert confirmation.sides(values, contour) == expected


def test_shares_come_from_the_histograms():
    # These buckets are 134.2 to 142.6 ms, and 268.4 to 285.2 ms.
    windows = pl.DataFrame({"count": [3, 1], "weight": [1, 1], "histogram": ["336x3", "352x1"]})
    assert share_within(windows, np.array([130, 138.412, 200, 300])) == pytest.approx([0, 0.375, 0.75, 1], abs=1e-3)


def source(path=SPEC):
    return Source(str(ERAFT), path, (1, 2, 3, 4, 5), 1, print)


@needs_program
@pytest.mark.parametrize(
    ("case", "system", "size", "load"),
    [
        ("CPU-bound 1", "geo-raft", 27, 84 / (0.99 + 0.84)),
        ("CPU-bound 5", "multi-raft", 8, 24 / 1.2),
        ("NIC-bound 5", "multi-raft", 8, 24 / 1.15),
        # The leader's three copies.
        ("NIC-bound 1", "geo-raft", 81, 100 / 3),
    ],
)
def test_the_closed_form_is_the_manuals(case, system, size, load):
    assert closed_form.estimate(source().question(case), system, size).load == pytest.approx(load)


def ideal(spec, spare):
    """Serves what the closed form allows, or a share of that after a crash."""
    (phase,), group = spec["workload"], spec["group"]
    rate = sum(float(steps[1][1].removesuffix("/s")) for steps in phase["trace"].values())
    writes = phase["mix"].get("update", 0) / sum(phase["mix"].values())
    added = sum((spec.get("fleet", {}).get("observers") or group.get("learners") or {}).values())
    machines = sum(group.get("machines", {}).values()) or 5 * group.get("count", 1) + added
    # The site with one voter limits the load.
    machines = 3 * group["machines"]["eu-central-1"] if "machines" in group else machines - 2 * group.get("count", 1)
    capacity = WORTH * machines / (1 - writes + writes * (5 if "count" in group else machines))
    capacity *= spare if spec["faults"] else 1
    good = 1000 if rate <= capacity else int(900 * capacity / rate)
    return Outcome(operations=[{"site": "a", "operation": "read", "offered": 1000, "ok": 1000, "good": good}])


def searched(tmp_path, spare=1.0):
    spec = yaml.safe_load(SPEC.read_text())
    del spec["sweep"]["service"]["NIC-bound"]
    (tmp_path / "E26.yaml").write_text(yaml.safe_dump(spec))
    task = answers.search(source(tmp_path / "E26.yaml"))
    with pytest.raises(StopIteration) as stop:  # noqa: PT012
        specs = next(task)
        while True:
            specs = task.send([ideal(each, spare) for each in specs])
    rows = [{name: str(record.get(name, "")) for name in answers.COLUMNS} for record in stop.value.value]
    return Study([row_member(tmp_path, row) for row in rows], print)


@needs_program
def test_an_ideal_system_gives_the_map_of_the_closed_form(tmp_path):
    results = searched(tmp_path)
    cells = [line for line in maps.table(results) if line[:2] == ["saving", "instances"] and int(line[4]) >= 32]
    assert sum(bool(line[5]) for line in cells) > 12
    # Lower savings are near the load that no fleet can serve, where the search's 5 % are magnified.
    assert [
        line for line in cells if line[5] and float(line[6]) > 70 and abs(float(line[5]) - float(line[6])) > 2
    ] == []
    for experiment in (e26.EXPERIMENT, e27.EXPERIMENT):
        rows = judged(experiment, results)
        assert {row.verdict for row in rows} == {"reproduced"}
        assert rows[0].finding.is_simpler_enough
        assert all(each.placebo == each.swapped == "not reproduced" for each in controls(rows, results))
    check_figure(e26.EXPERIMENT, results)
    check_figure(e28.EXPERIMENT, results)


@needs_program
@pytest.mark.parametrize("better", rules.BASELINES)
def test_the_curve_over_the_slo_ends_at_the_verdicts_ratio(tmp_path, monkeypatch, better):
    monkeypatch.setattr(e27, "_shares", lambda _: [1.0] * 40)
    results = searched(tmp_path).where(variant="goodput, beyond")
    rows = [{name: row[name] for name in answers.COLUMNS} for row in results]
    rows = [row | {"load": str(2 * float(row["load"]))} if row["family"] == better else row for row in rows]
    results = Study([row_member(tmp_path, row) for row in rows], print)
    ratio = e27.EXPERIMENT.claims[0].judge(results).ours.mean
    assert float(e27.EXPERIMENT.table(results)[-1][-1]) == pytest.approx(ratio, rel=1e-3)


@needs_program
def test_a_cell_that_fails_its_confirmation_grows_and_then_has_no_result(tmp_path):
    def machines(spare):
        return searched(tmp_path, spare).where(variant="goodput, beyond", family="geo-raft").members[0]["machines"]

    assert float(machines(0.84)) / float(machines(1)) == pytest.approx(1.1, abs=0.01)
    verdict = judged(e27.EXPERIMENT, searched(tmp_path, spare=0.5))[0].verdict
    assert verdict.startswith("not comparable: geo-raft misses the SLO")


@needs_program
@pytest.mark.parametrize(("system", "size", "load"), [("geo-raft", 54, 128), ("multi-raft", 12, 25.6)])
def test_a_confirmation_has_sessions_for_the_whole_backlog_of_its_crash(system, size, load):
    planned = Point(size, 3 * size, 3 * size, load, 5, 0, 0, 0)
    (spec,) = next(confirmation.confirm(source().question("CPU-bound 0.1"), system, planned, lambda _: 0, [1]))
    assert spec["clients"]["deadline"] == "2s"
    assert spec["clients"]["sessions"] >= 2 * load * WORTH / 3


@needs_program
def test_a_small_map_is_measured_and_confirmed(tmp_path, monkeypatch):
    spec = yaml.safe_load(SPEC.read_text())
    spec["workload"][0]["keys"]["count"] = 2000
    spec["sweep"] = {"service": {"slow": {"instance_types[0].cpu_per_operation": "2ms"}}, "writes": {"0": {}}}
    spec["workload"][0]["mix"] = {"read": 1}
    (tmp_path / "E26.yaml").write_text(yaml.safe_dump(spec))
    monkeypatch.setattr(rules, "SIZES", {"geo-raft": (0, 2), **dict.fromkeys(rules.BASELINES, (1, 3))})
    monkeypatch.setattr(rules, "LOADS", (8,))
    options = [f"--eraft={ERAFT}", f"--specs={tmp_path}", "--formats=svg"]
    assert main(["reproduce", *options, "--", str(tmp_path), "E26", "E27"]) == 0
    rows = table(tmp_path / "E26" / "answers.csv")
    assert all(0.8 < float(row["load"]) / float(row["usable"]) <= 1.05 for row in rows if row["variant"] == "capacity")
    runs = [row for row in rows if row["variant"] == "saving, beyond" and row["family"] == "geo-raft"]
    assert [row["seed"] for row in runs] == list("12345")
    assert table(tmp_path / "E26" / runs[0]["run"] / "faults.csv")[0]["outcome"] == "injected"
    shares = [float(row["geo-raft"]) for row in table(tmp_path / "E27.csv")]
    assert shares[0] == 0
    assert shares[-1] > 0.99
