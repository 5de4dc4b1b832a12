"""Each loss of a run is found where it was planted, and all of them add up to the score."""

import math
import random
from collections import Counter

import pytest
from benchmark import ERAFT, SCENARIO, SUITE_3, needs_program, one_scenario_suite, policy_file

from eraft_analysis.cli import main
from eraft_analysis.evaluate.losses import regret
from eraft_analysis.evaluate.losses.pricing import Loss, accumulated
from eraft_analysis.evaluate.losses.regret import Pair
from eraft_analysis.program.specs import call
from eraft_analysis.traces.cells import table


def loss(start, end, usd, cause="overload", part="misses"):
    return Loss(start, end, usd, part, cause, "a", "", None, None, "")


def totals(run, column="part"):
    sums = Counter()
    for row in table(run / "losses.csv"):
        sums[row[column]] += float(row["usd"])
    return sums


@pytest.fixture
def scored(tmp_path):
    """Runs a scenario with `eraft run`, and gives its losses."""

    def run(*options, **keys):
        suite = one_scenario_suite(tmp_path / "suite", **keys)
        run.output = call(ERAFT, "run", str(suite / "mine.yaml"), f"--out={tmp_path / 'run'}", *options)
        return table(tmp_path / "run" / "losses.csv")

    return run


def load(site="us-east-1", rate="10/s", **keys):
    return [SCENARIO["workload"][0] | {"trace": {site: [["0s", rate]]}} | keys]


LEASES = SCENARIO["group"] | {"read_leases": {"sites": ["eu-west-1"], "drift": "100ppm"}}
LOCAL = {"voters": {"us-east-1": 2, "us-west-2": 1}, "leader": "us-east-1"}
TIGHT = {"read": "600ms", "write": "40ms"}
SLOW_LINKS = [{"from": "us-east-1", "to": site, "delay": "650ms"} for site in SCENARIO["sites"][1:]]
PLANTED = {
    "no-quorum": (90, {"faults": [{"at": "90s", "revoke": site + ".0"} for site in ("us-west-2", "eu-west-1")]}),
    "election": (90, {"faults": [{"at": "90s", "crash": "leader", "restart_after": "10s"}]}),
    "distant-leader": (30, {"workload": load("eu-west-1"), "slo": TIGHT}),
    "distant-quorum": (90, {"group": LOCAL, "slo": TIGHT, "faults": [{"at": "90s", "crash": "us-east-1.1"}]}),
    "no-lease": (30, {"workload": load("us-west-2"), "group": LEASES, "slo": {"read": "20ms", "write": "1s"}}),
    "slow-disk": (
        90,
        {
            "group": {"voters": {"us-east-1": 1}},
            "faults": [{"at": "90s", "for": "80s", "disk": "leader", "problem": "slow", "slower_by": "700ms"}],
        },
    ),
    "partition": (90, {"faults": [{"at": "90s", "for": "60s", "partition": [["us-east-1"], SCENARIO["sites"][1:]]}]}),
    "link-fault": (90, {"faults": [{"at": "90s", "for": "60s", "link": link} for link in SLOW_LINKS]}),
    # A harmless fault at the same time does not get the blame.
    "overload": (
        30,
        {
            "faults": [{"at": "20s", "disk": "eu-west-1.0", "problem": "slow", "slower_by": "1ms"}],
            "resources": {"preset": "c5.large", "egress": "1Mbps"},
            "workload": load(rate="40/s", mix={"read": 1}, value="32KiB"),
        },
    ),
}


@needs_program
@pytest.mark.parametrize("cause", PLANTED)
def test_the_largest_miss_has_the_planted_cause_and_time(scored, cause):
    start, keys = PLANTED[cause]
    largest = max((row for row in scored(**keys) if row["part"] == "misses"), key=lambda row: float(row["usd"]))
    assert (largest["cause"], float(largest["start_s"])) == (cause, pytest.approx(start, abs=3))
    assert f"misses, {cause};" in scored.output


READS = {"workload": load("us-west-2", mix={"read": 1}, value="16KiB"), "clients": {"read_from": "nearest"}}
WRITES = {"workload": load("us-west-2", mix={"update": 1}, value="16KiB")}


@needs_program
@pytest.mark.parametrize("sampling", ["none", "auto"])
def test_reads_that_fail_over_are_billed_as_replies_to_their_site(scored, tmp_path, sampling):
    faults = [{"at": "62s", "crash": "us-west-2.0", "restart_after": "55s"}]
    rows = scored(**READS, duration="5min", faults=faults, sampling=sampling)
    largest = max((row for row in rows if row["part"] == "transfer"), key=lambda row: float(row["usd"]))
    assert (largest["cause"], float(largest["start_s"])) == ("remote-replies", 60)
    assert largest["detail"] == "us-east-1 serves clients at other sites, mostly at us-west-2"
    usd = totals(tmp_path / "run", "cause")
    (billed,) = (row for row in table(tmp_path / "run" / "cost.csv") if row["item"] == "us-east-1>us-west-2")
    # The rest is heartbeats.
    assert 0.95 < usd["remote-replies"] / float(billed["cost_usd"]) < 1
    assert not usd["state-transfer"]


@needs_program
def test_a_new_voters_state_is_billed_once_and_at_its_size(scored):
    workload = load("us-west-2", mix={"read": 1}, value="16KiB", keys={"count": 20_000})
    options = READS | {"workload": workload, "duration": "5min", "faults": [{"at": "62s", "revoke": "eu-west-1.0"}]}
    rows = [row for row in scored("--policy=static", **options) if row["cause"] == "state-transfer"]
    usd = [float(row["usd"]) for row in rows]
    assert (max(usd), sum(usd)) == pytest.approx([20_000 * 16_384 * 0.02 / 2**30] * 2, rel=0.01)


@needs_program
def test_a_write_is_billed_once_as_a_request_and_twice_as_the_log(scored, tmp_path):
    scored(**WRITES)
    usd = totals(tmp_path / "run", "cause")
    assert usd["replication"] == pytest.approx(2 * usd["remote-requests"], rel=0.1)
    assert usd["remote-replies"] < 0.02 * usd["remote-requests"]
    assert not usd["state-transfer"]


@needs_program
def test_a_voter_that_is_down_costs_what_the_manual_says(scored):
    risks = [row for row in scored(faults=[{"at": "90s", "crash": "eu-west-1.0"}]) if row["part"] == "risk"]
    hourly = [3600 * float(row["usd"]) / (float(row["end_s"]) - float(row["start_s"])) for row in risks]
    assert [(row["cause"], float(row["start_s"])) for row in risks] == [("placement", 30), ("voter-down", 90)]
    assert hourly == pytest.approx([0.03, 0.76], abs=0.005)
    assert "eu-west-1.0 is down (crash)" in risks[1]["detail"]


@needs_program
def test_a_loss_has_the_number_of_its_decision_although_wake_ups_came_between(scored, tmp_path):
    body = 'if seen.trigger == "epoch" and seen.at_seconds == 90: yield hire("observer", seen.offers[0], "this one")'
    policy = policy_file(tmp_path / "policy", body, wake=("leader-change",))
    rows = scored(f"--policy={policy}", faults=[{"every": "25s", "crash": "leader", "restart_after": "5s"}])
    replies = (tmp_path / "run" / "replies.jsonl").read_text().splitlines()
    (action,), hired = table(tmp_path / "run" / "actions.csv"), next(row for row in rows if row["cause"] == "observers")
    assert "this one" in replies[int(action["decision"])]
    assert int(action["decision"]) > int(action["epoch"])
    assert (hired["decision"], float(hired["decision_s"])) == (action["decision"], 90)
    assert hired["action"].startswith("hire ")


@needs_program
@pytest.mark.parametrize("family", ["stopped-voters", "voters-without-notice", "zone-outage"])
def test_the_losses_add_up_and_a_run_has_the_score_of_its_evaluation(family, tmp_path):
    policy = policy_file(tmp_path / "policy", "pass")
    options = [f"--scenario={family}", "--baseline=on-demand", f"--policy={policy}", "--quick"]
    places = [f"--suite={SUITE_3}", f"--out={tmp_path / 'out'}", f"--cache={tmp_path / 'cache'}"]
    assert main(["evaluate", f"--eraft={ERAFT}", *places, *options]) == 0
    score, (run,) = table(tmp_path / "out" / "scores.csv")[-1], tmp_path.glob("out/policy/*seed-101")
    parts, bill = totals(run), sum(float(row["cost_usd"]) for row in table(run / "cost.csv"))
    expected = [bill, float(score["penalty_usd"]), float(score["risk_usd"])]
    assert [parts["instances"] + parts["transfer"], parts["misses"], parts["risk"]] == pytest.approx(expected, abs=1e-4)

    spec = tmp_path / "out" / "scenarios" / f"{family}-101.yaml"
    printed = call(ERAFT, "run", str(spec), f"--policy={policy}", f"--out={tmp_path / 'alone'}")
    assert f"score        {float(score['score']):.2f} = " in printed
    assert sum(totals(tmp_path / "alone").values()) == pytest.approx(sum(parts.values()), abs=1e-4)


def test_a_loss_accumulates_evenly():
    assert list(accumulated([loss(10, 20, 1), loss(15, 15, 2)], [0, 12, 16, 30])) == pytest.approx([0, 0.2, 2.6, 3])


@pytest.mark.parametrize("seed", range(5))
def test_the_factors_multiply_to_the_ratio_of_the_scores(seed):
    generator = random.Random(seed)

    def drawn():
        return [loss(0, 1, generator.expovariate(1), cause) for cause in generator.sample("abcde", 3)]

    pairs = [Pair("s", 1, drawn(), drawn()) for _ in range(4)]
    ratios = [sum(row.usd for row in pair.own) / sum(row.usd for row in pair.rival) for pair in pairs]
    assert math.prod(regret.factors(pairs).values()) == pytest.approx(math.prod(ratios) ** (1 / 4))


def test_a_regret_is_where_the_rival_lost_less():
    own = [loss(0, 100, 1), loss(100, 200, 5), loss(200, 300, 1), loss(1000, 1100, 2)]
    rival = [loss(0, 300, 3), loss(1000, 1100, 2, cause="election")]
    assert [(each.span, each.usd) for each in regret.regrets(Pair("s", 1, own, rival))] == [((100, 200), 4)]
