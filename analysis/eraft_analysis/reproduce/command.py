"""`reproduce`: runs the sweeps if asked to, and writes the verdicts, controls, figures and report."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from dataclasses import astuple, replace
from functools import partial
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import markup, theme
from eraft_analysis.report import document
from eraft_analysis.reproduce import controls, report, searches
from eraft_analysis.reproduce.claims import HEADLINE, ClaimsSection
from eraft_analysis.reproduce.experiment import ABSTRACT, LOCAL, NOT_RUN, SIMULATED, Experiment, Row, rows
from eraft_analysis.reproduce.experiments import EXPERIMENTS, e26, e27, e30, e31
from eraft_analysis.reproduce.headline import designs, figures, tables
from eraft_analysis.reproduce.runner import LOCAL_RUNS, Runner
from eraft_analysis.reproduce.verdicts import NotComparableError
from eraft_analysis.results import planned
from eraft_analysis.results.study import Study, load_table
from eraft_analysis.traces.load import Warn

_BY_SWEEP = {experiment.sweep: experiment for experiment in EXPERIMENTS if not experiment.shares}
#: The experiments behind the verdict table.
HEADLINE_IDS = (e27.EXPERIMENT.id, e30.EXPERIMENT.id)
_OTHER_SEEDS = "other-seeds"
_E31_VERDICT = f"{e31.EXPERIMENT.id}-verdict"
_TABLES = ("verdicts.csv", "verdicts.md", controls.FILE)


def reproduce(
    directory: Path,
    ids: Sequence[str],
    formats: Sequence[str],
    warn: Warn,
    runner: Runner | None = None,
    world: str = SIMULATED,
    check: bool = False,
    *,
    style: str | None = None,
) -> int:
    """Run, plot and print the named experiments, or the default ones; returns the exit code.

    The tables always cover every experiment that has results in the directory.
    """
    look = theme.named(style)
    known = [experiment.id for experiment in EXPERIMENTS]
    for name in ids:
        if name not in known:
            raise AnalysisError(f"there is no experiment {name}; expected {known[0]} to {known[-1]}")
    if runner is not None and world == LOCAL and (check or runner.full or runner.slurm or runner.jobs is not None):
        raise AnalysisError("--world local cannot be combined with --check, --full, --slurm or --jobs")
    chosen = [experiment for experiment in EXPERIMENTS if not ids or experiment.id in ids]
    if runner is not None:
        if not ids and not runner.full:
            print(f"{', '.join(each.id for each in chosen if each.is_slow)} run only by name, or with --full.")
            chosen = [each for each in chosen if not each.is_slow]
        runner = replace(runner, wanted=[each.id for each in chosen])
    has_headline = any(each.id in HEADLINE_IDS for each in chosen)
    has_e31 = e31.EXPERIMENT in chosen and bool(ids or (runner is not None and runner.full))
    # A figure or a verdict of earlier runs must not appear next to these.
    stems = [*(each.id for each in chosen), *[HEADLINE] * has_headline, *[_E31_VERDICT] * has_e31]
    earlier = [*_TABLES, *(f"{stem}.{ending}" for stem in stems for ending in (*theme.FORMATS, "csv"))]
    if runner is None and not directory.is_dir():
        raise AnalysisError(f"{directory}: there is no such directory")
    try:
        with result_folder.replacing(directory, document.FILE, earlier):
            failures = [] if runner is None else _run(runner, chosen, directory, world, warn)
            table, found = _evaluate(directory, chosen, formats, look, warn)
            print(report.as_text([row for row in table if (row.id in ids if ids else row.verdict != NOT_RUN)]))
            print(controls.summary([each.placebo for each in found], [each.swapped for each in found]))
            failures += [f"{each.id}, {each.claim}: passes without the treatment" for each in found if each.has_failed]
            if has_headline:
                _conclude(directory, e30.EXPERIMENT, HEADLINE, formats, look, warn)
            if has_e31:
                _conclude(directory, e31.EXPERIMENT, _E31_VERDICT, formats, look, warn)
            if runner is not None and check:
                failures += _repeat(runner, chosen, directory, table, warn)
                if has_headline:
                    print("\nWith other seeds, and the highest loads that pass with them:")
                    _conclude(directory / _OTHER_SEEDS, e30.EXPERIMENT, HEADLINE, formats, look, warn)
            print(document.write([ClaimsSection(directory, 1)], directory / document.FILE))
    except KeyboardInterrupt:
        print("\ninterrupted; repeat the command to resume", file=sys.stderr)
        return 130
    except OSError as error:
        raise AnalysisError(f"{error.filename or directory}: cannot be written: {error.strerror}") from error
    for failure in failures:
        print(f"failed: {failure}", file=sys.stderr)
    return 1 if failures else 0


def _sweeps(experiments: Sequence[Experiment]) -> list[str]:
    """The sweeps to run, those of the abstracts' claims first."""
    ordered = sorted(experiments, key=lambda each: all(claim.source != ABSTRACT for claim in each.claims))
    return list(dict.fromkeys(experiment.sweep for experiment in ordered))


def _run(runner: Runner, experiments: Sequence[Experiment], directory: Path, world: str, warn: Warn) -> list[str]:
    names = _sweeps(experiments)
    run = partial(runner.sweep, real=True) if world == LOCAL else partial(_simulate, runner, warn)
    if world == LOCAL:
        names, directory = [name for name in names if name in LOCAL_RUNS], directory / LOCAL
        if not names:
            raise AnalysisError(f"only the sweeps {', '.join(LOCAL_RUNS)} run with real processes")
    return [f"runs of {name}; see {directory / name}.log" for name in names if not run(name, directory)]


def _simulate(
    runner: Runner, warn: Warn, name: str, out: Path, other_seeds: bool = False, doubled: bool = False
) -> bool:
    experiment = _BY_SWEEP[name]
    if experiment.search:
        return runner.search(name, experiment.search, out, warn, other_seeds, doubled, experiment.columns)
    if experiment.refit:
        if other_seeds:
            return runner.search(name, experiment.refit, out, warn, other_seeds, columns=experiment.columns)
        if runner.full:
            print(f"{name} keeps the seeds for which its loads were found; E31 searches them for ten.")
        runner = replace(runner, full=False)
    return runner.sweep(name, out, other_seeds, doubled, experiment.refine)


def _results(directory: Path, warn: Warn) -> Study | None:
    experiment = _BY_SWEEP[directory.name]
    is_refitted = experiment.refit is not None and (directory / searches.FILE).exists()
    if not experiment.search and not is_refitted:
        return load_table(directory, warn)
    results = load_table(directory, warn, searches.FILE, experiment.columns)
    if results is None and (directory / "sweep.csv").exists():
        warn(f"{directory} has a sweep, which is not judged: `eraft reproduce {experiment.id}` searches the designs")
    return results


def _real_results(directory: Path, warn: Warn) -> Study | None:
    """Earlier releases left a plan and its runs, but no table."""
    return load_table(directory, warn) if (directory / "sweep.csv").exists() else planned.load(directory, warn)


def _evaluate(
    directory: Path, drawn: Sequence[Experiment], formats: Sequence[str], style: theme.Style, warn: Warn
) -> tuple[list[Row], list[controls.Control]]:
    table: list[Row] = []
    found: list[controls.Control] = []
    with theme.applied(style), result_folder.draft(directory) as draft:
        for experiment in EXPERIMENTS:
            results = _results(directory / experiment.sweep, warn)
            judged = rows(experiment, results, _real_results(directory / LOCAL / experiment.sweep, warn))
            table += judged
            if results is None or {row.verdict for row in judged} == {NOT_RUN}:
                continue
            found += controls.controls(judged, results)
            if experiment not in drawn:
                continue
            try:
                if experiment.table is not None:
                    _write(draft / f"{experiment.id}.csv", report.as_csv(experiment.table(results)))
                theme.save(experiment.draw(results), draft / experiment.id, formats)
            except (NotComparableError, AnalysisError) as reason:
                warn(f"{experiment.id} has no figure: {reason}")
        _write(draft / "verdicts.csv", report.as_csv([report.COLUMNS, *map(report.cells, table)]))
        _write(draft / "verdicts.md", report.as_markdown(table))
        _write(draft / controls.FILE, report.as_csv([controls.COLUMNS, *map(astuple, found)]))
    return table, found


def _conclude(
    directory: Path, experiment: Experiment, name: str, formats: Sequence[str], style: theme.Style, warn: Warn
) -> None:
    """Print the verdict table of an experiment's designs, and write it with its figure."""
    results, mapped = (_results(directory / each.sweep, warn) for each in (experiment, e26.EXPERIMENT))
    if results is None:
        return
    table = tables.verdicts(results)
    with theme.applied(style), result_folder.draft(directory) as draft:
        _write(draft / f"{name}.csv", report.as_csv(table))
        theme.save(figures.verdict(results, mapped), draft / name, formats)
    print(f"\n{markup.aligned(table)}\n", flush=True)
    is_searched = (directory / experiment.sweep / searches.FILE).exists()
    for caveat in designs.caveats(designs.designs(results), is_searched):
        warn(caveat)
    if (details := directory / f"{experiment.id}.csv").exists():
        print(f"{details} has each design's load, bill and latency.")


def _repeat(
    runner: Runner, experiments: Sequence[Experiment], directory: Path, table: Sequence[Row], warn: Warn
) -> list[str]:
    """Run again with other seeds and with a doubled window; returns what failed or changed."""
    failures = []
    for how, doubled in (("other seeds", False), ("a doubled window", True)):
        # The window is part of the test that a refitted sweep's loads are found for.
        repeated = [each for each in experiments if each.claims and not (doubled and _BY_SWEEP[each.sweep].refit)]
        if not repeated:
            continue
        before = [row for row in table if row.id in {each.id for each in repeated}]
        out = directory / ("doubled-window" if doubled else _OTHER_SEEDS)
        for name in _sweeps(repeated):
            if not _simulate(runner, warn, name, out, other_seeds=not doubled, doubled=doubled):
                failures.append(f"runs of {name}; see {out / name}.log")
        again = [row for each in repeated for row in rows(each, _results(out / each.sweep, warn))]
        result_folder.write(out / "verdicts.csv", report.as_csv([report.COLUMNS, *map(report.cells, again)]))
        changed = controls.changes(before, again, how)
        print(f"With {how}, {len(changed)} of {len(before)} verdicts change.")
        failures += changed
    return failures


def _write(path: Path, text: str) -> None:
    path.write_text(text, encoding="utf-8")
