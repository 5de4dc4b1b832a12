"""Places the values of a study's axis along the x axis of a panel."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from eraft_analysis.plots.charts.model import Panel, Series, is_wide
from eraft_analysis.results.study import Study

#: Categories with more characters than this in total are easier to read as rows.
_MOST_CHARACTERS = 16


@dataclass(frozen=True)
class Along:
    """An axis as numbers or as categories. Without an axis, all runs are in one category."""

    axis: str | None
    label: str
    positions: Mapping[str, float]
    categories: Sequence[str] = ()

    def parts(self, study: Study) -> dict[float, Study]:
        """The runs at each position, from left to right."""
        if self.axis is None:
            return {0: study}
        parts = {self.positions[value]: part for (value,), part in study.split([self.axis]).items()}
        return dict(sorted(parts.items()))

    def panel(self, title: str, y_label: str, series: Sequence[Series]) -> Panel:
        """A panel of `points` at these positions."""
        if sum(map(len, self.categories)) > _MOST_CHARACTERS:
            series = [replace(one, mark="dots") if one.mark == "points" else one for one in series]
        is_log = not self.categories and is_wide([one.x for one in series], 30)
        return Panel(title, self.label, y_label, series, x_log=is_log, categories=self.categories, labels_rows=True)
