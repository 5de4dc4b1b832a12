"""Reports without scripts: one HTML file with tables and embedded charts."""

from __future__ import annotations

import base64
from pathlib import Path

from jinja2 import Environment, FileSystemLoader, StrictUndefined

from eraft_analysis.plots import theme
from eraft_analysis.plots.charts import render
from eraft_analysis.plots.charts.model import Chart

_ASSETS = Path(__file__).parent / "assets"


def page(template: Path, **content: object) -> str:
    """Fill in a template that extends `static.html`. All text is escaped."""
    loader = FileSystemLoader([template.parent, _ASSETS])
    environment = Environment(loader=loader, autoescape=True, undefined=StrictUndefined, trim_blocks=True)
    environment.filters["base64"] = lambda image: base64.b64encode(image).decode()
    css = (_ASSETS / "page.css").read_text(encoding="utf-8")
    return environment.get_template(template.name).render(css=css, **content)


def svg(chart: Chart, style: theme.Style) -> bytes:
    """A chart as an image to embed."""
    with theme.applied(style):
        return theme.as_svg(render.figure(chart, style, style.double))


def save(chart: Chart, style: theme.Style, stem: Path) -> Path:
    """Write a chart in each of the style's formats; returns the SVG file."""
    with theme.applied(style):
        return theme.save(render.figure(chart, style, style.double), stem, style.report_formats)[0]
