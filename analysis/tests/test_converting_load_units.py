"""The unit of a load, wherever its table states it."""

import pytest
from converted import answers, converted, in_spec


def load(header="requests", title="", below="", beside="", suffix=""):
    """Its rows are five minutes apart, so that a count differs from a rate per minute."""
    rows = [f"{at},{value}{suffix},{beside}" for at, value in ((0, 600), (300, 1800))]
    return "\n".join([title, f"time_s,{header},unit", *([f"s,{below},"] if below else []), *rows])


@pytest.mark.parametrize("place", ["title", "header", "below", "beside"])
@pytest.mark.parametrize(
    ("unit", "rate"),
    [
        ("Requests per second", 600),
        ("requests_per_minute", 10),
        ("req/min", 10),
        ("rpm", 10),
        ("Count/Second", 600),
        ("requests per 10 min", 1),
        ("Requests (thousands)", 2000),
        ("requests x1000", 2000),
        ("Thousands of requests per minute", 10_000),
        ("kreq/s", 600_000),
        ("KOps/s", 600_000),
    ],
)
def test_the_unit_of_a_load_counts_wherever_it_stands(place, unit, rate):
    converted(load(**{place: unit})).gives(f"0,{rate} 300,{3 * rate}")


@pytest.mark.parametrize(
    ("places", "rate"),
    [
        ({"title": "API requests per minute, in thousands"}, 10_000),
        ({"title": "unit: thousands", "header": "writes_per_s"}, 600_000),
        ({"title": "# requests per minute"}, 10),
        ({"title": "# one row per minute", "header": "rps"}, 600),
        ({"title": "# https://grafana.example/d/abc", "header": "checkout rps", "suffix": " req/s"}, 600),
        ({"title": "# 10k keys, 1KB values", "header": "rps"}, 600),
        ({"title": "# exported by J. K. Smith", "header": "rps"}, 600),
        ({"title": "# 1000 clients of 10.0.0.100, 100% reads, 1k byte values", "header": "rps"}, 600),
        ({"title": "A cluster with 3 million keys", "header": "rps"}, 600),
        ({"title": "# In thousands", "header": "requests (thousands)"}, 2000),
        ({"title": "in thousands", "header": "rpm", "below": "req/min"}, 10_000),
        ({"title": "Load of eu/shop (v2), 14/03/2026", "beside": "Count"}, 2),
        ({"title": "# eraft trace: load\n# source: requests per minute", "header": "rate_per_s"}, 600),
    ],
)
def test_the_places_of_a_unit_add_to_each_other(places, rate):
    converted(load(**places), "--kind load").gives(f"0,{rate} 300,{3 * rate}")


@pytest.mark.parametrize(
    ("places", "options", "message"),
    [
        ({"header": "rps", "beside": "req/min"}, "", "found 'rps' and 'req/min'"),
        ({"title": "Requests per minute", "header": "rate_per_s"}, "", "expected one unit"),
        ({"title": "In millions", "below": "thousands"}, "", "expected one unit"),
        ({"title": "In thousands", "suffix": " req/s"}, "", "expected one unit"),
        ({"header": "req/min"}, "--value-column 2=requests_per_s", "expected one unit"),
        ({"header": "req/min"}, "--value-column 2=requests", "expected --values rate"),
        ({"title": "Requests per minute"}, "--values count", "expected --values rate"),
        ({"below": "dozens"}, "", "the unit dozens"),
        ({"beside": "MB/s"}, "", "line 3, column unit"),
    ],
)
def test_a_unit_that_is_unknown_or_contradicted_is_an_error(places, options, message):
    converted(load(**places), options).fails(message)


@pytest.mark.parametrize(
    "places",
    [
        {"title": "Requests (Tsd.)"},
        {"title": "Requests of the shop [Mio.]"},
        {"title": "Requests per month"},
        {"title": "Test at 500 rps"},
        {"title": "# Requests of service M"},
        {"title": "# plan: K"},
        {"title": "Requests x 100"},
        {"title": "Requests, 10k"},
        {"title": "# requests to /api/h"},
        {"title": "Mio. requests per minute"},
        {"title": "A shop with 2 million visits"},
        {"header": "Requests (%)"},
        {"header": "Anfragen/min"},
    ],
)
def test_a_heading_that_may_state_a_unit_is_asked_about(places):
    counts = ["0,2 300,6", "0,2000 300,6000", "0,2000000 300,6000000"]
    assert answers(load(**places), "--kind load") == [*counts, "0,600 300,1800", "0,10 300,30"]
    converted(load(**places), "--values rate").fails("--value-column all=requests_per_min")


@pytest.mark.parametrize(
    ("comment", "header", "rates"),
    [
        ("# In thousands", "rate_per_s", [600, 600_000]),
        ("# one row per minute\n# unit: millions", "rate_per_s", [600, 600_000_000]),
        ("# in thousands", "rpm", [10, 10_000]),
        ("# Requests per 10 min, x1000", "requests", [1, 1000]),
        ("# In thousands", "requests", [2, 2000, 600, 10]),
    ],
)
def test_a_comment_scales_no_load_by_itself_since_a_spec_skips_it(comment, header, rates):
    content = f"{comment}\ntime_s,{header}\n0,600\n300,300\n"
    found = [float(rows.split()[0].removeprefix("0,")) for rows in answers(content)]
    assert found == rates
    in_spec(content, "load").fails("may state a unit")


def test_a_name_that_starts_like_a_comment_can_have_a_scale():
    converted(load("# requests (thousands)"), "--kind load").gives("0,2000 300,6000")


@pytest.mark.parametrize(
    "title",
    [
        *("Shop requests in thousands", "Unit: 1000 requests", "# unit: 1000 req/s", "# multiply by 1,000"),
        *("# unit: KOps/s", "# KQPS", "# scale: 1000", "# scale=1e3", "# in 10^3", "# in 1k records per second"),
        *("# unit: 1k records", "# 1000 rows/s", "# Requests (Tsd.)", "# Values in K. Source: shop", "# 1000x"),
        *("Requests (000)", "Requests (mln)", "# Requests (thous.)", "# HTTP requests (production)"),
        "# YCSB workload A (50% reads)",
    ],
)
def test_a_known_period_leaves_an_unclear_scale_open(title):
    assert answers(load("rps", title=title))[:2] == ["0,600 300,1800", "0,600000 300,1800000"]


@pytest.mark.parametrize("rows", ["0,600\n{}\n300,1800\n", "0,600\n300,1800\n{}"])
@pytest.mark.parametrize("comment", ["# All values in thousands", "# In thousands", '"# In thousands",'])
def test_a_scale_in_a_comment_below_the_first_row_is_asked_about(rows, comment):
    assert answers("time_s,rps\n" + rows.format(comment))[:2] == ["0,600 300,1800", "0,600000 300,1800000"]


def test_no_answer_offers_rates_for_stated_counts():
    assert answers(load(title="# In thousands"), "--values count") == ["0,2 300,6", "0,2000 300,6000"]


def test_a_row_that_is_commented_out_states_no_scale():
    converted("time_s,rps\n0,600\n# 150,1000\n300,1800\n").gives("0,600 300,1800")


@pytest.mark.parametrize("title", ["# In millions", "Shop requests in thousands"])
def test_no_answer_offers_a_second_scale(title):
    assert answers(load("kreq/s", title=title)) == ["0,600000 300,1800000"]


@pytest.mark.parametrize(
    ("rows", "summary"), [("0,100\n30,2000\n40,2000", "mean 575, peak 2,000"), ("0,0.25", "mean 0.25, peak 0.25")]
)
def test_the_import_prints_the_mean_and_the_peak(capsys, rows, summary):
    converted(f"time_s,rate_per_s\n{rows}")
    assert f"requests per second: {summary}\n" in capsys.readouterr().out


def test_a_unit_does_not_choose_among_columns():
    table = "time_s,misses,hits/s\n0,600,1\n60,1800,2"
    converted(table).fails("found 2 columns of values")
    converted(table, "--sum --values rate").gives("0,601 60,1802")


def test_counts_and_rates_in_one_column_are_not_mixed():
    converted("time_s,requests\n0,60/min\n60,180").fails("--values")
