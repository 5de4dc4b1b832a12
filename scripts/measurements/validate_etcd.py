"""Compares the simulator's predictions with `implementation: etcd`: latency, throughput and failover time.

The simulator runs experiments/validation/etcd.yaml with this disk's fsync time. All predictions are printed before
etcd starts. Differences are reported, not checked; a run fails if an operation fails, the leader changes under load or
the switch loses packets. See docs/results/model.md.

Needs root, iproute2 and etcd 3.4, and takes about 15 minutes. A missing etcd is installed with apt.
"""

import argparse
import json
import os
import time
from pathlib import Path
from statistics import median

import pytest

from harness.etcd import ETCD_PACKAGES, etcd_version
from harness.etcd_scenarios import Metrics, Run, Scenario, scenarios
from harness.options import Parser
from harness.processes import ERAFT, install_missing_programs, run, step
from harness.reports import cell, print_columns

KEEP_FAILED = True


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = Parser(__doc__)
    parser.add_argument("--only", choices=list(scenarios(1, 1)), help="run one part")
    parser.add_integer("--seconds", 30, "the duration of each load", least=2, most=300)
    parser.add_integer("--crashes", 100, "the number of leader crashes", least=2, most=1000)
    parser.add_json()
    return parser.parse_args(arguments)


def measure_fsync_us(directory: Path) -> int:
    """The median time of a durable append to a preallocated file, as etcd's log is."""
    times = []
    with (directory / "fsync-probe").open("wb", buffering=0) as file:
        os.posix_fallocate(file.fileno(), 0, 1 << 20)
        for _ in range(200):
            time.sleep(0.01)
            start = time.monotonic()
            file.write(b"x" * 256)
            os.fdatasync(file.fileno())
            times.append(time.monotonic() - start)
    return round(1e6 * median(times))


def measure(scenario: Scenario, directory: Path) -> tuple[Metrics, str]:
    """The metrics of a new etcd group, and the conditions under which they were measured."""
    metrics = scenario.measure(Run(directory))
    manifest = json.loads((directory / "manifest.json").read_text())
    lost = [remark["text"] for remark in manifest["typed_remarks"] if remark["code"] == "packets-lost"]
    assert not lost, f"{scenario.name}: {lost[0]}; repeat on an idle machine"
    conditions = ["{cores} cores, load average {load}".format(**manifest["host"]), *manifest["remarks"]]
    if metrics.get("link utilisation %", 100) < 95:
        conditions.append("WARNING: the link was not saturated, so something else limited the throughput")
    return metrics, "; ".join(conditions)


def comparison_rows(predicted: Metrics, measured: Metrics) -> list[list[str]]:
    """The error is the simulator's, relative to etcd."""
    rows = []
    for name, value in measured.items():
        comparable = name in predicted and value and not name.startswith("standard error")
        error = 100 * (predicted[name] / value - 1) if comparable else None
        rows.append([name, cell(predicted.get(name), ".1f"), cell(value, ".1f"), cell(error, "+.1f")])
    return rows


def test_simulator_against_etcd(executable: None, directory: Path, options: argparse.Namespace) -> None:
    if os.geteuid() != 0:
        pytest.skip("network namespaces need root")
    install_missing_programs(ETCD_PACKAGES)
    if not (version := etcd_version()).startswith("3.4."):
        pytest.skip(f"found etcd {version}, expected 3.4, whose defaults the spec has")
    parts = scenarios(options.seconds, options.crashes)
    chosen = [scenario for part in parts if options.only in (None, part) for scenario in parts[part]]

    fsync_us = measure_fsync_us(directory)
    step(f"Predictions, with an fsync of {fsync_us} us")
    predicted = {it.name: it.measure(Run(directory / f"simulated-{it.name}", fsync_us)) for it in chosen}
    for name, metrics in predicted.items():
        print(f"{name}: " + ", ".join(f"{metric} {value:.1f}" for metric, value in metrics.items()))

    inputs = {"eraft": run(ERAFT, "--version"), "etcd": version, "fsync_us": fsync_us}
    inputs |= {"seconds": options.seconds, "crashes": options.crashes}
    results = {}
    for scenario in chosen:
        step(f"etcd {version}: {scenario.name}")
        measured, conditions = measure(scenario, directory / scenario.name)
        print_columns([["", "simulated", "etcd", "error %"], *comparison_rows(predicted[scenario.name], measured)])
        print(conditions)
        results[scenario.name] = {"simulated": predicted[scenario.name], "etcd": measured, "conditions": conditions}
        if options.json:
            options.json.write_text(json.dumps({**inputs, "scenarios": results}, indent=2) + "\n")
