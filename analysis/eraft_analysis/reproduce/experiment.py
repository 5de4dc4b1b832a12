"""What an experiment is: claims, each with its rule, and a figure."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from matplotlib.figure import Figure

from eraft_analysis.design.tasks import Task
from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce.remarks import remarks
from eraft_analysis.reproduce.runs import same_settings
from eraft_analysis.reproduce.searches import COLUMNS, Axes, Record, Source
from eraft_analysis.reproduce.verdicts import SEEDS, Finding, NotComparableError, number, spread
from eraft_analysis.results.study import Study

#: All systems have the same machines, prices, read path and consistency.
FAIR = "fair"
#: The systems differ as the published prototypes did.
PAPER = "paper"
#: Where a claim comes from, and the title of its table.
ABSTRACT, FIGURE, OURS = "abstract", "figure", "ours"
SOURCES = {
    ABSTRACT: "Claims of the abstracts",
    FIGURE: "Figures from the authors' repositories",
    OURS: "Our own checks, with no published measurement",
}
#: Where verdicts come from. Results of real processes lie in a directory of that name, next to the simulated ones.
SIMULATED, LOCAL = "simulated", "local"
#: The verdict on claims whose experiment has no results.
NOT_RUN = "not comparable: not run"


@dataclass(frozen=True)
class Claim:
    """A statement, and the rule that decides it."""

    text: str
    #: The published value, or what we expect where none was published.
    published: str
    #: Raises NotComparableError when the runs cannot decide. A claim of a difference must be a `Comparison`.
    judge: Callable[[Study], Finding]
    mode: str = FAIR
    source: str = OURS


@dataclass(frozen=True)
class Headline:
    """A claim that the report opens with: the first claim of its experiment, in each mode."""

    title: str
    conditions: str


@dataclass(frozen=True)
class Experiment:
    """An experiment of the reproduction."""

    id: str
    title: str
    claims: tuple[Claim, ...]
    #: Draws the figure; raises NotComparableError when the results lack what it needs.
    draw: Callable[[Study], Figure]
    #: The sweep that holds the results, when it is another experiment's.
    shares: str | None = None
    #: The name of its spec, when that is not its id.
    spec: str | None = None
    headline: Headline | None = None
    #: The numbers behind the figure, header first.
    table: Callable[[Study], list[list[str]]] | None = None
    #: Produces the results in place of a sweep.
    search: Callable[[Source], Task[list[Record]]] | None = None
    #: Those of the search's records.
    columns: Sequence[str] = COLUMNS
    #: From the sweep's results and its axes, the cases to add to each axis. It is repeated until there are none.
    refine: Callable[[Study, Axes], Axes] | None = None
    #: Finds the loads of a sweep that has them at the limit for its own seeds. Other seeds need it.
    refit: Callable[[Source], Task[list[Record]]] | None = None
    #: Whether it runs only by name, or with `--full`.
    is_slow: bool = False

    @property
    def sweep(self) -> str:
        """The name of its spec, and of the directory that holds the results."""
        return self.shares or self.spec or self.id


@dataclass(frozen=True)
class Row:
    """A row of the table of verdicts."""

    id: str
    claim: Claim
    finding: Finding | None
    verdict: str
    #: Absolute values and caveats.
    remarks: str = ""
    #: The world that the verdict comes from; empty without a run.
    world: str = ""
    #: What real processes came to, and the simulation of the same settings, when both ran.
    real: str = ""


def rows(experiment: Experiment, results: Study | None, real: Study | None = None) -> list[Row]:
    """Judge every claim of an experiment; without results none can be.

    `real` are runs with real processes. They are compared with the simulated ones, and judged when there are no others.
    """
    judged, world = (results, SIMULATED) if results is not None else (real, LOCAL)
    if judged is None:
        return [Row(experiment.id, claim, None, NOT_RUN) for claim in experiment.claims]
    caveats = "; ".join(remarks(judged))
    found = [replace(_row(experiment, claim, judged, caveats), world=world) for claim in experiment.claims]
    if results is None or real is None:
        return found
    return [replace(row, real=_real_against_simulated(row.claim, results, real)) for row in found]


def _real_against_simulated(claim: Claim, simulated: Study, real: Study) -> str:
    """How far real processes and the simulation of the same settings are apart; empty if the claim needs more runs."""
    try:
        found, twin = (decide(claim.judge, results)[0] for results in (real, same_settings(simulated, real)))
    except NotComparableError:
        return ""
    if found is None or twin is None:
        return ""
    ours, alike = found.ours, twin.ours
    apart = f" ({100 * (ours.mean / alike.mean - 1):+.0f} %)" if alike.mean else ""
    return f"{spread(ours)}, simulated {number(alike.mean)}{apart}"


def _row(experiment: Experiment, claim: Claim, results: Study, caveats: str) -> Row:
    finding, verdict = decide(claim.judge, results)
    remarks = "; ".join(text for text in (finding.note if finding else "", caveats) if text)
    return Row(experiment.id, claim, finding, verdict, remarks)


def decide(judge: Callable[[Study], Finding], results: Study) -> tuple[Finding | None, str]:
    """Apply a rule; returns what it measured, and the verdict."""
    try:
        finding = judge(results)
    except AnalysisError as error:
        return None, f"not comparable: {error}"
    except NotComparableError as reason:
        return None if reason.ours is None else Finding(reason.ours), f"not comparable: {reason}"
    if finding.ours.count < SEEDS:
        return finding, f"not comparable: a verdict needs {SEEDS} seeds, and there are {finding.ours.count}"
    return finding, finding.verdict
