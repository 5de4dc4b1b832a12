"""How every figure looks: sizes, type, colours, line styles, and how it is written so that bytes repeat."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from importlib import import_module
from io import BytesIO
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypedDict

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_analysis.results.series import SYSTEMS as SYSTEMS
from eraft_analysis.results.series import numbers as numbers

if TYPE_CHECKING:
    from matplotlib.figure import Figure
    from matplotlib.typing import ColorType, LineStyleType, RcKeyType

#: The width of a figure across both columns of a paper, in inches.
WIDTH = 7.0

#: For the things that a figure compares; `palette` has the colours with a fixed meaning.
#: Okabe and Ito's palette, which people with any common colour vision tell apart; the ones weak on white come last.
BLUE, VERMILLION, GREEN = "#0072B2", "#D55E00", "#009E73"
ORANGE, PURPLE, SKY, BLACK = "#E69F00", "#CC79A7", "#56B4E9", "#000000"
#: Three more, so that the built-in policies and a user's all differ.
WINE, OLIVE, INDIGO = "#882255", "#999933", "#332288"
PALETTE = (BLUE, VERMILLION, GREEN, ORANGE, PURPLE, SKY, BLACK, WINE, OLIVE, INDIGO)
GREY = "#6E6E6E"

#: Told apart without colour too: a second round through the palette changes the dash.
DASHES = ("-", (0, (4, 1.5)), (0, (1, 1)))

#: A series differs from its neighbours in dash and marker as well as in colour, so that print in grey tells them apart.
_LINES = ("-", (0, (4, 1.5)), (0, (1, 1)), (0, (5, 1.2, 1, 1.2)), (0, (2, 2)), (0, (7, 1.2, 1, 1.2, 1, 1.2)))
_MARKERS = ("o", "s", "^", "D", "v", "P", "X", "<", ">", "p", "*", "d")


#: No text is smaller, in points.
SMALLEST_TEXT = 7.0

#: Of raster output.
_DPI = 200

_SETTINGS: dict[RcKeyType, Any] = {
    "font.size": 8,
    "axes.titlesize": 8,
    "axes.labelsize": 8,
    "axes.linewidth": 0.6,
    "axes.edgecolor": "#404040",
    "axes.spines.top": False,
    "axes.spines.right": False,
    "axes.grid": True,
    "axes.axisbelow": True,
    "axes.unicode_minus": True,
    "grid.color": "#E3E3E3",
    "grid.linewidth": 0.5,
    "xtick.labelsize": 7.5,
    "ytick.labelsize": 7.5,
    "xtick.major.width": 0.6,
    "ytick.major.width": 0.6,
    "xtick.major.size": 3,
    "ytick.major.size": 3,
    "ytick.minor.width": 0.4,
    "ytick.minor.size": 1.8,
    "legend.fontsize": 7.5,
    "legend.title_fontsize": 7.5,
    "legend.frameon": False,
    "legend.handlelength": 2.0,
    "legend.columnspacing": 1.4,
    "lines.linewidth": 1.2,
    "lines.solid_capstyle": "butt",
    "hatch.linewidth": 0.4,
    "figure.dpi": 100,
    "svg.fonttype": "path",
    "svg.hashsalt": "eraft",
    "pdf.fonttype": 42,
    "text.usetex": False,
}


class LineLook(TypedDict, total=False):
    """Keyword arguments of a line."""

    color: ColorType
    linestyle: LineStyleType
    linewidth: float
    marker: str
    markersize: float
    markeredgewidth: float


class FillLook(TypedDict, total=False):
    """Keyword arguments of a patch."""

    facecolor: ColorType
    edgecolor: ColorType
    linewidth: float
    hatch: str


@dataclass(frozen=True)
class Style:
    """The type and the widths of figures that are used at their final size."""

    font: str
    #: Of axis labels, in points; ticks and legends are a little smaller.
    size: float
    #: Of one column and of both, in inches.
    single: float
    double: float
    formats: tuple[str, ...]

    @property
    def zoom(self) -> float:
        """How much larger than in a paper lines, markers and panels are."""
        return max(self.size / 8.5, 1.0)

    @property
    def is_paper(self) -> bool:
        """Whether figures go above a caption, and so have no title."""
        return "pdf" in self.formats

    @property
    def report_formats(self) -> tuple[str, ...]:
        """The formats of a figure that an HTML report also embeds; the first is SVG."""
        return tuple(dict.fromkeys(("svg", "png", *self.formats)))


#: The fonts come with matplotlib, so figures are the same on every machine. STIX matches Times.
#: The widths are those of acmart's sigconf and of IEEEtran, rounded down: a TeX point is 1/72.27 in.
STYLES = {
    "acm": Style("STIXGeneral", 8.5, 3.33, 7.0, ("pdf",)),
    "ieee": Style("STIXGeneral", 8.0, 3.48, 7.13, ("pdf",)),
    "slides": Style("DejaVu Sans", 16.0, 6.4, 12.8, ("png", "svg")),
}
SCREEN = Style("DejaVu Sans", 8.0, WIDTH / 2, WIDTH, ("png", "svg"))

#: Each has symbols that the other lacks.
_FALLBACK_FONTS = ("DejaVu Sans", "STIXGeneral")
_CURRENT: ContextVar[tuple[Style, float]] = ContextVar("theme", default=(SCREEN, WIDTH))

_TEXT_SIZES = ("font.size", "titlesize", "labelsize", "fontsize")
_ZOOMED = ("axes.linewidth", "grid.linewidth", "lines.linewidth", "lines.markersize")

#: No date, version or program name, so that equal input gives equal bytes.
_PRINT_OPTIONS: dict[str, dict[str, Any]] = {
    # The default compression takes twice as long, for files that are a tenth smaller.
    "png": {"metadata": {"Software": None}, "pil_kwargs": {"compress_level": 1}},
    "svg": {"metadata": {"Date": None, "Creator": None}},
    "pdf": {"metadata": {"CreationDate": None, "Creator": None, "Producer": None}},
}
FORMATS = tuple(_PRINT_OPTIONS)

#: What writes each format, in a module of its name.
_CANVASES = {"png": ("agg", "FigureCanvasAgg"), "svg": ("svg", "FigureCanvasSVG"), "pdf": ("pdf", "FigureCanvasPdf")}


def named(name: str | None) -> Style:
    """The style that `--style` names; that of the screen for None."""
    if name is not None and name not in STYLES:
        raise AnalysisError(f"found no style {name}, expected one of {', '.join(STYLES)}")
    return SCREEN if name is None else STYLES[name]


def current() -> tuple[Style, float]:
    """The style and the width in inches that are `applied`."""
    return _CURRENT.get()


def fonts(first: str) -> list[str]:
    """A font and its fallbacks."""
    return list(dict.fromkeys((first, *_FALLBACK_FONTS)))


@contextmanager
def selected(style: Style, width: float) -> Iterator[None]:
    """Make a style and width `current`, also in forked processes, without importing matplotlib."""
    token = _CURRENT.set((style, width))
    try:
        yield
    finally:
        _CURRENT.reset(token)


@contextmanager
def applied(style: Style = SCREEN, width: float | None = None) -> Iterator[None]:
    """Draw and save eraft's own figures in a style; by default across both columns."""
    with styled(style, width), literal_text():
        yield


@contextmanager
def literal_text() -> Iterator[None]:
    """Labels are user text: `$5 to $10` is no formula. Not for a user's figure, whose log axes have formulas."""
    import matplotlib as mpl

    with mpl.rc_context({"text.parse_math": False}):
        yield


@contextmanager
def styled(style: Style, width: float | None = None) -> Iterator[None]:
    """Give any figure the fonts and sizes of a style, whatever the user's matplotlib settings are."""
    # matplotlib is slow to import, and the rest of this module does not need it.
    import matplotlib as mpl

    if "ipykernel" in sys.modules:
        import matplotlib.pyplot as plt

        # A kernel displays figures once its backend is loaded. Inside the context, its settings would be undone.
        plt.close(plt.figure())
    kept = ("backend", "interactive")
    defaults = {name: value for name, value in mpl.rcParamsDefault.items() if not name.startswith(kept)}
    sized = {
        name: value * (style.size / SCREEN.size if name.endswith(_TEXT_SIZES) else style.zoom)
        for name, value in (defaults | _SETTINGS).items()
        if name in _ZOOMED or (name in _SETTINGS and name.endswith(_TEXT_SIZES))
    }
    with selected(style, width or style.double), mpl.rc_context(defaults | _SETTINGS | sized):
        mpl.rcParams["font.family"] = fonts(style.font)
        yield


def colour(number: int) -> str:
    """The colour of the series with this number."""
    return PALETTE[number % len(PALETTE)]


def dash(number: int) -> str | tuple[float, tuple[float, ...]]:
    """The dash of the series with this number: solid until the palette starts again."""
    return DASHES[number // len(PALETTE) % len(DASHES)]


def line_style(number: int) -> dict[str, Any]:
    """The colour and dash of the series with this number."""
    return {"color": colour(number), "linestyle": _LINES[number % len(_LINES)]}


def marker(number: int) -> str:
    """The marker of the series with this number."""
    return _MARKERS[number % len(_MARKERS)]


def save(figure: Figure, stem: Path, formats: Sequence[str]) -> list[Path]:
    """Write a figure in each format; returns the paths.

    It is laid out once for all of them. `savefig` would do it for each, and draw each twice.
    """
    _lay_out(figure)
    paths = []
    for name in formats:
        path = stem.with_name(f"{stem.name}.{name}")
        getattr(_canvas(figure, name), f"print_{name}")(path, **_PRINT_OPTIONS[name])
        paths.append(path)
    return paths


def publish(figures: Mapping[str, Figure], out: Path, formats: Sequence[str]) -> list[Path]:
    """Put figures into a folder of results under their names, in each format; returns the paths."""
    with result_folder.draft(out, figures_of="") as draft:
        return [out / path.name for name, figure in figures.items() for path in save(figure, draft / name, formats)]


def as_svg(figure: Figure) -> bytes:
    """What `save` would write as SVG."""
    _lay_out(figure)
    image = BytesIO()
    _canvas(figure, "svg").print_svg(image, **_PRINT_OPTIONS["svg"])
    return image.getvalue()


def _lay_out(figure: Figure) -> None:
    _canvas(figure, "png")
    layout = figure.get_layout_engine()
    if layout is not None:
        layout.execute(figure)
        figure.set_layout_engine("none")
        # The solver's last bits can differ between processes, and an SVG's clip IDs are hashes of these positions.
        for axes in figure.axes:
            left, bottom, width, height = (round(value, 9) for value in axes.get_position(original=True).bounds)
            axes.set_position((left, bottom, width, height))
            axes.set_in_layout(True)


def _canvas(figure: Figure, name: str) -> Any:
    """Give a figure the canvas of a format, unless it has it: a new one would measure every text again."""
    backend, canvas = _CANVASES[name]
    figure.set_dpi(_DPI)
    kind = getattr(import_module(f"matplotlib.backends.backend_{backend}"), canvas)
    return figure.canvas if type(figure.canvas) is kind else kind(figure)
