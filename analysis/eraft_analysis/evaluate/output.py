"""The files of an evaluation."""

from __future__ import annotations

import re
from itertools import product
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.evaluate import figure, report, scenario_files, scoreboard, tables
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.evaluation import Evaluation
from eraft_analysis.evaluate.losses import explanation, pricing
from eraft_analysis.evaluate.losses import figure as cost_figure
from eraft_analysis.evaluate.losses.regret import Pair
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.plots import theme
from eraft_analysis.report import static
from eraft_analysis.results.evaluation import FILE, scored_runs

REPORT = "report.html"
_SCENARIOS = "scenarios"
#: The tables, and the attributes of `Evaluation` that they hold.
_TABLES = {
    "scoreboard.csv": "rows",
    "scores.csv": "scores",
    "ranking.csv": "ranks",
    "comparisons.csv": "comparisons",
    "penalties.csv": "sensitivities",
    "risks.csv": "risk_sensitivities",
    "curves.csv": "points",
    "ablations.csv": "effects",
    "replays.csv": "replays",
}


def names(out: Path) -> list[str]:
    """The files that an evaluation may have left next to its report."""
    figures = [path for stem in ("ranking", "curves", "losses", "losses-[0-9]*") for path in out.glob(f"{stem}.*")]
    images = [path.name for path in figures if path.suffix[1:] in theme.FORMATS]
    return [*_TABLES, "summary.txt", "explanation.txt", *images]


def write(done: Evaluation, runner: Runner, suite: Path, style: theme.Style, is_brief: bool) -> str:
    """Write all files to the runner's directory, and return the summary. A brief report has no part per scenario."""
    # The specs have a folder of their own, so that earlier ones are hidden from policies too.
    with result_folder.draft(runner.out / _SCENARIOS) as specs:
        for scenario, seed in product(done.suite.scenarios, done.seeds):
            scenario_files.write(scenario.at(seed), specs / f"{scenario.name}-{seed}.yaml", suite)
    with result_folder.draft(runner.out) as out:
        for name, attribute in _TABLES.items():
            if rows := getattr(done, attribute):
                scoreboard.write_csv(out / name, rows)
        directories = _write_losses(done, runner.out, out / FILE)
        texts, charts = [], []
        for number, policy in enumerate(done.own, start=1):
            explained = explanation.explain(done, policy)
            texts.append(explanation.as_text(explained, done, _Places(done, policy, runner, suite, directories)))
            chart = cost_figure.chart(explained, figure.numbers(done))
            stem = out / ("losses" + f"-{number}" * (number > 1))
            charts.append((chart, static.save(chart, style, stem).read_bytes()))
        curves = figure.write_curves(done, out / "curves", style).read_bytes() if done.points else None
        ranking = figure.write(done, out / "ranking", style).read_bytes()
        page = report.render(done, ranking, style, curves, list(zip(texts, charts, strict=True)), is_brief)
        if texts:
            (out / "explanation.txt").write_text("\n\n".join(texts) + "\n", encoding="utf-8")
        summary = "\n\n".join([tables.as_text(done), *texts])
        (out / "summary.txt").write_text(f"{summary}\n", encoding="utf-8")
        (out / REPORT).write_text(page, encoding="utf-8")
    return summary


def _write_losses(done: Evaluation, out: Path, scores: Path) -> dict[tuple[str, str, int], Path]:
    """Into the run directories of the user's commands, which it returns by scenario, policy and seed."""
    # Other results may be cached, and their directories may then be from an evaluation with other settings.
    commands = {entrant.name for entrant in done.own if entrant.is_external}
    runs = [(run, path) for run, path in scored_runs(out, scores) if path and run["policy"] in commands]
    directories = {(run["scenario"], run["policy"], int(run["seed"])): path for run, path in runs}
    for (scenario, policy, seed), path in directories.items():
        result = done.results[scenario, policy][done.seeds.index(seed)]
        with result_folder.draft(path) as draft:
            scoreboard.write_csv(draft / pricing.FILE, pricing.losses(result, done.suite))
    return directories


class _Places:
    """Where a policy's runs can be replayed from."""

    def __init__(
        self, done: Evaluation, policy: Entrant, runner: Runner, suite: Path, runs: dict[tuple[str, str, int], Path]
    ) -> None:
        self._scenarios = {scenario.name: scenario for scenario in done.suite.scenarios}
        self._policy, self._runner, self._suite, self._runs = policy, runner, suite, runs

    def __call__(self, pair: Pair) -> Path:
        run = self._runs.get((pair.scenario, self._policy.name, pair.seed))
        if run is not None and (run / "observations.jsonl").exists():
            return run
        name = re.sub(r"[^\w.-]", "_", f"{pair.scenario}-{pair.seed}-{self._policy.name}") + ".yaml"
        spec = self._runner.spec(self._scenarios[pair.scenario], self._policy, pair.seed)
        with result_folder.draft(self._runner.out / _SCENARIOS) as specs:
            scenario_files.write(spec, specs / name, self._suite)
        return self._runner.out / _SCENARIOS / name
