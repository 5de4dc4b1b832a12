"""The command line: what it writes, prints and refuses."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from synthetic import Synthetic

from eraft_analysis.cli import main
from eraft_analysis.plots.command import _plot_side_by_side
from eraft_analysis.plots.figures import FIGURES
from eraft_analysis.result_folder import LISTING
from eraft_analysis.traces.scope import Scope

SIGNATURES = {"png": b"\x89PNG", "svg": b"<?xml", "pdf": b"%PDF", "csv": b"panel,series,"}


@pytest.fixture
def run(tmp_path: Path) -> Path:
    return Synthetic(duration=6.0, rate=20.0, faults=[]).write(tmp_path / "run")


def test_plot_writes_every_figure_and_prints_its_path(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["plot", str(run)]) == 0
    expected = [run / "figures" / f"{name}.{kind}" for name in FIGURES for kind in ("png", "svg", "values.csv")]
    assert capsys.readouterr().out.splitlines() == [str(path) for path in expected]
    assert sorted((run / "figures").iterdir()) == sorted([*expected, run / "figures" / LISTING])
    for path in expected:
        assert path.read_bytes().startswith(SIGNATURES[path.suffix[1:]])


def test_one_figure_in_every_format_twice_gives_the_same_bytes(run: Path, tmp_path: Path) -> None:
    written = []
    for out in (tmp_path / "one", tmp_path / "two"):
        arguments = ["plot", str(run), "--out", str(out), "--formats", "pdf,svg,png", "--only", "elections"]
        assert main(arguments) == 0
        written.append({path.name: path.read_bytes() for path in out.iterdir()})
    assert written[0] == written[1]
    assert sorted(written[0]) == [LISTING, "elections.pdf", "elections.png", "elections.svg", "elections.values.csv"]
    for content in written[0].values():
        for word in (b"CreationDate", b"<dc:date>", b"Matplotlib v", b"matplotlib.org"):
            assert word not in content


def test_summary(ordinary: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["summary", str(ordinary)]) == 0
    out = capsys.readouterr().out
    assert out.startswith("run        synthetic, simulated, seed 1\n")
    assert "measured   55.000 s of load after the warm-up of 5 s" in out
    assert (
        "elections  3 won in the whole run, after 1,988.0 ms without a leader at most; without one for 3.633 s" in out
    )
    assert "outages    read 1 (1.680 s), write 2 (3.730 s); 3.730 s after the warm-up without reads or writes" in out
    assert "faults     2 injected, 1 skipped, 0 failed" in out
    assert "format " not in out
    table = [line.split() for line in out.splitlines() if line.startswith(("read", "update", "all"))]
    assert len(table) == 12
    offered = {(row[0], row[1]): int(row[2].replace(",", "")) for row in table}
    assert offered["all", "all"] == offered["read", "all"] + offered["update", "all"]


def test_summary_says_what_makes_the_figures_say_less(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    remarks = ("No read found a value.", "us-east-1.0 never caught up.")
    path = Synthetic(duration=6.0, rate=20.0, faults=[], remarks=remarks).write(tmp_path / "run")
    assert main(["summary", str(path)]) == 0
    assert capsys.readouterr().out.splitlines()[-3:] == [
        "verdict    linearizable",
        *(f"remark     {remark}" for remark in remarks),
    ]


def test_summary_marks_a_run_of_format_1(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    manifest = run / "manifest.json"
    manifest.write_text(manifest.read_text().replace('"format": 2', '"format": 1'))
    assert main(["summary", str(run)]) == 0
    assert "remark     recorded in format 1, by an earlier version: " in capsys.readouterr().out


def test_summary_of_a_run_without_operations(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "manifest.json").write_text('{"name": "nothing"}')
    assert main(["summary", str(tmp_path)]) == 0
    assert "no operations" in capsys.readouterr().out


def test_a_bad_trace_gives_one_line_and_exit_code_2(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = run / "elections.csv"
    file.write_text(file.read_text().replace("1312.000", "long"))
    assert main(["plot", str(run), "--only", "elections", "--formats", "svg"]) == 2
    captured = capsys.readouterr()
    assert captured.err == f"error: {file}: line 2, column leaderless_ms: 'long' is not a number\n"
    assert captured.out == ""


def test_a_cut_off_trace_warns_and_draws(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    file = run / "latency.csv"
    file.write_bytes(file.read_bytes()[:-20])
    assert main(["plot", str(run), "--only", "latency-cdf", "--formats", "svg"]) == 0
    assert capsys.readouterr().err.startswith("warning: latency.csv was cut off: its last line, ")


def test_two_processes_draw_what_one_does(run: Path, tmp_path: Path) -> None:
    """As `make plots` calls it: in a process that has loaded nothing so far."""
    file = run / "traffic.csv"
    file.write_bytes(file.read_bytes()[:-20])
    names = ("latency", "elections", "traffic")
    arguments = ["plot", str(run), "--formats", "svg", *(word for name in names for word in ("--only", name))]
    shared = subprocess.run(
        [sys.executable, "-m", "eraft_analysis", *arguments], capture_output=True, text=True, check=True
    )
    assert shared.stdout.splitlines() == [
        str(run / "figures" / f"{name}.{kind}") for name in names for kind in ("svg", "values.csv")
    ]
    assert shared.stderr.count("traffic.csv was cut off") == 1
    assert main([*arguments, "--out", str(tmp_path / "alone")]) == 0
    for path in (tmp_path / "alone").iterdir():
        assert path.read_bytes() == (run / "figures" / path.name).read_bytes()


def test_one_process_draws_where_two_cannot_be_had(run: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*arguments: object, **options: object) -> None:
        raise PermissionError

    monkeypatch.setattr("multiprocessing.synchronize.SemLock.__init__", refuse)
    results = _plot_side_by_side((run, Scope()), run / "figures", ["svg"], ["elections", "traffic"], pytest.fail)
    assert [paths[0].name for paths, _ in results if paths[0].exists()] == ["elections.svg", "traffic.svg"]


def test_an_error_passes_from_a_process_that_draws(run: Path) -> None:
    file = run / "elections.csv"
    file.write_text(file.read_text().replace("1312.000", "long"))
    refused = subprocess.run(
        [sys.executable, "-m", "eraft_analysis", "plot", str(run)], capture_output=True, text=True, check=False
    )
    assert refused.returncode == 2
    assert refused.stderr == f"error: {file}: line 2, column leaderless_ms: 'long' is not a number\n"


@pytest.mark.parametrize("what", ["absent", "empty"])
def test_what_is_no_run_directory(tmp_path: Path, what: str, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / what
    if what == "empty":
        path.mkdir()
    assert main(["plot", str(path)]) == 2
    assert str(path) in capsys.readouterr().err
    assert not (path / "figures").exists()


@pytest.mark.parametrize("arguments", [["--formats", "gif"], ["--formats", ","], ["--only", "everything"]])
def test_bad_arguments(run: Path, arguments: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as caught:
        main(["plot", str(run), *arguments])
    assert caught.value.code == 2
    assert capsys.readouterr().err


def test_an_output_that_cannot_be_written(run: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    blocked = tmp_path / "file"
    blocked.write_text("")
    assert main(["plot", str(run), "--only", "elections", "--out", str(blocked / "figures")]) == 2
    assert "cannot be written" in capsys.readouterr().err


def test_an_environment_that_lacks_a_package_is_told_what_to_run(run: Path) -> None:
    script = (
        "import sys; sys.modules['jinja2'] = None; sys.argv[1:] = ['report', sys.argv[1]]; "
        "from eraft_analysis.__main__ import start; sys.exit(start())"
    )
    environment = os.environ | {"PYTHONPATH": str(Path(__file__).parent.parent)}
    ended = subprocess.run([sys.executable, "-c", script, run], env=environment, capture_output=True, text=True)
    assert ended.returncode == 2
    assert ended.stderr.startswith("error: jinja2 is missing")
    assert "make python" in ended.stderr


def test_a_closed_pipe_gives_no_traceback(run: Path) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    command = [sys.executable, "-m", "eraft_analysis", "summary", run]
    ended = subprocess.run(command, stdout=writer, stderr=subprocess.PIPE, text=True)
    os.close(writer)
    assert (ended.returncode, ended.stderr) == (141, "")


def test_an_empty_figure_is_not_written_and_is_an_error_if_asked_for(
    run: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (run / "latency.csv").unlink()
    assert main(["plot", str(run), "--only", "latency-cdf"]) == 2
    assert capsys.readouterr().err == "error: nothing to draw for latency-cdf: the run has no latency.csv\n"
    assert not (run / "figures").exists()


def test_figures_of_an_earlier_run_are_set_aside_and_other_files_are_not(run: Path) -> None:
    def plot(name: str) -> set[str]:
        assert main(["plot", str(run), "--only", name, "--formats", "svg"]) == 0
        return {path.name for path in (run / "figures").glob("*.svg")}

    assert plot("elections") == {"elections.svg"}
    (run / "figures" / "mine.svg").write_text("")
    assert plot("commits") == {"elections.svg", "commits.svg", "mine.svg"}
    Synthetic(duration=6.0, rate=20.0, faults=[], seed=2).write(run)
    assert plot("commits") == {"commits.svg", "mine.svg"}
    assert {path.name for path in run.glob("figures/.previous/1/*.svg")} == {"elections.svg", "commits.svg"}


def test_a_folder_of_the_users_collects_figures_of_several_runs(run: Path, tmp_path: Path) -> None:
    other, paper = Synthetic(duration=6.0, rate=20.0, faults=[], seed=2).write(tmp_path / "other"), tmp_path / "paper"

    def plot(source: Path, name: str) -> bytes:
        assert main(["plot", str(source), "--only", name, "--formats", "svg", "--out", str(paper)]) == 0
        return (paper / f"{name}.svg").read_bytes()

    first = plot(run, "commits")
    plot(other, "elections")
    assert (paper / "commits.svg").read_bytes() == first
    assert plot(other, "commits") != first
    assert (paper / ".previous/1/commits.svg").read_bytes() == first


def test_plotting_into_the_run_directory_leaves_its_traces(run: Path) -> None:
    before = (run / "elections.csv").read_bytes()
    assert main(["plot", str(run), "--out", str(run), "--only", "elections", "--formats", "svg"]) == 0
    assert (run / "elections.csv").read_bytes() == before
