"""The designs of one family that a spec allows, and the steps between them."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import combinations_with_replacement, permutations, product, zip_longest
from typing import Any

from eraft_analysis.design import memory
from eraft_analysis.design.design import (
    GEO_RAFT,
    LEADER_LEASE,
    LEARNERS,
    MULTI_RAFT,
    NO_LEASE,
    RAFT,
    READ_LEASES,
    RELAYS,
    Counts,
    Design,
)
from eraft_analysis.design.members import Override
from eraft_analysis.design.question import Machine, Question
from eraft_policy.quorum import commit_quorum, working_quorum

#: The spec's key for each of a design's counts.
COUNT_KEYS = {
    "voters": "group.voters",
    "witnesses": "group.witnesses",
    "learners": "group.learners",
    "hosts": "group.machines",
    "secretaries": "fleet.secretaries",
    "observers": "fleet.observers",
}
#: What each family adds to its voters.
_ROLES = {
    RAFT: (),
    LEARNERS: ("learners",),
    RELAYS: ("learners",),
    GEO_RAFT: ("observers", "secretaries"),
    MULTI_RAFT: ("hosts",),
}
MOST_VOTERS = 15
#: The most that a spec can have.
MOST_PER_SITE, MOST_GROUPS = 1000, 64


def system_of(family: str) -> str:
    """The spec's `system` for a family."""
    return family if family in (GEO_RAFT, MULTI_RAFT) else RAFT


def survives(question: Question, voters: Counts, witnesses: Counts = ()) -> bool:
    """Whether any failure of the goal's kind leaves enough to elect and commit. Voters are spread evenly over zones."""
    voting, fixed = [sum(pair) for pair in zip_longest(voters, witnesses, fillvalue=0)], question.commit_quorum
    in_zone = max(math.ceil(count / len(zones)) for count, zones in zip(voting, question.zones, strict=True))
    lost, total = {"node": 1, "zone": in_zone, "site": max(voting)}[question.goal.survive], sum(voting)
    # With fewer witnesses than a commit quorum, every quorum has a full voter.
    return total - lost >= working_quorum(total, fixed) and sum(witnesses) < commit_quorum(total, fixed)


def pinned_counts(question: Question, role: str) -> Counts | None:
    """A role's count at each site; None if the spec leaves it open."""
    counts = question.pinned(COUNT_KEYS[role])
    return None if counts is None else tuple(counts.get(site, 0) for site in question.sites)


def shares_machines(question: Question) -> bool:
    """Whether Multi-Raft can: shared machines are fixed and on demand."""
    pinned = question.pinned
    is_fixed = pinned("policy.name") in (None, "none") and pinned("group.market") != "spot" and not pinned("budget")
    return question.goal.shares_machines and is_fixed


class Space:
    """No design that it makes changes a pinned key, but some belong to a simpler family or do not survive."""

    def __init__(self, question: Question, family: str) -> None:
        """Work out what is open."""
        self.question, self.family = question, family
        self.sites = range(len(question.sites))
        pinned = question.pinned
        self._pins = {role: counts for role in COUNT_KEYS if (counts := pinned_counts(question, role)) is not None}
        self._witnesses = self._pins["witnesses"] if any(self._pins.get("witnesses", ())) else ()
        self._shares_machines = family == MULTI_RAFT and shares_machines(question)
        #: The counts that the search may change.
        self.roles = [
            role
            for role in (*_ROLES[family], "voters")
            if role not in self._pins and (role != "hosts" or self._shares_machines)
        ]
        self.is_market_open = pinned("fleet.market" if family == GEO_RAFT else "group.learner_market") is None
        self._choices = self._list_choices()
        may_differ = question.goal.varies_members and family != MULTI_RAFT and pinned("group.overrides") is None
        #: The types that a site or the witnesses may have instead of the design's.
        self._other_machines: list[str] = self._choices["machine"] if may_differ else []
        self._adds_witnesses = may_differ and not {"voters", "witnesses"} & self._pins.keys()
        saves_disk = self._adds_witnesses and question.witness_disk_prices != question.disk_prices
        #: Whether `lighter` can find anything.
        self.varies_members = len(self._other_machines) > 1 or saves_disk

    @property
    def conflict(self) -> str | None:
        """A pinned key that rules the family out."""
        pinned, family = self.question.pinned, self.family
        present = {role for role, counts in self._pins.items() if any(counts)}
        absent, policy, count = set(self._pins) - present, pinned("policy.name"), pinned("group.count")
        if foreign := present - {"voters", "witnesses", *_ROLES[family]}:
            return COUNT_KEYS[min(foreign)]
        adds_replicas = policy not in (None, "none", "static", "follow-load", "external", MULTI_RAFT)
        conflicts = (
            ("system", pinned("system") not in (None, system_of(family), "bw-raft" if family == GEO_RAFT else None)),
            ("group.count", count is not None and (count > 1) != (family == MULTI_RAFT)),
            ("group.witnesses", family == MULTI_RAFT and self._witnesses),
            ("group.commit_quorum", family == MULTI_RAFT and self.question.commit_quorum),
            ("group.overrides", family == MULTI_RAFT and self.question.overrides),
            ("group.learners", family == LEARNERS and "learners" in absent),
            ("group.relay.followers", family == RELAYS and pinned("group.relay.followers") is False),
            ("fleet", family == GEO_RAFT and absent >= set(_ROLES[GEO_RAFT])),
            ("policy.name", family != MULTI_RAFT and policy == MULTI_RAFT),
            ("policy.name", family in (RAFT, MULTI_RAFT) and adds_replicas),
        )
        return next((key for key, applies in conflicts if applies), None)

    def contains(self, design: Design) -> bool:
        """Whether a design of this space is a possible answer."""
        return design.family == self.family and survives(self.question, design.voters, design.witnesses)

    def smallest(self) -> Iterator[Design]:
        """Every combination of choices, with the fewest voters and the nodes that may save their price in transfer."""
        counts: dict[str, Any] = {
            role: self._pins.get(role, (0,) * len(self.sites)) for role in ("learners", "secretaries", "observers")
        }
        counts |= {"witnesses": self._witnesses, "overrides": self.question.overrides}
        # A slower or equal type at a higher price would only repeat the search.
        choices = self._choices | {name: self._undominated(name) for name in ("machine", "fleet_machine")}
        for voters, *values in product(self._placements(), *choices.values()):
            bare = self._completed(Design(voters=voters, **counts, **dict(zip(choices, values, strict=True))))
            if bare is not None:
                for design in dict.fromkeys((bare, self._near_clients(bare))):
                    yield from (design, self._with_secretaries(design))

    def _placements(self) -> list[Counts]:
        """Those of the fewest full voters that survive."""
        sizes = (
            (tuple(map(each.count, self.sites)) for each in combinations_with_replacement(self.sites, count))
            for count in range(2, MOST_VOTERS + 1 - sum(self._witnesses))
        )
        for placements in [[self._pins["voters"]]] if "voters" in self._pins else sizes:
            if found := [voters for voters in placements if survives(self.question, voters, self._witnesses)]:
                return found
        return []

    def lighter(self, design: Design) -> Iterator[Design]:
        """The possible answers with a witness in place of a voter, or another type for a site or the witnesses."""
        found = [replace(design, witness_machine=name) for name in self._other_machines if design.witnesses]
        for site, name in product(self.sites, self._other_machines):
            others = (each for each in design.overrides if each.site != site)
            found.append(replace(design, overrides=tuple(sorted([*others, Override(site, None, name)]))))
            if self._adds_witnesses and design.voters[site] and self._saves(design, site, name):
                voters = tuple(count - (other == site) for other, count in enumerate(design.voters))
                witnesses = tuple(design.witnesses_at(other) + (other == site) for other in self.sites)
                found.append(replace(design, voters=voters, witnesses=witnesses, witness_machine=name))
        return self._answers(map(self._completed, found), design)

    def _saves(self, design: Design, site: int, machine: str) -> bool:
        """A witness leaves one copy of the state fewer, so it must cost less than the voter."""
        question = self.question
        witness, voter = (question.machines[name] for name in (machine, design.preferred(site).machine))
        disk = question.disk_prices[site] - question.witness_disk_prices[site]
        return witness.on_demand[site] < voter.on_demand[site] + disk

    def grown(self, design: Design, sites: Sequence[int], overload: float = 1) -> Iterator[Design]:
        """With more nodes at one of these sites, or more groups. Voters are the last resort.

        Replicas share their load at best equally, so no fewer than `overload` times as many can be enough.
        """

        def step(count: int) -> int:
            return max(1, int(count * (overload - 1)))

        if self.family == MULTI_RAFT and design.hosts is None:
            yield from self._regrouped(design, [design.groups + step(design.groups)] if sites else [])
            return
        for role, site in product([role for role in self.roles if role != "voters"] or self.roles, sites):
            more = 1 if role in ("voters", "secretaries") else step(getattr(design, role)[site])
            if grown := self._changed(design, role, {site: more}):
                yield grown

    def with_more_voters(self, design: Design) -> Iterator[Design]:
        """With one more voter, but not at the site that has the most."""
        sites = [site for site in self.sites if design.voting[site] < max(design.voting)]
        yield from filter(None, (self._changed(design, "voters", {site: 1}) for site in sites))

    def neighbours(self, design: Design) -> Iterator[Design]:
        """The possible answers that differ in one choice, in one or two nodes, or in where one node is."""
        steps = [{site: step} for site in self.sites for step in (-1, 1)]
        steps += [
            {a: first, b: second}
            for a, b in permutations(self.sites, 2)
            for first, second in ((-1, 1), (-1, -1), (1, 1))
        ]
        found = [self._changed(design, role, step) for role, step in product(self.roles, steps)]
        found += [
            self._completed(replace(design, **{name: value}))
            for name, values in self._choices.items()
            for value in values
        ]
        if self.family == MULTI_RAFT:
            found += self._regrouped(design, [design.groups - 1, design.groups + 1])
        if self._adds_witnesses and design.witnesses:
            found.append(self._completed(replace(design, voters=design.voting, witnesses=())))
        return self._answers([*found, *self.lighter(design)], design)

    def _answers(self, found: Iterable[Design | None], design: Design) -> Iterator[Design]:
        return (each for each in dict.fromkeys(found) if each is not None and each != design and self.contains(each))

    def _list_choices(self) -> dict[str, list[Any]]:
        question, pinned = self.question, self.question.pinned
        machines = fleet = [each["name"] for each in pinned("instance_types") or []] or list(question.machines)
        # `costs.on_demand` would give every type the same price.
        if pinned("resources") is not None or pinned("costs.on_demand") not in (None, "catalog"):
            machines = fleet = list(question.machines)[:1]
        leases = [NO_LEASE, LEADER_LEASE, READ_LEASES] if question.goal.leases else [NO_LEASE]
        if (confirmation := pinned("group.read_confirmation")) is not None:
            leases = [NO_LEASE] if confirmation == "round" else [LEADER_LEASE, *leases[2:]]
        if (read_leases := pinned("group.read_leases")) is not None:
            leases = [lease for lease in leases if lease != READ_LEASES] if read_leases == "none" else [READ_LEASES]
        leaders = (
            [*self.sites, None] if self._shares_machines else [None] if self.family == MULTI_RAFT else [*self.sites]
        )
        return {
            "machine": machines,
            "fleet_machine": machines[:1]
            if self.family != GEO_RAFT
            else [pinned("fleet.instance")]
            if pinned("fleet.instance")
            else fleet,
            "leader": [question.sites.index(pinned("group.leader"))] if pinned("group.leader") else leaders,
            "read_from": [pinned("clients.read_from")] if pinned("clients.read_from") else ["leader", "nearest"],
            "lease": leases,
            "relays": [self.family == RELAYS or pinned("group.relay.followers") is True],
            "market": [pinned("fleet.market" if self.family == GEO_RAFT else "group.learner_market") or "spot"],
        }

    def _undominated(self, choice: str) -> list[str]:
        def merits(machine: Machine) -> tuple[float, ...]:
            prices = (
                machine.spot if choice == "fleet_machine" and self._choices["market"] == ["spot"] else machine.on_demand
            )
            needed = max(
                memory.needed(self.question, machine, 1, sum(level.writes), level.write_bytes)
                for level in self.question.load.peaks
            )
            costs = (
                sum(prices),
                machine.cpu_per_turn,
                machine.cpu_per_message,
                machine.cpu_per_kib,
                machine.cpu_per_operation,
            )
            return (
                machine.egress,
                machine.disk_throughput,
                min(1, machine.memory / needed),
                machine.cpu_baseline,
                *(-cost for cost in costs),
            )

        found = {name: merits(self.question.machines[name]) for name in self._choices[choice]}
        return [
            name
            for name, ours in found.items()
            if not any(
                theirs != ours and all(a >= b for a, b in zip(theirs, ours, strict=True)) for theirs in found.values()
            )
        ]

    def _near_clients(self, design: Design) -> Design:
        role = next((role for role in self.roles if role in ("learners", "observers")), "voters")
        reading = (site for site in self.sites if any(level.reads[site] for level in self.question.load.peaks))
        needs_observers = role == "observers" and design.read_from == "leader"
        far = (site for site in reading if (site != design.leader if needs_observers else not design.members[site]))
        return self._changed(design, role, dict.fromkeys(far, 1)) or design

    def _with_secretaries(self, design: Design) -> Design:
        remote = {site: 1 for site in self.sites if site != design.leader and design.members[site] > 1}
        return self._changed(design, "secretaries", remote) or design

    def _changed(self, design: Design, role: str, steps: dict[int, int]) -> Design | None:
        if role not in self.roles:
            return None
        counts: Any = tuple(count + steps.get(site, 0) for site, count in enumerate(getattr(design, role)))
        voting = sum(counts) + sum(design.witnesses)
        if min(counts) < 0 or max(counts) > MOST_PER_SITE or (role == "voters" and not 3 <= voting <= MOST_VOTERS):
            return None
        return self._completed(replace(design, **{role: counts}))

    def _regrouped(self, design: Design, counts: Sequence[int]) -> list[Design]:
        is_open = self.question.pinned("group.count") is None
        designs = [replace(design, groups=count) for count in counts if is_open and 2 <= count <= MOST_GROUPS]
        return [each for each in designs if _has_room(each)]

    def _completed(self, design: Design) -> Design | None:
        """With the values that follow from the others; None if they contradict each other."""
        if design.leader is not None and not design.voters[design.leader]:
            return None
        if self.question.overrides:
            return design if _honours_overrides(design) else None
        if self.family != MULTI_RAFT:
            return _without_idle_overrides(design) if design.overrides or design.witness_machine else design
        groups = self.question.pinned("group.count")
        if not self._shares_machines:
            return replace(design, groups=groups or max(2, design.groups))
        pairs = zip(design.voters, design.hosts or design.voters, strict=True)
        hosts = self._pins.get("hosts") or tuple(max(voters, hosts) if voters else 0 for voters, hosts in pairs)
        counts = [groups] if groups else range(2, min(MOST_GROUPS, 2 * sum(hosts)) + 1)
        return min(
            filter(_has_room, (replace(design, hosts=hosts, groups=count) for count in counts)),
            key=_imbalance,
            default=None,
        )


def _honours_overrides(design: Design) -> bool:
    """Whether it has the members that they name and the voters that they prefer, and leadership would not move."""
    for each in design.overrides:
        if each.position is not None and each.position >= design.voting[each.site] + design.learners[each.site]:
            return False
        if (each.priority or 0) > 1 and not design.voting[each.site]:
            return False
    return design.leader in design.preferred_sites()


def _without_idle_overrides(design: Design) -> Design:
    """One form for equal designs. `machine` is that of the leader's site."""
    overrides = tuple(
        each
        for each in design.overrides
        if each.site != design.leader and design.members[each.site] and each.instance != design.machine
    )
    is_idle = not design.witnesses or (design.witness_machine == design.machine and not overrides)
    return replace(design, overrides=overrides, witness_machine="" if is_idle else design.witness_machine)


def _has_room(design: Design) -> bool:
    return all(
        voters <= hosts <= voters * design.groups
        for voters, hosts in zip(design.voters, design.voter_machines, strict=True)
    )


def _imbalance(design: Design) -> float:
    """By how much the fullest machines exceed the mean, in replicas and in leaders."""
    hosts = design.voter_machines
    means = [design.groups * voters / count for voters, count in zip(design.voters, hosts, strict=True) if count]
    means.append(design.groups / (sum(hosts) if design.leader is None else hosts[design.leader]))
    return sum(math.ceil(mean) / mean for mean in means)
