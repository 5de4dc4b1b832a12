"""`design`: searches every family, and writes the specs, the table and the report."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.design import report, specs, tables
from eraft_analysis.design.design import FAMILIES
from eraft_analysis.design.question import Goal, Question
from eraft_analysis.design.runner import Runner
from eraft_analysis.design.search import Answer, cheapest, closest, search
from eraft_analysis.design.space import pinned_counts, survives
from eraft_analysis.errors import AnalysisError
from eraft_analysis.plots import theme
from eraft_analysis.plots.markup import aligned
from eraft_analysis.program.inputs import write_inputs
from eraft_analysis.program.specs import describe, duration
from eraft_analysis.traces.cells import csv_text
from eraft_analysis.traces.remarks import grouped

_RESULTS = (
    *("best.yaml", "closest.yaml", "designs.csv", "report.html", "summary.txt"),
    *(f"best-{family}.yaml" for family in FAMILIES),
    *(f"{figure}.{ending}" for figure in ("frontier", "bills") for ending in theme.FORMATS),
)
#: In a shorter run, start-up and minimum charges would decide.
_LEAST_SECONDS = 600


def design(options: argparse.Namespace) -> int:
    """Run the command; returns the exit code."""
    question = _question(options)
    out = options.out or Path("runs", f"design-{question.resolved['name']}")
    try:
        _check_output(out, options.spec)
        with result_folder.replacing(out, "report.html", _RESULTS):
            runner = Runner(options.eraft, out, options.jobs, options.slurm, options.sbatch, options.fresh)
            print(*tables.assumptions(question), "", sep="\n", flush=True)
            answers = runner.complete(search(question))
            if best := cheapest(answers):
                runner.complete(best.drain())
            with result_folder.draft(out) as draft:
                _write(question, answers, draft)
                remarks = [remark.replace(str(draft), str(out)) for remark in _remarks(options.eraft, answers, draft)]
                remarks += filter(None, (answer.caveat for answer in answers))
                remarks += [f"{run} broke a safety check, which is a bug in eraft" for run in sorted(runner.violations)]
                report.write(question, answers, remarks, draft, theme.named(options.style))
                summary = _summary(question, answers, remarks)
                text = "\n".join([*tables.assumptions(question), "", summary])
                (draft / "summary.txt").write_text(text, encoding="utf-8")
    except KeyboardInterrupt:
        print("\ninterrupted; repeat the command to resume", file=sys.stderr)
        return 130
    except OSError as error:
        raise AnalysisError(f"{error.filename or out}: {error.strerror}") from error
    print(summary, *(out / name for name in _RESULTS[:4] if (out / name).exists()), sep="\n")
    for run in sorted(runner.violations):
        print(f"failed: {run} broke a safety check", file=sys.stderr)
    return 0 if cheapest(answers) and not runner.violations else 1


def _summary(question: Question, answers: Sequence[Answer], remarks: Sequence[str]) -> str:
    rows = tables.families(answers)
    width = max(len(row[0]) for row in rows)
    lines = [aligned([row[:-1] for row in rows]), "", *(f"{row[0]:{width}}  {row[-1]}" for row in rows[1:]), ""]
    return "\n".join([*lines, *tables.conclusion(question, answers), *(f"remark: {remark}" for remark in remarks), ""])


def _question(options: argparse.Namespace) -> Question:
    for name, least, most in (("percentile", 50, 100), ("effort", 1, 100), ("seeds", 1, 100), ("jobs", 1, 100_000)):
        if (value := getattr(options, name)) is not None and not least <= value <= most:
            raise AnalysisError(f"--{name}: found {value:g}, expected {least} to {most}")
    if options.sbatch and not options.slurm:
        raise AnalysisError("--sbatch needs --slurm")
    goal = Goal(
        options.survive,
        options.percentile,
        options.leases,
        options.effort,
        in_failure=options.in_failure,
        varies_members=True,
    )
    question = Question.read(options.eraft, options.spec, options.set, goal)
    resolved, voters = question.resolved, pinned_counts(question, "voters")
    if "sweep" in question.spec:
        raise AnalysisError(f"{options.spec}: sweep: found a sweep, expected one question; vary it with --set")
    if duration(resolved["duration"]) < _LEAST_SECONDS:
        raise AnalysisError(f"{options.spec}: duration: found {resolved['duration']}, expected at least 10min")
    if voters and not survives(question, voters, pinned_counts(question, "witnesses") or ()):
        raise AnalysisError(
            f"{options.spec}: group.voters: the loss of one {goal.survive} can leave no quorum; change or omit the key"
        )
    if unpriced := {each.instance for each in question.overrides if each.instance} - question.machines.keys():
        raise AnalysisError(f"{options.spec}: group.overrides: found {min(unpriced)}, expected a price at every site")
    domains = {"site": len(question.sites), "zone": sum(map(len, question.zones))}.get(goal.survive, 3)
    if domains < 3:
        raise AnalysisError(
            f"{options.spec}: {goal.survive}s: found {domains}, expected at least 3 to survive the loss of one"
        )
    has_one_price = len({tuple(machine.spot) for machine in question.machines.values()}) == 1 < len(question.machines)
    if has_one_price and question.pinned("spot.price") and question.pinned("resources") is None:
        raise AnalysisError(
            f"{options.spec}: spot.price: would apply to every instance type; set resources to its type"
        )
    for warning in question.warnings:
        print(warning, file=sys.stderr)
    return replace(question, goal=replace(goal, seeds=tuple(range(resolved["seed"], resolved["seed"] + options.seeds))))


def _check_output(out: Path, spec: Path) -> None:
    """The results must displace neither the question nor the files of a folder that has seen no search."""
    for path in [out / name for name in _RESULTS if (out / name).exists()]:
        if path.samefile(spec) or not (out / "search").is_dir():
            raise AnalysisError(f"{path} would be overwritten; choose another --out")


def _write(question: Question, answers: Sequence[Answer], out: Path) -> None:
    chosen = {f"best-{answer.family}": answer.best for answer in answers}
    chosen |= {"best": best} if (best := cheapest(answers)) else {"closest": closest(answers)}
    for name, trial in chosen.items():
        if trial is not None:
            spec = write_inputs(specs.answer(question, trial.design), out)
            (out / f"{name}.yaml").write_text(
                f"# {trial.design.describe(question.sites)}\n{tables.as_yaml(spec)}", encoding="utf-8"
            )
    if records := [tables.record(trial) for trial in tables.ranked(answers)]:
        (out / "designs.csv").write_text(
            csv_text([list(records[0]), *(list(each.values()) for each in records)]), encoding="utf-8"
        )


def _remarks(program: str, answers: Sequence[Answer], out: Path) -> list[str]:
    """The warnings on the best spec, such as a pinned key without effect, and the caveats on its runs."""
    if (best := cheapest(answers)) is None:
        return []
    # Seeds repeat a remark with other numbers.
    caveats = grouped((str(seed), remark) for seed, outcome in enumerate(best.outcomes) for remark in outcome.remarks)
    return [*describe(program, out / "best.yaml").warnings, *(caveat.text for caveat in caveats)]
