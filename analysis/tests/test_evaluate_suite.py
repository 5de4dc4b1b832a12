"""The bundled suite: its checksum, families, controls and ablations."""

import hashlib
import json
import shutil
import subprocess
import tomllib
from itertools import pairwise, product
from statistics import median

import pytest
from benchmark import ERAFT, SUITE_3, needs_program

from eraft_analysis.cli import main
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import ablations, curves, entrants, hindsight
from eraft_analysis.evaluate.controls import Memory
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import Scenario, Suite, checksum
from eraft_analysis.program.inputs import write_spec
from eraft_analysis.program.specs import call, duration, loads, minimal_spec, resolve, value_bytes
from eraft_analysis.traces.cells import table
from eraft_policy.planner import Planner


@pytest.fixture(scope="module")
def suite():
    """The basic families, which are those with an ablation."""
    return Suite.load(ERAFT, SUITE_3, list(tomllib.loads((SUITE_3 / ablations.FILE).read_text())))


def test_the_suite_is_frozen():
    manifest = tomllib.loads((SUITE_3 / "suite.toml").read_text())
    assert manifest["sha256"] == checksum(SUITE_3), "raise the version in suite.toml, and update its checksum"


def test_the_checksum_covers_every_file(tmp_path):
    copy = shutil.copytree(SUITE_3, tmp_path / "suite", ignore=shutil.ignore_patterns("__pycache__", ".*"))
    sums = [checksum(copy)]
    for path in copy.rglob("*.*"):
        path.write_text(path.read_text() + " ")
        sums.append(checksum(copy))
    assert len(set(sums)) == len(sums) > 4


def test_every_tuned_policy_has_the_best_trial_within_the_same_budget():
    policies = json.loads((SUITE_3 / entrants.FILE).read_text())
    del policies["reflex"]
    policies["planner"]["settings"] = {f"policy.params.{name}": value for name, value in vars(Planner).items()}
    for policy in policies.values():
        assert len(policy["space"]) < len(policy["trials"]) <= Suite.rules(SUITE_3).tuning_trials
        best = min(policy["trials"], key=lambda trial: trial["loss"])
        assert [policy["settings"][key] for key in policy["space"]] == best["values"]


def test_a_failed_import_names_the_file_of_families(tmp_path):
    shutil.copy(SUITE_3 / "suite.toml", tmp_path)
    (tmp_path / "families.py").write_text("import nowhere")
    with pytest.raises(AnalysisError, match=r"families\.py: No module named 'nowhere'"):
        Suite.load(ERAFT, tmp_path)


@pytest.mark.parametrize("module", [ablations, curves])
def test_a_misspelt_family_is_an_error(module, tmp_path):
    shutil.copy(SUITE_3 / "suite.toml", tmp_path)
    (tmp_path / module.FILE).write_text("[diurnal]\n[flash-crow]")
    with pytest.raises(AnalysisError, match="toml: found flash-crow, expected one of diurnal, "):
        module.load(tmp_path, Suite.rules(SUITE_3), {})


def test_a_bad_manifest_names_the_key(tmp_path):
    (tmp_path / "suite.toml").write_text("version = 1\nslo_share = 0.9\npenalty_usd_per_hour = -1\nscenarios.a = []")
    with pytest.raises(AnalysisError, match="penalty_usd_per_hour: found -1, expected a number above 0"):
        Suite.load(ERAFT, tmp_path)


@needs_program
def test_families_have_real_sizes_and_default_settings_and_differ_by_seed(suite):
    for scenario in suite.scenarios:
        spec = scenario.at(1)
        defaults = resolve(ERAFT, minimal_spec() | {"slo": spec["slo"]})["group"]
        assert loads(spec) != loads(scenario.at(2))
        assert (spec["resources"], spec["workload"][0]["read"]) == ("c5.large", "linearizable")
        assert spec["workload"][0]["keys"]["count"] * value_bytes(spec) >= 1e8
        changed = {key for key, value in spec["group"].items() if value != defaults.get(key)}
        assert changed <= {"voters", "leader", "market", "read_leases"}


@needs_program
def test_a_seed_draws_the_same_scenarios_in_every_python(suite):
    drawn = [
        (loads(spec), spec["slo"], spec["spot"]["boot"], [fault["at"] for fault in spec["faults"]])
        for spec in (scenario.at(1) for scenario in suite.scenarios)
    ]
    assert hashlib.sha256(json.dumps(drawn).encode()).hexdigest()[:12] == "59a0225c7e43"


@needs_program
def test_a_run_in_a_sweep_equals_that_of_its_written_spec(tmp_path):
    options = ["--quick", "--scenario=tight-reads", "--scenario=write-heavy", "--baseline=on-demand", "--policy=none"]
    assert (
        main(
            ["evaluate", f"--eraft={ERAFT}", f"--suite={SUITE_3}", f"--out={tmp_path}", f"--cache={tmp_path}", *options]
        )
        == 0
    )
    call(ERAFT, "run", str(tmp_path / "scenarios" / "tight-reads-101.yaml"), f"--out={tmp_path / 'alone'}")
    cost = sum(float(row["cost_usd"]) for row in table(tmp_path / "alone" / "cost.csv"))
    assert float(table(tmp_path / "scoreboard.csv")[-1]["cost_usd"]) == pytest.approx(cost, abs=1e-6)


@needs_program
@pytest.mark.parametrize(
    ("control", "quantile", "replicas"), [("schedule", 1, [1, 20]), ("schedule", 0.5, [1, 10]), ("constant", 0.5, [5])]
)
def test_controls_know_only_the_training_seeds(suite, control, quantile, replicas):
    def draw(seed):
        # A node serves 1,000 of these reads per second, and seed 120 needs 20 at half of that.
        trace = [["0s", "1/s"], ["400s", f"{500 * (seed - 100) - 1}/s"]]
        return spec | {
            "duration": "601s",
            "sampling": "none",
            "workload": [{"mix": {"read": 1}, "value": "93750B", "trace": {site: trace}}],
        }

    spec = suite.scenarios[0].spec
    site = spec["sites"][0]
    policy = Entrant("c", {"policy.params.target": 0.5, "policy.params.quantile": quantile}, control=control)
    settings = Memory(ERAFT, Scenario("s", draw(101), draw=draw)).settings(policy, draw(900))
    assert [slot[2] for slot in settings["policy.params"]["schedule"][site]][:2] == replicas


@needs_program
@pytest.mark.full
def test_each_mistake_raises_the_score_and_no_run_beats_the_bound(suite, tmp_path):
    options = ["--quick", "--seeds=101..101", "--baseline=planner", "--ablations"]
    options += [f"--scenario={scenario.name}" for scenario in suite.scenarios]
    assert (
        main(
            ["evaluate", f"--eraft={ERAFT}", f"--suite={SUITE_3}", f"--out={tmp_path}", f"--cache={tmp_path}", *options]
        )
        == 0
    )
    ratios = {row["scenario"]: float(row["ratio"]) for row in table(tmp_path / "ablations.csv")}
    assert len(ratios) == 13
    assert {name: ratio for name, ratio in ratios.items() if ratio < 1.03} == {}


@needs_program
def test_a_replay_keeps_its_fleet_through_the_warm_up(tmp_path):
    suite, runner = Suite.load(ERAFT, SUITE_3, ["price-spike"]), Runner(ERAFT, tmp_path, tmp_path / "cache")
    hindsight.replay(runner, suite, {"price-spike": hindsight.problems(runner, suite, [1])["price-spike"][0]}, 1)
    (epochs,) = tmp_path.glob("replays/*utilisation*/epochs.csv")
    assert min(int(row["observers"]) for row in table(epochs) if 240 < float(row["end_s"]) < 600) > 0


@needs_program
def test_the_suite_hides_the_future_of_its_scenarios():
    scenarios = Suite.load(ERAFT, SUITE_3).scenarios
    untimed = {"mixed-consensus", "mixed-fleet", "witness-or-voter", "stopped-voters"}
    curved = tomllib.loads((SUITE_3 / "curves.toml").read_text())
    assert {scenario.name for scenario in scenarios if scenario.foresight} == set(curved) - untimed
    assert untimed <= set(curved)
    assert not any("params" in scenario.spec["policy"] for scenario in scenarios)


@needs_program
def test_every_state_fits_into_memory(tmp_path):
    large = ["region-failure", "transient-faults", "witness-or-voter", "stopped-voters"]
    for scenario, seed in product(Suite.load(ERAFT, SUITE_3, large).scenarios, range(1, 6)):
        write_spec(scenario.at(seed), tmp_path / "spec.yaml")
        checked = subprocess.run([ERAFT, "validate", tmp_path / "spec.yaml"], capture_output=True, text=True)
        assert (checked.returncode, "exceeds the" in checked.stdout + checked.stderr) == (0, False)


@needs_program
def test_no_threshold_separates_short_outages_from_long_ones():
    (scenario,) = Suite.load(ERAFT, SUITE_3, ["region-failure"]).scenarios
    faults = [fault for seed in range(101, 111) for fault in scenario.at(seed)["faults"]]
    minutes = sorted(duration(fault["restart_after"]) / 60 for fault in faults)
    assert median(minutes) < 5 < 60 < minutes[-1]
    assert max(longer / shorter for shorter, longer in pairwise(minutes)) < 2


@needs_program
def test_the_mixed_families_have_every_kind_of_fault():
    for scenario in Suite.load(ERAFT, SUITE_3, ["mixed-consensus", "mixed-fleet"]).scenarios:
        specs = [scenario.at(seed) for seed in range(101, 111)]
        assert {key for spec in specs for fault in spec["faults"] for key in fault} >= {"partition", "every", "disk"}
        assert any(fault.get("crash") == spec["sites"][0] for spec in specs for fault in spec["faults"])


@needs_program
@pytest.mark.full
def test_five_spot_voters_beat_three_and_nine_and_foresight_beats_all(tmp_path):
    copy = shutil.copytree(SUITE_3, tmp_path / "suite")
    (copy / "curves.toml").write_text((copy / "curves.toml").read_text().replace("[3, 5, 7, 9]", "[3, 5, 9]"))
    options = ["--quick", "--seeds=101..101", "--scenario=voter-count", "--baseline=reflex", "--curves"]
    assert (
        main(["evaluate", f"--eraft={ERAFT}", f"--suite={copy}", f"--out={tmp_path}", f"--cache={tmp_path}", *options])
        == 0
    )
    reflex, foresight, three, five, nine = (float(row["ratio"]) for row in table(tmp_path / "curves.csv"))
    assert foresight < five < min(three, nine, reflex)
    assert (tmp_path / "curves.svg").exists()
    page = (tmp_path / "report.html").read_text()
    assert page.count('alt="Score over one parameter"') == page.count('alt="Placement"') == 1


@needs_program
@pytest.mark.full
def test_leaving_a_failed_region_beats_waiting_for_it(tmp_path):
    copy = shutil.copytree(SUITE_3, tmp_path / "suite")
    (copy / "curves.toml").write_text((copy / "curves.toml").read_text().replace("[0, 150, 900, ", "[900, "))
    # Whether a run has a long outage at a voter's region is chance, so one seed cannot show the trade-off.
    options = ["--quick", "--seeds=101..108", "--scenario=region-failure", "--baseline=reflex", "--policy=none"]
    options += ["--curves", f"--out={tmp_path}", f"--cache={tmp_path}"]
    assert main(["evaluate", f"--eraft={ERAFT}", f"--suite={copy}", *options]) == 0
    eager, _, patient, never = (float(row["score"]) for row in table(tmp_path / "curves.csv"))
    assert patient < 0.95 * min(eager, never)

    rows = [row for faults in tmp_path.glob("policy/*/faults.csv") for row in table(faults)]
    outages = [float(row["until_s"]) - float(row["at_s"]) for row in rows if row["resolved"] != row["target"]]
    no_spare = 8 * float(table(tmp_path / "scoreboard.csv")[-1]["no_spare_voter_s"])
    # A voter that restarts takes about a minute to load its 2 to 4 GB and to catch up.
    assert 30 < (no_spare - sum(outages)) / len(outages) < 90
