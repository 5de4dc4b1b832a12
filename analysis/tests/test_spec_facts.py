"""What `eraft validate --json` and a policy's observations say, compared with real runs."""

import csv
import json
import subprocess
from pathlib import Path
from statistics import mean
from typing import Any

import pytest
from benchmark import ERAFT, needs_program

pytestmark = needs_program

SPEC = """
name: facts
duration: 60s
system: geo-raft
sites: [us-east-1, sa-east-1]
zones: {us-east-1: 2}
resources: m5.large
group: {voters: {us-east-1: 2, sa-east-1: 1}, leader: us-east-1}
workload: [{mix: ycsb-a, rate: 20/s, keys: {count: 1000}}]
record: {latency: none, history: false}
policy: {name: external, epoch: 10s, timeout: 60s, command: [sh, -c, "while read -r line; do echo []; done"]}
"""


def eraft(*arguments: object) -> str:
    result = subprocess.run([ERAFT, *map(str, arguments)], capture_output=True, text=True)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def rows(path: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(path.read_text().splitlines()))


@pytest.fixture
def spec(tmp_path: Path) -> Path:
    (tmp_path / "spec.yaml").write_text(SPEC)
    return tmp_path / "spec.yaml"


def observe(spec: Path, *settings: str) -> list[Any]:
    eraft("run", spec, "--out", spec.parent / "run", *(f"--set={setting}" for setting in settings))
    return [json.loads(line) for line in (spec.parent / "run/observations.jsonl").read_text().splitlines()]


def test_the_prices_are_those_of_a_run(spec: Path) -> None:
    settings = ["duration=12h", "sampling=auto", "policy.epoch=1h", "spot.price={model: generated}"]
    settings += ["fleet.observers={us-east-1: 2, sa-east-1: 1}", "spot.revocation={model: none}"]
    options = ["--seed=7", *(f"--set={setting}" for setting in settings)]
    facts, seen = json.loads(eraft("validate", spec, "--json", *options)), observe(spec, "seed=7", *settings)[0]
    assert f"\nspec\n{facts['spec']}" in eraft("validate", spec, *options)
    assert facts["round_trips_ms"] == {site["name"]: site["round_trips_ms"] for site in seen["sites"]}
    assert facts["egress_bytes_per_second"] == {o["instance"]: o["egress_bytes_per_second"] for o in seen["offers"]}

    pool = ("site", "zone", "instance", "market")
    offered = {tuple(offer[key] or "" for key in pool) for offer in seen["offers"]}
    assert {tuple(row[1:5]) for row in facts["prices"]} == offered
    paid = [
        [float(row["at_s"]), *(row[key] for key in pool), float(row["price_per_hour_usd"])]
        for row in rows(spec.parent / "run/prices.csv")
    ]
    assert any(row[0] for row in paid)
    assert sorted(paid) == sorted(row for row in facts["prices"] if row[1:5] in [each[1:5] for each in paid])

    bill = [row for row in rows(spec.parent / "run/cost.csv") if row["kind"] != "instance"]
    assert {row["kind"] for row in bill} == {"disk", "transfer"}
    for row in bill:
        if row["kind"] == "disk":
            expected = 12 * facts["disk_usd_per_hour"][row["site"]]
        else:
            count = row["cross_zone_bytes" if row["site"] == row["detail"] else "bytes"]
            expected = int(count or 0) * facts["transfer_usd_per_byte"][row["site"]][row["detail"]]
        assert float(row["cost_usd"]) == pytest.approx(expected, abs=2e-8)


def test_nothing_has_a_price_without_billing(spec: Path) -> None:
    facts = json.loads(eraft("validate", spec, "--json", "--set=costs=none", "--set=budget.total=1"))
    assert facts["prices"] == []
    assert {*facts["disk_usd_per_hour"].values(), *facts["transfer_usd_per_byte"]["us-east-1"].values()} == {0}
    assert any("budget" in warning for warning in facts["warnings"])


def test_a_sweep_has_no_single_set_of_prices(spec: Path) -> None:
    with pytest.raises(AssertionError, match="--json: found a sweep"):
        eraft("validate", spec, "--json", "--set=sweep.seed=1..2")


def test_booleans_in_any_case_and_no_wake_ups(spec: Path) -> None:
    seen = observe(spec, "policy.wake=none", "policy.params={a: False, b: [TRUE], c: no}")
    assert seen[0]["params"] == {"a": False, "b": [True], "c": "no"}
    assert {each["trigger"] for each in seen} == {"epoch"}


def test_a_member_without_spot_capacity_starts_on_demand(spec: Path) -> None:
    seen = observe(spec, "group.market=spot", "zones=1", "spot.capacity=1", "record={}")[0]
    assert [node["market"] for node in seen["nodes"]] == ["spot", "on-demand", "spot"]
    assert "us-east-1.1 started on demand" in (spec.parent / "run/manifest.json").read_text()
    eraft("check", spec.parent / "run")


@pytest.mark.parametrize("slow", [0, 1])
@pytest.mark.parametrize("reduction", ["sampling=none", "resolution=10ms", "sampling=auto"])
def test_a_slow_disk_shows(spec: Path, slow: int, reduction: str) -> None:
    fault = f"faults=[{{at: 15s, disk: us-east-1.{slow}, problem: slow, slower_by: 300ms}}]"
    seen = observe(spec, fault, reduction, "duration=120s", "workload[0].rate=2000/s")
    assert seen[0]["nodes"][slow]["disk_sync_ms"] < 10
    for each in seen[2:]:
        expected = [300 * (index == slow) for index in range(3)]
        assert [node["disk_sync_ms"] for node in each["nodes"]] == pytest.approx(expected, abs=15)
    # A write waits for the fsync in progress and then for its own.
    writes = mean(sum(site["writes"]["ok_per_second"] for site in each["sites"]) for each in seen[2:])
    assert 0.25 < mean(each["nodes"][slow]["lag_entries"] for each in seen[2:]) / writes < 0.8
