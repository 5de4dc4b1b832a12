"""What a comparison says of itself: who led when in each run, what is compared, and what is left out and why."""

from __future__ import annotations

from matplotlib.axes import Axes

from eraft_analysis.plots import boxes, frame, palette
from eraft_analysis.plots.timeline import Clock
from eraft_analysis.results.alike import State
from eraft_analysis.results.comparison import Comparison
from eraft_analysis.traces.run import Reign, Run

#: The number of leaders listed per run; the rest are counted.
_MOST_REIGNS = 6
#: Shorter spans are not worth a line: two worlds' clocks never agree on the moment of a fault.
_SHORTEST = 0.05


def account(comparison: Comparison) -> list[str]:
    """Give the lines under the table of a comparison."""
    names = run_names(comparison)
    lines = [f"led in {name}: {_reigns(run)}" for name, run in zip(names, comparison.runs, strict=True)]
    total = sum(span.end - span.start for span in comparison.spans)
    seconds = [comparison.compared(number) for number in range(len(names))]
    told = f"{seconds[0]:,.1f}" if len(names) == 2 else ", ".join(f"{part:,.1f}" for part in seconds)
    why = "in which the same sites led and the same faults were at work"
    if not comparison.is_matched:
        why = "whichever sites led; eraft plot compares systems over seeds"
    lines.append(f"compared: {told} of {total:,.1f} s after the warm-up, {why}")
    if len(names) == 2:
        lines += [f"left out: {start:,.1f} to {end:,.1f} s: {why}" for start, end, why in _left_out(comparison, names)]
    elif any(part < total for part in seconds):
        lines.append("left out: the rest, for which another world had too few runs with the same leaders and faults")
    return lines


def run_names(comparison: Comparison) -> list[str]:
    """A name for each run, as short as tells them apart."""
    runs = comparison.runs
    pools = [pool.name for pool in comparison.pools for _ in pool.runs]
    for names in (
        pools,
        [f"{pool}, seed {run.manifest.seed}" for pool, run in zip(pools, runs, strict=True)],
    ):
        if len(set(names)) == len(names):
            return names
    return [f"{run.path.name} ({number})" for number, run in enumerate(runs, start=1)]


def site_colours(comparison: Comparison) -> dict[str, str]:
    """The colours that the sites have in the runs' own figures."""
    return {site: palette.site(number) for site, number in palette.site_numbers(comparison.runs).items()}


def strip(panel: Axes, comparison: Comparison) -> None:
    """Draw who led when, a row for each run; pale where it is not compared."""
    colours = site_colours(comparison)
    names = run_names(comparison)
    clock = Clock.of(max((span.end for span in comparison.spans), default=1.0))
    bars: dict[tuple[str, float], list[boxes.Box]] = {}
    for span in comparison.spans:
        start, end = span.start / clock.seconds, span.end / clock.seconds
        for row, (state, is_kept) in enumerate(zip(span.states, span.kept, strict=True)):
            sites = [site for _, site in state.leaders or () if site is not None]
            for place, site in enumerate(sites):
                height = 0.7 / len(sites)
                colour = (colours.get(site, palette.ROLES["leader"]), 0.85 if is_kept else 0.2)
                bottom = row - 0.35 + place * height
                bars.setdefault(colour, []).append((start, bottom, end, bottom + height))
    for colour, extents in bars.items():
        boxes.draw(panel, extents, facecolor=colour, linewidth=0, gid="led")
    panel.set_yticks(range(len(names)), names)
    panel.set_ylim(len(names) - 0.5, -0.5)
    panel.tick_params(axis="y", length=0)
    panel.grid(False)
    panel.set_xlabel(clock.label)
    frame.panel_title(panel, "site of the leader; pale: not compared")


def _reigns(run: Run) -> str:
    if not run.reigns:
        return "not recorded" if not run.has("elections") else "none"
    several = len({reign.group for reign in run.reigns}) > 1
    parts = [_reign(run, reign, several) for reign in run.reigns[:_MOST_REIGNS]]
    rest = len(run.reigns) - len(parts)
    return ", ".join([*parts, *([f"and {rest} more"] if rest else [])])


def _reign(run: Run, reign: Reign, several: bool) -> str:
    end = f" to {reign.end:,.1f} s" if reign.end < run.duration else " s on"
    return f"{reign.leader}{f' ({reign.group})' if several else ''} from {reign.start:,.1f}{end}"


def _left_out(comparison: Comparison, names: list[str]) -> list[tuple[float, float, str]]:
    found: list[tuple[float, float, str]] = []
    for span in comparison.spans:
        if all(span.kept):
            continue
        why = _difference(span.states[0], span.states[1], names)
        if found and found[-1][1:] == (span.start, why):
            found[-1] = (found[-1][0], span.end, why)
        else:
            found.append((span.start, span.end, why))
    return [part for part in found if part[1] - part[0] >= _SHORTEST]


def _difference(one: State, other: State, names: list[str]) -> str:
    """Why two runs cannot be compared while they are in these states."""
    if not one.is_led or not other.is_led:
        without = [name for name, state in zip(names, (one, other), strict=True) if not state.is_led]
        return f"no leader in {' and '.join(without)}"
    if one.leaders != other.leaders:
        return f"{one.led()} led in {names[0]}, {other.led()} in {names[1]}"
    alone = [
        f"{fault} at work in {name} alone"
        for name, mine, theirs in ((names[0], one.faults, other.faults), (names[1], other.faults, one.faults))
        for fault in mine
        if fault not in theirs
    ]
    return ", ".join(alone)
