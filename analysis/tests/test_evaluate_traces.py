"""`evaluate --traces`, with made-up traces in the published formats."""

import json
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from benchmark import ERAFT, FAILURES, SUITE_3, needs_program, write_rules

from eraft_analysis.cli import main
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import bound, entrants, recorded
from eraft_analysis.evaluate.recorded.files import read_file
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import Scenario, Suite
from eraft_analysis.program.inputs import InputFile
from eraft_analysis.program.specs import call, describe, loads, resolve, steps_of, value_at, with_keys
from eraft_analysis.traces.cells import table

pytestmark = needs_program

KINDS = ["load", "revocations", "prices"]
SEEDS = range(1, 7)
SPEC = {
    "name": "small",
    "duration": "2h",
    "warmup": "1min",
    "system": "geo-raft",
    "sites": ["us-east-1"],
    "zones": 3,
    "group": {"voters": {"us-east-1": 3}, "heartbeat": "500ms", "election_timeout": ["2s", "4s"]},
    "resources": {"preset": "c5.large", "egress": "1Mbps"},
    "spot": {"boot": "60s", "price": {"model": "constant", "usd_per_hour": 0.04}},
    "costs": {"provider": "gcp", "on_demand": 0.085},
    "sampling": {"epoch": "10min", "window": "300ms"},
    "workload": [{"mix": {"read": 99, "update": 1}, "trace": [["0s", "20/s"]], "value": "1kB", "keys": {"count": 5}}],
    "slo": {"read": "1s", "write": "2s"},
    "record": {"latency": "none", "history": False, "windows": "10min"},
}


def small(settings=None, kinds=KINDS):
    return Suite("7", 0.99, [Scenario("small", resolve(ERAFT, with_keys(SPEC, settings or {})), kinds)], FAILURES)


def family(name):
    return Suite.load(ERAFT, SUITE_3, [name])


def replay(directory, suite=None, seeds=(1,)):
    """The specs of the seeds, and the note on each file and scenario."""
    suite = recorded.with_traces(ERAFT, suite or small(), directory, print, seeds)
    return [suite.scenarios[0].at(seed) for seed in seeds], dict(note.split(": ", 1) for note in suite.notes)


def models(spec, key):
    return [pool[key] for pool in spec["spot"]["pools"] if key in pool]


def windows(spec, key):
    return [steps_of(model["steps"]) for model in models(spec, key)]


def first_values(spec, key):
    return [steps[0][1] for steps in windows(spec, key)]


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def write_table(path, header, rows):
    write(path, f"{header}\n" + "".join(f"{at},{value}\n" for at, value in rows))


def write_sky(path, counts, gap=60):
    write(path, json.dumps({"metadata": {"gap_seconds": gap}, "data": [int(count) for count in counts]}))


def date(hour):
    return (datetime(2026, 3, 1, tzinfo=UTC) + timedelta(hours=hour)).isoformat()


def record(hour, usd, zone="us-east-1a", instance="c5.large", product="Linux/UNIX"):
    pool = {"AvailabilityZone": zone, "InstanceType": instance, "ProductDescription": product}
    return pool | {"SpotPrice": f"{usd:.6f}", "Timestamp": date(hour)}


def write_history(path, records):
    write(path, json.dumps({"SpotPriceHistory": records[::-1]}))


@pytest.mark.parametrize("is_imported", [False, True])
def test_zones_stay_aligned_despite_a_late_start_and_an_early_end(tmp_path, is_imported):
    for zone, late, minutes in (("a", 0, 900), ("b", 0, 433), ("c", 40, 900)):
        path = tmp_path / f"us-east-1{zone}_v100_1.json"
        write_sky(path, (minute >= late and minute % 60 < 50 for minute in range(minutes)))
        if is_imported:
            call(ERAFT, "import", str(path), f"--out={path.with_suffix('.csv')}")
    specs, notes = replay(tmp_path, seeds=SEEDS)
    drops = [{tuple(at for at, up in steps if at and not up) for steps in windows(s, "revocation")} for s in specs]
    assert [len(times) for times in drops] == [1] * len(SEEDS)
    assert len(set.union(*drops)) == len(SEEDS)
    note = "revocations, 7.2 h common to 3 aligned pools, as availability; replayed in small"
    assert list(notes.values()).count(note) == 3


def test_tables_with_timestamps_are_aligned_by_date(tmp_path):
    for first in (0, 5):
        write_table(tmp_path / f"{first}.csv", "timestamp,count", ((date(h), h + 1) for h in range(first, 30)))
    (spec,), notes = replay(tmp_path)
    assert len(set(first_values(spec, "revocation"))) == 1
    assert "24.0 h from 2026-03-01 common to 2 aligned pools" in notes["0.csv"]


@pytest.mark.parametrize(("folder", "gap"), [("june", 60), ("may", 34)])
def test_a_run_never_mixes_recordings(tmp_path, folder, gap):
    for index, zone in enumerate("abc"):
        write_sky(tmp_path / "preemption" / "may" / f"us-east-1{zone}_k80.json", [2 + index] * 600)
        write_sky(tmp_path / "preemption" / folder / f"us-east-1{zone}_v100.json", [5 + index] * 600, gap)
    specs, _ = replay(tmp_path, seeds=SEEDS)
    assert {tuple(first_values(spec, "revocation")) for spec in specs} == {(2, 3, 4), (5, 6, 7)}
    assert list(replay(tmp_path)[1].values()).count("not used: these seeds drew other revocations") == 3


@pytest.mark.parametrize(
    ("folder", "counts", "replays", "replayed"),
    [
        ("availability", [1, 0], "availability", {0, 1}),
        ("availability", [16, 3], "capacity", {3, 1_000_000}),
        ("preemption", [4, 3], "share", {3, 4}),
    ],
)
def test_the_meaning_of_counts(tmp_path, folder, counts, replays, replayed):
    leaf = tmp_path / folder / "n-node" / "aws-01-01-2023"
    write_sky(leaf / "us-west-2a_v100_1.json", counts * 300)
    (spec,), _ = replay(leaf)
    assert {model["replays"] for model in models(spec, "revocation")} == {replays}
    assert {count for _, count in windows(spec, "revocation")[0]} == replayed


def test_each_site_takes_a_recorded_region_and_shocks_stay(tmp_path):
    for index in range(6):
        write_sky(tmp_path / f"us-west-{1 + index // 3}{'abc'[index % 3]}.json", [2 + index] * 600)
    suite = family("correlated-revocations")
    (spec,), notes = replay(tmp_path, suite)
    counts = first_values(spec, "revocation")
    assert sorted([sorted(counts[:3]), sorted(counts[3:6])]) == [[2, 3, 4], [5, 6, 7]]
    assert [pool["site"] for pool in spec["spot"]["pools"][-9::3]] == spec["sites"]
    assert spec["spot"]["shocks"] == suite.scenarios[0].at(1)["spot"]["shocks"] != "none"
    assert "several pools share a series" in notes["correlated-revocations"]


def test_short_counts_repeat_and_the_bound_sees_their_droughts(tmp_path):
    write_sky(tmp_path / "zone.json", [1] * 20 + [0] * 10)
    (spec,), notes = replay(tmp_path, small({"spot.notice": "none"}))
    slots = bound.problem(describe(ERAFT, spec), 0.99).slots
    assert sum(slot.hours for slot in slots if slot.spot_price == [None]) == pytest.approx(2 / 3)
    assert "counts repeat" in notes["small"]


def test_a_scenario_keeps_its_own_pools(tmp_path):
    write_sky(tmp_path / "zone.json", [1] * 600)
    (spec,), _ = replay(tmp_path, small({"spot.pools": [{"zone": "us-east-1b", "revocation": {"model": "none"}}]}))
    assert [pool["zone"][-1] for pool in spec["spot"]["pools"] if "steps" in pool["revocation"]] == ["a", "c"]


@pytest.mark.parametrize("is_imported", [False, True])
def test_each_pool_gets_its_own_prices_from_the_pages_of_a_history(tmp_path, is_imported):
    records = [
        record(hour, usd + index / 100 + hour / 1e5, f"us-east-1{zone}", instance, product)
        for hour in range(48)
        for index, zone in enumerate("abcd")
        for instance in ("c5.large", "p3.2xlarge")
        for product in ("Windows", "Linux/UNIX")
        for usd in [0.02 if (instance, product) == ("c5.large", "Linux/UNIX") else 0.9]
        if hour >= 3 * index
    ]
    write_history(tmp_path / "1.json", records[301:])
    write_history(tmp_path / "2.json", records[:301])
    if is_imported:
        call(ERAFT, "import", *map(str, tmp_path.iterdir()), f"--out={tmp_path / 'all.csv'}")
    (spec,), notes = replay(tmp_path)
    a, b, c = first_values(spec, "price")
    assert 0.02 < a < 0.0205
    assert (b, c) == pytest.approx((a + 0.01, a + 0.02))
    note = notes["all.csv" if is_imported else "2.json"]
    assert note.startswith("prices of c5.large, 38.0 h from 2026-03-01 common to 4 aligned pools")
    assert "(Windows)" in note
    assert "(p3.2xlarge)" in note


def test_an_imported_price_holds_until_the_end_of_its_period(tmp_path):
    write_history(tmp_path / "raw.json", [record(hour, 0.03) for hour in (0, 24)])
    call(ERAFT, "import", str(tmp_path / "raw.json"), "--zone=us-east-1a", f"--out={tmp_path / 'one.csv'}")
    (spec,), notes = replay(tmp_path)
    assert first_values(spec, "price") == [0.03] * 3
    assert notes["raw.json"] == "not used: one.csv was imported from it"


@pytest.mark.parametrize("pool", [{"instance": "p3.2xlarge"}, {"zone": "sa-east-1a"}, None])
def test_prices_of_another_market_are_scaled(tmp_path, pool):
    prices = list(enumerate([0.5, 1.5] * 12 + [0.5]))
    if pool:
        write_history(tmp_path / "prices.json", [record(hour, usd, **pool) for hour, usd in prices])
    else:
        write_table(tmp_path / "prices.csv", "at_s,usd_per_hour", ((3600 * hour, usd) for hour, usd in prices))
    (spec,), notes = replay(tmp_path)
    assert {usd for steps in windows(spec, "price") for _, usd in steps} == {0.02, 0.06}
    assert "scaled" in notes["small"]


@pytest.mark.parametrize("zone", ["us-east-1a", "us-east-1b"])
def test_prices_of_different_months_are_neither_mixed_nor_bridged(tmp_path, zone):
    write_history(tmp_path / "march.json", [record(hour, 0.02) for hour in (0, 24)])
    write_history(tmp_path / "june.json", [record(hour, 0.05, zone) for hour in (2400, 2424)])
    specs, _ = replay(tmp_path, seeds=SEEDS)
    assert {tuple(first_values(spec, "price")) for spec in specs} == {(0.02,) * 3, (0.05,) * 3}


def test_a_day_of_load_and_a_window_of_90_days_of_prices_reach_the_runs(tmp_path):
    load = [(at, 1 + at % 4 / 1024) for at in range(86_400)]
    prices = [(300 * step, (10_000 + step) / 1e6) for step in range(90 * 288)]
    write_table(tmp_path / "traces" / "prices.csv", "at_s,usd_per_hour", prices)
    workload = [SPEC["workload"][0] | {"trace": InputFile.of("load", load)}]
    (spec,), _ = replay(tmp_path / "traces", small({"zones": 18, "workload": workload}))
    assert loads(spec)["us-east-1"] == load
    first = [usd for _, usd in prices].index(first_values(spec, "price")[0])
    expected = [usd for _, usd in prices[first : first + 25]]
    assert [[usd for _, usd in steps] for steps in windows(spec, "price")] == [expected] * 18

    runner = Runner(ERAFT, tmp_path / "out", tmp_path / "cache", jobs=1)
    runner.run("long", {"small": spec | {"duration": "10min"}}, [entrants.Entrant("idle", {})], [1])
    (task,) = (tmp_path / "out" / "long" / "tasks").glob("*.yaml")
    stored = resolve(ERAFT, task)
    assert (stored["workload"], stored["spot"]) == (spec["workload"], spec["spot"])


def test_a_load_is_averaged_scaled_and_ramped(tmp_path):
    write_table(tmp_path / "load.csv", "time_s,rate_per_s", ((3600 * hour, 100 * (hour + 1)) for hour in range(3)))
    workload = [SPEC["workload"][0] | {"trace": [["0s", "10/s"], ["1h", "170/s"]]}]
    (spec,), _ = replay(tmp_path, small({"workload": workload}))
    rates = dict(loads(spec)["us-east-1"])
    # The last step averages 10 minutes at 200/s and 50 at 300/s, so the scale is 0.6.
    assert (rates[0], rates[600], rates[3600], rates[6600]) == (10, 10 + (70 - 10) * 9 / 40, 120, 170)


def test_a_family_keeps_its_warm_up_and_seeds_see_different_loads(tmp_path):
    write_table(tmp_path / "requests.csv", "value,timestamp", ((100 + h, date(h)) for h in range(200)))
    suite, shapes = family("diurnal"), set()
    for spec in replay(tmp_path, suite, (1, 2))[0]:
        for site, own in loads(suite.scenarios[0].at(spec["seed"])).items():
            steps = loads(spec)[site]
            assert all(value_at(steps, at) == value_at(own, at) for at in range(0, 601, 60))
            assert 20 < len(steps) <= 40
            assert steps[-1][1] == max(rate for _, rate in own)
            shapes.add(round(steps[-10][1] / steps[-1][1], 5))
    assert len(shapes) == 6


def test_every_file_is_accounted_for(tmp_path):
    write(tmp_path / "counts.csv", "hours,count\n0,0\n0.5,8\n1.0,2\n1.5,8\n2.5,8\n,\n")
    for name in ("README.md", ".git/HEAD", "out/.lock", "out/scenarios/inputs/load.csv"):
        write(tmp_path / name, "text")
    write_sky(tmp_path / "dry.json", [0] * 9)
    write_table(tmp_path / "load.csv", "time_s,rate_per_s", [(0, 1), (3600, 2)])
    write_table(tmp_path / "prices.csv", "at_s,usd_per_hour", [(0, 1), (3600, 2)])
    write_history(tmp_path / "windows.json", [record(0, 0.1, product="Windows")])
    (tmp_path / "loop").symlink_to(tmp_path)
    told = []
    suite = recorded.with_traces(ERAFT, replace(small(kinds=KINDS[:2]), notes=["Policy"]), tmp_path, told.append)
    assert suite.notes == ["Policy", *told]
    assert told == [
        "README.md: not used: it is not a data file",
        "counts.csv: revocations, 2.0 h, as share",
        "dry.json: not used: expected rows of at least two times, and a value above 0",
        "load.csv: not used: found 2.0 h of load, expected at least 3.0 h",
        "loop: not used: it was already read under another name",
        "out: not used: it is the output of an evaluation",
        "prices.csv: not used: none of the scenarios takes recorded prices",
        "windows.json: not used: found prices of Windows, expected Linux/UNIX",
        "small: recorded revocations; a load must last 3.0 h; several pools share a series of revocations",
    ]
    file = read_file(tmp_path / "counts.csv", "counts.csv")
    (series,) = file.series
    assert series.steps == [(0, 0), (1800, 8), (3600, 2), (5400, 8), (9000, 8)]
    assert (series.kind, file.remarks) == ("revocations", [])
    with pytest.raises(AnalysisError, match="for these scenarios"):
        replay(tmp_path, small(kinds=["load"]))


def test_the_unit_of_counts_without_a_header_is_not_guessed(tmp_path):
    write(tmp_path / "counts.csv", "0,8\n300,2\n600,8\n")
    with pytest.raises(AnalysisError, match="expected a conversion by eraft import"):
        read_file(tmp_path / "counts.csv", "counts.csv")


def test_an_evaluation_with_spot_voters_that_start_in_a_drought(tmp_path):
    write(tmp_path / "suite/small.yaml", json.dumps(with_keys(SPEC, {"duration": "20min", "group.market": "spot"})))
    write_rules(tmp_path / "suite", 'version = 7\nscenarios.small = ["revocations"]')
    policy = {"baseline": True, "settings": {"policy.name": "target-tracking"}}
    write(tmp_path / "suite/baselines.json", json.dumps({"target-tracking": policy}))
    for zone, counts in (("a", [0] * 20), ("b", [1] * 10 + [0] * 10), ("c", [1] * 20)):
        write_sky(tmp_path / f"traces/us-east-1{zone}.json", counts)
    places = [f"--{name}={tmp_path / name}" for name in ("suite", "traces", "out", "cache")]
    assert main(["evaluate", f"--eraft={ERAFT}", *places, "--jobs=1", "--quick", "--seeds=1"]) == 0
    out = tmp_path / "out"
    assert "with traces" in table(out / "scoreboard.csv")[0]["suite"]
    assert {row["cause"] for path in out.glob("baselines/*/revocations.csv") for row in table(path)} == {"trace"}
    assert "us-east-1a.json: revocations" in (out / "report.html").read_text()
