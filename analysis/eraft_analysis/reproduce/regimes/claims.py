"""The claims on the confirmed cells of a map."""

from __future__ import annotations

from functools import partial

from eraft_analysis.design.design import GEO_RAFT, RELAYS
from eraft_analysis.reproduce.comparison import Comparison, claimed_saving, gain, saving
from eraft_analysis.reproduce.experiment import ABSTRACT, FAIR, Claim
from eraft_analysis.reproduce.regimes import answers, maps, rules
from eraft_analysis.reproduce.regimes.answers import BEYOND, MAPS, SHORT
from eraft_analysis.reproduce.regimes.curves import Point, Pricing
from eraft_analysis.reproduce.verdicts import Finding, at_least, at_most, claimed, number
from eraft_analysis.results.study import Study


def comparison(name: str, side: str = BEYOND, is_whole: bool = False) -> Comparison:
    """geo-raft against Multi-Raft in a confirmed cell. Machines are whole, so equal budgets are only nearly equal."""
    variant = f"{name}, {side}"
    is_saving = name == "saving"
    of = partial(answers.confirmed, variant, value=Point.cost if is_saving else load_per_usd, is_whole=is_whole)
    return Comparison(
        of([GEO_RAFT]),
        of(rules.BASELINES),
        saving if is_saving else gain,
        claimed_saving(rules.SAVING) if is_saving else claimed(rules.GOODPUT),
        "USD per day" if is_saving else "machines' worth per USD a day",
        other_controls={"Raft with spot learners": of([RELAYS]), "Multi-Raft on spot": of([rules.SPOT_MULTI_RAFT])},
        place=partial(answers.place, variant),
    )


def claims(name: str, text: str) -> tuple[Claim, ...]:
    """The published claim under each bill, and that the map puts its contour in the right place."""
    contour = f"{MAPS[name][1]:g}"
    return (
        *(
            Claim(f"{text}: {bill}", contour, comparison(name, BEYOND, is_whole), FAIR, ABSTRACT)
            for bill, is_whole in maps.BILLS.items()
        ),
        Claim(f"{text}: instances, beyond the contour", f"≥ {contour}", partial(_is_on_side, name, BEYOND)),
        Claim(f"{text}: instances, short of the contour", f"≤ {contour}", partial(_is_on_side, name, SHORT)),
    )


def load_per_usd(point: Point, pricing: Pricing) -> float:
    """Goodput per dollar."""
    return point.load / point.cost(pricing)


def _is_on_side(name: str, side: str, results: Study) -> Finding:
    metric, contour = MAPS[name]
    found = (at_least if side == BEYOND else at_most)(comparison(name, side).measure(results), contour, "the result")
    cell = results.where(variant=f"{name}, {side}").members[0]
    mapped = metric(answers.rivals(results, cell["case"]), cell.number("cell"), Pricing(answers.spot_ratio(results)))
    return Finding(found.ours, found.why, f"{answers.place(cell['variant'], results)}: the map has {number(mapped)}")
