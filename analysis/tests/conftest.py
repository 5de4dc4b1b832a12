"""Run directories for the tests, and the drawing of figures from them."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from synthetic import Synthetic

from eraft_analysis.cli import main
from eraft_analysis.plots import theme
from eraft_analysis.plots.figures import FIGURES
from eraft_analysis.traces.run import Run


def pytest_runtest_setup(item: pytest.Item) -> None:
    if item.get_closest_marker("full") and os.environ.get("ERAFT_FULL") != "1":
        pytest.skip("runs with ERAFT_FULL=1, as in .ci/run --full")


@pytest.fixture(scope="session")
def ordinary(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The ordinary run; tests may not change it."""
    return Synthetic().write(tmp_path_factory.mktemp("runs") / "ordinary")


@pytest.fixture(scope="session")
def figures(ordinary: Path) -> dict[str, Figure]:
    """Every figure of the ordinary run, drawn."""
    with theme.applied():
        drawn = {name: draw(Run(ordinary)) for name, draw in FIGURES.items()}
        for figure in drawn.values():
            FigureCanvasAgg(figure).draw()
    return drawn


@pytest.fixture
def drawn() -> Iterator[Callable[[str, Run], Figure]]:
    """Draws a figure of a run, laid out as it would be written."""

    def draw(name: str, run: Run) -> Figure:
        figure = FIGURES[name](run)
        assert figure is not None
        FigureCanvasAgg(figure).draw()
        return figure

    with theme.applied():
        yield draw


@pytest.fixture
def imported(tmp_path, capsys, monkeypatch):
    """Imports contents, and gives the run, or the error."""
    monkeypatch.chdir(tmp_path)

    def run(content, *options, out="run"):
        (tmp_path / "in").write_bytes(content if isinstance(content, bytes) else content.encode())
        code = main(["import", f"--out={out}", *options, "in"])
        run.output, run.messages = capsys.readouterr()
        assert not list(tmp_path.glob(".eraft*"))
        assert (tmp_path / out).exists() == (code == 0)
        return run.messages if code else Run(tmp_path / out)

    return run


@pytest.fixture
def warnings() -> list[str]:
    """Where a run's warnings go, given as `Run(path, warnings.append)`."""
    return []
