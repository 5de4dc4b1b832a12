"""The report's placement figure: where each policy kept the group's members.

Cached runs have no directory, so it is drawn from their results, unlike the fuller figure of `eraft plot`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import pairwise

from matplotlib.collections import PolyCollection
from matplotlib.figure import Figure

from eraft_analysis.evaluate.measures import Stay
from eraft_analysis.plots import frame, palette, theme
from eraft_analysis.plots.timeline import Clock

#: Stacked in this order.
_LOOKS: dict[str, theme.FillLook] = {
    "leader": {"facecolor": palette.ROLES["leader"]},
    "voter": {"facecolor": palette.ROLES["voter"]},
    "witness": {"facecolor": palette.ROLES["witness"]},
    # Hollow, since red is as dark as a leader in print.
    "voter that is down": {"facecolor": "white", "edgecolor": palette.FAULT, "linewidth": 0.6},
    "learner": {"facecolor": palette.ROLES["learner"]},
}
#: A site, the level in its stack, a start and an end.
Bar = tuple[str, int, float, float]


def bars(stays: Sequence[Stay]) -> dict[str, list[Bar]]:
    """The bars of each kind of member. A leader takes the place of one of its site's voters."""
    found: dict[str, list[Bar]] = defaultdict(list)
    for site in dict.fromkeys(stay[0] for stay in stays):
        here = [stay[1:] for stay in stays if stay[0] == site]
        for start, end in pairwise(sorted({edge for stay in here for edge in stay[1:]})):
            present = [kind for kind, first, last in here if first <= start < last]
            if "leader" in present:
                present.remove("voter" if "voter" in present else "leader")
            for level, kind in enumerate(sorted(present, key=list(_LOOKS).index)):
                found[kind].append((site, level, start, end))
    return found


def draw(stays: Mapping[str, Sequence[Stay]], sites: Sequence[str], end: float) -> Figure:
    """A panel for each policy, with a row for each site. Call it within `theme.applied`."""
    clock, policies = Clock.of(end), {policy: bars(own) for policy, own in stays.items()}
    levels = 1 + max(bar[1] for kinds in policies.values() for own in kinds.values() for bar in own)
    row = levels + 1
    made = frame.titled("Placement", "", 0.9 + len(policies) * (0.25 + max(0.16, 0.05 * row) * len(sites)))
    panels, handles = made.subplots(len(policies), sharex=True, squeeze=False)[:, 0], {}
    for panel, (policy, kinds) in zip(panels, policies.items(), strict=True):
        for kind, own in kinds.items():
            boxes = []
            for site, level, first, last in own:
                y, left, right = row * sites.index(site) + level, first / clock.seconds, last / clock.seconds
                boxes.append([(left, y), (right, y), (right, y + 0.8), (left, y + 0.8)])
            handles[kind] = panel.add_collection(PolyCollection(boxes, label=kind, **_LOOKS[kind]))
        panel.set(xlim=(0, end / clock.seconds), ylim=(row * len(sites) - 0.5, -0.7))
        panel.set_yticks([row * index + 0.4 for index in range(len(sites))], sites)
        frame.panel_title(panel, policy)
    panels[-1].set_xlabel(f"Time ({clock.unit})")
    frame.legend(made, [handles[kind] for kind in _LOOKS if kind in handles])
    return made
