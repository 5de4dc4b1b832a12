"""Checks the options of `evaluate --world`, runs the twins and writes the comparison."""

from __future__ import annotations

import argparse
import math
import re
import sys
from collections.abc import Sequence
from dataclasses import replace

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.real import differences
from eraft_analysis.evaluate.real.forms import shorten, why_left_out
from eraft_analysis.evaluate.real.twins import Form, TwinRunner, Twins
from eraft_analysis.evaluate.scoreboard import write_csv
from eraft_analysis.evaluate.suite import Scenario, Suite
from eraft_analysis.program.specs import duration, minimal_spec, resolve

#: A rough allowance for starting a run's processes and loading its keys.
_SET_UP_SECONDS = 4
_REJECTED = {
    "quick": "the forms are short already; select some with --scenario",
    "fast": "real runs take minutes",
    "traces": "a form has its own load and revocations",
    "ablations": "they need the full families",
    "curves": "they need the full families",
    "cache": "real runs are not cached; they resume from --out",
    "slurm": "the runs execute on this machine",
    "sbatch": "the runs execute on this machine",
    "style": "there is no figure",
}


def check(options: argparse.Namespace) -> None:
    """Reject the options that would have no effect."""
    if options.world not in ("local", "netns"):
        raise AnalysisError(f"--world: found {options.world}, expected local or netns")
    for option, reason in _REJECTED.items():
        if getattr(options, option):
            raise AnalysisError(f"--{option} cannot be combined with --world: {reason}")


def evaluate(
    options: argparse.Namespace, settings: Sequence[str], suite: Suite, seeds: range, policies: Sequence[Entrant]
) -> list[str]:
    """Run the forms of an unchanged suite, after applying `KEY=VALUE` settings to them; returns the failures."""
    if suite.version.split()[0].partition(".")[0] != "3":
        raise AnalysisError(f"--suite: found version {suite.version}, expected 3 with --world")
    if controls := [policy.name for policy in policies if policy.control]:
        raise AnalysisError(f"{controls[0]} cannot be combined with --world: it memorises the full families' loads")
    suite, left_out = _runnable(options, settings, suite)
    forms = [_form(options, settings, scenario, seed) for scenario in suite.scenarios for seed in seeds]
    seconds = len(policies) * sum(duration(form.real["duration"]) + _SET_UP_SECONDS for form in forms)
    estimate = f"real runs: {len(forms) * len(policies)}, one at a time, in about {math.ceil(seconds / 60)} min"
    print(f"{estimate} if none is complete; keep the machine idle", file=sys.stderr)

    # The suite's own results may be in `--out`.
    out = options.out / options.world
    runner = TwinRunner(options.eraft, out, jobs=options.jobs, fresh=options.fresh)
    with result_folder.replacing(out, "twins.csv", ["decisions.csv", "summary.txt"]):
        table: list[Twins] = []
        for name, is_external in (("policy", True), ("baselines", False)):
            if some := [policy for policy in policies if policy.is_external == is_external]:
                table += runner.run_twins(name, suite, forms, some)
        table.sort(key=lambda twins: (twins.scenario, twins.seed))
        summary = "\n".join([*_subject(options, suite), *left_out, "", differences.as_text(table)])
        rows = [row for twins in table for row in differences.rows(twins, options.world, out)]
        with result_folder.draft(out) as draft:
            write_csv(draft / "twins.csv", rows)
            if decisions := [decision for twins in table for decision in differences.decisions(twins)]:
                write_csv(draft / "decisions.csv", decisions)
            (draft / "summary.txt").write_text(f"{summary}\n", encoding="utf-8")
    print(f"{summary}\n\n{out / 'twins.csv'}")
    return [f"{each.name}, {side}: {why}" for each in table for side, run in each.sides.items() for why in run.failures]


def _is_only_real(setting: str) -> bool:
    return bool(re.match(r"(implementation|ports)[.=]", setting))


def _runnable(options: argparse.Namespace, settings: Sequence[str], suite: Suite) -> tuple[Suite, list[str]]:
    """The suite of the families that can run, and why the others cannot."""
    probe = resolve(options.eraft, minimal_spec() | {"world": options.world}, list(filter(_is_only_real, settings)))
    has_adapter = probe.get("implementation", "eraft") != "eraft"
    by_reason: dict[str | None, list[Scenario]] = {}
    for scenario in suite.scenarios:
        by_reason.setdefault(why_left_out(scenario.name, has_adapter), []).append(scenario)
    runnable = by_reason.pop(None, [])
    reasons = [f"{', '.join(each.name for each in some)}: {reason}" for reason, some in by_reason.items()]
    if reasons and (options.scenario or not runnable):
        raise AnalysisError(f"--world cannot run {reasons[0]}")
    return replace(suite, scenarios=runnable), [f"Left out: {reason}." for reason in reasons]


def _form(options: argparse.Namespace, settings: Sequence[str], scenario: Scenario, seed: int) -> Form:
    spec = shorten(scenario.name, scenario.at(seed))
    simulated = resolve(options.eraft, spec, [setting for setting in settings if not _is_only_real(setting)])
    if simulated["costs"] == "none" or simulated["costs"]["billing"] != "per-second":
        raise AnalysisError("--set: --world needs costs with billing: per-second, since its score is prorated")
    return Form(scenario.name, seed, simulated, resolve(options.eraft, spec | {"world": options.world}, settings))


def _subject(options: argparse.Namespace, suite: Suite) -> list[str]:
    changes = "".join(f", with {setting}" for setting in (*options.set, *options.param))
    return [
        f"Short forms of suite {suite.version}: simulated, and real in the {options.world} world{changes}.",
        f"Score = prorated bill + {suite.penalty_usd_per_hour:g} × (share missed + risk), in USD/h; lower is better.",
        "These are not the suite's scores: short forms favour impatient policies. Compare each run with its twin.",
    ]
