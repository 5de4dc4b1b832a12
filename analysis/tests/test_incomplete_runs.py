"""A killed run has no results, an interrupted one says so wherever it has any, and what is unknown is not 0."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from matplotlib.backends.backend_agg import FigureCanvasAgg
from pictures import cut_off, overlaps, words
from synthetic import HEADERS, Synthetic, write_csv

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.summary import summarise
from eraft_analysis.traces.run import Run


def written(path: Path, **manifest: object) -> Path:
    """A run whose leader crashes at 20 s."""
    Synthetic(duration=30, rate=20).write(path)
    content = json.loads((path / "manifest.json").read_text())
    (path / "manifest.json").write_text(json.dumps(content | manifest))
    return path


@pytest.fixture
def killed(tmp_path: Path) -> Path:
    """Its outages were still in the writer's buffer."""
    path = written(tmp_path / "killed", complete=False, verdict=None, summary=None, load_end_s=None, files=[])
    write_csv(path / "outages.csv", HEADERS["outages"].split(","), [])
    return path


@pytest.fixture
def interrupted(tmp_path: Path) -> Path:
    return written(tmp_path / "interrupted", complete=False)


@pytest.mark.parametrize("options", [["--only=table"], ["--only=time-series"], ["--only=table", "--from=6s"]])
def test_a_killed_run_has_no_table_and_no_chart(
    killed: Path, options: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["plot", str(killed), *options]) != 0
    assert "it was killed" in capsys.readouterr().err
    assert not (killed / "figures").exists()


def test_the_metrics_of_a_killed_run_are_unknown(killed: Path, tmp_path: Path, warnings: list[str]) -> None:
    study = api.load(killed, written(tmp_path / "whole", seed=2), warn=warnings.append)
    assert set(study.members[0].metrics.values()) == {None}
    assert study.table()["unavailable_ms"].to_list() == [None, pytest.approx(1700)]
    assert set(study.summary()["runs"]) == {1}
    with pytest.raises(api.AnalysisError, match="it was killed"):
        api.load(killed).summary()


def test_the_report_and_the_summary_of_a_killed_run_have_no_results(killed: Path) -> None:
    assert summarise(Run(killed)).splitlines()[1].startswith("results    none: it is incomplete")
    assert main(["report", str(killed)]) == 0
    page = (killed / "report.html").read_text()
    assert 'class="verdict bad"><strong>incomplete<' in page
    assert "<dt>Unavailable" not in page
    assert "Operations after the warm-up" not in page
    assert RunSection(Run(killed), 1, is_going_on=True).figures


def test_every_file_of_an_interrupted_run_names_its_flaw(interrupted: Path) -> None:
    assert main(["plot", str(interrupted), "--only=table", "--only=time-series", "--formats=svg"]) == 0
    for name in ("table.md", "table.tex", "table.csv", "time-series.values.csv"):
        assert "it is incomplete" in (interrupted / "figures" / name).read_text()


@pytest.mark.parametrize("style", ["acm", "slides"])
@pytest.mark.parametrize("name", ["throughput", "time-series"])
def test_a_narrow_figure_says_that_its_run_is_incomplete(
    interrupted: Path, warnings: list[str], name: str, style: str
) -> None:
    with api.style(style, column="single"):
        figure = api.draw(api.load(interrupted, warn=warnings.append), name)
        FigureCanvasAgg(figure).draw()
        assert "incomplete" in words(figure).lower()
        assert overlaps(figure) == cut_off(figure) == []


def test_values_of_an_interrupted_run_come_with_a_warning(interrupted: Path, warnings: list[str]) -> None:
    api.values(api.load(interrupted, warn=warnings.append), "time-series")
    assert warnings == ["interrupted: it is incomplete"]


@pytest.mark.parametrize("command", ["compare", "wire"])
def test_comparisons_reject_an_incomplete_run(
    command: str, ordinary: Path, interrupted: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main([command, str(ordinary), str(interrupted)]) != 0
    assert "the run is incomplete" in capsys.readouterr().err


def test_a_missing_trace_does_not_mean_that_nothing_happened(tmp_path: Path) -> None:
    missing = ("outages", "elections", "faults", "revocations")
    run = Run(Synthetic(duration=30, rate=20).write(tmp_path / "run", without=missing))
    for name in missing:
        assert f"unknown: the run has no {name}.csv" in summarise(run)
    assert "Unavailable" not in [figure.label for figure in RunSection(run, 1).figures]
