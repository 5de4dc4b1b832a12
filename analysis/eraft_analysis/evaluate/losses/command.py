"""`score`: what `eraft run` prints after a run of a benchmark scenario."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path

from eraft_analysis import result_folder
from eraft_analysis.evaluate import hindsight, measures, score, scoreboard
from eraft_analysis.evaluate.losses import pricing
from eraft_analysis.evaluate.losses.history import History
from eraft_analysis.evaluate.losses.itemising import itemised
from eraft_analysis.evaluate.losses.pricing import Loss
from eraft_analysis.evaluate.suite import Suite
from eraft_analysis.plots.markup import plain
from eraft_analysis.program.inputs import with_inputs
from eraft_analysis.program.specs import describe

_MOST_CAUSES = 5
#: The keys of `policy` that belong to the scenario.
_SCENARIO_KEYS = ("epoch", "from", "instances_per_site", "instances")


def score_run(program: str, suite_directory: Path, run: Path) -> str:
    """Score a complete run by a suite's rules, write its `losses.csv`, and return the text to print."""
    suite, spec = Suite.rules(suite_directory), with_inputs(History(run).spec, run)
    # The bound is that of the scenario, whichever policy ran.
    spec["policy"] = {key: value for key, value in spec["policy"].items() if key in _SCENARIO_KEYS}
    (bound,) = hindsight.bounds({"": [hindsight.problem(program, suite, spec)]})[""]
    result = itemised(measures.measure(run, measures.sweep_row(run)), run, describe(program, spec).round_trips_ms)
    (scored,) = score.scores({("", ""): [result]}, {"": [bound]}, [0], suite.penalty_usd_per_hour, suite.failures)
    rows = pricing.losses(result, suite)
    with result_folder.draft(run) as draft:
        scoreboard.write_csv(draft / pricing.FILE, rows)
    parts = [f"bill {result['cost_usd']:.3f}", f"misses {scored.penalty_usd:.3f}", f"risk {scored.risk_usd:.3f}"]
    lines = [f"score        {scored.score:.2f} = ({' + '.join(parts)} USD) / lower bound {bound.total_usd:.3f} USD"]
    lines += [f"             it is not valid: {plain(reason)}" for reason in measures.failures(result)]
    return "\n".join([*lines, f"losses       {run / pricing.FILE} has them all; the largest are", *_largest(rows)])


def _largest(rows: Sequence[Loss]) -> list[str]:
    """A line for each of the most expensive causes, with its largest interval."""
    by_cause = defaultdict(list)
    for row in rows:
        by_cause[row.part, row.cause].append(row)
    totals = sorted(((sum(row.usd for row in own), key) for key, own in by_cause.items()), reverse=True)
    lines = []
    for usd, (part, cause) in totals[:_MOST_CAUSES]:
        top = max(by_cause[part, cause], key=lambda row: row.usd)
        most = f"{top.usd:.3f} from {top.start_s:.0f} to {top.end_s:.0f} s"
        lines.append(f"  {usd:6.3f} USD {part}, {cause}; {most}: {plain(top.detail)}")
    return lines
