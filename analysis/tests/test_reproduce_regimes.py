"""The maps of E26 and E28: arithmetic by hand, the search against a made-up simulator, and one small real run."""

from pathlib import Path

import numpy as np
import polars as pl
import pytest
import yaml
from benchmark import ERAFT, needs_program
from sweeps import check_figure

from eraft_analysis.cli import main
from eraft_analysis.design.outcome import Outcome
from eraft_analysis.reproduce.experiments import e26, e28
from eraft_analysis.reproduce.regimes import answers, closed_form, maps, rules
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


def ideal(spec):
    """Serves what the closed form allows."""
    (phase,), group = spec["workload"], spec["group"]
    rate = sum(float(steps[1][1].removesuffix("/s")) for steps in phase["trace"].values())
    writes = phase["mix"].get("update", 0) / sum(phase["mix"].values())
    added = sum((spec.get("fleet", {}).get("observers") or group.get("learners") or {}).values())
    machines = sum(group.get("machines", {}).values()) or 5 * group.get("count", 1) + added
    # The site with one voter limits the load.
    machines = 3 * group["machines"]["eu-central-1"] if "machines" in group else machines - 2 * group.get("count", 1)
    capacity = WORTH * machines / (1 - writes + writes * (5 if "count" in group else machines))
    good = 1000 if rate <= capacity else int(900 * capacity / rate)
    return Outcome(operations=[{"site": "a", "operation": "read", "offered": 1000, "ok": 1000, "good": good}])


def searched(tmp_path):
    spec = yaml.safe_load(SPEC.read_text())
    del spec["sweep"]["service"]["NIC-bound"]
    (tmp_path / "E26.yaml").write_text(yaml.safe_dump(spec))
    task = answers.search(source(tmp_path / "E26.yaml"))
    with pytest.raises(StopIteration) as stop:  # noqa: PT012
        specs = next(task)
        while True:
            specs = task.send([ideal(each) for each in specs])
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
    check_figure(e26.EXPERIMENT, results)
    check_figure(e28.EXPERIMENT, results)


@needs_program
def test_a_small_map_is_measured_at_the_specs_spot_price(tmp_path, monkeypatch):
    spec = yaml.safe_load(SPEC.read_text())
    spec["workload"][0]["keys"]["count"] = 2000
    spec["sweep"] = {"service": {"slow": {"instance_types[0].cpu_per_operation": "2ms"}}, "writes": {"0": {}}}
    spec["workload"][0]["mix"] = {"read": 1}
    (tmp_path / "E26.yaml").write_text(yaml.safe_dump(spec))
    monkeypatch.setattr(rules, "SIZES", {"geo-raft": (0, 2), **dict.fromkeys(rules.BASELINES, (1, 3))})
    monkeypatch.setattr(rules, "LOADS", (8,))
    options = [f"--eraft={ERAFT}", f"--specs={tmp_path}", "--formats=svg"]
    assert main(["reproduce", *options, "--", str(tmp_path), "E26"]) == 0
    rows = table(tmp_path / "E26" / "answers.csv")
    assert all(0.8 < float(row["load"]) / float(row["usable"]) <= 1.05 for row in rows if row["variant"] == "capacity")
    prices = [line for row in rows if row["run"] for line in table(tmp_path / "E26" / row["run"] / "prices.csv")]
    assert {float(line["price_per_hour_usd"]) for line in prices if line["market"] == "spot"} == {0.0096}
