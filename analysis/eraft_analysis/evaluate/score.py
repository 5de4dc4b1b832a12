"""The score of a run: its bill plus penalties for misses and risk, divided by the lower bound. Lower is better."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import repeat
from statistics import fmean

from eraft_analysis.evaluate.measures import Result, failures
from eraft_analysis.program.specs import Spec, duration, loads, mean_between, read_share
from eraft_policy.risk import FailureModel


@dataclass(frozen=True)
class Bound:
    """What a scenario costs at least with one seed."""

    total_usd: float
    #: The part that is due without any load: the fewest voters allowed, at the lowest price.
    fixed_usd: float


@dataclass(frozen=True)
class Score:
    """A row of `scores.csv`."""

    scenario: str
    policy: str
    seed: int
    score: float
    fixed_usd: float
    #: The rest of the bill.
    avoidable_usd: float
    penalty_usd: float
    bound_usd: float
    missed_ratio: float
    #: At the site with the highest share of misses.
    worst_reads_missed_ratio: float
    worst_writes_missed_ratio: float
    leaderless_s: float
    #: The policy or a check failed, so the score is not that of the policy.
    failed: bool
    #: The expected penalty for the quorum losses that the voters' placement allowed.
    risk_usd: float = 0.0
    #: The share of time in which one more failed voter would have lost the quorum.
    no_spare_ratio: float = 0.0
    #: Of all operations together.
    within_slo_ratio: float = 1.0
    no_quorum_s: float = 0.0

    def with_penalty(self, factor: float, risk_factor: float = 1) -> float:
        """The score with a multiple of the penalty, a further multiple of the risk, and the same bound."""
        return (
            self.score + ((factor - 1) * self.penalty_usd + (factor * risk_factor - 1) * self.risk_usd) / self.bound_usd
        )


def missed_ratio(run: Result) -> float:
    """The mean share of misses over each site's reads and writes, and at least the share of time without a leader."""
    return max(fmean(share for _, _, share in run["misses"]), run["leaderless_s"] / run["measured_s"])


def meets_slo(run: Result, slo_share: float) -> bool:
    """Whether each site's reads, its writes, and the time with a leader all reach the share."""
    return 1 - max(run["leaderless_s"] / run["measured_s"], *(share for _, _, share in run["misses"])) >= slo_share


def usd_per_miss(spec: Spec, penalty_usd_per_hour: float) -> dict[tuple[str, str], float]:
    """The penalty for one `read` or `write` of each site that has any, given the expected numbers of operations."""
    start, end, reads = duration(spec["warmup"]), duration(spec["duration"]), read_share(spec)
    per_hour = {
        (site, kind): count
        for site, steps in loads(spec).items()
        for kind, share in (("read", reads), ("write", 1 - reads))
        if (count := 3600 * share * mean_between(steps, start, end))
    }
    return {key: penalty_usd_per_hour / len(per_hour) / count for key, count in per_hour.items()}


def scores(
    results: Mapping[tuple[str, str], Sequence[Result]],
    bounds: Mapping[str, Sequence[Bound]],
    seeds: Sequence[int],
    penalty_usd_per_hour: float,
    model: FailureModel,
) -> list[Score]:
    """Score every run."""
    table = []
    for (scenario, policy), runs in results.items():
        for seed, run, bound in zip(seeds, runs, bounds[scenario], strict=True):
            missed = missed_ratio(run)
            penalty = penalty_usd_per_hour * run["measured_s"] / 3600 * missed
            risk = penalty_usd_per_hour * sum(expected_outages(run, model)) / 3600
            table.append(
                Score(
                    scenario,
                    policy,
                    seed,
                    score=(run["cost_usd"] + penalty + risk) / bound.total_usd,
                    fixed_usd=min(bound.fixed_usd, run["cost_usd"]),
                    avoidable_usd=max(0.0, run["cost_usd"] - bound.fixed_usd),
                    penalty_usd=penalty,
                    bound_usd=bound.total_usd,
                    missed_ratio=missed,
                    worst_reads_missed_ratio=_worst(run, "read"),
                    worst_writes_missed_ratio=_worst(run, "write"),
                    leaderless_s=run["leaderless_s"],
                    failed=bool(failures(run)),
                    risk_usd=risk,
                    no_spare_ratio=run["no_spare_voter_s"] / run["measured_s"],
                    within_slo_ratio=run["within_slo_ratio"],
                    no_quorum_s=run.get("no_quorum_s", 0.0),
                )
            )
    return table


def expected_outages(run: Result, model: FailureModel) -> list[float]:
    """For each of the run's placements, its length in seconds times its risk."""
    seconds, placements = [], run["placements"]
    for (length, voters, alive), witnesses in zip(placements, run.get("witnesses") or repeat([]), strict=False):
        full = list((Counter(map(tuple, alive)) - Counter(map(tuple, witnesses))).elements())
        seconds.append(length * model.risk(voters, full, run["sites"] > 1, witnesses, run.get("commit_quorum")))
    return seconds


def _worst(run: Result, kind: str) -> float:
    return max((share for _, own, share in run["misses"] if own == kind), default=0.0)
