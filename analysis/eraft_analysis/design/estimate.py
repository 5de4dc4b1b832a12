"""A design's bill, utilisation and limits by the flow model. They order and prune designs, and accept none."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from eraft_analysis.design.design import Design
from eraft_analysis.design.flows import Flows, Node
from eraft_analysis.design.question import Question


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
        """Data transfer, without idle heartbeats, acks and state transfer."""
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
    def mean_cpu_share(self) -> float:
        """The busiest CPU's mean ratio, as a share of that under the bottleneck's load."""

        def busiest(flows: Flows) -> float:
            return max(map(flows.cpu_busy, flows.nodes()))

        return sum(share * busiest(flows) for flows, share in self._means) / (busiest(self.bottleneck[2]) or 1)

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
    def memory_use(self) -> list[tuple[float, float, str, int]]:
        """Of each replica: the ratio of its state to its memory, the state in bytes, its instance type and its site."""
        replicas = ((node, flows.held(node.site)) for _, node, flows in self._loads if node.role != "secretary")
        states = ((node, held * self.question.state_bytes) for node, held in replicas)
        return [(state / node.machine.memory, state, node.machine.name, node.site) for node, state in states]

    @cached_property
    def storage(self) -> tuple[float, str, int]:
        """The highest ratio of a replica's needs to its memory or disk throughput, what it is, and its site."""
        found = [
            (ratio, f"{state / 2**30:.1f} GiB of state exceed the memory of {name} (see instance_types)", site)
            for ratio, state, name, site in self.memory_use
        ]
        for _, node, flows in self._loads:
            held, machine = flows.held(node.site), node.machine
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
