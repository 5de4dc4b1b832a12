"""The colours that have one meaning in every figure.

None is in `theme.PALETTE`, which is for the things that a figure compares, such as systems, policies or nodes.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import count
from typing import TYPE_CHECKING, Any

from eraft_analysis.plots import theme
from eraft_analysis.traces.schema import READS, UNKNOWN

if TYPE_CHECKING:
    from eraft_analysis.traces.run import Run

GOODPUT, SUCCEEDED = "#1B5E20", "#8BC34A"
#: Faults, revocations, and operations or nodes that failed.
FAULT = "#C1121F"
READ, WRITE = "#1A3A9C", "#8C510A"
#: The roles differ in lightness too, for print in grey.
ROLES = {
    "leader": "#263238",
    "voter": "#CFD8DC",
    "witness": "#80CBC4",
    "learner": "#546E7A",
    "secretary": "#E0B400",
    "observer": "#9B7FD1",
}
#: The fill and the hatch of nodes that do not serve.
STATES = {"starting": ("#FFFFFF", "...."), "catching up": ("#FFFFFF", "|||||"), "draining": ("#FFFFFF", "xxxx")}
SITES = ("#00838F", "#E7298A", "#B8860B", "#5C6BC0", "#FF8A65", "#9C27B0", "#A1887F", "#4DD0E1")
#: Results that belong to no series, such as the bars of a single quantity.
NEUTRAL = "#9E9E9E"

#: What results are read against has no hue.
OFFERED: dict[str, Any] = {"color": theme.GREY, "linewidth": 0.9, "linestyle": (0, (4, 1.5))}
SLO: dict[str, Any] = {"color": theme.BLACK, "linewidth": 1.1, "linestyle": (0, (1, 3))}
WARM_UP: dict[str, Any] = {"facecolor": "#EDEDED", "edgecolor": "#B0B0B0", "linewidth": 0.5}

_FAULT_HATCHES = {
    "crash": "",
    "partition": "////",
    "pause": r"\\\\",
    "link": "....",
    "disk": "xxxx",
    "clock": "||||",
    "revoke": "++++",
    # Planned operations are sparser.
    "stop": "//",
    "replace": "xx",
    "drain": "..",
}


def operation(name: str) -> str:
    """The colour of a kind of operation."""
    return READ if name in READS else WRITE


def slo_dash(name: str) -> tuple[float, tuple[float, ...]]:
    """The dash of an operation's SLO in a panel that has that of reads and that of writes."""
    return SLO["linestyle"] if name in READS else (0, (1, 1.5, 1, 6))


def site(number: int) -> str:
    """The colour of the site with this number in `Run.site_numbers`."""
    return SITES[number % len(SITES)]


def leader_label(site: str) -> str:
    """What a legend calls the bars of the leaders at a site."""
    return "leader, site not recorded" if site == UNKNOWN else f"leader at {site}"


def site_numbers(runs: Iterable[Run]) -> dict[str, int]:
    """The number that each site has in its run's own figures, unless another has it. Sites of specs choose first."""
    own: dict[str, int] = {}
    for run in sorted(runs, key=lambda run: "sites" not in run.manifest.spec):
        own |= {site: number for site, number in run.site_numbers.items() if site not in own}
    first = {number: site for site, number in reversed(own.items())}
    free = (number for number in count() if number not in first)
    return {site: number if first[number] == site else next(free) for site, number in own.items()}


def site_line(number: int) -> dict[str, Any]:
    """Its colour and dash."""
    return theme.line_style(number) | {"color": site(number)}


def fault_hatch(kind: str) -> str:
    """What tells a kind of fault from the others; `link-change` is a `link`."""
    return _FAULT_HATCHES.get(kind.replace("_", "-").split("-")[0], "----")
