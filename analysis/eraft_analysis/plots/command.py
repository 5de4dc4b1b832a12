"""`plot`: the diagnostic figures of a run, or the charts and the table of a study."""

from __future__ import annotations

import argparse
import gc
import hashlib
import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError, NothingToDrawError
from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import CHARTS, check_options, defaults
from eraft_analysis.plots.figures import FIGURES
from eraft_analysis.results import evaluation
from eraft_analysis.traces import scope
from eraft_analysis.traces.cells import csv_text
from eraft_analysis.traces.remarks import notable
from eraft_analysis.traces.scope import Scope

if TYPE_CHECKING:
    from eraft_analysis.plots.charts.view import View
    from eraft_analysis.traces.load import Warn
    from eraft_analysis.traces.run import Run

#: What a single run gets without options.
_OF_A_RUN = (*FIGURES, "elastic")
_TABLE = "table"
#: Not plain `.csv`: figures such as `latency` are named like traces, and `--out` may be a run directory.
_VALUES = ".values.csv"

#: The files of a figure, or why it has none and whether that is to be expected.
Result = tuple[list[Path], tuple[str, bool] | None]
#: A run directory, and what to see of it.
Source = tuple[Path, Scope]


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add all arguments but `--out` and `--formats`."""
    parser.add_argument(
        "paths", metavar="RUN_OR_SWEEP", type=Path, nargs="+", help="run directories, sweeps and evaluations"
    )
    parser.add_argument(
        "--style", choices=list(theme.STYLES), help="fonts and sizes; acm and ieee write PDF by default"
    )
    parser.add_argument("--column", choices=("single", "double"), help="the width (default: single for acm and ieee)")
    names = [*CHARTS, _TABLE, *FIGURES]
    parser.add_argument("--only", metavar="NAME", action="append", choices=names, default=[], help=", ".join(names))
    parser.add_argument("--by", metavar="AXIS", help="the axis that gives the series")
    parser.add_argument("--x", metavar="AXIS", help="the axis to plot against")
    parser.add_argument(
        "--at", metavar="VALUE", help="the value of x that distributions show (default: the middle one)"
    )
    parser.add_argument(
        "--where", metavar="AXIS=VALUE", action="append", default=[], help="use only these runs; can be repeated"
    )
    parser.add_argument("--baseline", metavar="VALUE", help="the series that differences subtracts from the others")
    parser.add_argument("--span", metavar="DURATION", help="the time to show before and after an event, such as 30s")
    scope.add_arguments(parser)


def command(options: argparse.Namespace, warn: Warn) -> None:
    """Write the figures and print their paths. A figure that is asked for and would be empty is an error."""
    warn = cache(warn)
    check_options(options.only or list(CHARTS), options.baseline, options.span)
    first: Path = options.paths[0]
    is_run = len(options.paths) == 1 and not any(
        (first / name).exists() for name in ("sweep.csv", "plan.json", evaluation.FILE)
    )
    chosen = Scope.of(options)
    out = options.out or (first / "figures" if len(options.paths) == 1 else first / "figures" / "comparison")
    style = theme.named(options.style)
    is_double = options.column == "double" if options.column else not style.is_paper
    formats = options.formats or style.formats
    selection = (options.by, options.x, options.at, options.where)
    is_plain = is_run and not any((options.baseline, options.span, *selection))
    names = [name for name in (*FIGURES, *CHARTS, _TABLE) if name in options.only]
    diagnostic = [name for name in names if name in FIGURES]
    if diagnostic and not is_plain:
        raise AnalysisError(f"{diagnostic[0]} is a diagnostic figure: it takes a single run, and no axes")
    data = _fingerprint(options.paths, repr(selection) + repr(chosen) * bool(chosen))
    with (
        # A folder that the user names may collect figures of several studies, as for a paper.
        result_folder.draft(out, figures_of=data, hides_others=options.out is None) as draft,
        theme.selected(style, style.double if is_double else style.single),
    ):
        if is_plain and diagnostic == names and (names or not (options.style or options.column)):
            results = _plot_run((first, chosen), draft, formats, names or _OF_A_RUN, warn)
        else:
            diagnostic = list(FIGURES) if is_plain and not names else diagnostic
            results = _plot_run((first, chosen), draft, formats, diagnostic, warn) if diagnostic else []
            results += _plot_study(options, [name for name in names if name not in FIGURES], draft, formats, warn)
        paths = [path for written, _ in results for path in written]
    for path in paths:
        print(out / path.name)
    reasons = [why[0] for _, why in results if why is not None and (options.only or not why[1])]
    if not paths or (reasons and options.only):
        raise AnalysisError(f"nothing to draw for {'; '.join(reasons) or first}")
    for reason in reasons:
        warn(f"nothing to draw for {reason}")


def plot(run: Run, out: Path, formats: Sequence[str], only: Sequence[str]) -> list[Path]:
    """Draw the diagnostic figures that have data (all when none is named) into a directory; returns the figures."""
    with result_folder.draft(out, figures_of="") as draft:
        results = [_draw(run, draft, formats, name) for name in FIGURES if not only or name in only]
    return [out / path.name for written, _ in results for path in written if path.suffix != ".csv"]


def _fingerprint(directories: Sequence[Path], selection: str) -> str:
    """A hash of these runs and sweeps, whose manifests have the checksums of their traces, and of what is selected."""
    digest = hashlib.sha256(selection.encode())
    # An edit of latency.csv changes no manifest.
    patterns = ("manifest.json", "*/manifest.json", "latency.csv", "*/latency.csv")
    for path in [path for directory in directories for each in patterns for path in sorted(directory.glob(each))]:
        # Loading the run reports a file that cannot be read.
        with suppress(OSError), path.open("rb") as file:
            digest.update(hashlib.file_digest(file, "sha1").digest())
    return digest.hexdigest()


def _write(path: Path, text: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8", newline="")
    return path


def _plot_study(
    options: argparse.Namespace, names: Sequence[str], out: Path, formats: Sequence[str], warn: Warn
) -> list[Result]:
    from eraft_analysis.plots import tables
    from eraft_analysis.plots.charts.view import view
    from eraft_analysis.results.study import load

    where: dict[str, list[str]] = {}
    for text in options.where:
        axis, equals, value = text.partition("=")
        if not equals:
            raise AnalysisError(f"--where: found {text}, expected AXIS=VALUE")
        where.setdefault(axis, []).append(value)
    chosen = Scope.of(options)
    # The scope need not fit the runs that are not selected.
    study = load(*options.paths, warn=warn, scope=None if where else chosen).where(where).sound()
    study = study.within(chosen) if where and chosen else study
    whole = view(study, options.by, options.x, options.at, options.baseline, options.span)
    for remark in notable(whole.study.remarks):
        warn(f"remark: {remark}")
    names = names or [*defaults(whole), _TABLE]
    style, width = theme.current()
    captions: list[tuple[str, str]] = []
    results = [
        _chart(whole, name, out, formats, style, width, captions, not options.only) for name in names if name != _TABLE
    ]
    if _TABLE in names and (captions or options.only):
        table, means = tables.table(whole), whole.study.summary()
        texts = {"md": table.markdown(), "tex": table.latex(), "csv": csv_text([means.columns, *means.iter_rows()])}
        results.append(([_write(out / f"{_TABLE}.{kind}", text) for kind, text in texts.items()], None))
    if captions and not options.only:
        results.append(([_write(out / "figures.tex", tables.latex_figures(captions, width == style.double))], None))
    return results


def _chart(
    whole: View,
    name: str,
    out: Path,
    formats: Sequence[str],
    style: theme.Style = theme.SCREEN,
    width: float = theme.WIDTH,
    captions: list[tuple[str, str]] | None = None,
    skips_degenerate: bool = False,
) -> Result:
    """Write a chart for each of its cases, and add their names and captions to a list."""
    from eraft_analysis.plots.charts import make, render

    try:
        charts = make(name, whole, skips_degenerate)
    except NothingToDrawError as error:
        return [], (str(error), error.is_expected)
    paths = []
    for chart in charts:
        values = chart.values()
        table = _write(out / f"{chart.name}{_VALUES}", csv_text([values.columns, *values.iter_rows()]))
        with theme.applied(style):
            paths += [*theme.save(render.figure(chart, style, width), out / chart.name, formats), table]
        if captions is not None:
            captions.append((chart.name, chart.full_caption))
    return paths, None


def _draw(run: Run, out: Path, formats: Sequence[str], name: str) -> Result:
    """Write one figure of a run."""
    from eraft_analysis.plots import frame
    from eraft_analysis.plots.figures.plotted import HEADER, plotted

    if name in CHARTS:
        from eraft_analysis.plots.charts.view import view
        from eraft_analysis.results.study import Member, Study
        from eraft_analysis.traces.manifest import CUT_OFF

        if run.manifest.is_cut_off:
            return [], (f"{name}: {CUT_OFF}", False)
        return _chart(view(Study([Member(run, run.path.name, {})], run.warn)), name, out, formats)
    with theme.applied(*theme.current()):
        figure = FIGURES[name](run)
        if figure is None:
            return [], (f"{name}: the run did not record what it shows", True)
        if (reason := frame.why_empty(figure)) is not None:
            return [], (f"{name}: {reason}", False)
        table = _write(out / f"{name}{_VALUES}", csv_text([HEADER, *plotted(figure)]))
        return [*theme.save(figure, out / name, formats), table], None


def _plot_run(source: Source, out: Path, formats: Sequence[str], names: Sequence[str], warn: Warn) -> list[Result]:
    # A process must not be doubled once it has threads, which polars starts.
    if len(names) > 1 and (os.cpu_count() or 1) > 1 and hasattr(os, "fork") and "polars" not in sys.modules:
        return _plot_side_by_side(source, out, formats, names, warn)
    return _plot_in_turn(source, out, formats, names, warn)


def _plot_in_turn(source: Source, out: Path, formats: Sequence[str], names: Sequence[str], warn: Warn) -> list[Result]:
    from eraft_analysis.traces.run import Run

    run = Run(source[0], warn, source[1])
    return [_draw(run, out, formats, name) for name in names]


def _plot_side_by_side(
    source: Source, out: Path, formats: Sequence[str], names: Sequence[str], warn: Warn
) -> list[Result]:
    """Draw figures on two CPU cores."""
    from concurrent.futures import ProcessPoolExecutor
    from multiprocessing import get_context

    # Once for both processes.
    import matplotlib.figure  # noqa: F401

    try:
        # They end after a few figures, and would spend a sixth of their time looking for garbage.
        processes = ProcessPoolExecutor(2, get_context("fork"), initializer=gc.disable)
    except OSError:
        # Their locks lie in /dev/shm, which is read-only in some containers.
        return _plot_in_turn(source, out, formats, names, warn)
    results = []
    with processes:
        for result, warnings in processes.map(partial(_plot_one, source, out, formats), names):
            results.append(result)
            for warning in warnings:
                warn(warning)
    return results


def _plot_one(source: Source, out: Path, formats: Sequence[str], name: str) -> tuple[Result, list[str]]:
    """Draw one figure in a process that is there for nothing else; returns what was odd about the run so far, too."""
    run, warnings = _opened(source)
    return _draw(run, out, formats, name), warnings


@cache
def _opened(source: Source) -> tuple[Run, list[str]]:
    from eraft_analysis.traces.run import Run

    warnings: list[str] = []
    return Run(source[0], warnings.append, source[1]), warnings
