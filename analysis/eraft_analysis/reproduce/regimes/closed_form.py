"""Capacity and bill by arithmetic, without any protocol overhead. docs/results/reproduction.md derives the formulas."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from statistics import fmean

from eraft_analysis.design.design import Counts, Design
from eraft_analysis.design.question import Question
from eraft_analysis.reproduce.regimes.curves import Point
from eraft_analysis.reproduce.regimes.rules import BASELINES, shapes


def machines_worth(question: Question) -> float:
    """The reads per second that saturate one machine."""
    return min(_limits(question))


def write_share(question: Question) -> float:
    """Of all operations."""
    level = question.load.peaks[0]
    return sum(level.writes) / sum(level.rates)


def rented(question: Question, design: Design, size: int, load: float, transfer_usd: float) -> Point:
    """A design with the on-demand price of its machines."""
    prices = question.machines[design.machine].on_demand

    def usd(counts: Counts, hourly: Sequence[float]) -> float:
        return 24 * sum(count * price for count, price in zip(counts, hourly, strict=True))

    spot = sum(usd(counts, prices) for counts in (design.learners, design.secretaries, design.observers))
    disks = sum(usd(counts, question.disk_prices) for counts in (design.voter_machines, design.learners))
    machines = sum(design.voter_machines) + design.non_voters
    usable = _usable(replace(design, read_from="nearest"))
    return Point(size, machines, usable, load, usd(design.voter_machines, prices), spot, disks, transfer_usd)


def estimate(question: Question, system: str, size: int, shape: int = 0) -> Point:
    """A system of one size, at its capacity."""
    design, writes, sites = shapes(question, system, size)[shape], write_share(question), len(question.sites)
    voters, readers = sum(design.voters), _usable(design)
    replicas = voters if system in BASELINES else readers
    # A read is served once. A write is applied by every replica, and sent to all but one.
    by_cpu, by_nic = _limits(question)
    rate = readers * min(by_cpu / (1 - writes + writes * replicas), by_nic / (1 - writes + writes * (replicas - 1)))
    if system in BASELINES:
        copies = voters * (1 - 1 / sites)
    else:
        copies = sites - 1
        rate = min(rate, by_nic / (writes * sites)) if writes else rate
    price = fmean(link.usd_per_byte for at, row in enumerate(question.links) for link in row[:at] + row[at + 1 :])
    # Clients at other sites than the leader's add a copy.
    sent = 86400 * rate * writes * question.load.peaks[0].write_bytes * (copies + 1 - 1 / sites)
    return rented(question, design, size, rate / machines_worth(question), sent * price)


def _usable(design: Design) -> int:
    """Each site's share of the reads must fit its own replicas."""
    members = design.voter_machines if design.read_from == "nearest" else (0,) * len(design.voters)
    return max(1, len(members) * min(map(sum, zip(members, design.learners, design.observers, strict=True))))


def _limits(question: Question) -> tuple[float, float]:
    """The operations per second that one machine's CPU executes, and the values that its NIC sends."""
    machine, level = next(iter(question.machines.values())), question.load.peaks[0]
    value = max(level.read_bytes, level.write_bytes)
    return 1 / (machine.cpu_per_operation + value / 1024 * machine.cpu_per_kib), machine.egress / value
