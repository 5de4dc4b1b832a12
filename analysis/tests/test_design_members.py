"""Designs with witnesses, commit quorums and overrides."""

import pytest
import yaml
from benchmark import ERAFT, needs_program
from designs import SITES, asked, design, written

from eraft_analysis.cli import main
from eraft_analysis.design import specs
from eraft_analysis.design.candidates import Candidates
from eraft_analysis.design.design import FAMILIES
from eraft_analysis.design.estimate import Estimate
from eraft_analysis.design.failures import failures, survivors
from eraft_analysis.design.members import Override
from eraft_analysis.design.question import Goal
from eraft_analysis.design.runner import Runner
from eraft_analysis.design.space import Space, survives
from eraft_analysis.design.trial import Trial
from eraft_analysis.traces.cells import table

pytestmark = needs_program
A, B, C = SITES
#: A state that needs an m5.large.
LARGE = {"rate": {A: "9/s"}, "value": "1KiB", "keys": {"count": 6_000_000}}
#: Reads that need a c5.large.
HEAVY = {"mix": {"read": 99, "update": 1}, "rate": {A: "700/s"}, "value": "64KiB", "keys": {"count": 20}}


def first(question, family="raft"):
    return next(Candidates(Space(question, family)).cheapest(0.9))


def goal(survive="site", **changes):
    return Goal(survive, seeds=(1,), varies_members=True, **changes)


@pytest.mark.parametrize(
    ("voters", "witnesses", "quorum", "survived"),
    [
        ((1, 1, 0), (0, 0, 1), "majority", "node zone site"),
        ((1, 1, 0), (1, 0, 0), "majority", "node zone"),
        ((1, 0, 0), (0, 1, 1), "majority", ""),
        ((2, 1, 0), (0, 1, 1), "majority", "node zone site"),
        ((2, 1, 0), (0, 1, 1), 2, ""),
        ((2, 2, 1), (), 2, "node zone"),
        ((1, 1, 1), (), 3, ""),
    ],
)
def test_survival_needs_both_quorums_and_a_full_voter(tmp_path, voters, witnesses, quorum, survived):
    questions = (
        asked(tmp_path, Goal(kind), zones=2, group={"commit_quorum": quorum}) for kind in ("node", "zone", "site")
    )
    assert [each.goal.survive for each in questions if survives(each, voters, witnesses)] == survived.split()


def test_the_witness_gets_the_cheapest_machine_that_keeps_up_with_the_log(tmp_path):
    found = first(asked(tmp_path, goal(), resources=None, workload=[LARGE]))
    assert (found.machine, sum(found.voters), found.voting, found.witness_machine) == (
        "m5.large",
        2,
        (1, 1, 1),
        "t3.micro",
    )
    # 13 MB/s exceed the disk of a t3.micro.
    writes = HEAVY | {"mix": {"update": 1}, "rate": {A: "200/s"}, "keys": {"count": 90_000}}
    keys = {"resources": None, "workload": [writes], "costs": {"transfer": False}}
    assert first(asked(tmp_path, goal(), **keys)).witness_machine == "t3.medium"


@pytest.mark.parametrize(
    "keys",
    [
        {"workload": [{"rate": "9/s"}]},
        {"workload": [HEAVY]},
        {"workload": [HEAVY], "resources": "c5.large"},
        {"workload": [LARGE], "group": {"witnesses": {}}},
        {"workload": [LARGE], "group": {"overrides": []}},
        {"workload": [LARGE], "group": {"voters": dict.fromkeys(SITES, 1)}},
    ],
)
def test_there_is_no_witness_if_it_saves_nothing_or_is_ruled_out(tmp_path, keys):
    assert first(asked(tmp_path, goal(), **{"resources": None} | keys)).witnesses == ()


def test_a_site_has_a_smaller_machine_only_if_it_need_not_take_over_the_reads(tmp_path):
    keys = {"resources": None, "workload": [HEAVY], "group": {"voters": dict.fromkeys(SITES, 1)}}
    assert first(asked(tmp_path, goal(), **keys)).overrides == (Override(2, None, "t3.micro"),)
    found = first(asked(tmp_path, goal(in_failure="quorum"), **keys))
    assert (found.machine, [each.instance for each in found.overrides]) == ("c5.large", ["t3.micro"] * 2)


@pytest.mark.parametrize(
    "group", [{"witnesses": {C: 1}}, {"commit_quorum": 2}, {"overrides": [{"nodes": B, "priority": 2}]}]
)
def test_pins_hold_in_every_design_and_rule_out_multi_raft(tmp_path, group):
    question = asked(tmp_path, goal("node"), group=group, resources=None, workload=[LARGE])
    ((key, _),) = group.items()
    assert Space(question, "multi-raft").conflict == f"group.{key}"
    for family in FAMILIES[:-1]:
        found = first(question, family)
        for each in (found, *Space(question, family).neighbours(found)):
            assert specs.whole(question, each, 1)["group"][key] == question.spec["group"][key]
            assert key != "witnesses" or each.witnesses == (0, 0, 1)
            assert key != "commit_quorum" or sum(each.witnesses) < 2
            assert key != "overrides" or (each.leader, each.overrides) == (1, question.overrides)


def test_a_witness_is_lost_on_its_own_and_succeeds_nobody(tmp_path):
    question, shared = asked(tmp_path), design(voters=(1, 1, 0), witnesses=(0, 1, 0))
    left = {(each.target, each.successor): survivors(question, shared, each) for each in failures(question, shared)}
    assert {key: each and (each.voters, each.witnesses) for key, each in left.items()} == {
        (f"{A}.0", None): None,
        (f"{A}.0", 1): ((0, 1, 0), (0, 1, 0)),
        (f"{B}.0", None): ((1, 0, 0), (0, 1, 0)),
        (f"{B}.1", None): ((1, 1, 0), (0, 0, 0)),
    }


def test_the_tested_successor_leads_despite_priorities(tmp_path):
    overrides = [{"nodes": A, "priority": 2}, {"nodes": C, "priority": 0}]
    question = asked(tmp_path, Goal("site"), group={"overrides": overrides})
    found = design(overrides=question.overrides)
    (failure,) = (each for each in failures(question, found) if each.successor is not None)
    group = specs.probe(question, found, question.load.peaks[0], 1, failure)["group"]
    assert (group["leader"], group["overrides"][-1]) == (B, {"nodes": f"{B}.0", "priority": 255})


@pytest.mark.parametrize(
    ("group", "changes", "copies"),
    [
        ({}, {"voters": (1, 1, 0), "witnesses": (0, 0, 1), "witness_machine": "t3.micro"}, 2),
        ({}, {"voters": (2, 1, 0), "witnesses": (0, 1, 1), "relays": True}, 2),
        ({}, {"voters": (1, 2, 0), "witnesses": (0, 0, 2), "secretaries": (0, 0, 1), "observers": (0, 0, 1)}, 3),
        ({}, {"learners": (0, 1, 0), "overrides": (Override(1, None, "t3.medium"),)}, 3),
        ({"overrides": [{"nodes": f"{C}.0", "instance": "t3.medium", "market": "spot"}]}, {}, 2),
    ],
)
def test_the_model_a_probe_and_a_whole_run_agree_on_the_bill(tmp_path, group, changes, copies):
    load = {"mix": {"update": 1}, "rate": {A: "60/s"}, "arrival": "constant", "value": "16KiB", "keys": {"count": 100}}
    keys = {"duration": "10h", "sampling": {"epoch": "5h"}, "spot": {"revocation": {"model": "none"}}}
    question = asked(
        tmp_path, Goal(), workload=[load], resources="c5.large", costs={"disk": "50GiB"}, group=group, **keys
    )
    trial = Trial(question, design(**{"machine": "c5.large", "overrides": question.overrides} | changes))
    expected = pytest.approx(copies * 60 * 16384 * 86400 / 2**30 * 0.02, rel=0.04)
    assert trial.estimate.transfer == expected
    for test in (trial.probe, trial.run_curve):
        Runner(str(ERAFT), tmp_path).complete(test())
        assert (trial.problem, trial.bill["transfer between sites"]) == ("", expected)
    assert {item: trial.bill[item] for item in trial.estimate.rent} == pytest.approx(trial.estimate.rent, rel=0.01)


@pytest.mark.parametrize("kind", ["read", "update"])
@pytest.mark.parametrize(
    ("group", "changes"),
    [({}, {"voters": (1, 0, 1), "witnesses": (0, 1, 0)}), ({"commit_quorum": 2}, {"voters": (1, 1, 3)})],
)
def test_latency_is_that_of_three_full_voters_with_the_same_nearest_quorum(tmp_path, kind, group, changes):
    load = {"mix": {kind: 1}, "rate": {A: "900/s"}}
    trials = [
        Trial(asked(tmp_path, workload=[load], group=keys), design(**own)) for keys, own in (({}, {}), (group, changes))
    ]
    for trial in trials:
        Runner(str(ERAFT), tmp_path).complete(trial.probe())
    plain, unequal = ((each.estimate.latency[0], each.p99_ms("read" if kind == "read" else "write")) for each in trials)
    assert unequal == (plain[0], pytest.approx(plain[1], rel=0.05))


def test_a_witness_does_not_carry_the_load_of_a_lost_voter(tmp_path):
    question = asked(tmp_path, Goal("site"), workload=[HEAVY | {"rate": {A: "80/s", B: "80/s"}, "mix": "ycsb-c"}])
    estimate = Estimate(question, design(voters=(1, 1, 0), witnesses=(0, 0, 1)))
    assert estimate.bottleneck[0] < 1 < estimate.utilisation


def test_the_answer_shows_its_witness(tmp_path, capsys):
    load = {"rate": {A: "150/s"}, "value": "64KiB", "keys": {"count": 20_000}}
    keys = {"resources": None, "duration": "1h", "sampling": {"window": "2s"}, "system": "raft"}
    spec = written(
        tmp_path, workload=[load], group={"learners": {}, "commit_quorum": 2, "relay": {"followers": False}}, **keys
    )
    assert (
        main(["design", f"--eraft={ERAFT}", f"--out={tmp_path / 'out'}", "--seeds=1", "--survive=site", str(spec)]) == 0
    )
    assert "witnesses on t3.micro" in capsys.readouterr().out
    assert "2 commit a write and 2 elect a leader" in (tmp_path / "out" / "report.html").read_text()
    group = yaml.safe_load((tmp_path / "out" / "best.yaml").read_text())["group"]
    (site,) = group["witnesses"]
    assert group["overrides"] == [{"nodes": f"{site}.0", "instance": "t3.micro"}]
    row = table(tmp_path / "out" / "designs.csv")[0]
    assert (row["machine"], row["overrides"], row["commit_quorum"]) == ("t3.medium", f"{site}.0 on t3.micro", "2")
    assert (row["voters"].count("1"), row["witnesses"].count("1")) == (2, 1)
