"""A design's bill, utilisation and limits by the flow model. They order and prune designs, and accept none."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property

from eraft_analysis.design import memory
from eraft_analysis.design.design import Design
from eraft_analysis.design.failures import Failure, failures, survivors
from eraft_analysis.design.flows import Flows, Node
from eraft_analysis.design.load import Level
from eraft_analysis.design.members import LEARNER, VOTER, WITNESS
from eraft_analysis.design.question import QUORUM, SLO, Question

#: A utilisation, with its node and its load.
Use = tuple[float, Node, Flows]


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
        """Instances by role, and disks. As in a bill, witnesses are voters."""
        question, design = self.question, self.design

        def fleet(counts: tuple[int, ...]) -> float:
            machine = question.machines[design.fleet_machine]
            return 24 * sum(count * machine.price(design.market, site) for site, count in enumerate(counts))

        members, disks = dict.fromkeys((VOTER, WITNESS, LEARNER), 0.0), 0.0
        for site, roster in enumerate(design.roster):
            for each in roster:
                usual = design.market if each.role == LEARNER else question.resolved["group"]["market"]
                members[each.role] += (
                    24 * each.number * question.machines[each.machine].price(each.market or usual, site)
                )
                disks += (
                    each.number * (question.witness_disk_prices if each.role == WITNESS else question.disk_prices)[site]
                )
        return {
            "voters": members[VOTER] + members[WITNESS],
            "learners": members[LEARNER],
            "secretaries": fleet(design.secretaries),
            "observers": fleet(design.observers),
            "disks": 24 * disks,
        }

    @cached_property
    def transfer(self) -> float:
        """Data transfer, without idle heartbeats, acks and state transfer."""
        return sum(flows.usd_per_day * share for flows, share in self._means)

    @cached_property
    def credits(self) -> float:
        """Surplus CPU credits."""
        used: dict[tuple[int, str, str, int], float] = defaultdict(float)
        for flows, share in self._means:
            for node in flows.nodes():
                used[node.site, node.role, node.machine.name, node.machines] += share * flows.cpu_busy(node)
        return sum(count * self.question.credit_cost(name, ratio) for (*_, name, count), ratio in used.items())

    @cached_property
    def cost(self) -> float:
        """The whole bill. It is rounded, so that rounding errors do not decide between equal designs."""
        return round(sum(self.rent.values()) + self.transfer + self.credits, 6)

    @cached_property
    def _loads(self) -> list[Use]:
        return _uses(self._peaks)

    @cached_property
    def _survivors(self) -> dict[Failure, Design]:
        found = ((each, survivors(self.question, self.design, each)) for each in failures(self.question, self.design))
        return {failure: design for failure, design in found if design}

    @cached_property
    def _failure_loads(self) -> dict[tuple[Failure, Level], list[Use]]:
        question = self.question
        return {
            (failure, level): _uses([Flows(question, design, level)])
            for failure, design in self._survivors.items()
            for level in question.load.peaks
        }

    @cached_property
    def _required_loads(self) -> list[Use]:
        in_failures = [] if self.question.goal.in_failure == QUORUM else self._failure_loads.values()
        return [*self._loads, *(use for uses in in_failures for use in uses)]

    @cached_property
    def bottleneck(self) -> Use:
        """The highest utilisation without a failure."""
        return max(self._loads, key=lambda load: load[0])

    @cached_property
    def tightest(self) -> Use:
        """The highest utilisation, also in the failures in which the load must be served."""
        return max(self._required_loads, key=lambda load: load[0])

    @cached_property
    def hardest_failures(self) -> list[tuple[float, Failure, Level]]:
        """Each failure that the model can route, at each peak of the load, by falling utilisation."""
        found = [(max(use[0] for use in uses), *key) for key, uses in self._failure_loads.items()]
        return sorted(found, key=lambda each: -each[0])

    def utilisation_of(self, node: Node) -> float:
        """The highest utilisation in that node's role at its site."""
        return max((used for used, other, _ in self._required_loads if other[:2] == node[:2]), default=0)

    @cached_property
    def mean_cpu_share(self) -> float:
        """The busiest CPU's mean ratio, as a share of that under the bottleneck's load."""

        def busiest(flows: Flows) -> float:
            return max(map(flows.cpu_busy, flows.nodes()))

        return sum(share * busiest(flows) for flows, share in self._means) / (busiest(self.bottleneck[2]) or 1)

    def fits(self, utilisation: float, latency: float) -> bool:
        """Whether it is within its limits, a utilisation and a share of the SLO."""
        # The failures are estimated last, because that takes longest.
        is_possible = self.bottleneck[0] <= utilisation and self.limit[0] <= 1
        return is_possible and self.latency[0] <= latency and self.utilisation <= utilisation

    @property
    def utilisation(self) -> float:
        """Of the scarcest resource that only a simulation can judge."""
        return self.tightest[0]

    @cached_property
    def latency(self) -> tuple[float, str]:
        """The highest ratio of a least latency to its SLO, and what it is."""
        question = self.question
        situations = [(flows, "") for flows, _ in self._means]
        for failure, design in self._survivors.items() if question.goal.in_failure == SLO else ():
            when = f" after {failure.describe(question)}"
            situations += [(Flows(question, design, level), when) for level, _ in question.load.means]
        found = ((*each, when) for flows, when in situations for each in flows.latencies(sum(self.design.voting)))
        kind, site, least, when = max(found, key=lambda each: each[2] / question.slo[each[0]])
        what = f"a {kind} from {question.sites[site]} needs {1000 * least:.0f} ms of round trips{when}"
        return least / question.slo[kind], what

    @cached_property
    def storage(self) -> tuple[float, str, int]:
        """The highest ratio of a replica's needs to its memory or disk throughput, what it is, and its site."""
        found = []
        for _, node, flows in self._loads:
            held, machine, size = flows.held(node.site), node.machine, flows.level.write_bytes
            if node.role not in ("secretary", WITNESS):
                needed = memory.needed(self.question, machine, held, flows.writes, size)
                what = f"the state and its snapshot need {needed / 2**30:.1f} GiB, more than {machine.name} has"
                found.append((needed / machine.memory, f"{what} (see instance_types)", node.site))
            if node.role in ("leader", "follower", WITNESS):
                ratio = held * flows.writes * size / machine.disk_throughput
                found.append((ratio, f"the writes exceed the disk of {machine.name}", node.site))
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


def _uses(situations: Iterable[Flows]) -> list[Use]:
    return [(flows.utilisation(node), node, flows) for flows in situations for node in flows.nodes()]
