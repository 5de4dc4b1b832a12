"""The command line: `plot RUN_OR_SWEEP...`, `summary RUN_DIR`, `report RUN_OR_SWEEP...`, `import FILE...`,
`sequence RUN_DIR`, `wire RUN_DIR...`, `compare RUN_DIR RUN_DIR...`, `reproduce DIR`, `deployments DIR`,
`evaluate`, `design SPEC`, `twin RUN_DIR`, `sweep DIR`.

Exit code 2: the input cannot be used.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

from eraft_analysis.design import options as design_options
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import command as evaluation
from eraft_analysis.importing import options as import_options

# Each command imports what it needs: together all that takes longer to load than most figures to draw.
from eraft_analysis.plots import command as plotting
from eraft_analysis.plots import theme
from eraft_analysis.traces import scope


def main(arguments: Sequence[str] | None = None) -> int:
    """Run one command; returns the exit code."""
    options = _parser().parse_args(arguments)
    try:
        return options.command(options) or 0
    except AnalysisError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2


def _plot(options: argparse.Namespace) -> None:
    plotting.command(options, _warn)


def _summary(options: argparse.Namespace) -> None:
    from eraft_analysis.report.summary import summarise
    from eraft_analysis.traces.run import Run

    print(summarise(Run(options.run_dir)))


def _report(options: argparse.Namespace) -> None:
    from eraft_analysis.report_command import report

    print(report(options.paths, options.out, _warn, scope.Scope.of(options)))


def _import(options: argparse.Namespace) -> None:
    from eraft_analysis.importing.command import import_files

    print(import_files(options.files, options.out, import_options.Options.of(options), _warn))


def _watch(options: argparse.Namespace) -> None:
    from eraft_analysis.report.watch import watch

    watch(options.run_dir, options.socket, sys.stdin)


def _sequence(options: argparse.Namespace) -> None:
    from eraft_analysis.plots.sequence.command import draw_sequences
    from eraft_analysis.traces.run import Run

    span = None
    if options.start is not None or options.end is not None:
        if options.start is None or options.end is None or not options.start < options.end:
            raise AnalysisError("--from and --to: expected both, in seconds, the earlier one first")
        span = (options.start, options.end)
    print(*draw_sequences(Run(options.run_dir), span, _out(options, options.run_dir), *_look(options)), sep="\n")


def _explanation(options: argparse.Namespace) -> None:
    from eraft_analysis.plots.sequence import critical_path
    from eraft_analysis.traces.run import Run

    style = theme.named(options.style)
    formats = ("png", "pdf") if style.is_paper else ("png",)
    print(*critical_path.write(Run(options.run_dir), options.directory, formats, style), sep="\n")


def _wire(options: argparse.Namespace) -> None:
    from eraft_analysis.plots import egress
    from eraft_analysis.traces.run import Run

    rows = [egress.measure(Run(path)) for path in options.run_dirs]
    print(egress.as_text(rows))
    print(*egress.write(rows, _out(options, options.run_dirs[-1]), *_look(options)), sep="\n")


def _compare(options: argparse.Namespace) -> None:
    from eraft_analysis.plots import compare
    from eraft_analysis.results.comparison import comparisons
    from eraft_analysis.traces.run import Run

    compared = comparisons([Run(path) for path in (options.first, *options.others)])
    print(compare.as_text(compared))
    if options.csv is not None:
        compare.write_csv(compared, options.csv)
    print(*compare.draw_comparisons(compared, _out(options, options.others[-1]), *_look(options)), sep="\n")


def _reproduce(options: argparse.Namespace) -> int:
    from eraft_analysis.reproduce.command import HEADLINE_IDS, reproduce
    from eraft_analysis.reproduce.runner import Runner

    settings = {name: getattr(options, name) for name in ("jobs", "fresh", "full", "slurm")}
    runner = None
    if options.eraft is not None and options.specs is not None:
        runner = Runner(options.eraft, options.specs, **settings)
    elif any((options.eraft, options.specs, options.check, options.world == "local", *settings.values())):
        raise AnalysisError("running experiments needs both --eraft and --specs; `eraft reproduce` passes them")
    ids = [*options.ids, *options.only, *HEADLINE_IDS * options.headline]
    formats = options.formats or sorted(theme.named(options.style).report_formats)
    return reproduce(options.directory, ids, formats, _warn, runner, options.world, options.check, style=options.style)


def _deployments(options: argparse.Namespace) -> None:
    from eraft_analysis.deployments.command import validate

    validate(options.eraft, options.specs, options.names, options.directory, *_look(options))


def _design(options: argparse.Namespace) -> int:
    from eraft_analysis.design.command import design

    return design(options)


def _twin(options: argparse.Namespace) -> int:
    from eraft_analysis.twin.command import twin

    return twin(options.eraft, options.run_dir, options.out, *_look(options))


def _sweep(options: argparse.Namespace) -> None:
    from eraft_analysis.plots.sweep import draw_sweep

    columns = (options.x, options.y, options.by, options.panels)
    formats, style = _look(options)
    print(*draw_sweep(options.directory, *columns, formats, _warn, style), sep="\n")


def _look(options: argparse.Namespace) -> tuple[Sequence[str], theme.Style]:
    """The formats and the style to draw in."""
    style = theme.named(options.style)
    return options.formats or style.formats, style


def _out(options: argparse.Namespace, run_dir: Path) -> Path:
    """Where to write: the given path, or next to the run."""
    return options.out or run_dir / "figures"


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="eraft_analysis", description=__doc__)
    commands = parser.add_subparsers(required=True)

    def add(name: str, command: Callable[[argparse.Namespace], int | None], text: str) -> argparse.ArgumentParser:
        added = commands.add_parser(name, help=text)
        added.set_defaults(command=command)
        return added

    drawing = add("plot", _plot, "draw a run's figures, or compare runs and sweeps, and print the paths")
    plotting.add_arguments(drawing)
    _add_output(drawing, "figures in the first directory; figures/comparison for several")
    summary = add("summary", _summary, "print a run's summary")
    summary.add_argument("run_dir", metavar="RUN_DIR", type=Path, help="the run directory")
    reporting = add("report", _report, "write a self-contained HTML report on runs, sweeps, or both")
    reporting.add_argument(
        "paths",
        metavar="RUN_OR_SWEEP",
        type=Path,
        nargs="+",
        help="a run directory, or the output of sweep or reproduce",
    )
    reporting.add_argument(
        "--out", metavar="FILE", type=Path, help="where to write (default: report.html in the first directory)"
    )
    scope.add_arguments(reporting)
    import_options.add_arguments(
        add("import", _import, "make a run directory of operations; see `eraft import --help`")
    )
    watching = add("watch", _watch, "serve the live report of a run; started by eraft run --watch")
    watching.add_argument("run_dir", metavar="RUN_DIR", type=Path, help="the run directory")
    watching.add_argument("--socket", metavar="NUMBER", type=int, required=True, help="a listening socket's descriptor")
    sequence = add("sequence", _sequence, "draw sequence diagrams of an election and a takeover, or of a time span")
    sequence.add_argument("run_dir", metavar="RUN_DIR", type=Path, help="the run directory, with a wire.csv")
    sequence.add_argument("--from", dest="start", metavar="S", type=float, help="start time in seconds; requires --to")
    sequence.add_argument("--to", dest="end", metavar="S", type=float, help="end time in seconds; requires --from")
    _add_output(sequence, "RUN_DIR/figures")
    explanation = add("explanation", _explanation, "draw a critical path; started by eraft explain")
    explanation.add_argument("run_dir", metavar="RUN_DIR", type=Path, help="the run directory")
    explanation.add_argument("directory", metavar="DIR", type=Path, help="the directory with explanation.json")
    wire = add("wire", _wire, "compare the leaders' captured egress with the formula: a table, a CSV and a plot")
    wire.add_argument(
        "run_dirs",
        metavar="RUN_DIR",
        type=Path,
        nargs="+",
        help="runs with a wire.csv, such as with 0, 1, 2 secretaries",
    )
    _add_output(wire, "figures of the last run")
    comparing = add("compare", _compare, "compare runs, such as one spec in several worlds: a table and a plot")
    comparing.add_argument("first", metavar="RUN_DIR", type=Path, help="the run directory that ratios are relative to")
    comparing.add_argument(
        "others",
        metavar="RUN_DIR",
        type=Path,
        nargs="+",
        help="the other runs; with more than two in total, runs of the same spec and world are pooled",
    )
    comparing.add_argument("--csv", metavar="FILE", type=Path, help="also write the table as CSV")
    _add_output(comparing, "figures of the last run")
    reproducing = add("reproduce", _reproduce, "compare sweeps with the published claims: verdicts, plots and a report")
    reproducing.add_argument("directory", metavar="DIR", type=Path, help="where the sweeps are, each under its id")
    reproducing.add_argument(
        "ids", metavar="ID", nargs="*", help="the experiments to run, print and plot (default: all)"
    )
    reproducing.add_argument("--only", metavar="ID", action="append", default=[], help="the same as an ID")
    running = reproducing.add_argument_group("to run the sweeps first; see `eraft reproduce --help`")
    running.add_argument("--eraft", metavar="PROGRAM")
    running.add_argument("--specs", metavar="DIR", type=Path)
    running.add_argument("--world", choices=("simulated", "local"), default="simulated")
    running.add_argument("--jobs", metavar="N", type=int)
    for flag in ("--headline", "--fresh", "--full", "--slurm", "--check"):
        running.add_argument(flag, action="store_true")
    _add_formats(reproducing)
    validating = add("deployments", _deployments, "compare with published deployments; see `eraft reproduce --help`")
    validating.add_argument("directory", metavar="DIR", type=Path, help="where to write")
    validating.add_argument("names", metavar="NAME", nargs="*", help="the deployments (default: all)")
    validating.add_argument("--eraft", metavar="PROGRAM", required=True)
    validating.add_argument("--specs", metavar="DIR", type=Path, required=True)
    _add_formats(validating)
    evaluation.add_arguments(add("evaluate", evaluation.evaluate, "score policies; see `eraft evaluate --help`"))
    evaluation.add_draw_arguments(add("draw", evaluation.draw, "write a family's spec; see `eraft locate --help`"))
    evaluation.add_score_arguments(add("score", evaluation.score, "score a run of a scenario; see `eraft run --help`"))
    design_options.add_arguments(add("design", _design, "find the cheapest design; see `eraft design --help`"))
    twinning = add("twin", _twin, "repeat a real run in the simulator; see `eraft twin --help`")
    twinning.add_argument("run_dir", metavar="RUN_DIR", type=Path, help="the real run's directory")
    twinning.add_argument("--eraft", metavar="PROGRAM", required=True)
    _add_output(twinning, "RUN_DIR-twin")
    sweeping = add("sweep", _sweep, "draw one column of a sweep's table against another")
    sweeping.add_argument("directory", metavar="DIR", type=Path, help="the sweep's directory")
    for name, what in (
        ("--x", "the column on the x axis"),
        ("--y", "the column on the y axis"),
        ("--by", "the column that selects the marker"),
    ):
        sweeping.add_argument(name, metavar="COLUMN", required=True, help=what)
    sweeping.add_argument("--panels", metavar="COLUMN", help="draw one panel per value of this column")
    _add_formats(sweeping)
    for figures in (sequence, explanation, wire, comparing, reproducing, validating, twinning, sweeping):
        figures.add_argument("--style", choices=list(theme.STYLES), help="fonts, and the width of a page or a slide")
    return parser


def _add_output(parser: argparse.ArgumentParser, default: str) -> None:
    parser.add_argument("--out", metavar="DIR", type=Path, help=f"where to write (default: {default})")
    _add_formats(parser)


def _add_formats(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--formats", type=_formats, help="of png, svg, pdf; with commas (default: pdf for acm and ieee, else png,svg)"
    )


def _warn(message: str) -> None:
    print(f"warning: {message}", file=sys.stderr)


def _formats(text: str) -> list[str]:
    names = list(dict.fromkeys(name.strip() for name in text.split(",") if name.strip()))
    for name in names:
        if name not in theme.FORMATS:
            raise argparse.ArgumentTypeError(f"{name!r} is none of {', '.join(theme.FORMATS)}")
    if not names:
        raise argparse.ArgumentTypeError("names no format")
    return names
