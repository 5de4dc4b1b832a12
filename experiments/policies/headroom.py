"""Keeps each site's replicas below a target utilisation, on the cheapest pools. It does not replace voters."""

import math
from collections.abc import Iterator

from eraft_policy import Action, Observation, Policy, dismiss, hire


class Headroom(Policy):
    """Sizes the observers from the measured capacity of a replica."""

    wake = ("notice", "termination", "rejection")
    target = 0.6

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Hire what is missing, and dismiss the newest of the rest."""
        loaded = [n for n in seen.nodes if n.capacity_used_ratio]
        capacity = max((n.reads_per_second / n.capacity_used_ratio for n in loaded), default=0)
        for site in seen.sites if capacity and seen.observers_serve_reads else []:
            nodes, offer = seen.replicas(site), seen.cheapest(site)
            wanted = math.ceil(site.reads.offered_per_second / (self.target * capacity))
            if offer:
                yield from [hire("observer", offer, f"needs {wanted}")] * (wanted - len(nodes))
            yield from (dismiss(n, f"needs {wanted}") for n in nodes[wanted:] if n.role == "observer")


if __name__ == "__main__":
    Headroom().run()
