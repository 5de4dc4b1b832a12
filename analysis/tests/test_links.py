"""The figure and the summary of the links that a capture shows."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from captures import link_rows, one_way
from matplotlib.figure import Figure
from pictures import cut_off, legend_entries, named, overlaps, words
from synthetic import HEADERS, RTT_MS, SITES, write_csv

from eraft_analysis.report.summary import summarise
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.schema import LINKS

Drawn = Callable[[str, Run], Figure]
FIELDS = HEADERS["links"].split(",")


def run_with(directory: Path, rows: list[tuple[object, ...]]) -> Run:
    directory.mkdir(exist_ok=True)
    (directory / "manifest.json").write_text('{"name": "wan", "world": "netns", "seed": 1}\n')
    write_csv(directory / "links.csv", FIELDS, rows)
    return Run(directory)


def rows(per_site: int) -> list[tuple[object, ...]]:
    return link_rows([f"{site}.{number}" for site in SITES for number in range(per_site)], one_way(RTT_MS, SITES))


def changed(row: tuple[object, ...], **fields: object) -> tuple[object, ...]:
    return tuple((dict(zip(FIELDS, row, strict=True)) | fields).values())


@pytest.mark.parametrize("per_site", [1, 3, 9])
def test_each_link_has_its_median_and_its_tail_on_both_panels(tmp_path: Path, drawn: Drawn, per_site: int) -> None:
    figure = drawn("links", run_with(tmp_path / "run", rows(per_site)))
    count = 3 * per_site * (3 * per_site - 1)
    for gid in ("links-ok", "p99"):
        assert [len(line.get_xdata()) for line in named(figure, gid)] == [count, count]
    assert f"delay of links: {count} of {count} ok" in words(figure)
    assert legend_entries(figure) == ["configured", "link ok", "full: p50", "open: p99"]
    assert overlaps(figure) == cut_off(figure) == []


def test_a_link_that_was_not_as_configured_is_named(tmp_path: Path, drawn: Drawn) -> None:
    content = rows(3)
    for number, verdict in enumerate(("late", "early", "lossy", "leaky", "slow")):
        errors = {"error_p50_us": -700 if verdict == "early" else 5000, "error_p99_us": 9000}
        content[number] = changed(content[number], verdict=verdict, detail=f"is {verdict} " * 20, **errors)
    run = run_with(tmp_path / "run", content)
    figure = drawn("links", run)
    assert "67 of 72 ok, 1 late, 1 early, 1 lossy, 1 leaky, 1 slow" in words(figure)
    assert "us-east-1.0 to us-east-1.1 late (is late" in words(figure)
    assert "and 2 more that were not as configured" in words(figure)
    assert {"link late", "link early", "link lossy", "link leaky", "link slow"} <= set(legend_entries(figure))
    assert overlaps(figure) == cut_off(figure) == []
    assert "p50 at most 5,000.0 µs off, p99 at most 9,000.0 µs off" in summarise(run)


@pytest.mark.parametrize("verdict", next(column.values for column in LINKS.columns if column.name == "verdict"))
def test_every_verdict_is_drawn(tmp_path: Path, drawn: Drawn, verdict: str) -> None:
    content = [changed(row, verdict=verdict) for row in rows(1)]
    assert f"link {verdict}" in legend_entries(drawn("links", run_with(tmp_path / "run", content)))


def test_a_link_without_packets_is_counted_and_not_drawn(tmp_path: Path, drawn: Drawn) -> None:
    nothing = dict.fromkeys([*FIELDS[4:10], "loss_measured", "measured_mbit_s"], "")
    content = [changed(row, packets=0, verdict="unchecked", **nothing) for row in rows(1)]
    figure = drawn("links", run_with(tmp_path / "some", [*content[:2], *rows(1)[2:]]))
    assert "4 of 6 ok, 2 unchecked" in words(figure)
    assert "link unchecked" not in legend_entries(figure)
    silent = run_with(tmp_path / "none", content)
    assert "No data: no packet came through any of 6 links" in words(drawn("links", silent))
    assert summarise(silent).splitlines()[-1] == "links      0 of 6 ok, 6 unchecked"


def test_the_summary_has_a_line_for_links_only_when_they_were_checked(ordinary: Path, tmp_path: Path) -> None:
    (line,) = [line for line in summarise(Run(ordinary)).splitlines() if line.startswith("links")]
    assert line.startswith("links      30 of 30 ok; p50 at most 1")
    assert summarise(run_with(tmp_path / "run", [])).endswith("links      none with packets")
    (tmp_path / "run" / "links.csv").unlink()
    assert "links" not in summarise(Run(tmp_path / "run"))


def test_an_invalid_run_says_so_in_its_name(tmp_path: Path) -> None:
    run_with(tmp_path / "run", rows(1))
    (tmp_path / "run" / "manifest.json").write_text('{"name": "wan", "world": "netns", "verdict": "invalid"}\n')
    assert Run(tmp_path / "run").manifest.label == "wan, netns, invalid"
