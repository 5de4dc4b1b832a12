"""Gives read leases to the sites whose reads gain more time than all writes lose. It ignores conflicts."""

from collections.abc import Iterator

from eraft_policy import Action, Observation, Policy, set_lease_sites


class Leases(Policy):
    """Minimises the mean latency of one group. Writes wait for the most distant holder, so nearer ones are free."""

    def decide(self, seen: Observation) -> Iterator[Action]:
        """Choose a radius around the leader."""
        leader = next((node for node in seen.nodes if node.leader), None)
        quorum = seen.groups[0].quorum_round_trip_ms
        if leader is None or quorum is None:
            return
        # Not `seen.replicas`: a node with a notice serves reads until shortly before its end.
        roles = ("observer", "voter", "learner") if seen.members_serve_reads else ("observer",)
        served = {node.site for node in seen.nodes if node.role in roles}
        distance = {site: site.round_trips_ms[leader.site] for site in seen.sites if site.name in served}
        writes = sum(site.writes.offered_per_second for site in seen.sites)

        def gain(radius: float) -> float:
            saved = sum(site.reads.offered_per_second * ms for site, ms in distance.items() if ms <= radius)
            return saved - writes * (radius - quorum)

        radius = max(sorted([quorum, *(ms for ms in distance.values() if ms > quorum)]), key=gain)
        sites = [site.name for site, ms in distance.items() if ms <= radius]
        if sites != seen.lease_sites:
            yield set_lease_sites(sites, f"within {radius:.0f} ms of the leader")


if __name__ == "__main__":
    Leases().run()
