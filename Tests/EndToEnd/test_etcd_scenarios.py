"""The parsers and statistics of scripts/validate-etcd. Needs no etcd, no eraft executable and no root."""

import pytest

from harness.etcd import Election, elections_won
from harness.etcd_scenarios import Load, failover_metrics
from harness.load import Sample
from harness.switch import Counters, link_commands, parse_counters
from validate_etcd import comparison_rows


def test_links_take_half_the_round_trip_and_limit_only_traffic_between_sites():
    assert link_commands({"a": {"a": "0.3ms", "b": "72.5ms"}, "b": {"b": "1ms"}}, mbit=10) == [
        "link 0 0 delay=150000ns bandwidth=unlimited",
        "link 0 1 delay=36250000ns bandwidth=10000000",
        "link 1 0 delay=36250000ns bandwidth=10000000",
        "link 1 1 delay=500000ns bandwidth=unlimited",
    ]


@pytest.mark.parametrize("row", [{}, {"a": "1s"}, {"a": 5}])
def test_a_round_trip_must_be_in_milliseconds(row):
    with pytest.raises(AssertionError, match=r"links\.matrix\.a\.a: found"):
        link_commands({"a": row}, mbit=None)


def test_switch_counters():
    reply = """link 1 2 received=150 bytes=9000 sent=150 lost=0 overflowed=0 cut=0 duplicated=0 late=1
link 2 1 received=50 bytes=2600 sent=50 lost=0 overflowed=0 cut=0 duplicated=0 late=0
total received=200 missed=1 crowded=2 unsent=4 strange=8 lateness=100:90:0:9:0:0:0:0:0:0:0:1
end
"""
    assert parse_counters(reply) == Counters({(1, 2): 9000, (2, 1): 2600}, late=0.005, lateness_p99_us=8, lost=7)


def test_elections_skip_other_roles_and_an_incomplete_line():
    log = """{"level":"info","ts":"1970-01-01T00:00:01.000Z","msg":"8e9e became candidate at term 12"}
{"level":"info","ts":"1970-01-01T01:00:01.250+0100","msg":"8e9e became leader at term 12"}
{"level":"info","ts":"1970-01-01T00:00:09.000Z","msg":"8e9e became leader at term 1"""
    assert elections_won(3, log) == [Election(term=12, winner=3, won=1.25)]


def test_latency_counts_starts_and_throughput_counts_ends():
    times = [(1, 10.1), (2, 10.2), (3, 10.3), (10, 10.5), (11, 12.5), (11.5, 14), (12, 12.1)]
    samples = {"a": [Sample(start, end, True, "", True) for start, end in times]}
    assert Load("load", ["a"], 2, writes=True, mbit=1).metrics(samples, 10, 12) == {"ops/s": 2, "a p50 ms": 1500}


@pytest.mark.parametrize(("samples", "problem"), [([], "no operation"), ([Sample(1, 1.1, False, "", True)], "failed")])
def test_a_load_with_failures_or_without_operations_has_no_result(samples, problem):
    with pytest.raises(AssertionError, match=problem):
        Load("load", ["a"], 2, writes=True).metrics({"a": samples}, 0, 2)


def test_failover_metrics():
    assert failover_metrics([(3000, 2), (1000, 1), (1000, 1), (1000, 1)]) == {
        "mean ms": 1500,
        "standard error ms": 500,
        "p10 ms": 1000,
        "p50 ms": 1000,
        "p90 ms": 3000,
        "more than one term %": 25,
    }


def test_errors_are_relative_to_etcd():
    assert comparison_rows({"a": 75, "zero": 1}, {"a": 100, "zero": 0, "etcd only": 2}) == [
        ["a", "75.0", "100.0", "-25.0"],
        ["zero", "1.0", "0.0", "-"],
        ["etcd only", "-", "2.0", "-"],
    ]
