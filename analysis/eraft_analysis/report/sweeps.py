"""What the page says of a sweep: its table, a chart, and, where policies were compared, what each of them did."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.report.events import milliseconds
from eraft_analysis.report.single import Figure, RunSection
from eraft_analysis.results.rows import Results, RunRow
from eraft_analysis.results.sweep_table import column_scale, remarks_of
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.totals import dollars

#: The maximum number of table rows shown.
_MOST_ROWS = 400
#: More values than this have no chart each.
_MOST_PANELS = 4
#: The columns that the page shows of each run, with their headings.
_SHOWN = {
    "goodput_per_s": "goodput/s",
    "within_slo_ratio": "within SLO %",
    "read_p50_ms": "read median ms",
    "read_p99_ms": "read 99 % ms",
    "write_p50_ms": "write median ms",
    "write_p99_ms": "write 99 % ms",
    "elections": "elections",
    "unavailable_ms": "unavailable",
    "revocations": "revocations",
    "cost_usd": "cost $",
}


@dataclass(frozen=True)
class Score:
    """How runs that differ in their seeds alone did together."""

    panel: str
    name: str
    x: float
    y: float
    #: Each run's own values.
    runs: tuple[tuple[float, float], ...]
    #: Whether the point is Pareto-optimal.
    is_best: bool = False


@dataclass(frozen=True)
class Story:
    """What one policy did in one run."""

    name: str
    summary: str
    section: RunSection


class SweepSection:
    """One sweep, ready for its template."""

    template = "sweep.html"

    def __init__(self, directory: Path, number: int, warn: Warn) -> None:
        """Read the table, and of each policy a run."""
        results = Results.read(directory, warn)
        if results is None:
            raise AnalysisError(f"{directory / 'sweep.csv'}: there is no complete run")
        self.results = results
        self.directory = directory
        self.id = f"sweep-{number}"
        self.axes = results.rows[0].axes
        self.title = f"{directory.resolve().name}: {len(results)} runs"
        self.remarks = remarks_of(results)
        self.is_of_policies = "policy" in self.axes and any(_number(row, "cost_usd") for row in results)
        self.scores = self._scores()
        self.stories = list(self._stories(warn)) if self.is_of_policies else []

    @property
    def verdicts(self) -> str:
        """How many runs had which verdict."""
        told = [row["verdict"] for row in self.results]
        return ", ".join(f"{told.count(name)} {name}" for name in dict.fromkeys(told))

    @property
    def tone(self) -> str:
        """Whether that is good."""
        told = {row["verdict"] for row in self.results}
        return "good" if told == {"pass"} else "unsure" if told <= {"pass", "unknown"} else "bad"

    @property
    def meaning(self) -> str:
        """The same for a first-time reader."""
        if self.tone == "good":
            return "Every correctness check of every run passed" + ", but see the remarks" * bool(self.remarks)
        return "Runs that did not pass are left out of the chart and of the means"

    @property
    def figures(self) -> list[Figure]:
        """The headline numbers of policies: who did most, and who did most for the money."""
        found = []
        for panel in dict.fromkeys(score.panel for score in self.scores if self.is_of_policies):
            here = [score for score in self.scores if score.panel == panel]
            most = max(here, key=lambda score: (score.y, -score.x))
            cheapest = max(here, key=lambda score: score.y / score.x if score.x else 0.0)
            for title, score in (("Most goodput", most), ("Most goodput per $", cheapest)):
                label = f"{title} ({panel})" if panel else title
                found.append(Figure(label, score.name, f"{score.y:,.0f} operations/s for {dollars(score.x)}"))
        return found

    @property
    def columns(self) -> list[str]:
        """The headings of the table."""
        titles = [
            f"{title} ± standard error" if self._has(f"{name}_se") else title
            for name, title in _SHOWN.items()
            if self._has(name)
        ]
        return [*self.axes, "verdict", *titles]

    @property
    def rows(self) -> list[list[str]]:
        """A row for each run."""
        shown = [name for name in _SHOWN if self._has(name)]
        remarked = {run for remark in self.remarks for run in remark.runs}
        verdicts = {row["run"]: row["verdict"] + ", with remarks" * (row["run"] in remarked) for row in self.results}
        return [
            [*(row[name] for name in self.axes), verdicts[row["run"]], *(_short(row, name) for name in shown)]
            for row in self.results.rows[:_MOST_ROWS]
        ]

    @property
    def hidden(self) -> int:
        """How many rows the page lacks."""
        return max(len(self.results) - _MOST_ROWS, 0)

    @property
    def best(self) -> list[list[str]]:
        """The scorecard: the frontier first, by cost."""
        order = sorted(self.scores, key=lambda score: (score.panel, not score.is_best, score.x))
        return [
            [score.panel, score.name, dollars(score.x)[1:], f"{score.y:,.0f}", "yes" if score.is_best else ""]
            for score in order
        ]

    @property
    def data(self) -> dict[str, Any]:
        """What the page draws."""
        return {
            "kind": "sweep",
            "id": self.id,
            "x": self._across,
            "y": "Goodput (operations/s)",
            "frontier": self.is_of_policies,
            "names": list(dict.fromkeys(score.name for score in self.scores)),
            "numbers": theme.numbers(list(dict.fromkeys(score.name for score in self.scores))),
            "scores": [
                {"panel": one.panel, "name": one.name, "x": one.x, "y": one.y, "runs": one.runs, "best": one.is_best}
                for one in self.scores
            ],
            "stories": [story.section.data for story in self.stories],
        }

    def _has(self, name: str) -> bool:
        """Whether any run has a value other than 0; a goodput of 0 is a result, too."""
        values = {_number(row, name) for row in self.results} - {None}
        return bool(values if name == "goodput_per_s" else values - {0})

    def _scores(self) -> list[Score]:
        """What the chart shows: cost against goodput of policies, else goodput over an axis of numbers."""
        if self.is_of_policies:
            by, x = "policy", "cost_usd"
            self._across = "Cost ($)"
        else:
            x = next((name for name in self.axes if name != "seed" and _is_numeric(self.results, name)), "")
            by = next((name for name in self.axes if name not in (x, "seed")), "")
            self._across = column_scale(self.results, x).label(x) if x else ""
            if not x:
                return []
        numbers = column_scale(self.results, x).values
        others = [name for name in self.axes if name not in (by, x, "seed")]
        groups: dict[tuple[str, str, str], list[tuple[float, float]]] = {}
        for row in self.results:
            across, up = numbers.get(row[x]), _number(row, "goodput_per_s")
            if across is None or up is None or row["verdict"] not in ("pass", "unknown"):
                continue
            panel = ", ".join(f"{name}: {row[name]}" for name in others)
            place = "" if self.is_of_policies else row[x]
            groups.setdefault((panel, row[by] if by else "all", place), []).append((across, up))
        panels = list(dict.fromkeys(panel for panel, *_ in groups))
        scores = [
            Score(panel, name, _mean([run[0] for run in runs]), _mean([run[1] for run in runs]), tuple(runs))
            for (panel, name, _), runs in groups.items()
            if panel in panels[:_MOST_PANELS]
        ]
        return [_judged(score, scores) for score in scores] if self.is_of_policies else scores

    def _stories(self, warn: Warn) -> Iterator[Story]:
        """Of each policy the first run that is whole."""
        for place, name in enumerate(self.results.values("policy")):
            row = next(
                (row for row in self.results if row["policy"] == name and (self.directory / row["run"]).is_dir()), None
            )
            if row is None:
                warn(f"{self.directory}: the runs of {name} are gone: the report omits its actions")
                continue
            section = RunSection(row.traces, place, prefix=self.id)
            cost, goodput = _number(row, "cost_usd"), _number(row, "goodput_per_s") or 0.0
            where = ", ".join(f"{axis} {row[axis]}" for axis in self.axes if axis != "policy")
            bill = "unknown cost" if cost is None else dollars(cost)
            yield Story(name, f"{bill}, {goodput:,.0f} operations/s ({where})", section)


def _judged(score: Score, scores: Sequence[Score]) -> Score:
    beaten = any(
        other.panel == score.panel
        and other.x <= score.x
        and other.y >= score.y
        and (other.x, other.y) != (score.x, score.y)
        for other in scores
    )
    return Score(score.panel, score.name, score.x, score.y, score.runs, not beaten)


def _mean(values: Sequence[float]) -> float:
    return sum(values) / len(values)


def _number(row: RunRow, name: str) -> float | None:
    try:
        value = float(row.cells.get(name) or "")
    except ValueError:
        return None
    # Old tables have a cost of 0 for runs that were not billed.
    return None if name == "cost_usd" and value == 0 else value


def _is_numeric(results: Results, name: str) -> bool:
    return 1 < len(results.values(name)) == len(column_scale(results, name).values)


def _short(row: RunRow, name: str) -> str:
    value, error = _number(row, name), _number(row, f"{name}_se")
    if value is None:
        return "-"
    return f"{_text(name, value)} ± {_text(name, error)}" if error else _text(name, value)


def _text(name: str, value: float) -> str:
    if name == "within_slo_ratio":
        return f"{100 * value:.2f}"
    if name == "unavailable_ms":
        return milliseconds(value)
    return dollars(value)[1:] if name == "cost_usd" else f"{value:,.1f}" if value % 1 else f"{value:,.0f}"
