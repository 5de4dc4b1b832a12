"""What leaders send on the wire beside the formula."""

from __future__ import annotations

import csv
from pathlib import Path

import pytest
from matplotlib.backends.backend_agg import FigureCanvasAgg
from pictures import cut_off, legend_entries, named, overlaps, words
from synthetic import HEADERS, SECRETARY, Synthetic, write_csv

from eraft_analysis.cli import main
from eraft_analysis.plots import egress, theme
from eraft_analysis.traces.run import Run

FLEETS = ({}, {SECRETARY: 99.0}, {SECRETARY: 99.0, "us-east-1.2": 99.0})


@pytest.fixture(scope="module")
def runs(tmp_path_factory: pytest.TempPathFactory) -> list[Path]:
    """Runs of ten seconds with no, one and two secretaries; values are large beside what frames cost."""
    directory = tmp_path_factory.mktemp("egress")
    settings = {"duration": 10.0, "rate": 5.0, "faults": [], "entry_bytes": 16384}
    return [
        Synthetic(name="egress", seed=count, secretaries=fleet, **settings).write(directory / str(count))
        for count, fleet in enumerate(FLEETS)
    ]


def test_the_formula_holds_for_each_fleet(runs: list[Path]) -> None:
    rows = [egress.measure(Run(path)) for path in runs]
    assert [(row.secretaries, row.unassigned) for row in rows] == [(0, 4), (1, 2), (2, 1)]
    assert [row.ratio for row in rows] == pytest.approx([1, 1, 1], abs=0.002)
    # Fifty batches of two entries after the warm-up, each framed once.
    assert rows[0].log_bytes == pytest.approx(50 * (68 + 2 * 16384), rel=0.03)


def test_what_is_sent_again_shows(runs: list[Path], tmp_path: Path) -> None:
    header, *lines = (runs[0] / "wire.csv").read_text().splitlines()
    (tmp_path / "wire.csv").write_text("\n".join([header, *(line for line in lines for _ in range(2))]) + "\n")
    assert egress.measure(Run(tmp_path, [].append)).ratio == pytest.approx(2, abs=0.01)


def test_a_table_a_csv_and_a_figure(runs: list[Path], tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["wire", *map(str, runs), "--out", str(tmp_path), "--formats", "svg"]) == 0
    table = capsys.readouterr().out.splitlines()
    assert table[1].split()[-1] == "1.000"
    assert table[-2:] == [str(tmp_path / "wire-egress.csv"), str(tmp_path / "wire-egress.svg")]
    with (tmp_path / "wire-egress.csv").open(newline="") as file:
        rows = list(csv.DictReader(file))
    assert [row["secretaries"] for row in rows] == ["0.000", "1.000", "2.000"]
    for row in rows:
        assert int(row["wire_bytes"]) / int(row["formula_bytes"]) == pytest.approx(
            float(row["wire_over_formula_ratio"])
        )


@pytest.mark.parametrize("times", [1, 4])
def test_the_figure_is_legible(runs: list[Path], times: int) -> None:
    with theme.applied():
        figure = egress.figure([egress.measure(Run(path)) for path in runs * times])
        FigureCanvasAgg(figure).draw()
    assert {axes.get_ylabel() for axes in figure.axes} == {"Egress to replicate (Mbit/s)", "Egress / log bytes"}
    assert len(named(figure, "wire")) == len(named(figure, "formula")) == 2 * 3 * times
    assert legend_entries(figure)[0] == "on the wire"
    assert "S = 2\nU = 1" in words(figure)
    assert overlaps(figure) == cut_off(figure) == []


def test_a_run_without_replication_is_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "manifest.json").write_text('{"name": "x"}')
    for rows, reason in (
        (None, "the run has no wire.csv"),
        ([], "wire.csv has no rows"),
        ([("1.0", "1.1", "a", "b", "g0", "append-entries", 1, 1, "", "", 3, 60)], "wire.csv has no entries"),
    ):
        if rows is not None:
            write_csv(tmp_path / "wire.csv", HEADERS["wire"].split(","), rows)
        assert main(["wire", str(tmp_path)]) == 2
        assert reason in capsys.readouterr().err
