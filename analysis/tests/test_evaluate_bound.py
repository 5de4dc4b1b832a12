"""The MILP, against cases that can be solved by hand and against enumerated schedules."""

import itertools
import random
from dataclasses import replace

import pytest
from benchmark import ERAFT, SCENARIOS, SUITE_3, needs_program

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import bound
from eraft_analysis.evaluate.bound import Charges, Problem, Slot, solve
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.program.specs import describe

HOUR = 3600


def charges(read=1e3, write=1e3, near=0.0, far=0.0, disk=0.0):
    """Amounts for one operation per second during an hour."""
    return Charges(read / HOUR, write / HOUR, near / HOUR, far / HOUR, disk)


def one_site(loads, spot=1.0, **changes):
    """Hours of these loads; a node serves 10/s, and the one voter costs 3 USD per hour."""
    slots = [Slot(i * HOUR, (i + 1) * HOUR, [load], [spot], [3.0]) for i, load in enumerate(loads)]
    return replace(Problem(["a"], slots, 10, 1.0, [1], True, 0.0, [charges()]), **changes)


@pytest.mark.parametrize(
    ("problem", "expected"),
    [
        (one_site([5]), 3),
        (one_site([25]), 5),
        (one_site([25], spot=None), 9),
        (one_site([25], spot=4.0), 9),
        (one_site([25], are_voters_on_demand=False), 3),
        (one_site([40], read_share=0.5), 4),
        (one_site([25, 5, 25], start_seconds=HOUR / 4), 13 + 4 / 4),
    ],
)
def test_cases_solved_by_hand(problem, expected):
    assert solve(problem).bound_usd == pytest.approx(expected, rel=2e-3)


def test_members_serve_other_sites_and_observers_do_not():
    def cost(voters):
        slots = [Slot(0, HOUR, [0, 20], [0.1, 1.0], [3.0, 3.0])]
        return solve(Problem(["a", "b"], slots, 10, 1.0, voters, True, 0.0, [charges()] * 2)).bound_usd

    assert cost([1, 0]) == pytest.approx(4)
    assert cost([2, 0]) == pytest.approx(6)


@pytest.mark.parametrize("seed", range(5))
def test_no_schedule_beats_the_bound_even_if_it_changes_within_slots(seed):
    generator = random.Random(seed)
    loads = [generator.uniform(5, 40) for _ in range(3)]
    halves = [load for load in loads for _ in range(2)]
    costs = []
    for observers in itertools.product(range(4), repeat=6):
        missed = sum(max(0, load - 10 * (1 + n)) for load, n in zip(halves, observers, strict=True)) / 2
        starts = sum(max(0, after - before) for before, after in itertools.pairwise((0, *observers)))
        costs.append(9 + sum(observers) / 2 + starts * 0.1 + 0.3 * missed)
    found = solve(one_site(loads, charges=[charges(0.3)], start_seconds=360.0)).bound_usd
    assert 0.9 * min(costs) < found <= min(costs) + 1e-9


@pytest.mark.parametrize(
    ("problem", "expected"),
    [
        # Missing the last 5/s is cheaper than their node.
        (one_site([25], charges=[charges(read=0.15)]), 4.75),
        (one_site([25], charges=[charges(near=0.1, far=0.1, disk=0.25)]), 7.75),
        (one_site([5], voters=[3], are_voters_on_demand=False, charges=[charges()]), 2),
        # A majority costs more than missing everything.
        (one_site([4], voters=[3], read_share=0.5, are_voters_on_demand=False, charges=[charges(0.1, 0.2)]), 0.6),
    ],
)
def test_the_whole_bill_solved_by_hand(problem, expected):
    assert solve(problem).bound_usd == pytest.approx(expected, rel=2e-3)


@pytest.mark.parametrize(("far", "expected"), [(0.1, 3 + 0.1 * (4 + 1)), (1, 3 + 1 + 1 * (1 + 1))])
def test_a_second_site_reads_remotely_or_gets_a_replica_and_the_writes(far, expected):
    slots = [Slot(0, HOUR, [5, 5], [1.0, 1.0], [3.0, 3.0])]
    problem = Problem(["a", "b"], slots, 10, 0.8, [1, 0], True, 0.0, [charges(far=far)] * 2)
    assert solve(problem).bound_usd == pytest.approx(expected, rel=2e-3)
    assert problem.fixed_usd == 3


@pytest.mark.parametrize("seed", range(5))
def test_no_schedule_beats_the_bound_on_the_bill_plus_the_penalty(seed):
    generator = random.Random(seed)
    loads, penalty = [generator.uniform(5, 40) for _ in range(4)], generator.uniform(0.1, 0.5)
    totals = []
    for observers in itertools.product(range(4), repeat=4):
        served = sum(min(load, 10 * (1 + n)) for load, n in zip(loads, observers, strict=True))
        starts = sum(max(0, after - before) for before, after in itertools.pairwise((0, *observers)))
        totals.append(12 + sum(observers) + 0.1 * starts + 0.02 * served + penalty * (sum(loads) - served))
    found = solve(one_site(loads, start_seconds=360.0, charges=[charges(penalty, near=0.02, far=0.02)])).bound_usd
    assert 0.99 * min(totals) < found <= min(totals) + 1e-9


def test_a_schedule_with_headroom_has_whole_nodes():
    assert solve(one_site([25, 5]), utilisation=0.5).nodes == [[pytest.approx(5)], [pytest.approx(1)]]


@needs_program
def test_a_drought_begins_when_its_notices_expire():
    revocation = "{model: trace, replays: availability, steps: [[0s, 1], [105min, 0], [185min, 1]]}"
    settings = [
        "duration=4h",
        "sites=[us-east-1, us-west-2]",
        "spot.price={model: constant, usd_per_hour: 1}",
        f"spot.pools=[{{site: us-west-2, revocation: {revocation}}}]",
    ]
    described = describe(ERAFT, SCENARIOS / "price-spike.yaml", settings)
    problem = bound.problem(described, 10)
    dry = [slot for slot in problem.slots if None in slot.spot_price]
    assert [(slot.start, slot.end, slot.spot_price) for slot in dry] == [(107 * 60, 185 * 60, [1.0, None])]
    assert problem.capacity == 700_000 / 8 / 4096
    assert problem.slots[0].load == [0, 0]
    with pytest.raises(AnalysisError, match=r"the lower bound needs costs\.provider: gcp"):
        bound.problem(describe(ERAFT, described.spec, ["costs.provider=aws"]), 10)


@needs_program
def test_the_bound_leaves_witnesses_and_their_type_out():
    (scenario,) = Suite.load(ERAFT, SUITE_3, ["witness-or-voter"]).scenarios
    spec = scenario.at(101)
    problem = bound.problem(describe(ERAFT, spec), 10)
    assert list(problem.voters) == [1, 1, 0]
    assert min(problem.slots[0].on_demand_price) > 0.05
    with pytest.raises(AnalysisError, match="no witnesses, or as many as allowed and a budget"):
        bound.problem(describe(ERAFT, {key: value for key, value in spec.items() if key != "budget"}), 10)
