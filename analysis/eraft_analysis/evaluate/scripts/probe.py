"""A policy that hires one instance of every offer, because `prices.csv` lists only the pools that a run has used."""

from collections.abc import Iterator

from eraft_policy import Action, Observation, Policy, hire


class Probe(Policy):
    """Uses every pool from the start."""

    wake = ("start",)

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Hire secretaries, which fetch no state."""
        if seen.trigger == "start":
            yield from (hire("secretary", offer, "price probe") for offer in seen.offers)


if __name__ == "__main__":
    Probe().run()
