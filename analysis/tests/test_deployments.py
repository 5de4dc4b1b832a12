"""`eraft reproduce --deployments`."""

import csv
import os
import subprocess
import sys

import pytest
from benchmark import ERAFT, ROOT, needs_program

from eraft_analysis.deployments.command import as_text
from eraft_analysis.deployments.comparison import Comparison, Published, published


def reproduce(*arguments):
    command = [ERAFT, "reproduce", "--deployments", *map(str, arguments)]
    environment = {**os.environ, "ERAFT_PYTHON": sys.executable}
    return subprocess.run(command, capture_output=True, text=True, env=environment, check=False)


def test_every_table_has_a_spec():
    assert set(published()) == {path.stem for path in (ROOT / "experiments" / "deployments").glob("*.yaml")}


def test_misses_are_marked_and_counted():
    values = [("mean", 104.0), ("p50", 94.0), ("p99", 50.0)]
    lines = as_text([Comparison(Published("d", ("a",), ("read",), name, 100), ms) for name, ms in values]).splitlines()
    assert [line.split()[6:] for line in lines[1:4]] == [["4.0"], ["-6.0", "miss"], ["-50.0", "miss"]]
    assert lines[-2:] == ["1 of 2 means and medians are within 5 %", "0 of 1 p95 and p99 values are within 5 %"]


@needs_program
def test_the_manual_counts_what_the_command_prints(tmp_path):
    done = reproduce("--out", tmp_path)
    assert done.returncode == 0, done.stderr
    assert "25 of 29 means and medians are within 5 %" in done.stdout
    assert "Of 29 means and medians, 25 are within 5 %" in (ROOT / "docs" / "results" / "model.md").read_text()
    rows = list(csv.DictReader((tmp_path / "deployments.csv").read_text().splitlines()))
    assert len(rows) == sum(map(len, published().values()))
    # From Virginia: a round trip to the leader in California, and one from there to Virginia for the quorum.
    assert float(rows[0]["simulated_ms"]) == pytest.approx(85 + 85, abs=0.5)
    assert (tmp_path / "deployments.svg").stat().st_size > 0


@needs_program
@pytest.mark.parametrize(
    ("argument", "error"), [("E10", "'E10' is not a deployment"), ("--full", "--full cannot be combined")]
)
def test_arguments_for_the_paper_are_rejected(tmp_path, argument, error):
    done = reproduce("--out", tmp_path, argument)
    assert done.returncode != 0
    assert error in done.stderr
