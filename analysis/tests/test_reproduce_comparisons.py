"""The published claims, the ablation and the map on made-up sweeps whose results are worked out by hand."""

from __future__ import annotations

from collections.abc import Callable
from itertools import product
from pathlib import Path
from typing import Any

import pytest
import yaml
from pictures import legend_entries
from sweeps import SEEDS, Sweep, check_figure, judged

from eraft_analysis.design.design import FAMILIES
from eraft_analysis.design.question import value_of
from eraft_analysis.plots import theme
from eraft_analysis.reproduce import published
from eraft_analysis.reproduce.comparison import Comparison
from eraft_analysis.reproduce.controls import controls
from eraft_analysis.reproduce.experiment import OURS
from eraft_analysis.reproduce.experiments import EXPERIMENTS, e09, e13, e25
from eraft_analysis.reproduce.goodput import affordable
from eraft_analysis.reproduce.report import COLUMNS, as_text, cells
from eraft_analysis.reproduce.searches import ANY_VOTERS, EQUAL, LEADER_READS, STALE_READS
from eraft_analysis.reproduce.verdicts import kind
from eraft_analysis.results.loading import row_member
from eraft_analysis.results.study import Study

BY_ID = {experiment.id: experiment for experiment in EXPERIMENTS}
SPECS = Path(__file__).parents[2] / "experiments" / "iwqos19"


def spec(name: str) -> Any:
    return yaml.safe_load((SPECS / f"{name}.yaml").read_text())


def axis(name: str, key: str) -> list[str]:
    """The cases of the real spec, so that rules and specs cannot drift apart."""
    return [str(case) for case in spec(name)["sweep"][key]]


def answered(path: Path, column: str, value: Callable[..., float | None], cases=("reference", "other")) -> Study:
    variants = [each.name for each in (EQUAL, ANY_VOTERS, STALE_READS, LEADER_READS, *e09.ABLATIONS)] + [
        "follower relays"
    ]
    rows = []
    for case, variant, family, seed in product(cases, variants, FAMILIES, SEEDS):
        cells = {"case": case, "variant": variant, "family": family, "seed": seed, "verdict": "pass", "remarks": ""}
        rows.append(row_member(path, cells | {"run": "", column: str(value(case, variant, family) or "")}))
    return Study(rows, print)


def costing(path: Path, **costs: float | None) -> Study:
    def cost(case, variant, family):
        return (
            (0.5 if case == "other" or variant == "no secretaries" else 0.155)
            if family == "geo-raft"
            else costs.get(family, 1)
        )

    return answered(path, "usd_per_day", cost)


def serving(path: Path) -> Study:
    return answered(path, "goodput_per_s", lambda case, variant, family: 2250 if family == "geo-raft" else 250)


def growing(path: Path) -> Study:
    sweep = Sweep(path)
    for design in axis("E10", "design"):
        step = 5 if design.startswith("multi") else 2 if design == "learners" else 1
        for seed in SEEDS:
            epochs = [{"voters": 5, "observers": step * (epoch // 2)} for epoch in range(6)]
            sweep.add({"design": design, "seed": seed}, {}, {"epochs": epochs})
    return sweep.write()


#: The manifest of a run with a warm-up and an SLO.
JUDGED = {"duration_s": 80, "warmup_s": 5, "slo": {"read": "400ms", "write": "400ms"}}


def one_site_growing(path: Path, good: int = 100) -> Study:
    sweep = Sweep(path)
    for case, design, seed in product(axis("E29", "case"), axis("E29", "design"), SEEDS):
        price, served = (0.155, good) if design == "geo-raft" else (1, 100)
        epochs = [
            {"start_s": 20 * epoch, "end_s": 20 * (epoch + 1), "voters": 5, "offered": 100, "good": served}
            | {"cost_usd": price if 0 < epoch < 3 else 9}
            for epoch in range(4)
        ]
        sweep.add({"case": case, "design": design, "seed": seed}, {}, {"epochs": epochs}, JUDGED, cost_usd=price)
    return sweep.write()


def scaling(
    path: Path, most: int = 250, least_busy: float = 1, raft: int = 5, slo: str = "400ms", clusters=None
) -> Study:
    sweep = Sweep(path)
    systems = ("learners", "relays", "raft-paper", "geo-raft", "geo-raft-paper")
    for cluster in clusters or [f"{system}-{size}" for system in systems for size in (5, 23, 125, 250, 500)]:
        nodes = int(cluster.rpartition("-")[2])
        is_fast = nodes <= (most if cluster.startswith("geo") else raft)
        traffic = [{"node": f"s{n}", "role": "secretary", "nic_busy_ratio": x} for n, x in enumerate((1, least_busy))]
        cells = {"operations": 9, "read_p95_ms": 100 if is_fast else 900, "write_p95_ms": 100, "within_slo_ratio": 1}
        for seed in SEEDS:
            sweep.add(
                {"cluster": cluster, "seed": seed},
                {"slo": {"read": slo}},
                {"traffic": traffic},
                leader_egress_bytes_per_s=9,
                **cells,
            )
    return sweep.write()


def fifty_days(path: Path) -> Study:
    sweep = Sweep(path)
    for design in axis("E7", "design"):
        read, write = {"raft": (560, 320), "mult": (190, 180), "geo-": (100, 100)}[design[:4]]
        medians = {"read_p50_ms": read, "write_p50_ms": write}
        for seed in SEEDS:
            epochs = [{"start_s": 86400 * day, **medians} for day in range(3)]
            sweep.add({"design": design, "seed": seed}, {}, {"epochs": epochs}, JUDGED, **medians)
    return sweep.write()


def as_published(name: str, figure: str) -> Callable[[Path], Study]:
    """The published curves of E1 to E6 as runs."""

    def make(path: Path) -> Study:
        sweep, cases = Sweep(path), spec(name)["sweep"]
        if "cluster" in cases:
            grid = [({"cluster": case}, case, int(case.rpartition("-")[2])) for case in cases["cluster"]]
        else:
            grid = [({"system": s, "clients": str(x)}, s, x) for s in cases["system"] for x in cases["clients"]]
        for axes, system, x in grid:
            value = published.curves(figure)[published.BW_RAFT if system.startswith("geo") else published.RAFT].values[
                x
            ]
            elections = [{"rounds": 1, "trigger": "crash", "started_s": 1, "won_s": 1 + value / 1e6}]
            for seed in SEEDS:
                cells = {"ok": value, "read_p50_ms": value, "write_p50_ms": value}
                sweep.add({**axes, "seed": seed}, {}, {"elections": elections}, **cells)
        return sweep.write()

    return make


def mixing(path: Path) -> Study:
    sweep = Sweep(path)
    for design in axis("E14", "design"):
        for mix in axis("E14", "mix"):
            for seed in SEEDS:
                sweep.add({"design": design, "mix": mix, "seed": seed}, {}, ok=120 if "geo" in design else 100)
    return sweep.write()


CASES: dict[str, tuple[Callable[[Path], Study], float]] = {
    "E1": (as_published("E1", "electTime"), 31164 / 32488),
    "E2": (as_published("E2", "consensusTime"), 29664 / 23178),
    "E3": (as_published("E3", "delay-read"), 5036 / 3778),
    "E4": (as_published("E3", "delay-write"), 5036 / 4128),
    "E5": (as_published("E5", "throughput-read"), 1.26),
    "E6": (as_published("E6", "throughput-write"), 10000 / 7100),
    "E7": (fifty_days, 5.6),
    "E8": (fifty_days, 3.2),
    "E9": (costing, 84.5),
    "E10": (growing, 5),
    "E11": (serving, 9),
    "E13": (scaling, 50),
    "E14": (mixing, 1.2),
    "E29": (one_site_growing, 84.5),
}


@pytest.mark.parametrize("name", ["E7", "E8", "E29"])
def test_latencies_over_time_have_the_slo_and_the_warm_up(name: str, tmp_path: Path) -> None:
    with theme.applied():
        assert {"SLO", "warm-up"} <= set(legend_entries(BY_ID[name].draw(CASES[name][0](tmp_path))))


@pytest.mark.parametrize("name", CASES)
def test_published_results_pass_and_the_placebo_does_not(name: str, tmp_path: Path) -> None:
    make, first = CASES[name]
    results = make(tmp_path)
    rows = judged(BY_ID[name], results)
    assert {row.verdict for row in rows} == {"reproduced"}
    assert rows[0].finding is not None
    assert rows[0].finding.ours.mean == pytest.approx(first)
    found = controls(rows, results)
    assert found or name == "E1"
    assert all(each.placebo == each.swapped == "not reproduced" for each in found)
    check_figure(BY_ID[name], results)


def test_every_published_claim_of_a_difference_has_a_placebo() -> None:
    claims = [(each.id, claim) for each in EXPERIMENTS for claim in each.claims if claim.source != OURS]
    # The same election time, two exponents, and six months.
    assert [name for name, claim in claims if not isinstance(claim.judge, Comparison)] == ["E1", "E1", "E2", "E12"]


def test_the_ablation_credits_only_the_ingredient_that_saves(tmp_path: Path) -> None:
    results = costing(tmp_path)
    passed = [row.claim.text for row in judged(BY_ID["E24"], results) if row.verdict == "reproduced"]
    assert passed == ["saving over geo-raft with no secretaries, %"]
    check_figure(BY_ID["E24"], results)


def test_variants_that_were_not_searched_have_no_verdict_and_no_bar(tmp_path: Path) -> None:
    results = costing(tmp_path).where(variant=EQUAL.name)
    rows = judged(BY_ID["E24"], results)
    assert {row.verdict for row in rows} == {"not comparable: not run"}
    assert controls(rows, results) == []
    assert judged(BY_ID["E9"], results)[0].verdict == "reproduced"
    assert [line[1] for line in BY_ID["E9"].table(results) if line[0] == "USD per day"] == list(FAMILIES)


def test_the_number_and_the_mechanism_are_two_columns(tmp_path: Path) -> None:
    def columns(**costs):
        line = dict(zip(COLUMNS, cells(judged(BY_ID["E9"], costing(tmp_path, **costs))[0]), strict=True))
        return line["verdict"], line["simpler_design"], line["simpler_result"]

    assert columns(learners=0.17) == ("reproduced", "yes", "83")
    assert columns(learners=0.6) == ("reproduced", "no", "40")
    assert columns(raft=None, learners=None, relays=None) == ("reproduced", "no", "")


def test_sizes_are_added_until_each_limit_is_known_to_a_tenth(tmp_path: Path) -> None:
    axes, rounds = {"cluster": spec("E13")["sweep"]["cluster"]}, 0
    while more := e13.more_sizes(scaling(tmp_path / str(rounds), most=700, raft=400, clusters=axes["cluster"]), axes):
        axes["cluster"] |= more["cluster"]
        rounds += 1
    for system, limit in (("geo-raft", 700), ("relays", 400)):
        cases = {
            int(size): keys
            for name, keys in axes["cluster"].items()
            if (size := name.removeprefix(f"{system}-")).isdigit()
        }
        assert min(size for size in cases if size > limit) <= 1.1 * max(size for size in cases if size <= limit)
        for size, keys in cases.items():
            assert size == 5 + sum(sum(counts.values()) for counts in keys.values() if isinstance(counts, dict))
    assert rounds <= 6


def test_an_autoscaler_that_misses_the_slo_has_no_saving(tmp_path: Path) -> None:
    verdict = judged(BY_ID["E29"], one_site_growing(tmp_path, good=80))[0].verdict
    assert verdict == "not comparable: at the end, geo-raft serves only 80 % within the SLO"


def test_the_reference_is_the_first_case_even_if_cases_are_numbers(tmp_path: Path) -> None:
    results = answered(tmp_path, "usd_per_day", lambda case, *_: float(case), cases=("9", "3"))
    assert set(e09.cost(EQUAL, FAMILIES)(results).values()) == {9}


def test_a_headline_has_its_range(tmp_path: Path) -> None:
    assert judged(BY_ID["E9"], costing(tmp_path))[0].remarks.endswith("range: 50 (other) to 84.5 (reference)")


@pytest.mark.parametrize(("budget", "expected"), [(0.5, 0), (1.5, 500), (3, 2000), (9, 2000)])
def test_goodput_is_limited_by_the_rate_served_and_by_the_budget(budget: float, expected: float) -> None:
    bill = {"voters": 0.9, "disks": 0.1, "transfer between sites": 1.5, "transfer between zones": 0.5}
    assert affordable(2000, bill, budget) == pytest.approx(expected)


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"most": 125}, "not reproduced"),
        ({"most": 125, "least_busy": 0}, "not comparable"),
        ({"most": 500, "raft": 23}, "not comparable"),
        # The spec's own SLO, which no size meets.
        ({"slo": "20ms"}, "not comparable"),
    ],
)
def test_a_lower_bound_on_the_nodes_refutes_nothing(changes: dict[str, int], expected: str, tmp_path: Path) -> None:
    assert {kind(row.verdict) for row in judged(BY_ID["E13"], scaling(tmp_path, **changes))} == {expected}


@pytest.mark.parametrize(("most", "is_bound"), [(250, False), (500, True)])
def test_a_limit_that_was_not_reached_is_called_a_lower_bound(tmp_path, most, is_bound):
    row = judged(BY_ID["E13"], scaling(tmp_path, most=most))[0]
    assert row.verdict == "reproduced"
    assert ("lower bound" in row.remarks) == ("lower bound" in as_text([row])) == is_bound


def test_the_map_names_the_simplest_of_the_cheapest_that_meet_the_slo(tmp_path: Path) -> None:
    cells = {
        "writes-5-1KiB": {"relays": 1, "geo-raft": 0.995, "multi-raft": 2},
        "writes-50-1KiB": {},
        "replicas-3-3Mbps": {"raft": 1, "geo-raft": 0.9},
        "leases-5-10ms": {"geo-raft": 1},
    }
    results = answered(tmp_path, "usd_per_day", lambda cell, _, family: cells[cell].get(family), cells)
    assert [e25.winner(e25.costs(results, cell)) for cell in cells] == ["relays", None, "geo-raft", "geo-raft"]
    assert e25.winner({"geo-raft": 0.995, "relays": 1}) == "relays"
    check_figure(BY_ID["E25"], results)


@pytest.mark.parametrize("name", ["E7", "E10", "E11", "E14", "E25"])
def test_the_specs_share_the_reference_set_up(name: str) -> None:
    ours, base = spec(name), spec("E13")
    keys = ["sites", "links", "group.voters", "resources", "costs", "clients.deadline", "slo", "spot.price"]
    for key in keys + ([] if BY_ID[name].search else ["group", "clients", "spot.revocation"]):
        assert value_of(ours, key) == value_of(base, key)
    assert all(ours["workload"][0][key] == base["workload"][0][key] for key in ("mix", "value"))


def test_the_day_has_the_same_sites_voters_slo_and_spot_discount() -> None:
    day, base = spec("E9"), spec("E13")
    assert all(value_of(day, key) == value_of(base, key) for key in ("sites", "group.voters", "slo"))
    assert [value_of(each, "spot.price.usd_per_hour") for each in (day, base)] == pytest.approx(
        [0.096 / 10, 0.0104 / 10]
    )
