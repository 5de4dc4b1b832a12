"""A policy that follows a timetable of voters and replicas. The benchmark writes one with knowledge of the future."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from eraft_policy import (
    Action,
    Node,
    Observation,
    add_learner,
    promote,
    remove_voter,
    replace_voter,
    transfer_leadership,
)
from eraft_policy.schedule import Schedule

_DETECTION_SECONDS = 60


class Foresight(Schedule):
    """Prepares each voter as a learner, so that it can vote from the moment at which it is due."""

    wake = (*Schedule.wake, "membership-change", "leader-change", "voter-unhealthy")
    #: For each voter: `start` and `end` in seconds, the fields of an offer that its `pool` has, and whether it `leads`.
    #: Those that start at 0 are the initial ones.
    voters: Sequence[Mapping[str, Any]] = ()
    #: When the faults begin that will last, in seconds. Their voters are replaced, and no others.
    lasting_faults: Sequence[float] = ()

    def __init__(self) -> None:
        """The initial voters are identified at the first decision."""
        self._initial: dict[int, int] = {}

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Launch what is due within the lead time, and take one step towards the voters that are due now."""
        nodes, now = self._nodes(seen), seen.at_seconds
        for index, voter in enumerate(self.voters):
            if index not in nodes and voter["start"] - self.lead_seconds <= now < voter["end"] - self.lead_seconds:
                offers = [offer for offer in seen.offers if offer.takes_voters and _is_in(voter["pool"], offer)]
                yield add_learner(min(offers, key=lambda offer: offer.microusd_per_hour), _tag(index))
        if self.voters and seen.groups[0].leader is not None and not seen.groups[0].change_pending:
            yield from list(self._steps(seen, nodes))[:1]
        if any(0 <= now - start < _DETECTION_SECONDS for start in self.lasting_faults):
            yield from _replacements(seen)
        if self.schedule:
            yield from super().decide(seen)

    def _steps(self, seen: Observation, nodes: Mapping[int, Node]) -> Iterator[Action]:
        group, now = seen.groups[0], seen.at_seconds
        due = {
            index: node
            for index, node in nodes.items()
            if self.voters[index]["start"] <= now < self.voters[index]["end"]
        }
        if len(group.voters) > seen.limits.voters_per_group:
            over = set(group.voters) - {node.id for node in due.values()}
            yield from (remove_voter(voter, "its time is over") for voter in sorted(over))
        yield from (promote(node, "it is due") for node in due.values() if node.role == "learner" and node.serving)
        heirs = [node for index, node in due.items() if self.voters[index].get("leads") and node.role == "voter"]
        if not any(node.leader for node in heirs):
            yield from (transfer_leadership(node, "it is due") for node in heirs if node.fit_to_lead)

    def _nodes(self, seen: Observation) -> dict[int, Node]:
        """By their index in `voters`."""
        if seen.decision == 0:
            free = [node for node in seen.nodes if node.role == "voter"]
            for index, voter in enumerate(self.voters):
                if voter["start"] == 0:
                    node = next(node for node in free if _is_in(voter["pool"], node))
                    self._initial[index] = node.instance_id
                    free.remove(node)
        return {
            index: node
            for index in range(len(self.voters))
            for node in seen.nodes
            if node.reason == _tag(index) or node.instance_id == self._initial.get(index)
        }


def _replacements(seen: Observation) -> Iterator[Action]:
    for node in seen.nodes:
        if node.role == "voter" and node.healthy is False and not seen.groups[0].change_pending:
            offers = [offer for offer in seen.offers if offer.takes_voters and offer.site == node.site]
            yield replace_voter(node, min(offers, key=lambda offer: offer.microusd_per_hour), "it will stay down")


def _tag(index: int) -> str:
    return f"voter {index} of the timetable"


def _is_in(pool: Mapping[str, str], candidate: object) -> bool:
    return all(getattr(candidate, key) == value for key, value in pool.items())


if __name__ == "__main__":
    Foresight().run()
