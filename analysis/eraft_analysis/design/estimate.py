"""A flow model of a design: its bill, utilisation and least latency. It orders and prunes designs, and accepts none."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from eraft_analysis.design.design import NO_LEASE, READ_LEASES, Design
from eraft_analysis.design.load import Level
from eraft_analysis.design.question import Machine, Question

#: Roughly what a request or reply takes beyond its value, and a packet beyond its payload.
_HEADER_BYTES, _PACKET_OVERHEAD = 50, 1.04
#: The inputs of a full turn, as in a node's utilisation.
_BATCH = 64
#: With the default `group.read_batch`.
_READ_ROUNDS_PER_SECOND = 1000


class Node(NamedTuple):
    """The busiest machine of a role at a site."""

    site: int
    role: str
    machine: Machine
    reads: float
    #: How many copies of the whole log it sends.
    copies: float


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
        return self._nearest_member(site) if path == "nearest" or not self.level.is_linearizable else None

    def _nearest_member(self, site: int) -> int:
        return min(
            (other for other in self.sites if self.members[other]), key=self.question.round_trips[site].__getitem__
        )

    def _leader_copies(self, leader: int, site: int) -> int:
        followers = self.members[site] - (site == leader)
        if secretaries := self.design.secretaries[site]:
            return min(secretaries, followers + self.design.observers[site])
        return min(1, followers) if self.design.relays else followers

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
                if self.design.observers[site] == nodes > 0:
                    sent[self._nearest_member(site)][site] += share * log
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
        """Replicas share their site's reads equally, since clients avoid one only when it is saturated."""
        design, machines = self.design, self.question.machines
        member, fleet = machines[design.machine], machines[design.fleet_machine]
        reads = dict.fromkeys([None, *self.sites], 0.0)
        for server, rate in zip(self.servers, self.level.reads, strict=True):
            reads[server] += rate
        for site in self.sites:
            observers, secretaries = design.observers[site], design.secretaries[site]
            sharing = self.members[site] if design.read_from == "nearest" or not observers else 0
            each = reads[site] / max(1, sharing + observers)
            own = each * self.held(site) if sharing else 0
            followers = self.members[site] - (site == design.leader)
            feeds = int(observers > 0 and not secretaries)
            if site in self.leaders:
                hosts = design.voter_machines[site]
                led = math.ceil(self.leaders[site] * design.groups / hosts - 1e-9) / design.groups
                copies = sum(self._leader_copies(site, other) for other in self.sites) + (0 if followers else feeds)
                yield Node(site, "leader", member, own + led * reads[None], led * copies)
            if followers:
                relayed = followers - 1 if design.relays and not secretaries else 0
                yield Node(site, "follower", member, own, max(feeds, relayed) * self.held(site))
            if observers:
                yield Node(site, "observer", fleet, each, 0)
            if secretaries:
                yield Node(site, "secretary", fleet, 0, math.ceil((followers + observers) / secretaries))

    def held(self, site: int) -> float:
        """The share of the keys on the site's fullest machine."""
        design = self.design
        return (
            math.ceil(design.groups * design.voters[site] / design.voter_machines[site]) / design.groups
            if design.voters[site]
            else 1
        )

    def utilisation(self, node: Node) -> float:
        """The share of its NIC or of its CPU capacity, whichever is higher."""
        machine, level = node.machine, self.level
        sent = node.reads * (level.read_bytes + _HEADER_BYTES) + node.copies * self.writes * (
            level.write_bytes + _HEADER_BYTES
        )
        request = machine.cpu_per_operation + 2 * machine.cpu_per_message + machine.cpu_per_turn / _BATCH
        cpu = (node.reads + self.writes * self.held(node.site)) * request + sent / 1024 * machine.cpu_per_kib
        return max(sent * _PACKET_OVERHEAD / machine.egress, cpu)

    def cpu_busy(self, node: Node) -> float:
        """Its raw CPU ratio: at light load, every message costs a turn."""
        messages = node.reads + 2 * self.writes * self.held(node.site)
        if node.role == "leader":
            messages += self.writes * node.copies
            if self.level.is_linearizable and self.design.lease == NO_LEASE:
                rounds = min(sum(self.level.reads) / self.design.groups, _READ_ROUNDS_PER_SECOND)
                messages += rounds * (sum(self.members) - 1)
        return 1 - math.exp(-messages * node.machine.cpu_per_turn)

    def latencies(self) -> Iterator[tuple[str, int, float]]:
        """The round trips, in seconds, that each site's `read` and `write` cannot avoid."""
        design, trips = self.design, self.question.round_trips
        for leader in self.leaders:
            others = sorted(
                trips[leader][site] for site in self.sites for _ in range(design.voters[site] - (site == leader))
            )
            quorum = [0, *others][sum(design.voters) // 2]
            for site, server in enumerate(self.servers):
                if self.level.writes[site]:
                    yield "write", site, trips[site][leader] + quorum
                if self.level.reads[site]:
                    server = leader if server is None else server
                    asks_quorum = design.observers[site] and self.question.pinned("fleet.read_index") == "quorum"
                    asks_leader = self.level.is_linearizable and design.lease != READ_LEASES and not asks_quorum
                    index = trips[server][leader] + (quorum if design.lease == NO_LEASE else 0)
                    yield "read", site, trips[site][server] + (index if asks_leader else 0)


@dataclass(frozen=True)
class Estimate:
    """The model's results for one design. Costs are in USD per day."""

    question: Question
    design: Design

    @cached_property
    def _means(self) -> list[tuple[Flows, float]]:
        return [(Flows(self.question, self.design, level), share) for level, share in self.question.load.means]

    @cached_property
    def _peaks(self) -> list[Flows]:
        return [Flows(self.question, self.design, level) for level in self.question.load.peaks]

    @cached_property
    def rent(self) -> dict[str, float]:
        """Instances by role, and disks."""
        question, design = self.question, self.design

        def price(counts: tuple[int, ...], name: str, market: str) -> float:
            prices = question.machines[name].spot if market == "spot" else question.machines[name].on_demand
            return 24 * sum(count * each for count, each in zip(counts, prices, strict=True))

        disks = zip(design.voter_machines, design.learners, question.disk_prices, strict=True)
        return {
            "voters": price(design.voter_machines, design.machine, question.resolved["group"]["market"]),
            "learners": price(design.learners, design.machine, design.market),
            "secretaries": price(design.secretaries, design.fleet_machine, design.market),
            "observers": price(design.observers, design.fleet_machine, design.market),
            "disks": 24 * sum((voters + learners) * each for voters, learners, each in disks),
        }

    @cached_property
    def transfer(self) -> float:
        """Data transfer, without heartbeats, acks and state transfer."""
        return sum(flows.usd_per_day * share for flows, share in self._means)

    @cached_property
    def cost(self) -> float:
        """The whole bill. It is rounded, so that rounding errors do not decide between equal designs."""
        return round(sum(self.rent.values()) + self.transfer, 6)

    @cached_property
    def _loads(self) -> list[tuple[float, Node, Flows]]:
        return [(flows.utilisation(node), node, flows) for flows in self._peaks for node in flows.nodes()]

    @cached_property
    def bottleneck(self) -> tuple[float, Node, Flows]:
        """The highest utilisation, with its node and its load."""
        return max(self._loads, key=lambda load: load[0])

    def utilisation_of(self, node: Node) -> float:
        """The highest utilisation in that node's role at its site."""
        return max((used for used, other, _ in self._loads if other[:2] == node[:2]), default=0)

    @cached_property
    def credit_use(self) -> float:
        """The highest mean CPU ratio of a burstable machine, as a multiple of its baseline."""
        used: dict[tuple[int, str], float] = {}
        for flows, share in self._means if self.question.cpu_baselines else ():
            for node in flows.nodes():
                if baseline := self.question.cpu_baselines.get(node.machine.name):
                    used[node[:2]] = used.get(node[:2], 0) + share * flows.cpu_busy(node) / baseline
        return max(used.values(), default=0)

    @cached_property
    def utilisation(self) -> float:
        """Of the scarcest resource that only a simulation can judge."""
        return max(self.bottleneck[0], self.credit_use)

    @cached_property
    def latency(self) -> tuple[float, str]:
        """The highest ratio of a least latency to its SLO, and what it is."""
        question = self.question
        found = (each for flows, _ in self._means for each in flows.latencies())
        kind, site, least = max(found, key=lambda each: each[2] / question.slo[each[0]])
        return least / question.slo[
            kind
        ], f"a {kind} from {question.sites[site]} needs {1000 * least:.0f} ms of round trips"

    @cached_property
    def storage(self) -> tuple[float, str, int]:
        """The highest ratio of a replica's needs to its memory or disk throughput, what it is, and its site."""
        found = []
        for _, node, flows in self._loads:
            held, machine = flows.held(node.site), node.machine
            if node.role != "secretary":
                found.append(
                    (
                        held * self.question.state_bytes / machine.memory,
                        f"the state exceeds the memory of {machine.name}",
                        node.site,
                    )
                )
            if node.role in ("leader", "follower"):
                written = held * flows.writes * flows.level.write_bytes
                found.append(
                    (written / machine.disk_throughput, f"the writes exceed the disk of {machine.name}", node.site)
                )
        return max(found)

    @cached_property
    def link_use(self) -> tuple[float, str]:
        """The highest utilisation of a link, and what it is."""
        links, names = self.question.links, self.question.sites
        uses = (
            (flows.bytes[a][b] / links[a][b].bandwidth, a, b)
            for flows in self._peaks
            for a in flows.sites
            for b in flows.sites
            if a != b
        )
        ratio, a, b = max(uses, default=(0, 0, 0))
        return ratio, f"the link from {names[a]} to {names[b]} would need {ratio:.2f} times its bandwidth"

    @property
    def limit(self) -> tuple[float, str]:
        """The tightest hard limit. A ratio above 1 rules the design out."""
        return max(self.latency, self.storage[:2], self.link_use)
