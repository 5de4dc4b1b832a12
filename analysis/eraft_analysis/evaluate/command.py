"""`evaluate`: runs the suite, and writes the scoreboard and the report."""

from __future__ import annotations

import argparse
import re
import secrets
import shlex
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate import entrants, scenario_files
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.suite import TRAINING_SEEDS, Suite
from eraft_analysis.plots import theme
from eraft_analysis.program.specs import duration

SEEDS, MOST_SEEDS = 10, 100
#: The scenarios' windows of minutes would hide a failover in `eraft plot`.
_WINDOWS = "1s"
#: How long a reply may take with `--fast`. The first one waits for the policy's imports.
_FAST_TIMEOUT = "10s"


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """The options; `eraft evaluate --help` describes them."""
    parser.add_argument("--eraft", metavar="PROGRAM", required=True)
    parser.add_argument("--suite", metavar="DIR", type=Path, required=True)
    parser.add_argument("--out", metavar="DIR", type=Path, default=Path("runs/evaluate"))
    for option in ("--traces", "--cache"):
        parser.add_argument(option, metavar="DIR", type=Path)
    for option in ("--policy", "--name", "--param", "--agent", "--baseline", "--scenario", "--set", "--sbatch"):
        parser.add_argument(option, action="append", default=[])
    parser.add_argument("--wake", metavar="EVENTS")
    parser.add_argument("--world", metavar="WORLD")
    parser.add_argument("--seeds", metavar="SEEDS")
    parser.add_argument("--jobs", metavar="N", type=int)
    parser.add_argument("--style", choices=list(theme.STYLES))
    for flag in ("--fast", "--quick", "--ablations", "--curves", "--fresh", "--slurm"):
        parser.add_argument(flag, action="store_true")


def evaluate(options: argparse.Namespace) -> int:
    """Run the command; returns the exit code."""
    try:
        if options.jobs is not None and options.jobs < 1:
            raise AnalysisError(f"--jobs: found {options.jobs}, expected at least 1")
        failures = _evaluate(options) if options.world is None else _evaluate_real(options)
    except KeyboardInterrupt:
        _tell("\ninterrupted; repeat the command to resume the built-in policies and restart your own")
        return 130
    except OSError as error:
        raise AnalysisError(f"{error.filename or options.out}: {error.strerror}") from error
    for failure in failures:
        _tell(f"failed: {failure}")
    return 1 if failures else 0


def add_draw_arguments(parser: argparse.ArgumentParser) -> None:
    """The options of `draw`."""
    parser.add_argument("family")
    parser.add_argument("--eraft", metavar="PROGRAM", required=True)
    parser.add_argument("--suite", metavar="DIR", type=Path, required=True)
    parser.add_argument("--seed", metavar="N", type=int, default=TRAINING_SEEDS[0])


def draw(options: argparse.Namespace) -> int:
    """Write the spec of a family and a seed to the cache, and print its path."""
    from eraft_analysis.evaluate.runner import default_cache

    (scenario,) = Suite.load(options.eraft, options.suite, [options.family], [f"record.windows={_WINDOWS}"]).scenarios
    path = default_cache().absolute() / options.suite.name / f"{scenario.name}-{options.seed}.yaml"
    try:
        scenario_files.write(scenario.at(options.seed), path, options.suite)
    except OSError as error:
        raise AnalysisError(f"cannot write {path}: {error.strerror}; XDG_CACHE_HOME selects another place") from error
    print(path)
    return 0


def add_score_arguments(parser: argparse.ArgumentParser) -> None:
    """The options of `score`."""
    parser.add_argument("run_dir", metavar="RUN_DIR", type=Path)
    parser.add_argument("--eraft", metavar="PROGRAM", required=True)
    parser.add_argument("--suite", metavar="DIR", type=Path, required=True)


def score(options: argparse.Namespace) -> None:
    """Print the score of one run, and write its losses."""
    from eraft_analysis.evaluate.losses.command import score_run

    print(score_run(options.eraft, options.suite, options.run_dir))


def parse_seeds(text: str | None, default_count: int) -> range:
    """`N` for 1 to N, `FIRST..LAST`, or `private` for a range that cannot have been trained on."""
    if text == "private":
        first = TRAINING_SEEDS.stop + secrets.randbelow(2**40)
        _tell(f"private seeds; to repeat or resume, pass --seeds {first}..{first + default_count - 1}")
        return range(first, first + default_count)
    match = re.fullmatch(r"(?:(\d{1,18})\.\.)?(\d{1,18})", str(default_count) if text is None else text)
    if not match or not 1 <= len(seeds := range(int(match[1] or 1), int(match[2]) + 1)) <= MOST_SEEDS:
        expected = f"a count or a range such as 11..20, with 1 to {MOST_SEEDS} seeds, or private"
        raise AnalysisError(f"--seeds: found {text}, expected {expected}")
    return seeds


def _evaluate(options: argparse.Namespace) -> Sequence[str]:
    # Imported here, so that other commands do not load the solver.
    from eraft_analysis.evaluate import ablations, curves, evaluation, hiding, output, recorded
    from eraft_analysis.evaluate.runner import HIDDEN, RunFailure, Runner, default_cache

    _check_combinations(options)
    suite, out = Suite.load(options.eraft, options.suite, options.scenario, _scenario_settings(options)), options.out
    seeds = _seeds(options, suite)
    if any(seed in TRAINING_SEEDS for seed in seeds):
        suite = replace(suite, version=f"{suite.version} on training seeds")
    if options.traces is not None:
        suite = recorded.with_traces(options.eraft, suite, options.traces, _tell, seeds)
    known = {policy.name: policy for policy in entrants.built_in(options.suite)}
    built_in = _built_in_policies(options, suite, known)
    own = _own_policies(options, list(known.values()))
    ablated = ablations.load(options.suite, suite, known) if options.ablations else []
    curved = curves.load(options.suite, suite, known) if options.curves else []
    cache, with_replays = options.cache or default_cache(), not (options.quick or options.fast)
    suite = _with_conditions(suite, options, [*built_in, *own])
    windows = None if any(setting.startswith(("record.windows=", "record=")) for setting in options.set) else _WINDOWS
    execution = (options.jobs, options.fresh, options.slurm, options.sbatch)
    runner = Runner(options.eraft, out, cache, *execution, windows, options.fast, hides_specs=True)

    with result_folder.replacing(out, output.REPORT, output.names(out)):
        hiding.bring_back(out, cache / HIDDEN)
        try:
            done = evaluation.evaluate(runner, suite, seeds, built_in, own, ablated, with_replays, curved)
        except RunFailure as failure:
            return [str(failure)]
        summary = output.write(done, runner, options.suite, theme.named(options.style), is_brief=options.fast)
    print(f"{summary}\n\n{out / 'scoreboard.csv'}\n{out / 'report.html'}")
    return done.failures


def _check_combinations(options: argparse.Namespace) -> None:
    if options.sbatch and not options.slurm:
        raise AnalysisError("--sbatch needs --slurm")
    if options.fast and not (options.policy or options.agent):
        raise AnalysisError("--fast needs a --policy or an --agent")
    for option in ("quick", "ablations", "curves", "slurm"):
        if options.fast and getattr(options, option):
            raise AnalysisError(f"--fast cannot be combined with --{option}")


def _seeds(options: argparse.Namespace, suite: Suite) -> range:
    """The short forms are for trying things, which must not use up the test seeds."""
    count = suite.fast_seeds if options.fast else suite.quick_seeds if options.quick else SEEDS
    is_trial = options.seeds is None and (options.fast or options.quick)
    return TRAINING_SEEDS[:count] if is_trial else parse_seeds(options.seeds, count)


def _evaluate_real(options: argparse.Namespace) -> Sequence[str]:
    from eraft_analysis.evaluate.real import command as real

    real.check(options)
    settings, seeds = _scenario_settings(options), parse_seeds(options.seeds, 1)
    suite = Suite.load(options.eraft, options.suite, options.scenario)
    known = {policy.name: policy for policy in entrants.built_in(options.suite)}
    built_in, own = _built_in_policies(options, suite, known), _own_policies(options, list(known.values()))
    if not options.baseline:
        # Each policy takes ten minutes per seed.
        built_in = [] if own else [known[name] for name in suite.quick_policies or known]
    return real.evaluate(options, settings, suite, seeds, [*own, *built_in])


def _is_policy_setting(setting: str) -> bool:
    return setting.startswith("policy.")


def _scenario_settings(options: argparse.Namespace) -> list[str]:
    for setting in options.set:
        key, _ = entrants.key_and_value(setting, "--set")
        if key in ("seed", "policy", "policy.name", "policy.command") or key.split(".")[0] in ("sweep", "world"):
            raise AnalysisError(f"--set: found {key}, which the benchmark sets itself; see --seeds and --policy")
    return [setting for setting in options.set if not _is_policy_setting(setting)]


def _with_conditions(suite: Suite, options: argparse.Namespace, policies: Sequence[Entrant]) -> Suite:
    """Record how the policies were run: advantages in the version, and the rest in notes."""
    advantages = sorted({key for policy in policies for key in policy.privileges})
    advantages += [setting for setting in options.set if setting.startswith("policy.epoch=")]
    # A built-in policy's parameters may be keys of `policy`.
    epochs = {f"epoch={policy.settings.get('policy.epoch')}" for policy in policies}
    advantages += [f"policy.{param}" for param in options.param if param in epochs]
    given = [*options.param, *filter(_is_policy_setting, options.set), f"wake {options.wake or 'all'}"]
    notes = [f"Policy: {'; '.join([policy, *given])}" for policy in (*options.policy, *options.agent)]
    if names := [policy.name for policy in policies if "policy.epoch" not in policy.settings]:
        default = sorted({scenario.spec["policy"]["epoch"] for scenario in suite.scenarios}, key=duration)
        notes.append(f"{', '.join(names)}: a decision every {' or '.join(default)}, the scenario's policy.epoch")
        _tell(notes[-1])
    return replace(suite, version=" with ".join([suite.version, *advantages]), notes=[*notes, *suite.notes])


def _built_in_policies(options: argparse.Namespace, suite: Suite, known: Mapping[str, Entrant]) -> list[Entrant]:
    """Those to run. A policy that `--baseline` names is one to compare with."""
    for source, names in (("--baseline", options.baseline), ("suite.toml: quick_policies", suite.quick_policies)):
        if unknown := [name for name in names if name not in known]:
            raise AnalysisError(f"{source}: found {unknown[0]}, expected one of {', '.join(known)}")
    if options.baseline:
        return [replace(policy, is_baseline=True) for name, policy in known.items() if name in options.baseline]
    if options.fast:
        return [replace(known[next(iter(suite.quick_policies or known))], is_baseline=True)]
    return [policy for name, policy in known.items() if not options.quick or name in (suite.quick_policies or known)]


def _own_policies(options: argparse.Namespace, built_in: Sequence[Entrant]) -> list[Entrant]:
    """The user's policies and agents. The built-in policies keep their tuned settings."""
    agents = [shlex.join([sys.executable, "-m", "eraft_policy.agent", agent]) for agent in options.agent]
    own = entrants.from_options([*options.policy, *agents], options.name, options.param, options.wake, built_in)
    settings = dict(entrants.key_and_value(text, "--set") for text in filter(_is_policy_setting, options.set))
    if settings and not own:
        raise AnalysisError(f"--set: {next(iter(settings))} changes only your own policies, so it needs a --policy")
    if options.fast:
        own = [each.with_settings({"policy.timeout": _FAST_TIMEOUT}) if each.is_external else each for each in own]
    return [policy.with_settings(settings) for policy in own]


def _tell(message: str) -> None:
    print(message, file=sys.stderr)
