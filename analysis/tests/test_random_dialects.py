"""Random operations, saved in random dialects and time zones, read exactly."""

import os
import random
import re
from collections import Counter
from datetime import UTC, datetime, timedelta
from itertools import groupby
from zoneinfo import ZoneInfo

import pytest
from test_table_dialects import read

from eraft_analysis.importing import runs
from eraft_analysis.importing.tables.ambiguity import AmbiguityError
from eraft_analysis.importing.tables.dates import Clock


def random_operations(draw):
    """Starts and latencies in microseconds, operations and outcomes. Coarse or narrow ranges make ambiguous numbers."""
    step, grain = draw.choice([1, 1000, 10**6]), draw.choice([1, 1, 1000])
    least, most = draw.choice([(1, 999), (1000, 9999), (1, 5000), (1, 3_000_000)])
    starts = sorted(draw.sample(range(0, 3000 * 10**6 if step > 1000 else 20 * 10**6, step), draw.randint(1, 70)))
    return [
        (
            start,
            grain * draw.randint(least, most // (grain if most > 10**6 else 1)),
            draw.choice(["read", "update"]),
            draw.choice(["ok"] * 9 + ["failed"]),
        )
        for start in starts
    ]


#: Zones, and instants at which they set their clocks back or forward, or leave them alone.
MOMENTS = [
    ("Europe/Berlin", datetime(2026, 10, 25, 1, tzinfo=UTC)),
    ("Europe/Berlin", datetime(2026, 3, 29, 1, tzinfo=UTC)),
    ("America/New_York", datetime(2026, 11, 1, 6, tzinfo=UTC)),
    ("Australia/Lord_Howe", datetime(2026, 4, 4, 15, tzinfo=UTC)),
    ("Asia/Kolkata", datetime(2026, 5, 31, 18, 30, tzinfo=UTC)),
]
DATES = {
    "iso": "%Y-%m-%dT%H:%M:%S.%f%z",
    "dotted": "%d.%m.%Y %H:%M:%S{mark}%f",
    "american": "%m/%d/%Y %I:%M:%S.%f %p",
    "named": "%d %b %Y %H:%M:%S.%f",
}


def random_file(draw, rows):
    """The bytes, the options, the clock's origin in microseconds, and the answers to what the form may leave open.

    Each row ends with the number of its run.
    """
    separator, mark = draw.choice(",,;;\t| "), draw.choice(".,")
    # Spreadsheets mark thousands. They write no bars or spaces, and the separator of their locale.
    is_sheet = separator == "\t" or separator + mark in (",.", ";,")
    thousands = draw.choice(["", "", *([{".": ",", ",": "."}[mark]] * 2 * is_sheet), "\u202f", "'"])
    is_fixed, clock = draw.random() < 0.4, draw.choice(["s", "ms", "unix", *DATES])
    unit, places = draw.choice([("us", 0), ("ms", 3), ("s", 6)])

    def number(value, places):
        whole, part = divmod(value, 10**places)
        decimals = f"{part:0{places}}"[:places]
        decimals = decimals if is_fixed else decimals.rstrip("0")
        return f"{whole:,}".replace(",", thousands) + (decimals and mark + decimals)

    zone, change = draw.choice(MOMENTS)
    # The change falls between the first two rows or later ones.
    origin = 0 if clock in ("s", "ms") else round(change.timestamp()) * 10**6 - draw.choice(rows[1:] or rows)[0]
    answers = {"decimal_mark": "point" if mark == "." else "comma", "date_order": "mdy", "time_zone": zone}

    def time(start):
        if clock in ("s", "ms", "unix"):
            return number(origin + start, 3 if clock == "ms" else 6)
        moment = datetime.fromtimestamp(0, UTC) + timedelta(microseconds=origin + start)
        return moment.astimezone(ZoneInfo(zone)).strftime(DATES[clock].format(mark=mark))

    time_unit = {"s": "s", "ms": "ms", "unix": "s"}.get(clock)
    style = draw.choice(["{}_{}", "{} ({})", "{} [{}]"])
    columns = [
        (style.format("Start", time_unit) if time_unit else "start", [time(row[0]) for row in rows]),
        (style.format("latency", unit), [number(row[1], places) for row in rows]),
        ("operation", [row[2] for row in rows]),
        ("error", ["" if row[3] == "ok" else "refused" for row in rows]),
    ]
    if draw.random() < 0.4:
        notes = ["fine", "a, b; c", 'a 5" disk', "two\nlines", "#3", "Zürich"]
        columns.append(("note", [draw.choice(notes) for _ in rows]))
    has_runs = any(row[4] for row in rows)
    if has_runs:
        columns.append(("run", [str(row[4]) for row in rows]))
    draw.shuffle(columns)
    options, has_header = {}, draw.random() < 0.8
    if not has_header:
        place = {name[:3].lower(): str(index + 1) for index, (name, _) in enumerate(columns)}
        options = {"time_column": place["sta"], "unit": time_unit, "latency_column": place["lat"], "latency_unit": unit}
        options |= {"operation_column": place["ope"], "outcome_column": place["err"], "ok": [""]}
        options |= {"run_column": place.get("run", "none")}
    quotes_all, padding = draw.random() < 0.2, draw.choice(["", "", "", " "])
    trailing = "" if separator == " " else separator * draw.choice([0, 0, 1, 3])

    def line(cells):
        def quoted(cell):
            is_plain = (
                separator not in cell and "\n" not in cell and not (separator == " " and not re.fullmatch(r"\S+", cell))
            )
            return cell if is_plain and not quotes_all else '"' + cell.replace('"', '""') + '"'

        return (separator + padding).join(map(quoted, cells)) + trailing

    lines = [line(cells) for cells in zip(*(cells for _, cells in columns), strict=True)]
    for _ in range(draw.choice([0, 0, 3])):
        lines.insert(draw.randint(0, len(lines)), draw.choice(["", trailing, "# paused, 5 s", '# a 5" disk']))
    titles = ["Latency over time", "Start time, latency", "Run 7; Tuesday", "", "Clients: 8", f"sep={separator}"]
    titles = draw.sample(titles, draw.choice([0, 0, 1, 3])) if has_header else []
    lines = [*titles, *[line(name for name, _ in columns)] * has_header, *lines]
    lines = ["```csv", *lines, "```"] if draw.random() < 0.15 else lines
    text = "\n".join(lines) + draw.choice(["\n", "\n", "", "\n\n"])
    text = text.replace("\n", draw.choice(["\n", "\r\n", "\r"]))
    answers["run_column"] = "run" if has_runs else "none"
    return text.encode(draw.choice(["utf-8", "utf-8", "utf-8-sig", "utf-16"])), options, origin, answers


def answered(content, options, answers, asked):
    """Reads a file as a user would, who adds only the options that refusals ask for."""
    try:
        return read(content, **options)
    except AmbiguityError as error:
        name = error.choices[0].option.removeprefix("--").replace("-", "_")
        if name in options:
            raise
        asked[name] += 1
        return answered(content, options | {name: answers[name]}, answers, asked)


def test_random_operations_in_random_dialects_read_exactly():
    seeds = range(700 if os.environ.get("ERAFT_FULL") == "1" else 120)
    asked, unplaced = Counter(), 0
    for seed in seeds:
        draw = random.Random(seed)
        rows = random_operations(draw)
        count = draw.choice([1, 1, 3])
        rows = [(*row, count * n // len(rows)) for n, row in enumerate(rows)]
        content, options, origin, answers = random_file(draw, rows)
        try:
            found = answered(content, options, answers, asked)
        except AmbiguityError as error:
            # A few rows that are far apart do not show in which pass of a repeated hour they are.
            if "the order of the rows does not show" not in str(error):
                pytest.fail(f"seed {seed}: {error}")
            unplaced += 1
            continue
        if found.clock == Clock.LOCAL:
            # Without a zone, only differences are known.
            offset = found.operations["start"][0] - rows[0][0] - origin
            assert offset % (30 * 60 * 10**6) == 0, seed
            origin += offset
        parts = runs.split(found.operations)
        read_rows = [own.select("start", "latency", "operation", "outcome").rows() for _, own in parts]
        by_run = groupby(rows, key=lambda row: row[4])
        assert read_rows == [[(origin + row[0], *row[1:4]) for row in own] for _, own in by_run], seed
        text = content.decode("utf-16" if content.startswith(b"\xff") else "utf-8")
        assert found.tally.total == len(text.splitlines()) == len(rows) + sum(found.tally.skipped.values()), seed
    assert 0 < asked["decimal_mark"] < len(seeds) / 5
    assert asked["date_order"] > 0
    assert asked["time_zone"] > 5 * unplaced
