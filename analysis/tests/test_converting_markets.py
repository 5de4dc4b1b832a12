"""Spot prices and instance counts."""

import json

import pytest
from converted import answers, converted, in_spec

LATE = ("eu-west-1a", "c5.large", "Linux/UNIX", "0.041000", "2026-03-02T11:00:00.000Z")
MIDDLE = ("eu-west-1b", "c5.large", "Linux/UNIX", "0.052000", "2026-03-02T10:30:00+00:00")
EARLY = ("eu-west-1a", "c5.large", "Linux/UNIX", "0.039500", "2026-03-02T10:00:00.000Z")
ALL = (LATE, MIDDLE, EARLY)
NAMES = ("AvailabilityZone", "InstanceType", "ProductDescription", "SpotPrice", "Timestamp")
ROWS = [
    "2026-03-02T10:00:00Z,eu-west-1a,c5.large,Linux/UNIX,0.0395",
    "2026-03-02T10:30:00Z,eu-west-1b,c5.large,Linux/UNIX,0.052",
    "2026-03-02T11:00:00Z,eu-west-1a,c5.large,Linux/UNIX,0.041",
]


def record(fields):
    return dict(zip(NAMES, fields, strict=True))


def page(*records):
    return json.dumps({"SpotPriceHistory": list(map(record, records)), "NextToken": ""})


def lines(form, rows=ALL):
    return "".join(form.format(*row) + "\n" for row in rows)


@pytest.mark.parametrize(
    "contents",
    [
        page(*ALL),
        [page(MIDDLE, EARLY), page(LATE, MIDDLE)],
        f"{page(MIDDLE, EARLY)}\n\ufeff{page(LATE, MIDDLE)}",
        f"[{page(LATE)}, {page(MIDDLE, EARLY)}]",
        json.dumps(list(map(record, ALL))),
        "\n".join(json.dumps(record(one)) for one in ALL),
        "NEXTTOKEN\teyJOZXh0\n" + lines("SPOTPRICEHISTORY\t{}\teuw1-az3\t{}\t{}\t{}\t{}"),
        "-----\n|  DescribeSpotPriceHistory  |\n+---+\n||  SpotPriceHistory  ||\n|+---+---+---+---+---+|\n"
        + lines("|| {} | {} | {} | {} | {} ||", (NAMES, *ALL)),
        "|  DescribeSpotPriceHistory  |\n" + lines("".join(f"||  {name} | {{}} ||\n" for name in NAMES)),
        "SpotPriceHistory:\n" + lines("- " + "  ".join(f"{name}: '{{}}'\n" for name in NAMES)),
        lines('"{4}","{1}","{0}","{2}","{3}"'),
        lines("{},{},{},{},{}", (NAMES, *ALL)),
        "# a test\ntimestamp;zone;instance;usd_per_hour\n" + lines("{4};{0};{1};{3}").replace("0.0", "0,0"),
    ],
    ids=range(13),
)
def test_all_outputs_of_aws_and_tables_are_one_history(contents):
    found = converted(contents, "--kind prices")
    found.gives(" ".join(ROWS))
    assert "# period: 2026-03-02T10:00:00Z to 2026-03-02T11:00:00Z\n" in found.text


def test_of_two_prices_the_first_is_kept():
    other = (*EARLY[:3], "0.07", EARLY[4])
    converted([page(EARLY), page(other, EARLY, other)]).gives(ROWS[0], "0.0395 and 0.07 USD/h; the first one is kept")


def test_a_part_of_a_history_begins_with_the_prices_in_force():
    part = "--from 2026-03-02T10:10:00Z --to 2026-03-02T11:00:00Z"
    converted(page(*ALL), part).gives(f"{ROWS[0].replace('10:00', '10:10')} {ROWS[1]}")
    converted(page(*ALL), "--zone eu-west-1b").gives(ROWS[1])
    converted(page(*ALL), "--to 2026-03-01T00:00:00Z").fails("found no price in that time")
    converted(page(*ALL), "--instance c5.lage").fails("did you mean c5.large?")


def test_only_a_spec_gets_the_prices_that_repeat_and_a_history_without_any():
    again = page(EARLY, (*EARLY[:4], LATE[4]))
    assert (len(converted(again).table), len(in_spec(again, "prices").table)) == (1, 2)
    converted(page()).fails("found no price")
    assert in_spec(page(), "prices").text


def test_azure():
    common = {"currencyCode": "USD", "armRegionName": "westeurope", "effectiveStartDate": "2026-01-01T00:00:00Z"}
    common |= {"unitOfMeasure": "1 Hour", "type": "Consumption", "armSkuName": "D2s"}
    kinds = [("", 0.12, ""), (" Spot", 0.0231, ""), (" Spot", 4.1e-2, " Windows"), (" Low Priority", 0.024, "")]
    items = [
        common | {"skuName": f"D2s{sku}", "retailPrice": usd, "productName": f"DSv3{os}"} for sku, usd, os in kinds
    ]
    pool = "2026-01-01T00:00:00Z,westeurope,D2s"
    converted(json.dumps({"Items": items, "Count": 4})).gives(f"{pool},Linux/UNIX,0.0231 {pool},Windows,0.041")
    converted(json.dumps({"Items": items[:1]})).fails("without a spot price")
    converted(json.dumps({"Items": items}).replace("USD", "EUR")).fails("EUR")


def sku(description, nanos, regions=("europe-west1",), day=1):
    rates = [{"unitPrice": {"currencyCode": "USD", "units": "0", "nanos": nanos}}]
    info = {"effectiveTime": f"2026-02-0{day}T00:00:00Z", "pricingExpression": {"tieredRates": rates}}
    return json.dumps({"skus": [{"description": description, "serviceRegions": regions, "pricingInfo": [info]}]})


def test_googles_machines_are_the_sum_of_their_parts_on_all_pages():
    both = ("europe-west1", "europe-west4")
    pages = [
        sku("Spot Preemptible N1 Predefined Instance Core running in EMEA", 10_000_000, both),
        sku("Spot Preemptible N1 Predefined Instance Ram running in EMEA", 1_000_000, both),
        sku("Spot Preemptible N1 Predefined Instance Core running in Belgium", 8_000_000),
        sku("Spot Preemptible N1 Predefined Instance Core running in Belgium", 9_000_000, day=2),
        sku("N1 Predefined Instance Core running in EMEA", 99_000_000),
        sku("Spot Preemptible N1 Custom Instance Core running in EMEA", 98_000_000),
    ]
    prices = {(time[9], zone[-1], kind): usd for time, zone, kind, _, usd in converted(pages).table}
    assert len(prices) == 36
    assert prices["1", "4", "n1-standard-2"] == "0.0275"
    assert prices["1", "1", "n1-standard-2"] == "0.0235"
    assert prices["2", "1", "n1-standard-2"] == "0.0255"
    assert prices["1", "4", "n1-highcpu-16"] == "0.1744"
    assert "of e2 (europe-west1)" in converted([*pages, pages[2].replace("N1", "E2")]).messages


def test_regions_are_kept_apart_and_a_single_one_stays_a_series():
    regions = "Time,Site,SpotPrice\n2026-03-01T00:00:00Z,East US,0.03\n2026-03-01T01:00:00Z,eu-west-1,0.09"
    assert [row[1] for row in converted(regions).table] == ["East-US", "eu-west-1"]
    newest_first = "time,region,price\n2026-03-01T00:01:00Z,a,$0.02\n2026-03-01T00:00:00Z,a,0.01 USD/h"
    converted(newest_first).gives("0,0.01 60,0.02", "not used: region")
    total = "timestamp,zone,usd_per_hour\n1772359200,a,1\n1772359200,Total,1"
    converted(total).gives("2026-03-01T10:00:00Z,a,unspecified,Linux/UNIX,1", "'Total'")


def test_a_series_of_prices():
    converted("# m5\r\nat_s,usd_per_hour\r\n0, 0.0312\r\n3600.5,0.035\r\n\r\n").gives("0,0.0312 3600.5,0.035")
    converted("usd_per_hour,timestamp\n0.1,2016-04-25T12:06:56Z\n0.2,2016-04-25T14:06:57+01:00").gives("0,0.1 3601,0.2")
    converted("at_s,usd_per_hour\n0,0.036500000000000005\n0.30000000000000004,0.037").gives("0,0.0365 0.3,0.037")
    converted("Timestamp (UTC),usd_per_hour\n2024-02-01 00:00,1\n2024-02-01 00:01,2").gives("0,1 60,2")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("at_s,usd_per_hour,OS\n0,1,Linux\n5,2,Windows", "line 3, column OS"),
        ("at_s,hour,usd_per_hour\n0,1,1\n0,2,3", "line 3, column hour"),
        ("time,region,zone,usd_per_hour\n1772323200,east,a,1\n1772323260,west,a,2", "line 3, column region"),
        ("at_s,price,currency\n0,1,USD\n5,1,EUR", "line 3, column currency"),
        ("timestamp,instance,usd_per_hour\n1772323200,a,1\n1772323260,b,1", "line 3, column instance"),
        ("1,2026-03-02T10:00:00Z,c5.large,eu-west-1a,0.04", "found no header"),
        ("at_s,zone,usd_per_hour\n0,a,1", "a column zone without timestamp"),
        ("time,price\ns,EUR/h\n0,1", "the unit EUR/h"),
        ("at_s,usd_per_hour\n", "found no row"),
        ("at_s,usd_per_hour\n0,1e-12", "line 2"),
        ("at_s,usd_per_hour\n0,1\n5,1\n4,1", "line 4"),
        ("timestamp,usd_per_hour\n2016-02-30T00:00:00Z,0.1", "line 2"),
        ("timestamp,usd_per_hour\n2024-02-01 00:00,1", "--time-zone"),
        ("timestamp,usd_per_hour\n01/02/2024 00:00Z,1", "--date-order"),
        ("SPOTPRICEHISTORY\teu-west-1a\tc5.large\tLinux/UNIX\tcheap\t2026-03-02T11:00:00.000Z", "line 1"),
        ('{"SpotPriceHistory": []} x', "JSON"),
        ('{"SpotPriceHistory": [3]}', "another structure"),
        ('{"SpotPriceHistory": [{"SpotPrice": 0.1, "InstanceType": "t"}]}', "without AvailabilityZone"),
        (page(EARLY).replace("0.039500", "a lot"), "'a lot'"),
        (page(EARLY).replace('Z"', '"'), "expected a time"),
    ],
    ids=lambda value: value[:40],
)
def test_an_error_in_prices_names_its_place(text, message):
    converted(text, "--kind prices").fails(message)


PROBES = '{"metadata": {"gap_seconds": 600}, "data": [4, 4, 1, 0, 0]}'


def test_counts_end_where_their_recording_does():
    converted(PROBES).gives("0,4 1200,1 1800,0 3000,0")
    converted(PROBES, "--from 10min --to 25min").gives("0,4 600,1 900,1")
    converted(PROBES, "--from 2h").fails("found 2h to the end, expected a part of 0s to 3000s")
    fleet = "0,1\n0,2\n1500,3\n2000,3\n"
    converted(fleet, "--kind revocations --unit milliseconds").gives("0,2 1.5,3 2,3")
    in_spec("0,2\n0.5,2\n1,1", "revocations", "--unit hours").gives("0,2 1800,2 3600,1")
    converted("0 2\n60 1", "--kind revocations").fails("--unit seconds  # if it lasts 60 s")
    converted("timestamp,count\n2025-01-01 10:01,1\n2025-01-01 10:00,2").gives("0,2 60,1")
    converted("timestamp,count\n1772359200000.0,3.0000000000000004\n1772359201000.0,2").gives("0,3 1,2")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("0,1\n5", "line 2"),
        ("0,1\n5,many", "line 2"),
        ("0,1\n5,-1", "line 2"),
        ("0,1\n5,1\n4,2", "line 3"),
        ("-1,1", "line 1"),
        ("at_s,count,gpu\n0,2,k80\n0,5,v100", "line 3, column gpu"),
        ('{"data": [1]}', "without metadata"),
        (PROBES.replace("4, 4, 1, 0, 0", ""), "no value in data"),
        (PROBES.replace("1,", "2.5,"), "2.5 as value 3"),
        (PROBES.replace("600", "0"), "gap_seconds 0"),
    ],
)
def test_an_error_in_counts_names_its_place(text, message):
    converted(text, "--kind revocations --unit seconds").fails(message)


def test_the_names_of_bamboos_files_show_which_are_in_seconds():
    name = "--in-spec aws-spot-instances-g4dn-xlarge-us-east-1c-2020-11-20-1930-to-2020-11-21-2200"
    converted("0,2\n60,1", f"{name}.csv").gives("0,2 60,1")
    converted("0,2\n0.5,1", f"{name}_scaled.csv").fails("--unit hours")


def test_a_price_needs_its_currency_and_its_period():
    for name, cell in (("price", "0.04"), ("price", "$0.04"), ("price_usd", "0.04"), ("hourly_price", "0.04")):
        assert answers(f"at_s,{name}\n0,{cell}") == ["0,0.04"]
    for table in ("hourly_price\n0,$0.04", "price\ns,USD/h\n0,0.04", "price_per_hour,currency\n0,0.04,USD"):
        converted(f"at_s,{table}").gives("0,0.04")


def test_a_price_can_have_its_unit_in_brackets_or_another_name():
    converted("at_s,Spot price (USD/h)\n0,0.04").gives("0,0.04")
    converted("at_s,m5 (USD/h)\n0,0.04", "--kind prices").fails("--value-column")


def test_files_and_options_must_be_of_one_kind():
    converted("0,8\n5,7\n").fails("found nothing that says what it holds, expected --kind")
    converted([page(EARLY), PROBES]).fails("found revocations, expected prices as before it")
    converted(PROBES, "--zone a").fails("--zone: does not apply to revocations")
    converted([PROBES, PROBES]).fails("only prices and loads can have several")
    converted("at_s,count\n0,1", "--unit hours").fails("expected the unit of the column")


@pytest.mark.parametrize("name", ["Spot price (¥)", "Spot price (€)", "spot_price_¢", "R$/h", "Price (CAD $/h)"])
def test_a_price_in_another_currency_is_rejected(name):
    option = f"--kind prices --value-column '{name}'" * ("spot" not in name.lower())
    converted(f"timestamp,{name}\n1790000000,3\n1790003600,4", option).fails("expected prices in US dollars")
    history = lines("{},{},{},{},{}", (NAMES, *ALL)).replace("SpotPrice", name)
    converted(history, option).fails("expected prices in US dollars")


def test_the_unit_of_a_price_counts_wherever_it_stands():
    table = "at_s,{0},unit\n0,3,{1}\n60,4,{1}"
    for name, unit in (("Spot price ($)", ""), ("spot_price", "1 Hour"), ("price", "USD/h")):
        converted(table.format(name, unit)).gives("0,3 60,4")
    for unit in ("cents/h", "USD/month", "EUR"):
        converted(table.format("spot_price", unit)).fails("line 2, column unit")
    converted("at_s,spot_price\ns,EUR\n0,3\n60,4").fails("the unit EUR")


def test_a_count_of_something_else_is_rejected():
    converted("at_s,count,unit\n0,8,instances\n60,4,instances").gives("0,8 60,4")
    converted("at_s,count,unit\n0,8,vCPUs\n60,4,vCPUs").fails("line 2, column unit")
