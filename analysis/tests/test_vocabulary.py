"""A search of the source for a term of the manual finds its implementation."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


def table(page: str, heading: str) -> list[tuple[str, str]]:
    """The terms of the table below a heading, each with its source file."""
    section = (ROOT / "docs" / page).read_text(encoding="utf-8").split(f"{heading}\n")[1].split("\n#")[0]
    rows = [[cell.strip(" `") for cell in line.split("|")[1:-1]] for line in section.splitlines() if line[:1] == "|"]
    assert len(rows) > 2
    return [(term, row[-1]) for row in rows[2:] for term in row[0].split(", ")]


@pytest.mark.parametrize(
    ("term", "source"),
    table("reference/glossary.md", "# Glossary") + table("internals/architecture.md", "## Finding a feature"),
)
def test_the_source_file_of_a_term_uses_it(term: str, source: str) -> None:
    (path,) = (ROOT / "Sources").rglob(f"{source}.swift")
    assert re.search(rf"\b{re.escape(term)}", path.read_text(encoding="utf-8"), re.IGNORECASE)
