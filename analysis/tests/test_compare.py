"""Runs side by side: two as they are, more by world."""

from __future__ import annotations

import csv
from pathlib import Path

import pytest
from synthetic import HEADERS, Synthetic

from eraft_analysis.cli import main
from eraft_analysis.plots import theme
from eraft_analysis.plots.compare import figure
from eraft_analysis.results.alike import spans
from eraft_analysis.results.comparison import comparisons
from eraft_analysis.traces.run import Run


def test_a_run_is_as_itself(ordinary: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["compare", str(ordinary), str(ordinary), "--out", str(tmp_path), "--formats", "png,svg"]) == 0
    lines = capsys.readouterr().out.splitlines()
    table = [line.split() for line in lines if line.startswith(("read", "update", "first", "later"))]
    assert len(table) > 8
    assert {row[-1] for row in table} <= {"1.000", "-"}
    later = next(row for row in table if row[0] == "later")
    assert later[-3] == later[-2]
    assert (tmp_path / "comparison.png").read_bytes().startswith(b"\x89PNG")
    assert lines[-2:] == [str(tmp_path / "comparison.png"), str(tmp_path / "comparison.svg")]


def test_ratios_are_the_second_over_the_first(
    ordinary: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    other = Synthetic(seed=2).write(tmp_path / "other")
    assert main(["compare", str(ordinary), str(other), "--out", str(tmp_path)]) == 0
    for line in capsys.readouterr().out.splitlines():
        cells = line.split()
        if " p50 ms " in f"{line} " and cells[-1] != "-":
            first, second = (float(cell.replace(",", "")) for cell in cells[-3:-1])
            assert float(cells[-1]) == pytest.approx(second / first, rel=0.02)


def test_what_is_no_run_is_refused(ordinary: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["compare", str(ordinary), str(tmp_path)]) == 2
    assert "not a run directory" in capsys.readouterr().err


@pytest.fixture
def worlds(tmp_path: Path) -> list[str]:
    """Two seeds of a spec in each of three worlds."""
    paths = []
    for world in ("simulated", "local", "netns"):
        for seed in (1, 2):
            path = Synthetic(name="steady", duration=7.0, rate=20.0, seed=seed, faults=[]).write(
                tmp_path / f"{world}-{seed}"
            )
            manifest = path / "manifest.json"
            manifest.write_text(manifest.read_text().replace("simulated", world))
            paths.append(str(path))
    return paths


def test_runs_of_one_world_are_pooled(worlds: list[str], tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = tmp_path / "table.csv"
    assert main(["compare", *worlds, "--csv", str(file), "--formats", "svg"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert lines[0].split("  ")[-1] == "ratio"
    assert [name in lines[0] for name in ("simulated (2 runs)", "local (2 runs)", "netns (2 runs)")] == [True] * 3
    assert lines[-1] == f"{worlds[-1]}/figures/comparison.svg"
    # Both seeds of the synthetic run have the same elections.
    assert next(line for line in lines if line.startswith("first leader")).split()[-2:] == ["1,312.0", "1.000"]
    with file.open(newline="") as opened:
        rows = list(csv.DictReader(opened))
    assert {row["ratio"] for row in rows} <= {"1.000000", ""}
    assert {(row["world"], row["runs"]) for row in rows} == {("simulated", "2"), ("local", "2"), ("netns", "2")}
    (pooled,) = [
        row
        for row in rows
        if [row[name] for name in ("measure", "operation", "site", "world")] == ["p50", "read", "all", "local"]
    ]
    latencies = []
    for path in worlds[:2]:
        with (Path(path) / "latency.csv").open(newline="") as opened:
            latencies += [
                float(row["latency_ms"])
                for row in csv.DictReader(opened)
                if row["operation"] == "read" and row["outcome"] == "ok" and float(row["intended_s"]) >= 5
            ]
    latencies.sort()
    assert float(pooled["value_ms"]) == latencies[(len(latencies) - 1) // 2]


def test_each_spec_has_its_block_and_its_figure(
    worlds: list[str], ordinary: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["compare", *worlds, str(ordinary), "--out", str(tmp_path), "--formats", "svg"]) == 0
    out = capsys.readouterr().out
    assert out.startswith("steady ")
    assert "\n\nsynthetic " in out
    assert sorted(path.name for path in tmp_path.glob("*.svg")) == ["comparison-steady.svg", "comparison-synthetic.svg"]


def test_seeds_of_one_world_stand_beside_each_other(
    worlds: list[str], ordinary: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    third = Synthetic(name="steady", duration=7.0, rate=20.0, seed=3, faults=[]).write(tmp_path / "third")
    assert main(["compare", *worlds[:2], str(third), "--formats", "svg"]) == 0
    assert " ".join(capsys.readouterr().out.split()[:9]) == "what seed 1 seed 2 ratio seed 3 ratio"


def test_a_run_cut_short_leaves_its_numbers_out(
    worlds: list[str], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    for path in worlds[4:]:
        (Path(path) / "elections.csv").unlink()
        (Path(path) / "latency.csv").write_text(HEADERS["latency"] + "\n")
    assert main(["compare", *worlds, "--formats", "svg"]) == 0
    first = next(line for line in capsys.readouterr().out.splitlines() if line.startswith("first leader"))
    assert first.split()[-2:] == ["-", "-"]


def test_means_over_runs_have_an_interval(worlds: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    elections = Path(worlds[0]) / "elections.csv"
    elections.write_text(elections.read_text().replace("1312.000", "1412.000"))
    assert main(["compare", *worlds, "--formats", "svg"]) == 0
    # By hand: for 1412 and 1312, the roots of (m - 1362)² = (12.706 · 50)² · m / 1362.
    assert "1,362.0 [857.8, 2,162.5]" in capsys.readouterr().out


def test_the_csv_must_be_writable(worlds: list[str], tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "file").touch()
    assert main(["compare", *worlds, "--csv", str(tmp_path / "file" / "table.csv")]) == 2
    assert "cannot be written" in capsys.readouterr().err


@pytest.fixture
def elsewhere(tmp_path: Path) -> Path:
    """The ordinary run in another world, in which a node at another site leads after the first crash."""
    path = Synthetic().write(tmp_path / "elsewhere")
    manifest = path / "manifest.json"
    manifest.write_text(manifest.read_text().replace("simulated", "local"))
    elections = path / "elections.csv"
    elections.write_text(elections.read_text().replace("us-west-2.0,us-west-2,20", "eu-central-1.0,eu-central-1,20"))
    return path


def test_only_what_is_alike_is_compared(ordinary: Path, elsewhere: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = elsewhere / "table.csv"
    assert main(["compare", str(ordinary), str(elsewhere), "--csv", str(file), "--formats", "svg"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line for line in lines if line.startswith(("led", "compared", "left"))] == [
        "led in simulated: us-east-1.0 from 1.3 to 20.0 s, us-west-2.0 from 21.6 to 35.0 s, us-east-1.1 from 37.0 s on",
        "led in local: us-east-1.0 from 1.3 to 20.0 s, eu-central-1.0 from 21.6 to 35.0 s, us-east-1.1 from 37.0 s on",
        "compared: 38.0 of 55.0 s after the warm-up, in which the same sites led and the same faults were at work",
        "left out: 20.0 to 21.6 s: no leader in simulated and local",
        "left out: 21.6 to 35.0 s: us-west-2 led in simulated, eu-central-1 in local",
        "left out: 35.0 to 37.0 s: no leader in simulated and local",
    ]
    with (ordinary / "latency.csv").open(newline="") as opened:
        latencies = sorted(
            float(row["latency_ms"])
            for row in csv.DictReader(opened)
            for start, end in [(float(row["intended_s"]), float(row["intended_s"]) + float(row["latency_ms"]) / 1000)]
            if row["operation"] == "read" and row["outcome"] == "ok" and (5 <= start <= end <= 20 or start >= 36.988)
        )
    with file.open(newline="") as opened:
        table = {(row["measure"], row["operation"], row["site"], row["world"]): row for row in csv.DictReader(opened)}
    row = table["p50", "read", "all", "simulated"]
    assert float(row["value_ms"]) == latencies[(len(latencies) - 1) // 2]
    assert float(row["compared_s"]) == pytest.approx(38.012)
    # A single time without a leader is a draw: nothing can be said of two.
    assert table["leaderless", "", "", "local"]["ratio"] == ""


def test_a_fault_that_only_one_run_has_is_left_out(
    ordinary: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    other = Synthetic(faults=[(20.0, 35.0, "crash", "leader", "us-east-1.0", "injected", "")]).write(tmp_path / "other")
    assert main(["compare", str(ordinary), str(other), "--formats", "svg"]) == 0
    partition = "partition us-west-2 | us-east-1, eu-central-1"
    expected = f"left out: 37.0 to 45.0 s: {partition} at work in ordinary (1) alone"
    assert expected in capsys.readouterr().out.splitlines()


def test_runs_that_are_never_alike_give_no_numbers_and_say_why(
    ordinary: Path, elsewhere: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    elections = elsewhere / "elections.csv"
    elections.write_text(elections.read_text().replace("us-east-1", "us-west-2"))
    assert main(["compare", str(ordinary), str(elsewhere), "--formats", "svg"]) == 0
    out = capsys.readouterr().out
    assert "compared: 0.0 of 55.0 s" in out
    with theme.applied():
        drawn = figure(comparisons([Run(ordinary), Run(elsewhere)])[0])
    assert "never had the same leaders" in drawn.get_suptitle()
    assert all(axes.lines for axes in drawn.axes[1:])
    assert all(line.split()[-3:] == ["-", "-", "-"] for line in out.splitlines() if line.startswith(("read", "update")))


def test_pools_are_mixed_alike(ordinary: Path, elsewhere: Path) -> None:
    """Two runs against one: of those in its state as many count as it is, whichever they are."""
    runs = [Run(ordinary), Run(elsewhere), Run(elsewhere)]
    found = [(span.start, span.kept) for span in spans([runs[:2], runs[2:]]) if any(span.kept)]
    assert found == [
        (5, (True, False, True)),
        (21.645, (False, True, True)),
        (36.988, (True, False, True)),
        (45, (True, False, True)),
    ]


def test_systems_are_named_and_compared_whoever_leads(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    paths = []
    for system, seed in [(system, seed) for system in ("raft", "multi-raft") for seed in (1, 2, 3)]:
        path = Synthetic(duration=7.0, rate=20.0, seed=seed, faults=[]).write(tmp_path / f"{system}-{seed}")
        manifest, elections = path / "manifest.json", path / "elections.csv"
        manifest.write_text(manifest.read_text().replace("warmup: 5s", f"system: {system}\\nwarmup: 5s"))
        elections.write_text(elections.read_text().replace("g0", system))
        paths.append(str(path))
    assert main(["compare", *paths, "--formats", "svg"]) == 0
    header, first, *_ = capsys.readouterr().out.splitlines()
    assert " ".join(header.split()) == "what raft (3 runs) multi-raft (3 runs) ratio"
    assert first.split()[-1] == "1.000"


def test_a_leadership_that_began_without_a_gap_lasts_until_the_next(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    run = Synthetic().write(tmp_path / "run")
    elections = run / "elections.csv"
    elections.write_text(elections.read_text().replace("20.000000,21.340000,21.645000", ",".join(["21.645000"] * 3)))
    assert main(["compare", str(run), str(run), "--formats", "svg"]) == 0
    assert "us-east-1.0 from 1.3 to 21.6 s, us-west-2.0 from 21.6 to 35.0 s" in capsys.readouterr().out
