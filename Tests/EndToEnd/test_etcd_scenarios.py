"""The statistics of scripts/validate-etcd. Needs no etcd, no eraft executable and no root."""

import pytest

from harness.etcd_scenarios import Load, failover_metrics
from harness.load import Sample
from validate_etcd import comparison_rows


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
