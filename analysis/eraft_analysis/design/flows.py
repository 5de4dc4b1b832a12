"""The flow model: where the requests and the log of a constant load go, and what they use."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator
from functools import cached_property
from typing import NamedTuple

from eraft_analysis.design.design import NO_LEASE, READ_LEASES, Design
from eraft_analysis.design.load import Level
from eraft_analysis.design.members import WITNESS
from eraft_analysis.design.question import Machine, Question
from eraft_policy.quorum import commit_quorum

#: The least that a request, a reply or an entry takes beyond its value, and a packet beyond its payload.
_HEADER_BYTES, _PACKET_OVERHEAD = 32, 1.04
#: The inputs of a full turn, as in a node's utilisation.
_BATCH = 64
#: The least that a heartbeat, a ReadIndex request or a reply to one takes.
_CONTROL_BYTES = 20
#: The most observers that a member feeds, and the most members that a follower relays to.
_FAN_OUT = 4
#: How many observers a source prefers to feed. Further ones feed each other.
_USUAL_FEEDS = 2


class Node(NamedTuple):
    """The busiest machine of a role at a site."""

    site: int
    role: str
    machine: Machine
    reads: float
    #: How many copies of the whole log it sends.
    copies: float
    #: How many machines it stands for.
    machines: int = 1


class Flows:
    """Where the requests and the log of one load level go."""

    def __init__(self, question: Question, design: Design, level: Level) -> None:
        """Route the load."""
        self.question, self.design, self.level = question, design, level
        self.sites = range(len(question.sites))
        self.members = design.members
        self.writes = sum(level.writes)
        spread = design.hosts or [min(1, count) for count in design.voters]
        #: The share of the keys that each site leads.
        self.leaders = (
            {site: count / sum(spread) for site, count in enumerate(spread) if count}
            if design.leader is None
            else {design.leader: 1.0}
        )
        #: The site whose replicas serve each site's reads; None for the leader.
        self.servers = [self._server(site) for site in self.sites]

    def _server(self, site: int) -> int | None:
        path = self.design.read_from
        if self.design.observers[site] and not (path == "leader-only" and self.level.is_linearizable):
            return site
        return self._nearest_member(site) if self.design.members_serve_reads or not self.level.is_linearizable else None

    def _nearest_member(self, site: int) -> int:
        return min(
            (other for other in self.sites if self.members[other]), key=self.question.round_trips[site].__getitem__
        )

    def _leader_copies(self, leader: int, site: int) -> int:
        followers = self.members[site] - (site == leader)
        witnesses = self.design.witnesses_at(site)
        if secretaries := self.design.secretaries[site]:
            return min(secretaries, followers + witnesses + self.design.observers[site])
        return 1 if self.design.relays and followers else followers + witnesses

    def reads_of(self, server: int | None) -> float:
        """Those per second that go to a site's replicas, or to the leader."""
        return sum(rate for rate, chosen in zip(self.level.reads, self.servers, strict=True) if chosen == server)

    def _reading_members(self, site: int) -> int:
        return self.members[site] if self.design.members_serve_reads or not self.design.observers[site] else 0

    def _reads_per_replica(self, site: int) -> float:
        """Replicas share their site's reads equally, since clients avoid one only when it is saturated."""
        return self.reads_of(site) / max(1, self._reading_members(site) + self.design.observers[site])

    def _index_requests(self, site: int) -> float:
        """Per second. Each replica sends at most one per interval, and observers merge those of their feed trees."""
        if not self.level.is_linearizable or self.design.lease == READ_LEASES:
            return 0
        reads, turn = self._reads_per_replica(site), self.question.machines[self.design.machine].cpu_per_turn
        interval, observers = max(turn, self.question.intervals["read_index_interval"]), self.design.observers[site]
        roots = min(observers, _FAN_OUT * max(1, self.members[site] + self.design.secretaries[site]))
        merged = roots * _batches(reads * observers / max(1, roots), interval)
        return self._reading_members(site) * _batches(reads, interval) + merged

    @cached_property
    def _read_rounds(self) -> float:
        """The heartbeat rounds per second, of all groups, that confirm reads."""
        if not self.level.is_linearizable or self.design.lease != NO_LEASE:
            return 0
        requests = self.reads_of(None) + sum(map(self._index_requests, self.sites))
        return _batches(requests, self.question.intervals["read_batch"] / self.design.groups)

    @cached_property
    def bytes(self) -> list[list[float]]:
        """Per second from site to site; within a site, only those between its zones."""
        level, sent = self.level, [[0.0 for _ in self.sites] for _ in self.sites]
        log = self.writes * (level.write_bytes + _HEADER_BYTES)

        def exchange(client: int, server: int, rate: float, request: float, reply: float) -> None:
            rate *= 1 if client != server else 1 - 1 / len(self.question.zones[client])
            sent[client][server] += rate * (request + _HEADER_BYTES)
            sent[server][client] += rate * (reply + _HEADER_BYTES)

        for leader, share in self.leaders.items():
            for site, server in enumerate(self.servers):
                exchange(site, leader, share * level.writes[site], level.write_bytes, 0)
                exchange(site, leader if server is None else server, share * level.reads[site], 0, level.read_bytes)
                nodes = self.members[site] + self.design.observers[site] + self.design.secretaries[site]
                remote = 0 if site == leader else self._leader_copies(leader, site)
                sent[leader][site] += share * log * remote
                if site != leader:
                    control = (
                        share
                        * _CONTROL_BYTES
                        * (self._read_rounds * self.design.voting[site] + self._index_requests(site))
                    )
                    sent[leader][site] += control
                    sent[site][leader] += control
                if self.design.observers[site] == nodes > 0:
                    sent[self._nearest_member(site)][site] += share * log
                nodes += self.design.witnesses_at(site)
                if nodes and len(self.question.zones[site]) > 1:
                    sent[site][site] += share * log * (nodes - max(1, remote))
        return sent

    @property
    def usd_per_day(self) -> float:
        """The price of those bytes."""
        return 86400 * sum(
            self.bytes[a][b] * self.question.links[a][b].usd_per_byte for a in self.sites for b in self.sites
        )

    def nodes(self) -> Iterator[Node]:
        """By site: the leader, a follower and a witness on each type, an observer and a secretary, if there is one."""
        design, machines = self.design, self.question.machines
        fleet = machines[design.fleet_machine]
        for site in self.sites:
            observers, secretaries = design.observers[site], design.secretaries[site]
            each = self._reads_per_replica(site)
            own = each * self.held(site) if self._reading_members(site) else 0
            followers = self.members[site] - (site == design.leader)
            feeds = int(observers > 0 and not secretaries)
            hosts = design.voter_machines[site]
            leading = (hosts if design.groups > 1 else 1) * (site in self.leaders)
            others: dict[tuple[str, str], int] = defaultdict(int)
            for members in design.roster[site]:
                others[WITNESS if members.role == WITNESS else "follower", members.machine] += members.number
            if site in self.leaders:
                member = machines[design.preferred(site).machine]
                others["follower", member.name] -= leading
                led = math.ceil(self.leaders[site] * design.groups / hosts - 1e-9) / design.groups
                copies = sum(self._leader_copies(site, other) for other in self.sites) + (0 if followers else feeds)
                yield Node(site, "leader", member, own + led * self.reads_of(None), led * copies, leading)
            receivers = followers + design.witnesses_at(site)
            relayed = min(receivers - 1, _FAN_OUT) if design.relays and not secretaries else 0
            for (role, name), count in others.items():
                if role == WITNESS:
                    yield Node(site, role, machines[name], 0, 0, count)
                # The machines of Multi-Raft both lead and follow.
                elif count or (followers and design.groups > 1):
                    yield Node(site, role, machines[name], own, max(feeds, relayed) * self.held(site), count)
            if observers:
                fed = max(0, observers - _USUAL_FEEDS * max(1, self.members[site] + secretaries))
                yield Node(site, "observer", fleet, each, min(_USUAL_FEEDS, fed), observers)
            if secretaries:
                copies = math.ceil(receivers / secretaries) + min(observers, _USUAL_FEEDS)
                yield Node(site, "secretary", fleet, 0, copies, secretaries)

    def held(self, site: int) -> float:
        """The share of the keys on the site's fullest machine."""
        design = self.design
        return (
            math.ceil(design.groups * design.voters[site] / design.voter_machines[site]) / design.groups
            if design.voters[site]
            else 1
        )

    def utilisation(self, node: Node) -> float:
        """The share of its NIC or of its CPU capacity, whichever is higher, or of its disk if that differs."""
        machine, level = node.machine, self.level
        sent = node.reads * (level.read_bytes + _HEADER_BYTES) + node.copies * self.writes * (
            level.write_bytes + _HEADER_BYTES
        )
        request = machine.cpu_per_operation + 2 * machine.cpu_per_message + machine.cpu_per_turn / _BATCH
        cpu = (node.reads + self.writes * self.held(node.site)) * request + sent / 1024 * machine.cpu_per_kib
        # Commits need not wait for such a member, so a probe would not show that it barely keeps up with the log.
        differs = node.role in ("follower", WITNESS) and machine.name != self.design.machine
        disk = differs * self.writes * (level.write_bytes + _HEADER_BYTES) / machine.disk_throughput
        return max(sent * _PACKET_OVERHEAD / machine.egress, cpu, disk)

    def cpu_busy(self, node: Node) -> float:
        """Its raw CPU ratio: at light load, every message costs a turn."""
        messages = node.reads + 2 * self.writes * self.held(node.site)
        if node.role == "leader":
            messages += self.writes * node.copies
            messages += self._read_rounds / self.design.groups * (sum(self.members) + sum(self.design.witnesses) - 1)
            messages += sum(self._index_requests(site) for site in self.sites if site != node.site) / self.design.groups
        elif node.role in ("follower", WITNESS):
            messages += self._read_rounds / self.design.groups
        return 1 - math.exp(-messages * node.machine.cpu_per_turn)

    def latencies(self, voters: int) -> Iterator[tuple[str, int, float]]:
        """The round trips, in seconds, that each site's `read` and `write` cannot avoid.

        The quorum is one of `voters`, which includes witnesses and those that have failed.
        """
        design, trips = self.design, self.question.round_trips
        for leader in self.leaders:
            others = sorted(
                trips[leader][site] for site in self.sites for _ in range(design.voting[site] - (site == leader))
            )
            quorum = [0, *others, *[math.inf] * voters][commit_quorum(voters, self.question.commit_quorum) - 1]
            for site, server in enumerate(self.servers):
                if self.level.writes[site]:
                    yield "write", site, trips[site][leader] + quorum
                if self.level.reads[site]:
                    server = leader if server is None else server
                    asks_quorum = design.observers[site] and self.question.pinned("fleet.read_index") == "quorum"
                    asks_leader = self.level.is_linearizable and design.lease != READ_LEASES and not asks_quorum
                    index = trips[server][leader] + (quorum if design.lease == NO_LEASE else 0)
                    yield "read", site, trips[site][server] + (index if asks_leader else 0)


def _batches(rate: float, interval: float) -> float:
    """How many batches per second Poisson arrivals form, if batches are at least an interval apart."""
    return rate / (rate * interval + math.exp(-rate * interval))
