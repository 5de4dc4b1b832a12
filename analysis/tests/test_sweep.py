"""The figure of a sweep: its marks, its labels, and what it refuses or leaves out."""

from __future__ import annotations

from pathlib import Path

import pytest
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from pictures import cut_off, legend_entries, named, overlaps, words
from sweeps import Sweep

from eraft_analysis.cli import main
from eraft_analysis.plots import theme
from eraft_analysis.plots.sweep import figure
from eraft_analysis.results.study import load_table

POLICIES = ("static", "reactive", "budget", "peek", "predictive", "spot-diversified", "geo", "more")
COLUMNS = ["--x", "cost_usd", "--y", "goodput_per_s", "--by", "policy"]


def sweep(path: Path) -> Sweep:
    """Two seeds of every policy; the cost is the policy's number, and ten times as much is its goodput."""
    made = Sweep(path / "sweep")
    for number, policy in enumerate(POLICIES, start=1):
        for seed in (1, 2):
            axes = {"policy": policy, "seed": str(seed)}
            made.add(axes, {}, cost_usd=number + seed / 10, goodput_per_s=10 * number)
    return made


def drawn(made: Sweep, x: str = "cost_usd", y: str = "goodput_per_s") -> tuple[Figure, list[str]]:
    warnings: list[str] = []
    with theme.applied():
        picture = figure(made.write(), x, y, "policy", warnings.append)
        FigureCanvasAgg(picture).draw()
    return picture, warnings


def test_every_run_has_a_mark_where_its_numbers_are(tmp_path: Path) -> None:
    picture, warnings = drawn(sweep(tmp_path))
    for number in range(1, len(POLICIES) + 1):
        line = named(picture, "seeds")[number - 1]
        assert list(line.get_xdata()) == pytest.approx([number + 0.1, number + 0.2])
        assert list(line.get_ydata()) == pytest.approx([10 * number] * 2)
    assert warnings == []


def test_a_table_that_a_spreadsheet_saved_again_says_the_same(tmp_path: Path) -> None:
    made = sweep(tmp_path)
    rows = made.write().members
    table = made.directory / "sweep.csv"
    text = table.read_text().replace(",", ";").replace(".", ",").replace("\n", "\r\n")
    table.write_text(text, encoding="utf-8-sig", newline="")
    results = load_table(made.directory, pytest.fail)
    assert results is not None
    assert [(row["run"], row.number("cost_usd")) for row in results] == [
        (row["run"], row.number("cost_usd")) for row in rows
    ]


def test_every_policy_has_an_entry_and_a_look_of_its_own(tmp_path: Path) -> None:
    picture, _ = drawn(sweep(tmp_path))
    assert legend_entries(picture) == list(POLICIES)
    lines = named(picture, "seeds")
    looks = {(line.get_color(), line.get_marker(), line.get_markerfacecolor()) for line in lines}
    assert len(looks) == len(POLICIES)


def test_means_of_five_seeds_have_intervals_and_all_is_inside_the_frame(tmp_path: Path) -> None:
    made = Sweep(tmp_path / "sweep")
    for policy, seeds in (("static", 5), ("reactive", 5)):
        for seed in range(seeds):
            axes = {"policy": policy, "seed": str(seed)}
            made.add(axes, {}, cost_usd=5 + seed, goodput_per_s=1000 + seed)
    picture, _ = drawn(made)
    (axes,) = picture.axes
    # By hand: t(4) = 2.776, so h² = 2.776² · 2.5 / 5, and the limits solve (m - mean)² = h² m / mean.
    up, across = (collection.get_segments()[0] for collection in axes.collections[:2])
    assert list(across[:, 0]) == pytest.approx([5.293, 9.257], abs=1e-3)
    assert list(up[:, 1]) == pytest.approx([1000.039, 1003.965], abs=1e-3)
    assert axes.get_ylim()[1] > 1.04 * 1003.5
    assert axes.get_xlim()[1] > 9.3
    assert "95 %" in words(picture)


def test_axes_have_units_and_no_text_is_hidden(tmp_path: Path) -> None:
    picture, _ = drawn(sweep(tmp_path))
    assert "Cost of the run (USD)" in words(picture)
    assert "Goodput (operations/s)" in words(picture)
    assert overlaps(picture) == []
    assert cut_off(picture) == []


@pytest.mark.parametrize(
    ("column", "label"),
    [
        ("read_p99_ms", "Read p99 (ms)"),
        ("leader_egress_bytes_per_s", "Leader egress (B/s)"),
        ("measured_s", "Measured (s)"),
        ("revocations", "Revocations"),
    ],
)
def test_a_unit_is_read_from_the_name_of_the_column(tmp_path: Path, column: str, label: str) -> None:
    made = sweep(tmp_path)
    for row in made.rows:
        row[column] = "1"
    assert label in words(drawn(made, x=column)[0]).splitlines()


def test_a_panel_shows_the_runs_of_its_value_alone(tmp_path: Path) -> None:
    made = Sweep(tmp_path / "sweep")
    for number, read in enumerate(("local", "linearizable"), start=1):
        for policy in POLICIES[: 3 - number]:
            made.add({"policy": policy, "read": read, "seed": "1"}, {}, cost_usd=number, goodput_per_s=10 * number)
    with theme.applied():
        picture = figure(made.write(), "cost_usd", "goodput_per_s", "policy", lambda _: None, "read")
        FigureCanvasAgg(picture).draw()
    local, linearizable = picture.axes
    assert [list(line.get_xdata()) for line in local.lines] == [[1], [1]]
    assert [list(line.get_xdata()) for line in linearizable.lines] == [[2]]
    assert legend_entries(picture) == ["static", "reactive"]
    assert "read consistency: local" in words(picture)
    assert "read consistency: linearizable" in words(picture)
    assert overlaps(picture) == []
    assert cut_off(picture) == []


def test_a_run_that_broke_a_check_or_lacks_a_number_is_left_out_and_named(tmp_path: Path) -> None:
    made = sweep(tmp_path)
    made.rows[0]["verdict"] = "fail"
    made.rows[2]["cost_usd"] = ""
    picture, warnings = drawn(made)
    assert [list(line.get_xdata()) for line in picture.axes[0].lines[:2]] == [[1.2], [2.2]]
    assert warnings == [
        "01-static-1 is left out: its verdict is fail",
        "03-reactive-1 is left out: 03-reactive-1 has no cost_usd",
    ]


def test_the_command_writes_the_figure_beside_the_table(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    sweep(tmp_path).write()
    directory = tmp_path / "sweep"
    assert main(["sweep", str(directory), *COLUMNS]) == 0
    expected = [directory / f"goodput_per_s-against-cost_usd.{kind}" for kind in ("png", "svg")]
    assert capsys.readouterr().out.splitlines() == [str(path) for path in expected]
    assert expected[0].read_bytes().startswith(b"\x89PNG")


def test_an_unknown_column_is_refused_with_those_there_are(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    sweep(tmp_path).write()
    assert main(["sweep", str(tmp_path / "sweep"), "--x", "price", *COLUMNS[2:]]) == 2
    error = capsys.readouterr().err
    assert "found no column price, expected one of policy, seed, run, " in error
    assert error.count("\n") == 1


def test_an_unknown_column_of_panels_is_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    sweep(tmp_path).write()
    assert main(["sweep", str(tmp_path / "sweep"), *COLUMNS, "--panels", "reads"]) == 2
    assert "found no column reads" in capsys.readouterr().err


def test_a_table_without_numbers_is_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    made = sweep(tmp_path)
    for row in made.rows:
        row["cost_usd"] = ""
    made.write()
    assert main(["sweep", str(tmp_path / "sweep"), *COLUMNS]) == 2
    assert "no sound run has both cost_usd and goodput_per_s" in capsys.readouterr().err


def test_a_directory_without_a_table_is_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["sweep", str(tmp_path), *COLUMNS]) == 2
    assert "there is no complete run" in capsys.readouterr().err


def test_values_with_units_are_numbers_and_a_cost_of_0_is_unknown(tmp_path: Path) -> None:
    made = sweep(tmp_path)
    made.rows[0]["cost_usd"] = "0.000000000"
    for row in made.rows:
        row["rate"] = f"{row['seed']}00/s"
    picture, warnings = drawn(made, x="rate", y="cost_usd")
    assert list(picture.axes[0].lines[1].get_xdata()) == [100, 200]
    assert picture.axes[0].get_xlabel() == "request rate (1/s)"
    assert warnings == ["01-static-1 is left out: 01-static-1 has no cost_usd"]
