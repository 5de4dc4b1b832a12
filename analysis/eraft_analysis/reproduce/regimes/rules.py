"""The grid, the designs and the decision rules of the maps. The spec has the services and the shares of writes."""

from __future__ import annotations

from dataclasses import replace

from eraft_analysis.design.design import GEO_RAFT, MULTI_RAFT, NO_LEASE, Design
from eraft_analysis.design.outcome import Outcome
from eraft_analysis.design.question import Question
from eraft_analysis.design.trial import slo_miss
from eraft_analysis.errors import AnalysisError

#: The published saving in percent, and ratio of goodputs.
SAVING, GOODPUT = 84.5, 9.0
#: In machines' worth: the reads that saturate one machine.
LOADS = tuple(2**power for power in range(10))
#: Prices of spot instances, as shares of the on-demand price.
SPOT_RATIOS = (0.05, 0.1, 0.155, 0.2, 0.3, 0.5, 0.7, 1)
#: Every system is sized to use this share of its measured capacity.
UTILISATION = 0.9
#: A group per machine spreads the load best, and fewer groups send fewer messages between sites.
FEW_GROUPS = "multi-raft, few groups"
BASELINES = (MULTI_RAFT, FEW_GROUPS)
#: The sizes whose capacity is measured: observers, or Multi-Raft's machines, per site.
SIZES = {GEO_RAFT: (0, 4, 20, 72), **dict.fromkeys(BASELINES, (1, 2, 4, 12))}
#: Larger fleets take too long to search. They are extrapolated up to this size.
LARGEST_FLEET = 216
_PERCENTILE, _SERVED = 95, 0.99


def miss(outcome: Outcome) -> str:
    """Why a run does not count as goodput at the 95th percentile; empty if it does."""
    if outcome.error and not outcome.is_violation:
        raise AnalysisError(f"E26: a design cannot be run, which says nothing about its capacity: {outcome.error}")
    problem = slo_miss([outcome], _PERCENTILE, doubt=2)
    return problem or (f"only {100 * outcome.share('ok'):.3g} % succeed" if outcome.share("ok") < _SERVED else "")


def shapes(question: Question, system: str, size: int) -> list[Design]:
    """A system's designs of one size, which cost the same. A load passes if one of them serves it."""
    voters = tuple(question.resolved["group"]["voters"].get(site, 0) for site in question.sites)
    machine, none, each = next(iter(question.machines)), (0,) * len(voters), (size,) * len(voters)
    leader = voters.index(max(voters))
    raft = Design(machine, voters, leader, "nearest", NO_LEASE, none, False, none, none, machine, "spot")
    if system == FEW_GROUPS and size == 1:
        return [raft]
    if system in BASELINES:
        hosts = tuple(max(size, count) if count else 0 for count in voters)
        return [replace(raft, leader=None, hosts=hosts, groups=sum(hosts) if system == MULTI_RAFT else size)]
    has_log = size > 0 and any(question.load.peaks[0].writes)
    secretaries = tuple(int(has_log and site != leader and count > 1) for site, count in enumerate(voters))
    fleet = replace(raft, observers=each, secretaries=secretaries)
    # The voters either share the reads, or only keep the log going.
    return [fleet, replace(fleet, read_from="leader")]
