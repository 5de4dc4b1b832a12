"""Figures at the size of a paper or a slide."""

import re
import runpy
import sys
from pathlib import Path

import numpy as np
import pytest
import studies
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from pictures import cut_off, legend_entries, named, overlaps, texts

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.plots import frame, theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart, Panel, Series
from eraft_analysis.plots.figures import FIGURES
from eraft_analysis.plots.sequence import diagram
from eraft_analysis.plots.sequence.moments import Mark, Moment
from eraft_analysis.traces.run import Run

#: \columnwidth and \textwidth of acmart (sigconf) and IEEEtran, in TeX points.
WIDTHS = {"acm": (241.147, 506.295), "ieee": (252, 516)}


def assert_is_ieee(path, columns=2):
    content = path.read_bytes()
    inches = float(re.search(rb"/MediaBox \[ 0 0 (\S+)", content)[1]) / 72
    assert 0 <= WIDTHS["ieee"][columns - 1] - 72.27 * inches < 1
    assert b"STIXGeneral" in content


@pytest.mark.parametrize("name", WIDTHS)
def test_widths_fill_the_columns_without_exceeding_them(name):
    style = theme.named(name)
    for inches, points in zip((style.single, style.double), WIDTHS[name], strict=True):
        assert 0 <= points - 72.27 * inches < 1


@pytest.mark.parametrize(("name", "style_name"), [*((name, "acm") for name in FIGURES), ("overview", "slides")])
def test_a_diagnostic_figure_is_legible(ordinary, name, style_name):
    style = theme.named(style_name)
    width = style.single if style.is_paper else style.double
    with theme.applied(style, width):
        figure = FIGURES[name](Run(ordinary))
        FigureCanvasAgg(figure).draw()
        assert overlaps(figure) == cut_off(figure) == []
        assert min(text.get_fontsize() for text in texts(figure)) >= 7 / 8 * style.size
    assert figure.get_figwidth() == pytest.approx(width)
    assert figure.legends[0].get_title().get_text()
    assert bool(figure.get_suptitle()) != style.is_paper
    assert all(line.get_linewidth() == pytest.approx(0.7 * style.zoom) for line in named(figure, "election"))


@pytest.mark.parametrize("name", ["ieee", None])
def test_labels_stay_text_and_have_glyphs(tmp_path, name):
    labels = ["_baseline", "$5 or 50% of $10", "λ ≥ µ → ⚠ ⌈n⌉ ⧺"]
    with theme.applied(theme.named(name)):
        figure = frame.titled("", "", 2)
        axes = figure.subplots()
        lines = [axes.plot([0, 1], label=label)[0] for label in labels]
        frame.legend(figure, lines)
        frame.panel_legend(axes, lines)
        # A missing glyph is a warning, and so fails the test.
        theme.save(figure, tmp_path / "figure", ["png"])
    assert legend_entries(figure) == [text.get_text() for text in axes.get_legend().get_texts()] == labels


def test_a_style_keeps_the_formulas_of_a_user_and_the_labels_of_a_study(tmp_path: Path) -> None:
    axis, names = "$1 or $2", ["$5 to $10", "$10 to $20"]
    study = api.load(studies.sweep(tmp_path / "sweep", [({axis: name}, {"spec": {}}) for name in names]))
    with api.style("acm"):
        shared = Figure()
        own, lent = shared.subplots(2)
        own.plot([1, 1000], [1, 2])
        own.set(xscale="log", ylabel=r"$\lambda$")
        api.draw(study, "differences", lent, panel="SLO")
        figures = [shared, api.draw(study, "goodput"), api.draw(study, "latency-tail")]
        for figure in figures:
            FigureCanvasAgg(figure).draw()
    is_formula = {text.get_text(): text.get_parse_math() for text in texts(shared)}
    assert is_formula[r"$\lambda$"]
    assert is_formula[r"$\mathdefault{10^{2}}$"]
    for figure in figures:
        labels = [text for text in texts(figure) if text.get_text() in (axis, *names)]
        assert labels
        assert not any(text.get_parse_math() for text in labels)


def test_a_label_on_the_axes_of_a_user_stays_text() -> None:
    axes = Figure().subplots()
    panel = Panel("", "$1 or $2", "$3 or $4", [Series("a", "line", np.arange(2.0), np.arange(2.0))])
    render.draw_onto(Chart("", "", [panel]), [axes])
    assert not axes.xaxis.label.get_parse_math()
    assert not axes.yaxis.label.get_parse_math()


@pytest.mark.parametrize(
    ("command", "name", "columns"),
    [
        ("plot RUN --only=overview", "overview", 1),
        ("compare RUN RUN", "comparison", 2),
        ("wire RUN", "wire-egress", 2),
        ("sequence RUN --from=21.5 --to=21.6", "sequence", 2),
    ],
)
def test_commands_take_a_style(ordinary, tmp_path, command, name, columns):
    words = [str(ordinary) if word == "RUN" else word for word in command.split()]
    assert main([*words, "--style=ieee", f"--out={tmp_path}"]) == 0
    assert_is_ieee(tmp_path / f"{name}.pdf", columns)


def test_a_mark_at_the_start_does_not_cover_the_name_of_its_lane():
    moment = Moment("", 0, 1, ("us-east-1.0", "us-east-1.1"), marks=(Mark(0, "us-east-1.0", "gone", "down"),))
    with theme.applied():
        figure = frame.titled("", "", diagram.HEIGHT)
        diagram.compose(figure, moment, [], "")
        assert overlaps(figure) == []


def test_a_script_of_the_manual_takes_a_style(tmp_path, monkeypatch):
    rows = [f".,{timeout},{fsync}ms\n" for timeout in ("150-155ms", "150-200ms", "12-24ms") for fsync in (1, 2)]
    (tmp_path / "sweep.csv").write_text("run,timeout,resources.disk_sync\n" + "".join(rows))
    (tmp_path / "elections.csv").write_text("trigger,leaderless_ms\ncrash,200\n")
    monkeypatch.setattr(sys, "argv", ["", str(tmp_path), str(tmp_path / "a.pdf"), "--style=ieee"])
    runpy.run_path(str(Path(__file__).parents[2] / "scripts/manual/plot_election_fsync.py"), run_name="__main__")
    assert_is_ieee(tmp_path / "a.pdf")
