"""A policy that follows a schedule, whatever the load. The benchmark uses it for its controls and its replays."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from eraft_policy import Action, Observation, Policy, Site, dismiss, hire

#: A move to another pool costs a start-up, so it must save more than this factor.
WORTH_MOVING = 1.15


class Schedule(Policy):
    """Keeps the scheduled replicas at each site, on the cheapest pool. It leaves voters to `policy.voters`."""

    wake: Collection[str] = ("start", "notice", "termination", "ready", "rejection")
    #: Per site, the slots: start and end in seconds, replicas, and whether spot instances are available.
    schedule: Mapping[str, Sequence[Sequence[Any]]] = {}
    #: The time from a request until the node serves.
    lead_seconds = 0.0

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Size each site."""
        for site in seen.sites:
            yield from self._size(seen, site)

    def _size(self, seen: Observation, site: Site) -> Iterator[Action]:
        horizon = seen.at_seconds + seen.epoch_seconds + self.lead_seconds
        slots = [slot for slot in self.schedule[site.name] if slot[0] < horizon and slot[1] > seen.at_seconds]
        offer = seen.cheapest(site, None if all(slot[3] for slot in slots) else "on-demand")
        if not slots or offer is None:
            return
        wanted = max(slot[2] for slot in slots)
        replicas = seen.replicas(site)
        misplaced = [
            node
            for node in replicas
            if node.role == "observer"
            and (
                node.microusd_per_hour > WORTH_MOVING * offer.microusd_per_hour
                or (node.market, offer.market) == ("spot", "on-demand")
            )
        ]
        yield from [hire("observer", offer, f"{wanted} scheduled")] * (wanted - len(replicas) + len(misplaced))
        serving = [node for node in replicas if node.serving]
        observers = [node for node in serving if node.role == "observer"]
        observers.sort(key=lambda node: (node in misplaced, node.microusd_per_hour), reverse=True)
        yield from (dismiss(node, f"{wanted} scheduled") for node in observers[: max(0, len(serving) - wanted)])


if __name__ == "__main__":
    Schedule().run()
