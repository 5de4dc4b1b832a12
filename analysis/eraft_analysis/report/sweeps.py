"""A sweep's section of a report: its charts, its table and, if it compares policies, what each of them did."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import fmean

from eraft_analysis.errors import AnalysisError
from eraft_analysis.report.charts import gallery
from eraft_analysis.report.events import milliseconds, moment
from eraft_analysis.report.single import Figure, RunSection
from eraft_analysis.results import evaluation, labels, sweep_table
from eraft_analysis.results.statistics import frontier
from eraft_analysis.results.study import Member, load, load_table
from eraft_analysis.traces.load import Warn
from eraft_analysis.traces.remarks import notable
from eraft_analysis.traces.scope import Scope
from eraft_analysis.traces.totals import dollars

#: The maximum number of table rows shown.
_MOST_ROWS = 400
#: The scorecard has at most this many cases of the other axes.
_MOST_PANELS = 4
#: The columns that the page shows of each run, with their headings.
_SHOWN = {
    "goodput_per_s": "goodput/s",
    "within_slo_ratio": "within SLO %",
    "read_p50_ms": "read median ms",
    "read_p99_ms": "read 99 % ms",
    "write_p50_ms": "write median ms",
    "write_p99_ms": "write 99 % ms",
    "update_p50_ms": "update median ms",
    "update_p99_ms": "update 99 % ms",
    "elections": "elections",
    "unavailable_ms": "unavailable",
    "site_unavailable_ms": "at the worst site",
    "no_spare_ms": "no spare voter",
    "revocations": "revocations",
    "cost_usd": "cost of the run $",
}


@dataclass(frozen=True)
class Score:
    """A policy's mean cost (x) and goodput (y) over seeds, in one case (panel) of the other axes."""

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

    def __init__(self, directory: Path, number: int, warn: Warn, scope: Scope | None = None) -> None:
        """Read the table and the runs. With a scope, and for an evaluation, the table is computed from the runs."""
        is_evaluation = (directory / evaluation.FILE).exists()
        opened = load(directory, warn=warn, scope=scope) if scope or is_evaluation else None
        results = opened or load_table(directory, warn)
        if results is None:
            raise AnalysisError(f"{directory / 'sweep.csv'}: there is no complete run")
        self.results = results
        self.directory = directory
        self.id = f"sweep-{number}"
        first = results.members[0]
        self.axes = [*first.labels, "seed"] if is_evaluation else list(sweep_table.swept(first.cells))
        self._names = {axis: labels.readable(results.values(axis)) for axis in self.axes}
        self.title = f"{directory.resolve().name}: {len(results)} runs"
        if scope and len(times := {(run.manifest.warmup_s, run.load_end) for run in results.runs}) == 1:
            self.title += ", from {} to {}".format(*map(moment, times.pop()))
        self.remarks = results.remarks
        self.is_of_policies = "policy" in self.axes and any(_number(row, "cost_usd") for row in results)
        self.scores = self._scores() if self.is_of_policies else []
        self.gallery = gallery(directory, results, self.is_of_policies, opened)
        self.stories = list(self._stories(warn)) if self.is_of_policies else []

    @property
    def verdicts(self) -> str:
        """How many runs had which verdict."""
        told = [_verdict(row) for row in self.results]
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
            return "Every correctness check of every run passed" + ", but see the remarks" * bool(notable(self.remarks))
        return "Runs that did not pass are left out of the charts and of the means"

    @property
    def figures(self) -> list[Figure]:
        """The headline numbers of policies: who did most, and who did most for the money."""
        found = []
        for panel in dict.fromkeys(score.panel for score in self.scores):
            here = [score for score in self.scores if score.panel == panel]
            most = max(here, key=lambda score: (score.y, -score.x))
            cheapest = max(here, key=lambda score: score.y / score.x if score.x else 0.0)
            for title, score in (("Most goodput", most), ("Most goodput per $", cheapest)):
                label = f"{title} ({panel})" if panel else title
                found.append(Figure(label, score.name, f"{score.y:,.0f} operations/s for {dollars(score.x)} per run"))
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
        remarked = {run for remark in notable(self.remarks) for run in remark.runs}
        verdicts = {row["run"]: _verdict(row) + ", with remarks" * (row["run"] in remarked) for row in self.results}
        return [
            [
                *(self._names[axis][row[axis]] for axis in self.axes),
                verdicts[row["run"]],
                *(_short(row, name) for name in shown),
            ]
            for row in self.results.members[:_MOST_ROWS]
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
    def data(self) -> dict[str, object]:
        """What the page's script draws."""
        return {"kind": "sweep", "id": self.id, "stories": [story.section.data for story in self.stories]}

    def _has(self, name: str) -> bool:
        """Whether any run has a value other than 0; a goodput of 0 is a result, too."""
        values = {_number(row, name) for row in self.results} - {None}
        return bool(values if name == "goodput_per_s" else values - {0})

    def _scores(self) -> list[Score]:
        others = [axis for axis in self.axes if axis not in ("policy", "seed")]
        cases: dict[str, dict[str, list[tuple[float, float]]]] = {}
        for row in self.results:
            cost, goodput = _number(row, "cost_usd"), _number(row, "goodput_per_s")
            if cost is not None and goodput is not None and not row.flaw:
                case = ", ".join(f"{axis}: {self._names[axis][row[axis]]}" for axis in others)
                cases.setdefault(case, {}).setdefault(self._names["policy"][row["policy"]], []).append((cost, goodput))
        scores = []
        for case, policies in list(cases.items())[:_MOST_PANELS]:
            own = [
                Score(case, name, fmean(x for x, _ in runs), fmean(y for _, y in runs), tuple(runs))
                for name, runs in policies.items()
            ]
            best = frontier([(score.x, score.y) for score in own], maximize_y=True)
            scores += [replace(score, is_best=index in best) for index, score in enumerate(own)]
        return scores

    def _stories(self, warn: Warn) -> Iterator[Story]:
        """Each policy's first run whose directory exists; rather one without a flaw."""
        for place, name in enumerate(self.results.values("policy")):
            rows = [row for row in self.results if row["policy"] == name and row.path.is_dir()]
            if not rows:
                warn(f"{self.directory}: the runs of {name} are gone: the report omits its actions")
                continue
            row = next((row for row in rows if not row.flaw), rows[0])
            section = RunSection(row.run, place, prefix=self.id)
            cost, goodput = _number(row, "cost_usd"), _number(row, "goodput_per_s")
            where = ", ".join(f"{axis} {self._names[axis][row[axis]]}" for axis in self.axes if axis != "policy")
            bill = "unknown cost" if cost is None else dollars(cost)
            rate = "unknown goodput" if goodput is None else f"{goodput:,.0f} operations/s"
            results = row.flaw or f"{bill}, {rate}"
            yield Story(self._names["policy"][name], f"{results} ({where})", section)


def _verdict(row: Member) -> str:
    verdict = row["verdict"]
    return verdict if row.complete or verdict in ("fail", "error") else "incomplete"


def _number(row: Member, name: str) -> float | None:
    return row.metrics.get(name)


def _short(row: Member, name: str) -> str:
    value, error = _number(row, name), _number(row, f"{name}_se")
    if value is None:
        return "-"
    return f"{_text(name, value)} ± {_text(name, error)}" if error else _text(name, value)


def _text(name: str, value: float) -> str:
    if name == "within_slo_ratio":
        return f"{100 * value:.2f}"
    if name in ("unavailable_ms", "site_unavailable_ms", "no_spare_ms"):
        return milliseconds(value)
    return dollars(value)[1:] if name == "cost_usd" else f"{value:,.1f}" if value % 1 else f"{value:,.0f}"
