"""The planner's decisions about voters and headroom, on observations that no family of the benchmark draws."""

import json
from itertools import product

import pytest

from eraft_policy import Observation
from eraft_policy.planner import Planner
from eraft_policy.planner.costs import Costs, FutureVoter
from eraft_policy.planner.demand import Demand
from eraft_policy.planner.relocation import REASON
from eraft_policy.reflex import Reflex
from eraft_policy.risk import FailureModel


def node(number, zone, **changes):
    fields = {"id": number, "group": 0, "site": zone[0], "zone": zone, "instance": "c", "market": "on-demand"}
    fields |= {"role": "voter", "state": "running", "serving": True, "healthy": True, "leader": number == 0}
    fields |= {
        "dismissed": False,
        "reason": "",
        "instance_id": number,
        "age_seconds": 0,
        "reads_per_second": 100,
        "capacity_used_ratio": 0.1,
    }
    unset = ("replaces", "revoked_at_seconds", "rebalance_at_seconds", "ready_after_seconds", "disk_sync_ms")
    return fields | dict.fromkeys(unset) | changes


def world(nodes, at=0, busy="a", rate=100, gib=0.1, write_ms=500, failed="", spot=False, epochs_left=1000, **params):
    """Sites a to d, 100 ms apart, with the zones 1 and 2."""
    sites = [
        {"name": name, "zones": [name + "1", name + "2"], "transfer_microusd_per_gib": dict.fromkeys("abcd", 20_000)}
        | {"round_trips_ms": {other: 100 * (other != name) for other in "abcd"}}
        | {kind: {"offered_per_second": rate * (name == busy)} for kind in ("reads", "writes")}
        for name in "abcd"
    ]
    offers = [
        {"site": zone[0], "zone": zone, "instance": "c", "market": market, "microusd_per_hour": price}
        | {"takes_voters": True, "interruptions_per_hour": spot, "egress_bytes_per_second": 1e10}
        for zone in (zone for site in sites for zone in site["zones"])
        for market, price in [("on-demand", 90_000), ("spot", 10_000)][: 2 if spot else 1]
    ]
    group = {"voters": [each["id"] for each in nodes if each["role"] == "voter"], "leader": 0}
    group |= {"removing": [], "joining": []}
    outage = {"kind": "rejection", "detail": "outage", "at_seconds": at}
    return {
        **{"trigger": "epoch", "at_seconds": at, "epoch_seconds": 10, "params": params, "outcomes": []},
        **{"sites": sites, "nodes": nodes, "offers": offers, "budget": {"epochs_left": epochs_left}},
        "groups": [group | {"change_pending": False, "state_bytes": gib * 2**30}],
        "events": [offer | outage for offer in offers if offer["site"] == failed],
        "provider": {"start_up_seconds": 30, "boot_seconds": 70, "notice_seconds": None},
        "slo": {"read_ms": 500, "write_ms": write_ms},
        "limits": {"voters_per_group": 3, "fleet_roles": []},
    }


def decide(nodes, planner=None, **options):
    actions = (planner or Planner()).respond(json.dumps(world(nodes, **options)))
    return [(each["action"], each.get("zone", each.get("node"))) for each in actions]


LOCAL = [node(0, "a1"), node(1, "a2"), node(2, "b1")]


@pytest.mark.parametrize(
    ("options", "first"),
    [
        # 0.0225 USD for a successor, against 0.73 USD per hour.
        ({"gib": 1}, (110, "c2")),
        ({"gib": 50}, (300, "c2")),
        ({"gib": 50, "dead_seconds": 60}, (60, "c2")),
        ({"gib": 50, "without": ["waiting"]}, (0, "c2")),
        ({"gib": 1, "penalty_usd_per_hour": 1000}, (0, "c2")),
        ({"failed": "c"}, (300, "d1")),
        ({"failed": "c", "without": ["regions"]}, None),
    ],
)
def test_a_silent_voter_is_replaced_once_waiting_has_cost_as_much(options, first):
    planner, nodes = Planner(), [node(0, "a1"), node(1, "b1"), node(2, "c1", healthy=False)]
    replacements = ((at, zone) for at in range(0, 600, 10) for _, zone in decide(nodes, planner, at=at, **options))
    assert next(replacements, None) == first


def test_a_voter_that_the_slo_needs_is_replaced_immediately():
    nodes = [LOCAL[0], LOCAL[1] | {"healthy": False}, LOCAL[2]]
    assert decide(nodes, write_ms=30) == [("replace-voter", "a1")]
    assert decide(nodes) == []


def test_a_quorum_follows_the_writers_only_if_they_stay():
    away = {"busy": "c", "write_ms": 30}
    assert decide(LOCAL, **away) == [("add-learner", "c1"), ("add-learner", "c2")]
    first, second = (node(number, zone, role="learner", reason=REASON) for number, zone in ((3, "c1"), (4, "c2")))
    assert decide([*LOCAL, first, second | {"serving": False}], **away) == []
    assert decide([*LOCAL, first, second], write_ms=30) == [("remove-learner", 3), ("remove-learner", 4)]
    assert decide([*LOCAL, first, second], **away) == [("promote", 3)]
    assert decide([*LOCAL, first | {"role": "voter"}, second], **away) == [("remove-voter", 1)]


@pytest.mark.parametrize("options", [{"gib": 500}, {"epochs_left": 5}, {"rate": 0}, {"without": ["regions"]}])
def test_a_move_that_cannot_pay_is_not_made(options):
    assert decide([*LOCAL, node(3, "d1", role="learner")], busy="c", write_ms=30, **options) == []


def test_voters_spread_out_if_the_slo_allows_it():
    assert decide(LOCAL) == [("add-learner", "c1")]


@pytest.mark.parametrize(
    ("other", "revocations_per_hour", "market"),
    [("on-demand", 1, "spot"), ("on-demand", 10, "on-demand"), ("spot", 1, "on-demand")],
)
def test_without_notices_only_a_minority_is_on_spot_and_only_if_it_pays(other, revocations_per_hour, market):
    nodes = [node(0, "a1"), node(1, "b1", market=other), node(2, "c1", revoked_at_seconds=1)]
    (action,) = Planner().respond(json.dumps(world(nodes, spot=revocations_per_hour)))
    assert action["market"] == market


def test_incomplete_failure_rates_are_rejected():
    with pytest.raises(SystemExit, match=r"policy\.params\.failures: found"):
        decide(LOCAL, failures={"node": 1})


@pytest.mark.parametrize(
    ("nodes", "peak", "step_capacity"),
    [
        pytest.param([10, 10, 10, 12, 15], 15, 25, id="a step"),
        pytest.param([20, 20.5, 21, 21.5, 22], 24, 0, id="a trend"),
        pytest.param([10, 10, 5, 5, 10], 10, 0, id="a dip"),
    ],
)
def test_a_trend_is_extrapolated_and_a_step_gets_headroom(nodes, peak, step_capacity):
    demand = Demand()
    for index, count in enumerate(nodes):
        seen = Observation(world(LOCAL, at=10 * index, rate=1000 * count))
        demand.record(seen, seen.sites[0], 1, 0)
    assert (demand.peak, demand.step_capacity) == pytest.approx((peak, step_capacity))


@pytest.mark.parametrize(("rate", "moves"), [(120, False), (200, True)])
@pytest.mark.parametrize(
    "nodes", [LOCAL, [node(0, "a1"), node(1, "b1"), node(2, "d1"), node(3, "a2", role="learner", reason=REASON)]]
)
def test_noise_between_two_busy_sites_neither_starts_nor_reverses_a_move(nodes, rate, moves):
    seen = world(nodes, write_ms=30)
    seen["sites"][2]["writes"]["offered_per_second"] = rate
    assert any(each["action"] == "add-learner" for each in Planner().respond(json.dumps(seen))) == moves


def test_a_successor_avoids_the_pool_of_a_learner_that_may_vote():
    nodes = [node(0, "a1"), node(1, "b1"), node(2, "c2", revoked_at_seconds=1)]
    assert decide([*nodes, node(3, "c1", role="learner", reason=REASON)]) == [("replace-voter", "c2")]


@pytest.mark.parametrize(("role", "step"), [("learner", ("promote", 3)), ("voter", ("remove-voter", 2))])
def test_a_move_goes_on_when_a_voter_falls_silent(role, step):
    nodes = [node(0, "a1"), node(1, "b1"), node(2, "d1", healthy=False), node(3, "c1", role=role, reason=REASON)]
    assert decide(nodes, gib=10) == [step]


def unequal(policy, nodes, group=None, **options):
    """The actions of either policy, for nodes that may be witnesses or have priorities."""
    seen = world([each | {"fit_to_lead": True} for each in nodes], **options)
    seen["groups"][0] |= {"witnesses": [each["id"] for each in nodes if each.get("witness")]} | (group or {})
    seen["offers"] = [offer | {"rejected_at_seconds": None} for offer in seen["offers"]]
    return [(each["action"], each.get("node"), each.get("site")) for each in policy().respond(json.dumps(seen))]


def spread(**third):
    return [node(0, "a1"), node(1, "b1"), node(2, "c1", **third)]


def test_an_earlier_observation_has_full_voters_and_majorities():
    seen = Observation(world(LOCAL))
    group = seen.groups[0]
    assert (group.witnesses, group.commit_quorum, group.election_quorum, group.fixed_quorum) == ([], 2, 2, None)
    assert all(seen.may_lead(each) and not each.witness for each in seen.nodes)


def test_a_node_that_is_not_yet_a_voter_may_not_lead():
    seen = Observation(world([*LOCAL, node(3, "c1", role="learner")]))
    assert not seen.may_lead(seen.nodes[3])


def test_a_witness_serves_no_reads():
    seen = Observation(world(spread(witness=True)))
    assert [len(seen.replicas(site)) for site in seen.sites] == [1, 1, 0, 0]


@pytest.mark.parametrize("policy", [Planner, Reflex])
@pytest.mark.parametrize(("third", "leads"), [({}, True), ({"witness": True}, False), ({"priority": 0}, False)])
def test_leadership_goes_only_to_a_voter_that_keeps_it(policy, third, leads):
    assert (("transfer-leadership", 2, None) in unequal(policy, spread(**third), busy="c", write_ms=150)) == leads


@pytest.mark.parametrize("policy", [Planner, Reflex])
def test_leadership_stays_without_an_election_quorum(policy):
    nodes = [*spread(), node(3, "a2", healthy=False), node(4, "b2", healthy=False)]
    for commit, election in ((3, 3), (2, 4)):
        group = {"commit_quorum": commit, "election_quorum": election, "removing": [3, 4]}
        assert (("transfer-leadership", 2, None) in unequal(policy, nodes, group, busy="c", write_ms=150)) == (
            commit == 3
        )


def test_reflex_brings_a_full_voter_to_the_writers():
    assert unequal(Reflex, spread(witness=True), busy="d") == [("replace-voter", 1, "d")]


def test_reflex_moves_no_voter_if_the_commit_quorum_is_near():
    nodes = [*spread(), node(3, "a2"), node(4, "d1")]
    assert unequal(Reflex, nodes, write_ms=30) == [("replace-voter", 4, "a")]
    assert unequal(Reflex, nodes, {"commit_quorum": 2, "election_quorum": 4}, write_ms=30) == []


def test_a_silent_witness_is_replaced_sooner_because_it_needs_no_state():
    assert unequal(Planner, spread(healthy=False), gib=50, penalty_usd_per_hour=100) == []
    assert unequal(Planner, spread(healthy=False, witness=True), gib=50, penalty_usd_per_hour=100) == [
        ("replace-voter", 2, "c")
    ]


def test_only_a_witness_gets_the_type_of_a_witness():
    seen = world(spread(witness=True, instance="small"))
    seen["offers"].append(seen["offers"][0] | {"instance": "small"})
    types = [{offer.instance for offer in Observation(seen).voter_offers(witness)} for witness in (False, True)]
    assert types == [{"c"}, {"c", "small"}]


def test_a_move_to_a_site_that_may_not_lead_is_started_only_once():
    planner, away = Planner(), {"busy": "c", "write_ms": 30}
    learners = [node(n, zone, role="learner", reason=REASON, priority=0) for n, zone in ((3, "c1"), (4, "c2"))]
    assert ("remove-learner", 4) in decide([*LOCAL, *learners], planner, **away)
    assert ("add-learner", "c2") not in decide(LOCAL, planner, **away)


def test_no_learner_takes_the_place_of_a_witness():
    learner = node(3, "d1", role="learner", reason=REASON)
    assert ("promote", 3, None) not in unequal(Planner, [*spread(healthy=False, witness=True), learner])
    nodes = [node(0, "a1"), node(1, "b1"), node(2, "a2", witness=True), node(3, "c1", reason=REASON)]
    assert ("remove-voter", 2, None) not in unequal(Planner, nodes, {"commit_quorum": 3, "election_quorum": 3})


@pytest.mark.parametrize("fixed_quorum", [None, 3])
@pytest.mark.parametrize("site", "abc")
def test_the_bound_on_a_move_is_the_loss_in_the_best_zones(site, fixed_quorum):
    seen = Observation(world(LOCAL, write_ms=50))
    costs = Costs(seen, 10, FailureModel.of(Planner.failures), fixed_quorum)
    staying, vote = seen.nodes[:1], costs.newcomer(site)
    seats = [FutureVoter(offer, vote) for offer in seen.offers if offer.site == site]
    losses = [costs.loss_per_hour([*staying, *added]) for added in product(seats, repeat=2)]
    assert costs.least_loss_per_hour(staying, vote) == min(losses)
