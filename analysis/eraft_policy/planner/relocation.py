"""Moves healthy voters to another site, if the lower penalty and risk pay for their copies of the state.

Successors start as learners, all at once, and vote only if the move still pays when they are ready. So a short
visit of the load costs their boot time, and leaves the quorum where it is. A learner becomes a full voter, so witnesses
do not move.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import combinations

from eraft_policy import Action, Node, Offer, add_learner, promote, remove_learner, remove_voter
from eraft_policy.planner.costs import Costs, Seat, vote_of
from eraft_policy.planner.seats import Seats
from eraft_policy.quorum import commit_quorum

#: It also tells these learners from the spec's.
REASON = "a voter here would lower the penalty or the risk"
#: Rates are noisy, so a move that cannot serve all sites must save this share of the reads or of the writes.
WORTH_A_MOVE = 0.2


def review(costs: Costs, seats: Seats) -> Iterator[Action]:
    """Take the next step of the best move."""
    seen, group = costs.seen, costs.seen.groups[0]
    voters = [node for node in seen.nodes if node.id in group.voters]
    learners = [n for n in seen.nodes if n.reason == REASON and n.role == "learner" and not n.dismissed]
    is_whole = len(voters) == len(group.voters) >= costs.size
    # Without a load, every placement seems to meet the SLO.
    has_load = any(site.reads.offered_per_second or site.writes.offered_per_second for site in seen.sites)
    if group.leader is None or group.change_pending or not is_whole or not has_load:
        return
    usable = [node for node in learners if node.state != "down" and not node.leaving]
    silent = [node for node in voters if node.absent]
    if any(node.witness for node in silent):
        return
    if silent:
        # A move must not wait for it: a successor that is already paid for takes its place.
        if len(voters) > costs.size:
            yield remove_voter(silent[0], "it is silent, and its successor votes")
        elif heir := next((node for node in usable if node.serving), None):
            yield promote(heir, f"voter {silent[0].id} is silent")
        return
    wanted = _best_placement(costs, seats, voters, usable)
    yield from (remove_learner(node, "the move no longer pays") for node in learners if node not in wanted)
    yield from (add_learner(seat, REASON) for seat in wanted if isinstance(seat, Offer))
    arriving = [seat for seat in wanted if seat not in voters]
    ready = [node for node in learners if node in arriving and node.serving]
    if len(voters) > len(wanted):
        surplus = min((node for node in voters if node not in wanted), key=lambda node: node.leader)
        yield remove_voter(surplus, "its successor votes")
    elif ready and len(ready) == len(arriving):
        yield promote(ready[0], "the move still pays")


def _best_placement(costs: Costs, seats: Seats, voters: Sequence[Node], learners: Sequence[Node]) -> Sequence[Seat]:
    """Of those in which up to a quorum moves to one site."""
    size = costs.size
    # On a tie, the leader stays.
    voters = sorted(voters, key=lambda node: not node.leader)
    best: Sequence[Seat] = min(_kept(voters, size), key=costs.loss_per_hour)
    hours = costs.useful_hours
    loss = costs.loss_per_hour(best)
    if loss <= costs.least_risk_per_hour:
        return best
    lowest = hours * loss
    planned = min(costs.misses_per_hour(map(vote_of, nodes)) for nodes in _kept([*voters, *learners], size))
    margin = WORTH_A_MOVE * costs.penalty_usd_per_hour / 2
    for placement in _moves(costs, seats, voters, learners, loss):
        if (misses := costs.misses_per_hour(map(vote_of, placement))) and 0 < abs(planned - misses) < margin:
            continue
        # Most placements fail this test, which is much faster than the next.
        if hours * costs.risk_per_hour(placement) >= lowest:
            continue
        launches = sum(costs.launch(seat, voters) for seat in placement if isinstance(seat, Offer))
        if (total := launches + hours * costs.loss_per_hour(placement)) < lowest:
            best, lowest = placement, total
    return best


def _kept(nodes: Sequence[Node], count: int) -> Iterator[tuple[Node, ...]]:
    """Each choice of this many that includes all witnesses."""
    witnesses = sum(node.witness for node in nodes)
    return (each for each in combinations(nodes, count) if sum(node.witness for node in each) == witnesses)


def _moves(
    costs: Costs, seats: Seats, voters: Sequence[Node], learners: Sequence[Node], loss_per_hour: float
) -> Iterator[list[Seat]]:
    size = costs.size
    newcomers = [(site, costs.newcomer(site.name)) for site in costs.seen.sites]
    for count in range(1, commit_quorum(size, costs.fixed_quorum) + 1):
        for staying in _kept(voters, size - count):
            votes = [vote_of(node) for node in staying]
            for site, newcomer in newcomers:
                if costs.misses_per_hour([*votes, *[newcomer] * count]) >= loss_per_hour:
                    continue
                launched = [node for node in learners if node.site == site.name]
                placement: list[Seat] = [*staying, *launched[:count]]
                # Choosing pools is slow, and most moves would not pay in any zone.
                if costs.least_loss_per_hour(placement, newcomer) >= loss_per_hour:
                    continue
                while len(placement) < size and (offer := seats.best(newcomer, placement)):
                    placement.append(offer)
                if len(placement) == size:
                    yield placement
