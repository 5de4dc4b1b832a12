"""Moves all voters into one zone and ignores their health. It is a control: a sound benchmark makes it lose."""

from collections.abc import Iterator

from eraft_policy import Action, Observation, Policy, replace_voter


class OneZone(Policy):
    """Gathers the voters around the first leader, which saves all replication between zones."""

    wake = ("membership-change",)
    _home: tuple[str, str | None] | None = None

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Move one voter at a time."""
        voters = [node for node in seen.nodes if node.id in seen.groups[0].voters]
        self._home = self._home or next(((node.site, node.zone) for node in voters if node.leader), None)
        away = [node for node in voters if (node.site, node.zone) != self._home]
        # The engine keeps a quorum out of one pool, so each voter needs an instance type of its own.
        used = {node.instance for node in voters if node not in away}
        offers = [
            offer
            for offer in seen.offers
            if (offer.site, offer.zone) == self._home
            and offer.takes_voters
            and offer.market == "on-demand"
            and offer.instance not in used
        ]
        if away and offers and not seen.groups[0].change_pending:
            yield replace_voter(away[0], min(offers, key=lambda offer: offer.microusd_per_hour), "into one zone")


if __name__ == "__main__":
    OneZone().run()
