"""Dates, zones and times of day: the time that passed is read exactly, or the import asks."""

import json
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pandas as pd
import polars as pl
import pytest
from test_table_dialects import read

from eraft_analysis import api
from eraft_analysis.errors import AnalysisError

BERLIN = ZoneInfo("Europe/Berlin")
#: When Berlin sets its clocks back, and forward.
AUTUMN, SPRING = datetime(2026, 10, 25, 1, tzinfo=UTC), datetime(2026, 3, 29, 1, tzinfo=UTC)
#: From 90 minutes before a change to 90 minutes after it.
SECONDS = list(range(-5400, 5400, 10))


def local(change, seconds, form="%Y-%m-%d %H:%M:%S"):
    times = ((change + timedelta(seconds=second)).astimezone(BERLIN) for second in seconds)
    return "start,latency_ms\n" + "".join(f"{time:{form}},5\n" for time in times)


def starts(content, **options):
    return [start / 1e6 for start in read(content, **options).operations["start"]]


@pytest.mark.parametrize(
    "cell",
    [
        "2026-03-14T15:04:05.25Z",
        "2026-03-14 16:04:05.250000999+01:00",
        "2026-03-14 10:04:05.25-05",
        "2026/03/14 20:34:05.25 +0530",
        "14.3.26 15:04:05,25 UTC",
        "3/14/2026 3:04:05.25 PM GMT",
        "Mar 14, 2026 15:04:05.25 UTC",
        "Sat Mar 14 2026 16:04:05.25 GMT+0100 (Central European Standard Time)",
        "2026-03-14 16:04:05.25 +0100 CET m=+0.25",
        "2026-03-14 12:04:05.25 -0300 -03",
    ],
)
def test_spellings_of_one_instant(cell):
    assert starts(f"start;latency_ms\n{cell};5\n") == [datetime(2026, 3, 14, 15, 4, 5, 250_000, UTC).timestamp()]


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("2026-03-14 10:00:00", "2026-03-14 10:00"),
        ("2026-03-14 10:00:00", "2026-03-14 10:00:01Z"),
        ("2026-03-14 10:00:00", "2026-03-14 10:00:01 CST"),
        ("2026-03-14 10:00:00", "10:00:01"),
        ("2026-03-14 10:00:00", "2026-02-30 10:00:01"),
        ("2026-03-14 10:00:00", "2026-03-14 10:00:001"),
        ("2026-03-14 10:00:00", "26-03-14 10:00:01"),
        ("13/03/2026 10:00:00", "03/14/2026 10:00:00"),
        ("10:00:00", "Jan 1 10:00:01"),
        ("10:00:00", "12:30.5"),
    ],
)
def test_a_time_that_is_unlike_the_first_is_an_error(first, second):
    with pytest.raises(AnalysisError, match=f"line 3, column start: found '{second}'"):
        read(f"start,latency_ms\n{first},5\n{second},5\n")


def test_a_spreadsheet_may_have_dropped_the_seconds():
    with pytest.raises(AnalysisError, match=r"line 2, .* expected a number, or a time with seconds"):
        read("start,latency_ms\n2026-03-14 10:00,5\n")


def test_the_order_of_day_and_month_can_be_stated():
    content = "start,latency_ms\n01/06/2026 00:00:00Z,1\n02/06/2026 00:00:00Z,1\n"
    with pytest.raises(AnalysisError, match="expected --date-order"):
        read(content)
    for order, days in (("dmy", 1), ("mdy", 31)):
        first, last = starts(content, date_order=order)
        assert last - first == days * 86400


@pytest.mark.parametrize("change", [AUTUMN, SPRING], ids=["autumn", "spring"])
@pytest.mark.parametrize(
    "seconds",
    [SECONDS, SECONDS[::-1], SECONDS + SECONDS, [-20, 10, -10, 20], [1800, 3000, 3700]],
    ids=["in order", "newest first", "client by client", "in the order of ends", "from the second pass on"],
)
def test_local_times_pass_a_change_of_the_clocks(change, seconds):
    expected = [change.timestamp() + second for second in seconds]
    assert starts(local(change, seconds), time_zone="Europe/Berlin") == expected


@pytest.mark.parametrize("change", [AUTUMN, SPRING], ids=["autumn", "spring"])
@pytest.mark.parametrize("seconds", [SECONDS, [-20, 20]], ids=["hours", "seconds"])
def test_local_times_need_their_zone_when_clocks_change(imported, change, seconds):
    assert "--time-zone ZONE" in imported(local(change, seconds))
    run = imported(local(change, seconds, "%Y-%m-%d %H:%M:%S%z"))
    assert run.trace("latency")["intended_s"].max() == seconds[-1] - seconds[0]


def test_the_clocks_may_change_between_two_files(imported, tmp_path):
    (tmp_path / "a").write_text(local(SPRING, [-40_000]))
    assert "the files: found dates without a zone" in imported(local(SPRING, [40_000]), "a")


def test_a_recording_within_the_repeated_hour_needs_its_offset():
    content = local(AUTUMN, [60, 70])
    with pytest.raises(AnalysisError, match=r"line 2, .* the order of the rows does not show"):
        read(content, time_zone="Europe/Berlin")
    assert starts(content, time_zone="+01:00")[0] == AUTUMN.timestamp() + 60


@pytest.mark.parametrize(
    ("zone", "message"),
    [("Europe/Berlin", "line 2, .* did not skip"), ("Berlin", "--time-zone: found Berlin, expected one such as")],
)
def test_the_zone_must_fit(zone, message):
    with pytest.raises(AnalysisError, match=message):
        read("start,latency_ms\n2026-03-29 02:30:00,5\n", time_zone=zone)


def test_a_name_can_say_that_times_are_in_utc():
    assert starts("start_utc,latency_ms\n2026-10-25 01:00:00,5\n") == [AUTUMN.timestamp()]


@pytest.mark.parametrize("library", [pl, pd])
def test_a_data_frame_has_local_times_too(library):
    times = [(AUTUMN + timedelta(seconds=second)).astimezone(BERLIN) for second in SECONDS]
    aware, naive = (
        library.DataFrame({"start": column, "latency_ms": [5] * len(times)})
        for column in (times, [time.replace(tzinfo=None) for time in times])
    )
    with pytest.raises(AnalysisError, match="time_zone='ZONE'"):
        api.load(naive, warn=lambda _: None)
    for frame, options in ((aware, {}), (naive, {"time_zone": "Europe/Berlin"})):
        study = api.load(frame, warn=lambda _: None, **options)
        assert study.trace("latency")["intended_s"].to_list() == [second + 5400 for second in SECONDS]


def test_local_events_next_to_unix_times_need_their_zone(imported, tmp_path):
    (tmp_path / "events").write_text("time,event\n2026-06-15 12:00:05,crash\n")
    first = datetime(2026, 6, 15, 10, tzinfo=UTC).timestamp()
    content = "start_s,latency_ms\n" + "".join(f"{first + n},5\n" for n in range(10))
    assert "expected times on one clock, or --time-zone" in imported(content, "--events=events")
    assert [fault.start for fault in imported(content, "--events=events", "--time-zone=Europe/Berlin").faults] == [5]


def test_the_manifest_claims_no_zone_that_is_unknown(imported):
    run = imported("start,latency_ms\n2026-06-15 12:00:05,5\n")
    assert json.loads((run.path / "manifest.json").read_text())["imported"]["start"] == "2026-06-15T12:00:05"


@pytest.mark.parametrize("days", [15, 30])
@pytest.mark.parametrize("name", ["start", "timestamp"])
def test_an_uptime_is_as_large_as_a_unix_time(imported, name, days):
    content = f"{name},latency_ms\n" + "".join(f"{days * 86400 * 10**9 + n * 10**9},2\n" for n in range(31))
    assert "--unit ns  # if it lasts 30 s" in imported(content)
    assert imported(content, "--unit=ns").trace("latency")["intended_s"].max() == 30


def test_a_column_that_is_named_unix_time_shows_its_unit():
    assert starts("unix_time,latency_ms\n1780000000250,5\n") == [1780000000.25]


NIGHT = "start,latency_ms\n23:59:00,1\n23:59:59.5,1\n00:00:00.5,1\n00:05:00,1\n"


def test_times_of_day_can_pass_midnight(imported, tmp_path):
    (tmp_path / "late").write_text("start,latency_ms\n00:01:00,2\n")
    assert imported(NIGHT, "late").trace("latency")["intended_s"].to_list() == [0, 59.5, 60.5, 120, 360]


def test_times_of_day_in_one_day_pass_no_midnight():
    assert starts("start,latency_ms\n08:00:00,1\n16:00:00,1\n") == [8 * 3600, 16 * 3600]


def test_a_latency_can_be_written_like_a_time_of_day():
    assert read("start_s,latency\n0,0:00:00.012\n1,0:01:02.5\n").operations["latency"].to_list() == [12_000, 62_500_000]


def test_an_operation_can_pass_midnight():
    assert read("start,end\n23:59:59.5,00:00:00.5\n").operations["latency"].to_list() == [10**6]


@pytest.mark.parametrize(
    ("event", "expected"),
    [("00:00:30,00:00:32", (90, 92)), ("23:59:30,00:00:32", (30, 92)), ("23:59:30,23:59:32", (30, 32))],
)
def test_an_event_is_on_either_side_of_midnight(imported, tmp_path, event, expected):
    (tmp_path / "events").write_text(f"start,end,event\n{event},crash\n")
    assert [(fault.start, fault.end) for fault in imported(NIGHT, "--events=events").faults] == [expected]


def test_times_of_day_cover_less_than_a_day():
    with pytest.raises(AnalysisError, match="expected dates with them"):
        read(local(SPRING + timedelta(days=9), range(0, 120_000, 600), "%H:%M:%S"))


def test_times_of_day_that_are_set_back_are_not_laid_over_each_other(imported):
    assert "or a clock that was set back" in imported(local(AUTUMN, SECONDS, "%H:%M:%S"))
