"""Puts a page together: the template, the style, the plotting library, the scripts and the data, all in one file."""

from __future__ import annotations

import json
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup

_ASSETS = Path(__file__).parent / "assets"
#: Of BokehJS: the core, and what makes figures.
_LIBRARY = ("bokeh.min.js", "bokeh-api.min.js")


def as_data(value: Any) -> Markup:
    """A value as JSON that is safe in a script element: without `<`, nothing in it can end the element."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"), allow_nan=False)
    for character in "<>&\u2028\u2029":
        text = text.replace(character, f"\\u{ord(character):04x}")
    return Markup(text)


@cache
def _environment() -> Environment:
    """The templates. All texts are escaped, wherever they come from."""
    environment = Environment(
        loader=FileSystemLoader(_ASSETS),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters["data"] = as_data
    return environment


def render(live: int | None = None, **content: Any) -> str:
    """The page with this content; `live` is the number after which a page that is served asks for news."""
    style, script, land = (_asset(name) for name in ("page.css", "page.js", "land.path"))
    return (
        _environment()
        .get_template("page.html")
        .render(style=style, script=script, land=land, library=Markup(library()), live=live, **content)
    )


def fragment(section: Any) -> str:
    """What stands on the page for a section that is the only one."""
    return _environment().get_template(section.template).render(section=section, sections=[section])


@cache
def library() -> str:
    """BokehJS as the package of its makers has it. It is found without importing the package, which takes a second."""
    package = find_spec("bokeh")
    if package is None or package.origin is None:
        raise ModuleNotFoundError("there is no bokeh", name="bokeh")
    folder = Path(package.origin).parent / "server" / "static" / "js"
    # Strings of the library may hold the tag that ends its element.
    return ";\n".join((folder / name).read_text(encoding="utf-8") for name in _LIBRARY).replace(
        "</script", "<\\/script"
    )


def _asset(name: str) -> Markup:
    return Markup((_ASSETS / name).read_text(encoding="utf-8"))
