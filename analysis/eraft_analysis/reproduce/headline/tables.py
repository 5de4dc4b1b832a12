"""The verdict table, and the table of the designs behind it."""

from __future__ import annotations

from collections.abc import Sequence
from statistics import fmean

from eraft_analysis.reproduce.comparison import by_seed, gain
from eraft_analysis.reproduce.experiment import Claim, decide
from eraft_analysis.reproduce.headline.claims import CONDITIONS, GOODPUTS, SAVINGS, Quantity, saving_at_equal_goodput
from eraft_analysis.reproduce.headline.designs import AFTERMATH_SECONDS, Design, best, designs
from eraft_analysis.reproduce.headline.fairness import MULTI_RAFT
from eraft_analysis.reproduce.verdicts import NotComparableError, NotRunError, kind, number
from eraft_analysis.results.study import Study

_COLUMNS = (
    *("design", "prices", "offered_per_s", "instances_usd_per_hour", "whole_bill_usd_per_hour", "within_slo_percent"),
    *(f"first_{AFTERMATH_SECONDS}_s_percent", "worst_percent", "worst_seed_percent", "read_p99_ms", "revocations"),
    *("saving_percent", "goodput_ratio", "whole_bill_saving_percent", "whole_bill_goodput_ratio", "miss"),
)


def verdicts(results: Study) -> list[list[str]]:
    """Header first."""
    lines = [
        [each.text, _value(each, each.published), *(_cell(each, claim, results) for claim in each.claims)]
        for each in (*SAVINGS, *GOODPUTS)
    ]
    return [["geo-raft against Multi-Raft", "paper", *CONDITIONS], *lines]


def of_designs(results: Study) -> list[list[str]]:
    """Header first. A design that passes is compared with the best Multi-Raft of its fleet."""
    found, lines = designs(results), []
    for each in found:
        if why := "a run failed or broke a check" if each.has_failed else each.objection:
            lines.append([each.name, each.prices, *[""] * (len(_COLUMNS) - 3), why])
            continue
        outcomes = each.outcomes.values()
        p99s = [ms for outcome in outcomes if (ms := outcome.p99_ms("read")) is not None]
        values = [
            each.offered_per_s,
            *(fmean(each.usd_per_hour(is_whole).values()) for is_whole in (False, True)),
            100 * fmean(outcome.share("good") for outcome in outcomes),
            100 * each.aftermath,
            100 * each.worst_share,
            100 * min(outcome.worst()[0] for outcome in outcomes),
            fmean(p99s) if p99s else None,
            each.revocations,
            *(value for is_whole in (False, True) for value in _advantage(each, found, is_whole)),
        ]
        lines.append([each.name, each.prices, *map(number, values), each.miss])
    return [list(_COLUMNS), *lines]


def _advantage(design: Design, among: Sequence[Design], is_whole: bool) -> tuple[float | None, float | None]:
    """The saving and the ratio of goodputs, paired by seed as in the verdict."""
    try:
        baseline = best(among, design.fleet, MULTI_RAFT, design.prices, is_whole)
    except (NotComparableError, NotRunError):
        return None, None
    pairs = by_seed(design.goodput_per_usd(is_whole), baseline.goodput_per_usd(is_whole))
    if design.miss or not pairs:
        return None, None
    return fmean(saving_at_equal_goodput(*pair) for pair in pairs), fmean(gain(*pair) for pair in pairs)


def _cell(quantity: Quantity, claim: Claim, results: Study) -> str:
    finding, verdict = decide(claim.judge, results)
    if finding is None:
        # The reason, without its details.
        return verdict.split(": ")[1]
    return f"{_value(quantity, finding.ours.mean)}: {kind(verdict)}"


def _value(quantity: Quantity, value: float) -> str:
    return f"{value:.1f} {'%' if quantity.is_saving else 'times'}"
