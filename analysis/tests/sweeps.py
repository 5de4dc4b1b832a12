"""Makes what a sweep leaves, with the numbers that a test wants."""

from __future__ import annotations

import csv
import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.lines import Line2D
from pictures import cut_off, overlaps, words

from eraft_analysis.plots import theme
from eraft_analysis.reproduce.experiment import Experiment, Row, rows
from eraft_analysis.results.study import Study, load_table
from eraft_analysis.results.sweep_table import COLUMNS
from eraft_analysis.traces.schema import COUNT, NUMBER, SCHEMAS

SEEDS = ("1", "2", "3", "4", "5")
Trace = Sequence[Mapping[str, Any]]


class Sweep:
    """A sweep below a directory; runs are added one by one, and the table is written last."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.rows: list[dict[str, str]] = []
        directory.mkdir(parents=True, exist_ok=True)

    def add(
        self,
        axes: Mapping[str, str],
        spec: Mapping[str, Any],
        traces: Mapping[str, Trace] | None = None,
        manifest: Mapping[str, Any] | None = None,
        **cells: Any,
    ) -> None:
        """Add a run; traces have the columns that are given, and others with a neutral value."""
        name = f"{len(self.rows) + 1:02}-" + "-".join(axes.values())
        run = self.directory / name
        run.mkdir(exist_ok=True)
        manifest = {
            "format": 2,
            "name": "test",
            "world": "simulated",
            "seed": 1,
            "complete": True,
            "spec": json.dumps(spec),
            **(manifest or {}),
        }
        (run / "manifest.json").write_text(json.dumps(manifest))
        for trace, lines in (traces or {}).items():
            _write(run / f"{trace}.csv", trace, lines)
        neutral = {column: "" for column in COLUMNS} | {"verdict": "pass", "measured_s": "10", "ok": "9"}
        self.rows.append({**neutral, "run": name, **axes, **{key: str(value) for key, value in cells.items()}})

    def write(self) -> Study:
        """Write the table and read it back."""
        header = ["run", *(name for name in self.rows[0] if name not in COLUMNS), *COLUMNS[1:]]
        with (self.directory / "sweep.csv").open("w", newline="") as file:
            writer = csv.DictWriter(file, header, lineterminator="\n")
            writer.writeheader()
            writer.writerows(self.rows)
        results = load_table(self.directory, _no_warning)
        assert results is not None
        return results


def plan(results: Study) -> None:
    """Leave what a plan whose tasks were run one by one leaves, in place of the table."""
    tasks = []
    for row in results:
        values = {name: text for name, text in row.cells.items() if name not in COLUMNS}
        tasks.append({"run": row.name, "values": list(values.values())})
        operations = {"site": "all", "offered": 9, "ok": 9, "failed": 0, "unknown": 0, "goodput_per_s": 9}
        write = {name.removeprefix("write_"): row[name] for name in ("write_p50_ms", "write_p95_ms")}
        summary = {
            "warmup_s": 1,
            "load_s": 2,
            "elections": 1,
            "leaderless_ms": 0,
            "unavailable_ms": 0,
            "operations": [{**operations, "operation": "update", **write}, {**operations, "operation": "all"}],
        }
        path = row.path / "manifest.json"
        path.write_text(json.dumps({**json.loads(path.read_text()), "verdict": "pass", "summary": summary}))
    (row.path.parent / "plan.json").write_text(json.dumps({"axes": list(values), "tasks": tasks}))
    (row.path.parent / "sweep.csv").unlink()


def verdicts(experiment: Experiment, results: Study | None) -> list[str]:
    """What is said of each claim, in order."""
    return [row.verdict for row in judged(experiment, results)]


def judged(experiment: Experiment, results: Study | None) -> list[Row]:
    """The rows of the table of an experiment."""
    return rows(experiment, results)


def check_figure(experiment: Experiment, results: Study) -> None:
    """The figure names its experiment, no text is hidden, and each system has its own colour."""
    with theme.applied():
        figure = experiment.draw(results)
        FigureCanvasAgg(figure).draw()
        assert experiment.id in words(figure)
        assert "seeds" in words(figure) or "one seed" in words(figure)
        assert figure.axes[0].get_ylabel() or (experiment.table and figure.axes[0].get_xlabel())
        assert overlaps(figure) == []
        assert cut_off(figure) == []
        for legend in figure.legends:
            lines = zip(legend.get_texts(), legend.legend_handles, strict=True)
            colours = {text.get_text(): line.get_color() for text, line in lines if isinstance(line, Line2D)}
            for number, system in enumerate(theme.SYSTEMS[:3]):
                if colours.keys() & theme.SYSTEMS:
                    assert [name for name, own in colours.items() if own == theme.colour(number)] == [system] * (
                        system in colours
                    )


def _no_warning(message: str) -> None:
    raise AssertionError(message)


def _write(path: Path, trace: str, lines: Trace) -> None:
    columns = SCHEMAS[trace].columns
    neutral = {
        c.name: "" if c.optional else c.values[0] if c.values else 0 if c.type in (NUMBER, COUNT) else "x"
        for c in columns
    }
    with path.open("w", newline="") as file:
        writer = csv.DictWriter(file, [column.name for column in columns], lineterminator="\n")
        writer.writeheader()
        writer.writerows({**neutral, **line} for line in lines)
