"""User text and intervals in Markdown and LaTeX."""

import re

import pytest
import studies

from eraft_analysis.cli import main
from eraft_analysis.plots.markup import latex, markdown
from eraft_analysis.plots.tables import Table


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("λ ≥ 0.5", r"$\lambda$ $\geq$ 0.5"),
        ("5\N{NO-BREAK SPACE}\N{MICRO SIGN}s, 2 \N{OHM SIGN}", r"5 $\mu$s, 2 $\Omega$"),
        ("t₀²", r"t\textsubscript{0}\textsuperscript{2}"),
        ("São, Zu\N{COMBINING DIAERESIS}rich", r"S\~{a}o, Z\"{u}rich"),
        ("--a_b\n\n50%", r"-{}-a\_b 50\%"),
        ("東", r"{\ifdefined\Umathchar 東\else[U+6771]\fi}"),
    ],
)
def test_latex(text, expected):
    assert latex(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("_a_ *b* <i> $1|$2", r"\_a\_ \*b\* \<i\> \$1\|\$2"),
        ("![a](b)\n# c", r"![a\](b) # c"),
        ("# a", r"\# a"),
        ("    - a", r"\- a"),
        ("1. a", r"1\. a"),
        ("-1.5 [1] max_batch", "-1.5 [1] max_batch"),
    ],
)
def test_markdown(text, expected):
    assert markdown(text) == expected


def test_a_table_has_no_raw_symbols_and_no_interval_beyond_the_bounds(tmp_path):
    rows = [
        ({"case": case, "seed": str(seed)}, {"spec": {}, "seed": seed, "good": good})
        for case in ("λ ≥ 0.5", "other")
        for seed, good in ((1, 1), (2, 9))
    ]
    path = studies.sweep(tmp_path / "sweep", rows)
    assert main(["plot", str(path), "--style=acm", "--only=table"]) == 0
    assert (path / "figures/table.tex").read_text().isascii()
    intervals = re.findall(r"([\d.]+) \[(\S+), (\S+)\]", (path / "figures/table.md").read_text())
    (mean, low, high), succeeded = (list(map(float, cell)) for cell in intervals[:2])
    assert 0 < low < mean < 2 * mean < high
    assert 0 <= succeeded[1] <= succeeded[2] <= 100


def test_a_wide_table_wraps_its_labels_and_continues_below():
    header = [("case", ""), *((f"metric {number}", "ms") for number in range(8))]
    narrow = Table(header, [["a", *["1 [0, 2]"] * 8]], 1, "").latex()
    wide = Table(header, [["a long label " * 9, *["1,000 [500, 20,000]"] * 8]], 1, "").latex()
    assert re.findall(r"begin\{tabular\}\{(.*)\}", narrow) == ["l" + "r" * 8]
    assert re.findall(r"begin\{tabular\}\{(.*)\}", wide) == ["p{3.15in}rrrr"] * 2
    assert wide.count("1,000") == wide.count("20,000]") == 8


def test_a_long_table_continues_in_another_float():
    text = Table([("case", ""), ("p99", "ms")], [[f"row{row}", "1 [0, 2]"] for row in range(50)], 1, "").latex()
    assert (text.count(r"\begin{table*}"), text.count(r"\label")) == (2, 1)
    assert re.findall(r"row(\d+)", text) == [str(row) for row in range(50)]
