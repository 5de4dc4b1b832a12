"""The verdict on cost and goodput: its specs, the search for a design's load, and a small real run."""

import json
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from benchmark import ERAFT, needs_program
from sweeps import check_figure

from eraft_analysis.cli import main
from eraft_analysis.design.outcome import Outcome
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.specs import describe
from eraft_analysis.reproduce.experiments import e27, e30
from eraft_analysis.reproduce.headline import fairness, loads
from eraft_analysis.reproduce.headline.designs import Design, caveats, designs
from eraft_analysis.reproduce.runner import Runner
from eraft_analysis.reproduce.searches import Source
from eraft_analysis.results.study import load_table
from eraft_analysis.traces.cells import table

SPECS = Path(__file__).parents[2] / "experiments" / "iwqos19"
HEADLINE, OTHERS = (yaml.safe_load((SPECS / f"{name}.yaml").read_text()) for name in ("headline", "E31"))
GEO_RAFT = {"system": "geo-raft", "fleet": {"instance": "small", "observers": {"us-east-1": 2}}}
MULTI_RAFT = {"system": "multi-raft", "group.count": 2}
NO_WRITES = {"workload[0].mix": {"read": 1}}


def test_the_headline_has_the_test_and_some_designs_of_the_search():
    def rules(spec):
        return {key: value for key, value in spec.items() if key not in ("name", "sweep", "instance_types")}

    assert rules(HEADLINE) == rules(OTHERS)
    assert all(each in OTHERS["instance_types"] for each in HEADLINE["instance_types"])
    assert HEADLINE["sweep"]["design"].items() <= OTHERS["sweep"]["design"].items()


def small_spec():
    """Five voters at 0.1 USD/h, and two observers at 0.03."""
    return {
        "name": "headline",
        "duration": "14s",
        "warmup": "4s",
        "sites": ["us-east-1"],
        "instance_types": [
            {"name": "small", "preset": "m5.large", "on_demand": 0.1, "spot": 0.03},
            {"name": "slow", "preset": "m5.large", "on_demand": 0.001, "disk_sync": "450ms"},
        ],
        "resources": "small",
        "group": {"voters": {"us-east-1": 5}},
        "spot": {"start_up": "0s", "boot": "0s"},
        "costs": {"billing": "prorated"},
        "slo": {"read": "400ms", "write": "400ms"},
        "record": {"latency": "none", "history": False},
        "workload": [{"mix": {"read": 9, "update": 1}, "rate": "400/s", "keys": {"count": 100}}],
        "sweep": {
            "design": {
                "large/geo-raft": GEO_RAFT,
                "large/geo-raft, half the load": GEO_RAFT | {"workload[0].rate": "200/s"},
                "large/geo-raft, too slow": GEO_RAFT | {"resources": "slow"},
                "large/geo-raft, lax": GEO_RAFT | {"workload[0].rate": "800/s", "slo.write": "2s"},
                "large/geo-raft, default fleet": GEO_RAFT | {"fleet": {"observers": {"us-east-1": 2}}},
                "large/multi-raft": MULTI_RAFT,
                "large, no writes/geo-raft": GEO_RAFT | NO_WRITES,
                "large, no writes/multi-raft": MULTI_RAFT | NO_WRITES | {"workload[0].rate": "200/s"},
                "small/geo-raft": GEO_RAFT | {"resources": "slow"},
                "small/multi-raft": MULTI_RAFT,
            },
            "seed": "1..5",
        },
    }


@pytest.fixture(scope="module")
def reproduced(tmp_path_factory):
    out = tmp_path_factory.mktemp("headline")
    (out / "headline.yaml").write_text(json.dumps(small_spec()))
    assert main(["reproduce", f"--eraft={ERAFT}", f"--specs={out}", "--formats=svg", "--headline", "--", str(out)]) == 0
    return out


def cell(reproduced, row, column):
    value, _, verdict = table(reproduced / "headline.csv")[row][column].partition(": ")
    return float(value.split()[0]), verdict


@needs_program
@pytest.mark.parametrize(("prices", "usd"), [("paper's", 0.52), ("catalog", 0.56)])
def test_the_verdict_compares_the_best_designs_that_pass_by_hand(reproduced, prices, usd):
    column = f"large fleet, {prices} prices"
    assert cell(reproduced, 0, column) == (pytest.approx(100 * (1 - usd), abs=1.5), "not reproduced")
    assert cell(reproduced, 2, column) == (pytest.approx(2 / usd, rel=0.04), "not reproduced")


@needs_program
def test_a_system_without_a_design_that_passes_has_no_number(reproduced):
    saving, _, goodput, _ = (row["small fleet, paper's prices"] for row in table(reproduced / "headline.csv"))
    assert (saving, goodput) == ("small/geo-raft does not pass", "no design of geo-raft")
    slow = [row for row in table(reproduced / "E30.csv") if row["design"].endswith("too slow")]
    assert [(row["saving_percent"], "updates from us-east-1" in row["miss"]) for row in slow] == [("", True)] * 2


@needs_program
def test_designs_that_change_the_test_or_miss_the_slo_are_named(reproduced):
    found = list(caveats(designs(load_table(reproduced / "headline", print))))
    why = dict(each.split(" is left out: ") for each in found)
    unfair = ["large/geo-raft, lax", "large/geo-raft, default fleet"]
    assert list(why) == ["large/geo-raft, too slow", *unfair, "small/geo-raft"]
    assert why["large/geo-raft, too slow"].startswith("only ")
    assert why[unfair[0]].endswith("differs from others in slo")
    assert why[unfair[1]].startswith("found instances of c5.large in fleet.instance")
    saving = next(row for row in table(reproduced / "verdicts.csv") if row["id"] == "E30")
    assert f"(left out: large/geo-raft, too slow; {'; '.join(unfair)})" in saving["remarks"]
    assert {row["offered_per_s"] for row in table(reproduced / "E30.csv") if row["design"] in unfair} == {""}


def manifest(warmup=30, bought=(), **changes):
    workload = [{"from": "0s", "mix": {"read": 9, "update": 1}, "rate": "1/s"}, {"from": f"{warmup - 5}s"}]
    workload[0]["sites"] = ["a", "b", "c"]
    spec = {"system": "multi-raft", "clients": {"deadline": "2s"}, "spot": {"notice": "none"}, "sites": ["a", "b", "c"]}
    spec |= {"instance_types": [{"name": "small", "on_demand": 1}], "resources": "small"}
    spec |= {"group": {"voters": {"a": 1, "b": 1, "c": 1}} | changes.pop("group", {})}
    spec |= {"workload": [workload[0], workload[0] | workload[1] | changes.pop("load", {})]}
    spec |= {"faults": [{"at": f"{warmup}s", "crash": "leader"}]}
    return SimpleNamespace(spec=spec | changes, warmup_s=warmup, load_end_s=warmup + 120, bought=dict(bought))


def objections(manifests):
    instance = {"detail": "small", "role": "voter", "market": "on-demand"}
    return fairness.objections(manifests, {name: [instance | each.bought] for name, each in manifests.items()})


@pytest.mark.parametrize(
    ("name", "changes", "objection"),
    [
        ("small/multi-raft, later", {"warmup": 60, "load": {"rate": "9/s"}}, ""),
        (
            "small/multi-raft on spot",
            {"bought": {"market": "spot"}, "spot": {"notice": "none", "on_revocation": 1}},
            "",
        ),
        ("small/multi-raft, early crash", {"faults": [{"at": "5s", "crash": "leader"}]}, "others in faults"),
        ("small/multi-raft, stale", {"load": {"read": "local"}}, "others in workload"),
        ("small/multi-raft, lighter", {"load": {"mix": {"read": 1}}}, "others in mix"),
        ("small/multi-raft, warned", {"spot": {"notice": "120s"}}, "others in spot"),
        ("small/multi-raft, sale", {"instance_types": [{"name": "small", "on_demand": 0}]}, "in instance_types"),
        ("small/multi-raft, faster", {"resources": {"preset": "small"}}, "one of instance_types: small"),
        ("small/multi-raft, skewed", {"load": {"rate": {"a": "8/s", "b": "1/s", "c": "1/s"}}}, "shares of the load"),
        ("small/multi-raft, sheds", {"clients": {"deadline": "2s", "sessions": 9}}, "others in clients"),
        ("small/multi-raft, patient", {"clients": {"deadline": "2s", "max_queueing": "1s"}}, ""),
        ("small/multi-raft, zoned", {"zones": 3}, "others in zones"),
        ("small/multi-raft, at home", {"group": {"voters": {"a": 1, "b": 3, "c": 1}}}, "the loss of b"),
        ("small/multi-raft, witness", {"group": {"voters": {"a": 1, "b": 1}, "witnesses": {"c": 1}}}, ""),
        ("small/multi-raft, one copy", {"group": {"commit_quorum": 1}}, "the loss of a"),
        ("small/multi-raft, cheap", {"bought": {"market": "spot"}}, "expected them on demand for this name"),
        ("small/geo-raft, fleet", {"system": "geo-raft", "bought": {"market": "spot", "role": "observer"}}, ""),
        ("small/multi-raft, by site", {"load": {"rate": {"c": "2/s", "a": "2/s", "b": "2/s"}}}, ""),
        ("small/multi-raft, in percent", {"load": {"mix": {"update": 10, "read": 90}}}, ""),
        ("small, no writes/multi-raft", {}, "expected none for this name"),
        ("small/geo-raft", {}, "expected geo-raft for this name"),
        ("small/multiraft", {}, "multi-raft on spot"),
        ("medium/multi-raft", {}, "small, no writes"),
    ],
)
def test_a_design_competes_only_under_its_own_name_and_in_the_common_test(name, changes, objection):
    others = {"large/multi-raft": manifest(), "small/multi-raft": manifest()}
    found = objections(others | {name: manifest(**changes)})
    assert [each for each, why in found.items() if why] == [name] * bool(objection)
    assert found[name].endswith(objection)


def test_a_refused_design_has_no_say_in_the_test():
    found = objections({"small/multiraft": manifest(load={"read": "local"}), "small/multi-raft": manifest()})
    assert found["small/multi-raft"] == ""


def test_if_two_designs_differ_in_the_test_neither_competes():
    found = objections({"small/multi-raft, stale": manifest(load={"read": "local"}), "small/multi-raft": manifest()})
    assert [why.endswith("others in workload") for why in found.values()] == [True, True]


def run_again(directory, spec, *flags):
    (directory / "headline.yaml").write_text(json.dumps(spec))
    return main(["reproduce", f"--eraft={ERAFT}", f"--specs={directory}", "--headline", *flags, "--", str(directory)])


def pair(**axes):
    return small_spec() | {"sweep": {"design": {"large/geo-raft": GEO_RAFT, "large/multi-raft": MULTI_RAFT}} | axes}


@needs_program
def test_a_typo_in_the_spec_does_not_print_the_earlier_verdict(tmp_path, capsys):
    assert run_again(tmp_path, pair(seed=[1])) == 0
    capsys.readouterr()
    assert run_again(tmp_path, pair(seed=[1]) | {"slo": {"raed": "1s"}}) == 2
    printed = capsys.readouterr()
    assert "raed" in printed.err
    assert "saving" not in printed.out
    assert "raed" not in (tmp_path / "headline.spec.yaml").read_text()


@needs_program
def test_a_second_axis_is_refused(tmp_path, capsys):
    assert run_again(tmp_path, pair(seed=[1], **{"slo.read": ["1s", "2s"]})) == 2
    assert "expected no axes but design and seed" in capsys.readouterr().err


@needs_program
def test_other_seeds_get_loads_of_their_own_and_the_full_form_keeps_the_specs(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(loads, "highest", lambda passes, _, guess: at_power(passes, guess - 1))

    def at_power(passes, power):
        return power, (yield from passes(power))

    assert run_again(tmp_path, pair(seed="1..5"), "--check", "--full") == 0
    assert len(table(tmp_path / "headline" / "sweep.csv")) == 10
    found = table(tmp_path / "other-seeds" / "headline" / "answers.csv")
    assert {(row["seed"], row["rate_per_s"]) for row in found} == {(str(seed), "392") for seed in range(11, 21)}
    assert table(tmp_path / "other-seeds" / "verdicts.csv")[-6]["verdict"].startswith("not reproduced")
    again = table(tmp_path / "other-seeds" / "headline.csv")[0]["large fleet, paper's prices"]
    assert again in capsys.readouterr().out.partition("With other seeds, and the highest loads")[2]


@needs_program
def test_without_a_simpler_design_in_the_spec_the_verdict_says_nothing_of_one(reproduced):
    assert {row["simpler_design"] for row in table(reproduced / "verdicts.csv") if row["id"] == "E30"} == {""}


@pytest.mark.parametrize(
    ("name", "fleets"),
    [
        ("small/multi-raft, tuned", ["large", "small"]),
        ("small/multi-raft on spot", ["large", "small"]),
        ("small, no writes/multi-raft", ["large, no writes", "small, no writes"]),
        ("large/multi-raft", ["large"]),
        ("small/geo-raft", ["small"]),
    ],
)
def test_only_a_small_multi_raft_also_competes_as_a_large_one(name, fleets):
    every = ("large", "small", "large, no writes", "small, no writes")
    assert [fleet for fleet in every if Design(name, "paper", None).serves(fleet)] == fleets


@needs_program
def test_only_spot_instances_are_repriced(reproduced):
    bills = {(row["design"], row["prices"]): row["instances_usd_per_hour"] for row in table(reproduced / "E30.csv")}
    expected = {"geo-raft": (0.52, 0.56), "multi-raft": (1, 1)}
    for system, usd in expected.items():
        assert [float(bills[f"large/{system}", each]) for each in ("paper", "catalog")] == pytest.approx(usd, abs=2e-3)


@needs_program
def test_the_curve_over_the_slo_ends_at_the_verdicts_ratio(reproduced):
    ratio, _ = cell(reproduced, 2, "large fleet, paper's prices")
    assert float(table(reproduced / "E27.csv")[-1]["at the 95th percentile"]) == pytest.approx(ratio, abs=0.1)


@needs_program
def test_the_figures_are_legible_and_in_the_report(reproduced):
    results = load_table(reproduced / "headline", print)
    for experiment in (e27.EXPERIMENT, e30.EXPERIMENT):
        check_figure(experiment, results)
    assert "The verdict on cost and goodput" in (reproduced / "report.html").read_text()


@needs_program
@pytest.mark.parametrize("kept", ["large/geo-raft", "small/multi-raft"])
def test_one_design_has_its_table_but_no_verdict(tmp_path, kept):
    spec = small_spec()
    spec["sweep"]["design"] = {kept: spec["sweep"]["design"][kept]}
    assert run_again(tmp_path, spec) == 0
    assert {row["design"] for row in table(tmp_path / "E30.csv")} == {kept}
    assert all(row["large fleet, paper's prices"].startswith("no design") for row in table(tmp_path / "headline.csv"))


@needs_program
def test_the_specs_prices_are_the_catalogs():
    own = HEADLINE["instance_types"][0]
    spec = {"name": "prices", "sites": HEADLINE["sites"], "group": HEADLINE["group"], "workload": [{"rate": "1/s"}]}
    prices = describe(str(ERAFT), spec | {"system": "geo-raft", "fleet": {"instance": own["preset"]}}).prices
    for market in ("on-demand", "spot"):
        assert {site: usd for _, site, _, _, kind, usd in prices if kind == market} == own[market.replace("-", "_")]


@needs_program
def test_a_design_needs_a_fleet_in_its_name(reproduced, tmp_path):
    text = (reproduced / "headline" / "sweep.csv").read_text()
    (tmp_path / "sweep.csv").write_text(text.replace("small/multi-raft", "mine"))
    with pytest.raises(AnalysisError, match="found mine, expected a name such as large/geo-raft"):
        designs(load_table(tmp_path, print))


@needs_program
@pytest.mark.parametrize(("capacity", "expected"), [(1000, 1000), (250, 250), (100, 100), (2, 405)])
def test_the_search_finds_the_highest_load_that_the_seeds_pass_together(tmp_path, capacity, expected):
    spec = small_spec() | {"sweep": {"design": {"large/multi-raft": MULTI_RAFT}}}
    (tmp_path / "spec.yaml").write_text(json.dumps(spec))

    def run(spec):
        good = 92 + spec["seed"] - (float(spec["workload"][0]["rate"].removesuffix("/s")) > capacity)
        return Outcome(operations=[{"site": "a", "operation": "read", "offered": 100, "good": good}])

    task = loads.search(Source(str(ERAFT), tmp_path / "spec.yaml", (1, 2, 3, 4, 5), 1, print))
    with pytest.raises(StopIteration) as stop:  # noqa: PT012
        specs = next(task)
        while True:
            specs = task.send([run(each) for each in specs])
    assert [row["seed"] for row in stop.value.value] == [1, 2, 3, 4, 5]
    assert all(expected / 1.035 < row["rate_per_s"] <= expected for row in stop.value.value)


@needs_program
@pytest.mark.parametrize(("written", "expected"), [("6..8", (6, 7, 8)), ([2, 9], (2, 9)), (None, (1, 2, 3, 4, 5))])
def test_a_search_has_the_seeds_of_its_spec(tmp_path, written, expected):
    spec = small_spec() | {"sweep": {"seed": written} if written else {}}
    (tmp_path / "E31.yaml").write_text(json.dumps(spec))

    def task(source):
        yield from ()
        return [{"seed": seed} for seed in source.seeds]

    Runner(str(ERAFT), tmp_path).search("E31", task, tmp_path, print, columns=["seed"])
    assert tuple(int(row["seed"]) for row in table(tmp_path / "E31" / "answers.csv")) == expected


def test_a_missing_spec_is_an_error(tmp_path):
    with pytest.raises(AnalysisError, match=r"headline\.yaml: no such file"):
        Runner(str(ERAFT), tmp_path).spec("headline")
