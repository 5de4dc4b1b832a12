"""The question, the flow model and the space of designs."""

from itertools import islice

import pytest
from benchmark import ERAFT, needs_program
from designs import LOAD, SITES, asked, design

from eraft_analysis.design import specs
from eraft_analysis.design.candidates import Candidates
from eraft_analysis.design.design import FAMILIES
from eraft_analysis.design.estimate import Estimate
from eraft_analysis.design.failures import failures
from eraft_analysis.design.question import Goal
from eraft_analysis.design.runner import Runner
from eraft_analysis.design.scaling import scaled_designs
from eraft_analysis.design.space import Space, survives
from eraft_analysis.design.trial import Trial

pytestmark = needs_program


def test_a_trace_gives_the_duration_the_mean_and_the_peak(tmp_path):
    (tmp_path / "load.csv").write_text("time_s;rate_per_s\r\n0;30\r\n600;90\r\n1200;60\r\n", encoding="utf-16")
    question = asked(tmp_path, workload=[{"trace": "load.csv", "scale": 2}])
    assert question.resolved["duration"] == "1800s"
    assert question.load.mean_rate == pytest.approx(120)
    assert [level.rates for level in question.load.peaks] == [(60, 60, 60)]


def test_each_site_has_its_peak(tmp_path):
    phases = [
        {"rate": {SITES[0]: "10/s"}},
        {"from": "6h", "rate": "3/s", "sites": SITES[:1]},
        {"from": "12h", "rate": {SITES[1]: "600/min"}},
    ]
    load = asked(tmp_path, workload=phases).load
    assert [level.rates for level in load.peaks] == [(10, 0, 0), (0, 10, 0)]
    assert load.mean_rate == pytest.approx(8.25)


@pytest.mark.parametrize(
    ("voters", "survived"),
    [
        ((1, 1, 0), ""),
        ((3, 0, 0), "node"),
        ((2, 1, 0), "node zone"),
        ((2, 1, 1), "node zone"),
        ((2, 2, 1), "node zone site"),
    ],
)
def test_survival_needs_a_majority(tmp_path, voters, survived):
    assert [
        kind for kind in ("node", "zone", "site") if survives(asked(tmp_path, Goal(kind), zones=2), voters)
    ] == survived.split()


@pytest.mark.parametrize(
    ("changes", "copies"),
    [
        ({}, 3),
        ({"relays": True}, 2),
        ({"secretaries": (0, 1, 0), "observers": (0, 0, 1)}, 2),
        ({"learners": (0, 0, 1)}, 4),
        ({"groups": 4, "hosts": (4, 2, 1)}, 3),
    ],
)
def test_arithmetic_the_model_a_probe_and_a_whole_run_agree_on_the_bill(tmp_path, changes, copies):
    load = {
        "mix": {"update": 1},
        "rate": {SITES[0]: "60/s"},
        "arrival": "constant",
        "value": "16KiB",
        "keys": {"count": 100},
    }
    keys = {"duration": "10h", "sampling": {"epoch": "5h"}, "spot": {"revocation": {"model": "none"}}}
    trial = Trial(asked(tmp_path, Goal(), workload=[load], **keys), design(voters=(2, 2, 1), **changes))
    expected = pytest.approx(copies * 60 * 16384 * 86400 / 2**30 * 0.02, rel=0.04)
    assert trial.estimate.transfer == expected
    for test in (trial.probe, trial.run_curve):
        Runner(str(ERAFT), tmp_path).complete(test())
        assert trial.bill["transfer between sites"] == expected
    assert trial.stage == "curve"
    assert {item: trial.bill[item] for item in trial.estimate.rent} == pytest.approx(trial.estimate.rent, rel=0.01)


@pytest.mark.parametrize("lease", ["none", "leader lease", "read leases"])
@pytest.mark.parametrize("read_from", ["leader", "nearest"])
def test_the_latency_bound_is_below_the_measured_latency_and_near_it(tmp_path, lease, read_from):
    # The bound leaves out jitter, which adds about 5 ms to the p99 of this path.
    question = asked(tmp_path, workload=[{"mix": "ycsb-c", "rate": "900/s"}], links={"jitter": "none"})
    trial = Trial(question, design(voters=(2, 2, 1), lease=lease, read_from=read_from))
    Runner(str(ERAFT), tmp_path).complete(trial.probe())
    batching = 1000 * question.intervals["read_index_interval"] * (read_from == "nearest")
    assert 0 <= trial.p99_ms("read") - 995 * trial.estimate.latency[0] < 5 + batching


@pytest.mark.parametrize("observers", [(0, 0, 0), (0, 0, 1)])
def test_a_probe_has_the_lease_conflicts_of_the_whole_key_space(tmp_path, observers):
    keys = {"count": 3000, "distribution": "uniform"}
    load = {"mix": {"read": 1, "update": 1}, "rate": {SITES[2]: "100/s"}, "value": "256KiB"}
    question = asked(
        tmp_path,
        workload=[load | {"keys": keys}],
        resources="c5.large",
        links={"congestion": "none"},
        slo={"read": "30ms", "write": "1s"},
    )
    trial = Trial(
        question, design(machine="c5.large", fleet_machine="c5.large", lease="read leases", observers=observers)
    )
    Runner(str(ERAFT), tmp_path).complete(trial.probe())
    # 50 writes/s each block a key for about 60 ms beyond the SLO. With only 32 MB of keys, 2 to 3 % of the reads miss.
    assert trial.problem == ""
    assert trial.within_slo > 0.99


def test_a_cheap_state_transfer_does_not_lower_the_price_of_dear_requests(tmp_path):
    sites = [*SITES[:2], "ap-northeast-1"]
    load = {"mix": {"update": 1}, "rate": {sites[2]: "60/s"}, "value": "8KiB", "keys": {"count": 3900}}
    trial = Trial(asked(tmp_path, sites=sites, workload=[load]), design(voters=(3, 0, 0), observers=(0, 0, 1)))
    Runner(str(ERAFT), tmp_path).complete(trial.probe())
    assert trial.bill["transfer between sites"] == pytest.approx(60 * 8192 * 86400 / 2**30 * (0.09 + 0.02), rel=0.04)


def test_the_daily_bill_does_not_depend_on_the_length_of_the_run(tmp_path):
    load = {"rate": "150/s", "mix": {"read": 9, "update": 1}, "value": "16KiB", "keys": {"count": 10_000}}
    costs = []
    for length, sampling in (("10min", "none"), ("24h", "auto")):
        trial = Trial(
            asked(tmp_path, Goal(), workload=[load], duration=length, sampling=sampling),
            design(voters=(3, 0, 0), observers=(0, 1, 1), market="on-demand"),
        )
        Runner(str(ERAFT), tmp_path).complete(trial.run_curve())
        costs.append(trial.cost)
    assert costs[0] == pytest.approx(costs[1], rel=0.05)


def test_a_probe_with_observers_has_the_cross_zone_bill_of_a_whole_run(tmp_path):
    question = asked(
        tmp_path, Goal(), zones=3, workload=[{"rate": {SITES[0]: "1000/s"}, "value": "1KiB"}], sampling={"window": "1s"}
    )
    trial, costs = Trial(question, design(voters=(3, 0, 0), observers=(1, 0, 0), market="on-demand")), []
    for test in (trial.probe, trial.run_curve):
        Runner(str(ERAFT), tmp_path).complete(test())
        costs.append(trial.bill["transfer between zones"])
    assert costs[0] == pytest.approx(costs[1], rel=0.05)


def test_a_probe_and_a_whole_run_agree_on_the_cpu_credits(tmp_path):
    question = asked(tmp_path, Goal(), workload=[{"rate": "6000/s", "value": "256B"}], duration="10min", warmup="20s")
    trial, costs = Trial(question, design()), []
    for test in (trial.probe, trial.run_curve):
        Runner(str(ERAFT), tmp_path).complete(test())
        costs.append(trial.bill["CPU credits"])
    assert costs[1] > trial.bill["voters"] / 2
    assert costs[0] == pytest.approx(costs[1], rel=0.1)
    # The search relies on the model for a lower bound.
    assert 0 < trial.estimate.credits < costs[1]


def test_an_hour_of_writes_does_not_use_up_the_cpu_credits_of_a_day(tmp_path):
    phases = [
        {"rate": "100/s", "value": "1KiB"},
        {"from": "8h", "rate": "600/s", "mix": {"update": 1}},
        {"from": "9h", "rate": "500/s", "mix": "ycsb-b"},
    ]
    trial = Trial(asked(tmp_path, Goal(), resources=None, workload=phases), design(learners=(0, 1, 0)))
    for test in (trial.probe, trial.run_curve):
        Runner(str(ERAFT), tmp_path).complete(test())
        assert (trial.problem, trial.bill["CPU credits"]) == ("", 0)


@pytest.mark.parametrize(
    ("keys", "families"),
    [
        ({"system": "raft"}, "raft learners relays"),
        ({"group": {"count": 3}}, "multi-raft"),
        ({"group": {"learners": {SITES[0]: 1}, "relay": {"followers": False}}}, "learners"),
        ({"fleet": {"observers": {SITES[0]: 1}}}, "geo-raft"),
        ({"fleet": {"observers": {}, "secretaries": {}}}, "raft learners relays multi-raft"),
        ({"policy": {"name": "reactive"}}, "learners relays geo-raft"),
    ],
)
def test_pins_rule_out_families(tmp_path, keys, families):
    question = asked(tmp_path, **keys)
    assert [family for family in FAMILIES if not Space(question, family).conflict] == families.split()


def test_no_candidate_changes_a_pinned_key(tmp_path):
    group = {"voters": dict(zip(SITES, (2, 2, 1), strict=True)), "leader": SITES[1]}
    question = asked(tmp_path, group=group, clients={"read_from": "nearest"}, workload=[LOAD | {"rate": "100/s"}])
    for family in FAMILIES:
        space = Space(question, family)
        found = list(islice(Candidates(space).cheapest(0.9), 5))
        found += space.neighbours(found[0])
        assert {(x.family, x.voters, x.leader, x.machine, x.read_from, x.lease) for x in found} == {
            (family, (2, 2, 1), 1, "t3.micro", "nearest", "none")
        }


def test_a_machine_needs_memory_for_the_state_and_its_snapshot(tmp_path):
    def machine(keys):
        question = asked(tmp_path, resources=None, workload=[{"rate": "9/s", "value": "1KiB", "keys": {"count": keys}}])
        return next(Candidates(Space(question, "raft")).cheapest(0.9)).machine

    # 900,000 values alone would fit into the 1 GiB of a t3.micro.
    assert list(map(machine, (10, 900_000, 6_000_000))) == ["t3.micro", "t3.medium", "m5.large"]
    trial = Trial(asked(tmp_path, workload=[{"rate": "9/s", "value": "1KiB", "keys": {"count": 900_000}}]), design())
    Runner(str(ERAFT), tmp_path).complete(trial.probe())
    assert trial.problem.startswith("the state and its snapshot need 1.2 GiB")


@pytest.mark.parametrize(
    ("family", "role"), [("geo-raft", "observers"), ("learners", "learners"), ("multi-raft", "hosts")]
)
def test_a_fleet_is_sized_from_the_load(tmp_path, family, role):
    load = LOAD | {"mix": "ycsb-c", "rate": {SITES[1]: "4500/s"}, "keys": {"count": 2000}}
    question = asked(tmp_path, Goal(in_failure="quorum"), workload=[load], group={"voters": dict.fromkeys(SITES, 1)})
    found = next(Candidates(Space(question, family)).cheapest(0.95))
    needed = 4500 * 65536 * 1.04 * 8 / 64e6 / 0.95
    assert needed - 1 <= getattr(found, role)[1] < needed + 2


@pytest.mark.parametrize(
    ("kind", "expected"),
    [
        ("site", "0 0>1 0>2 1 2"),
        ("zone", "0a 0b 0a>1 0a>2 1a 2a"),
        ("node", "0.0 0.1 0.0>1 0.0>2 1.0 2.0"),
    ],
)
def test_the_leader_is_lost_to_every_possible_successor(tmp_path, kind, expected):
    found = failures(asked(tmp_path, Goal(kind), zones=2), design(voters=(2, 1, 1)))
    names = [
        each.target.replace(SITES[each.site], str(each.site)) + (f">{each.successor}" if each.successor else "")
        for each in found
    ]
    assert names == expected.split()


@pytest.mark.parametrize("service", ["quorum", "load"])
def test_a_policy_is_tried_only_where_it_can_save(tmp_path, service):
    def policies(amplitude):
        load = LOAD | {"mix": "ycsb-c", "rate": "1500/s", "diurnal": {"amplitude": amplitude}}
        question = asked(tmp_path, Goal(in_failure=service), workload=[load])
        fixed = next(Candidates(Space(question, "geo-raft")).cheapest(0.95))
        return [
            specs.whole(question, each, 1)["policy"]["name"] for each in scaled_designs(Estimate(question, fixed), 0.01)
        ]

    assert policies(0.9)[0] == "target-tracking"
    assert policies(0.01) == []
