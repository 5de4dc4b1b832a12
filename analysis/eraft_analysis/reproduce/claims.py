"""The report on a reproduction: a card per headline claim, the map, a table per source, and the figures."""

from __future__ import annotations

import base64
import csv
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from eraft_analysis.errors import AnalysisError
from eraft_analysis.reproduce import controls, reference
from eraft_analysis.reproduce.comparison import LOWER_BOUND
from eraft_analysis.reproduce.experiment import NOT_RUN, SOURCES, Headline
from eraft_analysis.reproduce.experiments import EXPERIMENTS
from eraft_analysis.reproduce.report import simpler_text
from eraft_analysis.reproduce.verdicts import NOT_COMPARABLE, NOT_REPRODUCED, REPRODUCED, kind

FILE = "verdicts.csv"
#: The name of the verdict table and of its figure.
HEADLINE = "headline"
_TONES = {REPRODUCED: "good", NOT_REPRODUCED: "bad", NOT_COMPARABLE: "unsure"}
#: The formats of figures, the better one first.
_IMAGES = {"svg": "image/svg+xml", "png": "image/png"}
#: The figures that follow the cards: the verdict, the maps and the ablation.
_FIRST = (HEADLINE, "E26", "E25", "E24")


@dataclass(frozen=True)
class Claim:
    """A row of the table."""

    cells: dict[str, str]

    @property
    def kind(self) -> str:
        """The verdict without its reason."""
        return kind(self.cells["verdict"])

    @property
    def tone(self) -> str:
        """The style of the verdict."""
        return _TONES.get(self.kind, "unsure")

    @property
    def ours(self) -> str:
        """The result, marked if it is only a lower bound."""
        is_bound = LOWER_BOUND in self.cells["verdict"] + self.cells.get("remarks", "")
        return "≥ " * is_bound + self.cells["ours"] if self.cells["ours"] else "-"

    @property
    def range(self) -> str:
        """The results under other assumptions, if it has any."""
        return self.cells.get("remarks", "").partition("; range: ")[2].partition("; ")[0]

    @property
    def simpler(self) -> str:
        """Whether a simpler design gets the result too, if one was tried."""
        return simpler_text(self.cells.get("simpler_design", ""), self.cells.get("simpler_result", ""))

    @property
    def interval(self) -> str:
        """The confidence interval in parentheses, if there is one."""
        low, high = self.cells.get("low"), self.cells.get("high")
        return f" ({low} to {high})" if low and high else ""


@dataclass(frozen=True)
class Card:
    """A headline claim, with its result in each mode."""

    id: str
    headline: Headline
    claims: list[Claim]


class ClaimsSection:
    """A reproduction, ready for its template."""

    template = "claims.html"
    title = reference.TITLE
    reference = reference

    def __init__(self, directory: Path, number: int) -> None:
        """Read the table of verdicts."""
        rows = _read(directory / FILE, ("id", "claim", "published", "ours", "verdict"))
        self.directory = directory
        self.id = f"claims-{number}"
        self.claims = [Claim(row) for row in rows if row["verdict"] != NOT_RUN]
        judged = {claim.cells["id"] for claim in self.claims}
        self.missing = list(dict.fromkeys(row["id"] for row in rows if row["id"] not in judged))

    @property
    def data(self) -> dict[str, Any]:
        """Nothing is drawn."""
        return {"kind": "claims", "id": self.id}

    @property
    def is_old(self) -> bool:
        """Whether the table is from a version whose baselines and decision rules were different."""
        return any("source" not in claim.cells for claim in self.claims)

    @property
    def cards(self) -> list[Card]:
        """The headline claims that were run."""
        cards = []
        for experiment in EXPERIMENTS:
            if experiment.headline is not None and not self.is_old:
                first = (experiment.id, experiment.claims[0].text)
                claims = [claim for claim in self.claims if (claim.cells["id"], claim.cells["claim"]) == first]
                cards += [Card(experiment.id, experiment.headline, claims)] if claims else []
        return cards

    @property
    def placebo(self) -> str:
        """The result of the controls; empty without any."""
        path = self.directory / controls.FILE
        rows = _read(path, controls.COLUMNS) if path.exists() else []
        return controls.summary([row["placebo"] for row in rows], [row["swapped"] for row in rows]) if rows else ""

    @property
    def tables(self) -> list[tuple[str, list[Claim]]]:
        """The claims by source."""
        tables: dict[str, list[Claim]] = {title: [] for title in SOURCES.values()}
        for claim in self.claims:
            tables.setdefault(SOURCES.get(claim.cells.get("source", ""), "Claims"), []).append(claim)
        return [(title, claims) for title, claims in tables.items() if claims]

    @property
    def specs(self) -> list[tuple[str, str]]:
        """The text of each spec that was run, by id."""
        paths = [(each.id, self.directory / f"{each.spec or each.id}{reference.SPEC_ENDING}") for each in EXPERIMENTS]
        return [(name, path.read_text(encoding="utf-8-sig", errors="replace")) for name, path in paths if path.exists()]

    @cached_property
    def figures(self) -> list[tuple[str, str, bool]]:
        """Each figure's title and address, and whether it follows the cards."""
        titles = {each.id: f"{each.id}: {each.title}" for each in EXPERIMENTS}
        titles[HEADLINE] = "The verdict on cost and goodput"
        return [
            (titles[name], image, name in _FIRST)
            for name in dict.fromkeys((*_FIRST, *titles))
            if (image := _image(self.directory, name))
        ]


def _read(path: Path, columns: tuple[str, ...]) -> list[dict[str, str]]:
    try:
        with path.open(encoding="utf-8", newline="") as file:
            rows = [{name: text or "" for name, text in row.items() if name} for row in csv.DictReader(file)]
    except (OSError, UnicodeDecodeError, csv.Error) as error:
        raise AnalysisError(f"{path}: cannot be read: {error}") from error
    for name in columns:
        if rows and name not in rows[0]:
            raise AnalysisError(f"{path}: line 1: the column {name} is missing from the header")
    return rows


def _image(directory: Path, name: str) -> str | None:
    """The figure of an experiment."""
    for ending, media in _IMAGES.items():
        path = directory / f"{name}.{ending}"
        if path.is_file():
            return f"data:{media};base64,{base64.b64encode(path.read_bytes()).decode()}"
    return None
