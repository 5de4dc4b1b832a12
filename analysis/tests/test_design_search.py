"""`design`, and the experiments that use it, with the real program."""

import shlex
import subprocess
from dataclasses import replace
from itertools import product

import pytest
from benchmark import ERAFT, needs_program, policy_file
from designs import LOAD, SITES, asked, design, enumerated, written

from eraft_analysis.cli import main
from eraft_analysis.design.question import Goal
from eraft_analysis.design.runner import Runner
from eraft_analysis.design.search import Answer, closest, search
from eraft_analysis.design.tables import conclusion, record
from eraft_analysis.design.trial import Trial
from eraft_analysis.program.specs import duration
from eraft_analysis.reproduce.goodput import highest
from eraft_analysis.reproduce.searches import records
from eraft_analysis.traces.cells import table

pytestmark = needs_program
THREE = {"voters": dict.fromkeys(SITES, 1)}
LIGHT = {"workload": [{"rate": "300/s", "keys": {"count": 20}}], "duration": "1h", "sampling": {"window": "2s"}}


@pytest.fixture
def complete(tmp_path):
    return Runner(str(ERAFT), tmp_path).complete


def run(spec, *options):
    return main(["design", f"--eraft={ERAFT}", f"--out={spec.parent / 'out'}", "--seeds=1", *options, str(spec)])


@pytest.mark.parametrize(
    ("family", "role"), [pytest.param("learners", "learners", marks=pytest.mark.full), ("geo-raft", "observers")]
)
def test_the_search_finds_the_optimum_of_an_enumeration(tmp_path, complete, family, role):
    question = asked(tmp_path, group=THREE | {"leader": SITES[0]})
    passing = complete(enumerated(question, **{role: list(product(range(3), repeat=3))}))
    assert 0 < len(passing) < 20
    (answer,) = complete(search(question, [family]))
    found = Trial(question, answer.best.design)
    complete(found.probe())
    assert found.cost <= 1.01 * min(trial.cost for trial in passing)


@pytest.mark.full
def test_more_effort_repeats_the_smaller_search_first(tmp_path, complete):
    question = asked(tmp_path)
    (small,), (large,) = (
        complete(search(replace(question, goal=replace(question.goal, effort=effort)), ["geo-raft"]))
        for effort in (1, 2)
    )
    assert [trial.design for trial in small.trials] == [trial.design for trial in large.trials[: len(small.trials)]]
    assert len(large.trials) > len(small.trials)
    assert large.best.cost <= small.best.cost


@pytest.mark.parametrize(
    ("failure", "good", "bad"),
    [("node", (3, 0, 0), (2, 0, 0)), ("zone", (2, 1, 0), (3, 0, 0)), ("site", (1, 1, 1), (1, 2, 0))],
)
def test_the_injected_failure_rejects_a_design_without_a_quorum(tmp_path, complete, failure, good, bad):
    question = asked(tmp_path, Goal(failure, seeds=(1,)), zones=2, **LIGHT)
    trials = [Trial(question, design(voters=voters)) for voters in (good, bad)]
    for trial in trials:
        complete(trial.confirm())
    assert trials[0].is_confirmed
    assert "succeed after the crash of" in trials[1].problem


def test_the_failure_is_judged_at_the_peak_unless_only_the_quorum_is_required(tmp_path, complete):
    load = LOAD | {"mix": "ycsb-c", "rate": "300/s"}
    problems = []
    for service in ("quorum", "load"):
        trial = Trial(
            asked(tmp_path, Goal("site", is_steady=True, seeds=(1,), in_failure=service), workload=[load]), design()
        )
        complete(trial.confirm())
        problems.append(trial.problem)
    assert problems[0] == ""
    assert "succeed after the crash of" in problems[1]


def test_operations_behind_the_backlog_of_a_crash_get_their_whole_deadline(tmp_path, complete):
    load = {"mix": {"read": 99, "update": 1}, "rate": "21000/s", "value": "16KiB", "keys": {"count": 2000}}
    slo = {"read": "300ms", "write": "400ms"}
    question = asked(tmp_path, Goal("site", is_steady=True, seeds=(1,)), workload=[load], slo=slo, resources="c5.large")
    trial = Trial(question, design(machine="c5.large", voters=(3, 3, 2)))
    complete(trial.confirm())
    assert trial.problem == ""


def test_the_search_buys_the_capacity_that_a_failure_needs(tmp_path, complete):
    load = LOAD | {"mix": "ycsb-c", "rate": {SITES[0]: "420/s"}}
    learners = []
    for service in ("quorum", "load"):
        goal = Goal(is_steady=True, seeds=(1,), in_failure=service)
        question = asked(tmp_path, goal, workload=[load], group={"voters": {SITES[0]: 3}})
        (answer,) = complete(search(question, ["learners"]))
        learners.append(answer.best.design.learners)
    assert learners == [(1, 0, 0), (2, 0, 0)]


def test_the_worst_successor_decides_the_share_within_the_slo(tmp_path, complete):
    """Without us-west-2, its reads take 390 ms through a leader in eu-west-1, and 470 ms through the other."""
    keys = {"sites": ["us-west-2", "eu-west-1", "ap-southeast-1"], "slo": {"read": "450ms", "write": "600ms"}}
    trials = [
        Trial(asked(tmp_path, Goal("site", seeds=(1,), in_failure=service), **LIGHT, **keys), design())
        for service in ("load", "slo")
    ]
    for trial in trials:
        complete(trial.confirm())
    shares = {each.successor: run.share("good") for each, run in trials[0].failures.items() if each.successor}
    assert shares[1] > 0.95 > 0.75 > shares[2] >= record(trials[0])["failure_within_slo_ratio"]
    assert trials[0].is_confirmed
    assert "are within the SLO after the crash of" in trials[1].problem
    complete(trials[0].drain())
    assert conclusion(trials[0].question, [Answer("raft", trials[:1])])[-1].startswith("Misses last: 60 s later")


def test_revocations_reject_a_design_that_passes_its_probe(tmp_path, complete):
    spot = {"revocation": {"model": "exponential", "mean": "20min"}, "notice": "none", "start_up": "10min"}
    keys = LIGHT | {
        "workload": [{"rate": {SITES[2]: "100/s"}, "read": "local", "keys": {"count": 20}}],
        "duration": "3h",
    }
    question = asked(
        tmp_path, Goal(seeds=(1,)), group={"voters": {SITES[0]: 3}}, spot=spot, slo={"read": "10ms"}, **keys
    )
    (answer,) = complete(search(question, ["learners"]))
    (rejected,) = (
        trial
        for trial in answer.trials
        if trial.design == design(voters=(3, 0, 0), learners=(0, 0, 1), read_from=answer.best.design.read_from)
    )
    assert (rejected.stage, bool(rejected.problem)) == ("curve", True)
    ended = {
        (row["role"], row["market"], row["ended_by"])
        for row in table(tmp_path / rejected.outcomes[0].run / "cost.csv")
        if row["role"]
    }
    assert ended - {("learner", "spot", "end-of-run")} == {
        ("voter", "on-demand", "end-of-run"),
        ("learner", "spot", "provider"),
    }
    assert answer.best.design.market == "on-demand"


def test_a_run_that_simulates_too_much_is_stopped(tmp_path, complete):
    trial = Trial(asked(tmp_path, Goal(), max_simulated="3s", **LIGHT), design())
    complete(trial.run_curve())
    assert trial.problem.startswith("max_simulated: stopped at 3 s")
    assert not trial.bill


def test_a_day_of_load_lasts_a_day_also_after_its_import(tmp_path):
    rows = "".join(f"{3600 * hour},{1000 if hour in (2, 3) else 50}\n" for hour in range(24))
    (tmp_path / "table.csv").write_text(f"time_s,rate_per_s\n{rows}")
    subprocess.run([ERAFT, "import", "table.csv", "--out=imported.csv"], check=True, capture_output=True, cwd=tmp_path)
    for trace in ("table.csv", "imported.csv", [["0s", "100/s"], ["12h", "0/s"]]):
        assert duration(asked(tmp_path, workload=[{"trace": trace}]).spec["duration"]) == 86400


def test_best_yaml_runs_elsewhere_and_costs_what_the_table_says(tmp_path):
    (tmp_path / "load.csv").write_text("time_s,rate_per_s\n" + "".join(f"{30 * n},{300 + n % 2}\n" for n in range(120)))
    spec = written(tmp_path, **LIGHT | {"workload": [{"trace": "load.csv"}]}, system="raft", group=THREE)
    assert run(spec) == 0
    outcomes = {path: path.stat().st_mtime_ns for path in tmp_path.glob("out/search/outcomes/*")}
    first = (tmp_path / "out" / "designs.csv").read_bytes()
    assert run(spec, "--style=ieee") == 0
    assert b"STIXGeneral" in (tmp_path / "out" / "bills.pdf").read_bytes()
    assert outcomes == {path: path.stat().st_mtime_ns for path in tmp_path.glob("out/search/outcomes/*")}
    assert first == (tmp_path / "out" / "designs.csv").read_bytes()
    (tmp_path / "load.csv").unlink()
    # A fault makes a run simulate more than the search allows itself.
    assert "max_simulated" not in (tmp_path / "out" / "best.yaml").read_text()
    subprocess.run(
        [ERAFT, "run", tmp_path / "out" / "best.yaml", f"--out={tmp_path / 'run'}"], check=True, capture_output=True
    )
    best = table(tmp_path / "out" / "designs.csv")[0]
    assert float(best["usd_per_day"]) == pytest.approx(
        24 * sum(float(row["cost_usd"]) for row in table(tmp_path / "run" / "cost.csv"))
    )
    assert "ruled out by system" in (tmp_path / "out" / "report.html").read_text()

    assert run(written(tmp_path, **LIGHT, slo={"write": "20ms"}), "--survive=site") == 1
    assert [path.name for path in tmp_path.glob("out/*.yaml")] == ["closest.yaml"]
    assert not list(tmp_path.glob("out/*.pdf"))
    assert "a write from eu-central-1 needs 158 ms of round trips" in (tmp_path / "out" / "report.html").read_text()


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"slo": None}, "slo: found no limit"),
        ({"workload": [{"clients": 4}]}, "workload[0].clients: found a closed loop"),
        ({"resorces": "m5.large"}, "question.yaml:1:"),
        ({"duration": "10s"}, "expected at least 10min"),
        ({"sweep": {"seed": [1, 2]}}, "found a sweep"),
        ({"sites": SITES[:2]}, "sites: found 2, expected at least 3"),
        ({"group": {"voters": {SITES[0]: 3}}}, "can leave no quorum"),
    ],
)
def test_bad_questions_are_refused(tmp_path, capsys, keys, message):
    assert run(written(tmp_path, **keys), "--survive=site") == 2
    assert message in capsys.readouterr().err
    assert not (tmp_path / "out").exists()


def test_other_files_are_not_overwritten(tmp_path):
    (tmp_path / "out").mkdir()
    (tmp_path / "out" / "report.html").write_text("mine")
    assert run(written(tmp_path)) == 2
    assert (tmp_path / "out" / "report.html").read_text() == "mine"


def test_goodput_without_a_budget_is_what_the_nics_carry(tmp_path, complete):
    goal = Goal(is_steady=True, seeds=(1,), in_failure="quorum")
    question = asked(tmp_path, goal, group=THREE, workload=[LOAD | {"mix": "ycsb-c"}])
    rate, _ = complete(highest(question, "raft", 1000))
    assert 0.8 < rate * 65536 * 8 / (3 * 64e6) < 0.95


@pytest.mark.full
def test_geo_raft_gets_the_fleet_that_a_high_rate_needs(tmp_path, complete):
    load = {"mix": "ycsb-b", "rate": "3200/s", "value": "8KiB", "keys": {"count": 1000}}
    group = {"voters": dict(zip(SITES, (2, 2, 1), strict=True))}
    question = asked(tmp_path, group=group, workload=[load], slo={"read": "400ms", "write": "400ms"})
    raft, geo_raft = complete(search(question, ["raft", "geo-raft"]))
    assert raft.best is None
    assert any(geo_raft.best.design.secretaries)


def test_the_map_uses_and_reports_the_spec_that_it_ran(tmp_path):
    cells = {"writes-5-loose": {}, "writes-5-tight": {"slo.write": "20ms"}}
    written(
        tmp_path,
        "E25.yaml",
        workload=[{"rate": "900/s"}],
        resources="m5.large",
        group=THREE | {"learners": {}},
        system="raft",
        sweep={"cell": cells},
    )
    assert (
        main(
            [
                "reproduce",
                f"--eraft={ERAFT}",
                f"--specs={tmp_path}",
                "--formats=svg",
                "--",
                str(tmp_path / "out"),
                "E25",
            ]
        )
        == 0
    )
    assert [row["cheapest"] for row in table(tmp_path / "out" / "E25.csv")] == ["raft", ""]
    page = (tmp_path / "out" / "report.html").read_text()
    assert "m5.large" in page
    assert "t3.micro" not in page


def test_a_spot_design_that_cannot_be_judged_is_tried_on_demand(tmp_path, complete):
    spot = {"revocation": {"model": "exponential", "mean": "2min"}, "notice": "none"}
    group = THREE | {"learners": {SITES[0]: 1}, "leader": SITES[0]}
    question = asked(tmp_path, Goal(seeds=(1,)), max_simulated="40s", spot=spot, group=group, **LIGHT)
    (answer,) = complete(search(question, ["learners"]))
    assert answer.best.design.market == "on-demand"
    (row,) = records("reference", "equal terms", question, answer)
    assert row["remarks"].startswith("learners may have a cheaper design that was not judged")
    assert row["remark_codes"].split()[0] == "design-unjudged"
    assert Answer("learners", [answer.best]).caveat == ""

    overloaded = Trial(asked(tmp_path), design())
    complete(overloaded.probe())
    failed = Answer("learners", [overloaded, *(trial for trial in answer.trials if trial.problem)])
    assert overloaded.problem
    assert closest([failed]).is_unjudged


def test_a_policy_runs_again_after_an_edit_to_a_module_that_it_imports(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONDONTWRITEBYTECODE", "1")
    body = """
        from size import OBSERVERS
        for _ in range(OBSERVERS - sum(node.role == "observer" for node in seen.nodes)):
            yield hire("observer", seen.cheapest(seen.sites[0], "on-demand"), "too few")"""
    policy = {"name": "external", "command": shlex.split(policy_file(tmp_path / "policy", body)), "epoch": "1min"}
    keys = {"sites": SITES[:1], "group": {"voters": {SITES[0]: 3}, "leader": SITES[0]}, "duration": "10min"}
    keys |= {"fleet": {"observers": {SITES[0]: 1}, "secretaries": {}, "instance": "t3.micro", "market": "on-demand"}}
    keys |= {"clients": {"read_from": "leader"}, "workload": [{"rate": "20/s", "keys": {"count": 20}}]}
    spec, costs = written(tmp_path, system="geo-raft", policy=policy, **keys), []
    for observers in (1, 4):
        (tmp_path / "policy" / "size.py").write_text(f"OBSERVERS = {observers}")
        assert run(spec) == 0
        rows = table(tmp_path / "out" / "designs.csv")
        costs.append(min(float(row["usd_per_day"]) for row in rows if row["status"] == "confirmed"))
    assert costs[1] > 1.2 * costs[0]
