"""Scenarios that run both in the simulator and on etcd. The same code computes the metrics of both."""

import csv
import itertools
import json
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean, stdev

import yaml

from harness.load import Sample, latency_ms
from harness.processes import CHECKOUT, ERAFT, run

SPEC = CHECKOUT / "experiments/validation/etcd.yaml"
SITES = tuple(yaml.safe_load(SPEC.read_text())["sites"])
WARM_UP_SECONDS = 5
HEADER_BYTES = 52
SIMULATED_SECONDS, SIMULATED_CRASHES = 120, 1000

Metrics = dict[str, float]


@dataclass(frozen=True)
class Run:
    """One run of the spec: simulated with this fsync time, or without one on etcd."""

    output: Path
    fsync_us: int | None = None

    @property
    def is_simulated(self) -> bool:
        return self.fsync_us is not None

    def execute(self, settings: Mapping[str, object]) -> None:
        # The spec's other settings describe etcd to the simulator.
        group = {"voters": dict.fromkeys(SITES, 1), "leader": SITES[0]}
        place: dict[str, object] = {"world": "netns", "implementation": "etcd", "group": group}
        if self.is_simulated:
            place = {"resources.disk_sync": f"{self.fsync_us}us"}
        words = [f"--set={key}={json.dumps(value)}" for key, value in {**settings, **place}.items()]
        run(ERAFT, "run", SPEC, "--out", self.output, *words, timeout=7200)

    def rows(self, name: str) -> list[dict[str, str]]:
        with (self.output / name).open(newline="") as file:
            return list(csv.DictReader(file))


@dataclass(frozen=True)
class Load:
    """Clients at `sites` send to the leader: Poisson arrivals at `rate` per site, or else a closed loop."""

    name: str
    sites: Sequence[str]
    seconds: int
    writes: bool
    rate: int = 0
    clients: int = 1
    value_bytes: int = 128
    mbit: int | None = None

    def metrics(self, samples: Mapping[str, Sequence[Sample]], start: float, end: float) -> Metrics:
        """Latency is of the operations that start in the interval, and throughput of those that end in it."""
        metrics = {}
        for site in self.sites:
            started = [sample for sample in samples[site] if start <= sample.intended < end]
            assert all(sample.ok for sample in started), f"{self.name}: operations from {site} failed"
            if self.mbit:
                metrics["ops/s"] = sum(it.ok and start <= it.ended < end for it in samples[site]) / (end - start)
            for percent in (50, 99) if self.rate else (50,):
                latency = latency_ms(started, percent / 100)
                assert latency is not None, f"{self.name}: no operation started at {site}"
                metrics[f"{site} p{percent} ms"] = latency
        return metrics

    def measure(self, run: Run) -> Metrics:
        phase = {"sites": self.sites, "mix": {"update" if self.writes else "read": 1}, "keys": {"count": 1}}
        load = {"rate": f"{self.rate * len(self.sites)}/s"} if self.rate else {"clients": self.clients}
        end = WARM_UP_SECONDS + (SIMULATED_SECONDS if run.is_simulated else self.seconds)
        settings = {
            "duration": f"{end}s",
            "workload": [{**phase, **load, "value": f"{self.value_bytes}B"}],
            "links.bandwidth": f"{self.mbit}Mbps" if self.mbit else "unlimited",
        }
        run.execute(settings)
        assert len(run.rows("elections.csv")) == 1, f"{self.name}: the leader changed"
        samples: dict[str, list[Sample]] = {site: [] for site in self.sites}
        for row in run.rows("latency.csv"):
            intended = float(row["intended_s"])
            ended = intended + float(row["latency_ms"]) / 1000
            samples[row["site"]].append(Sample(intended, ended, row["outcome"] == "ok", row["server"], self.writes))
        metrics = self.metrics(samples, WARM_UP_SECONDS, end)
        if self.mbit and not run.is_simulated:
            # The link to the nearest follower limits the commit rate. With an adapter, a message is a packet.
            rows = [row for row in run.rows("traffic.csv") if row["site"] == SITES[1]][WARM_UP_SECONDS:end]
            sent = sum(int(row["bytes_in"]) + HEADER_BYTES * int(row["messages_in"]) for row in rows)
            rate = sent / (float(rows[-1]["end_s"]) - float(rows[0]["start_s"]))
            metrics["link utilisation %"] = 100 * 8 * rate / (self.mbit * 1e6)
            metrics["link bytes/op"] = rate / metrics["ops/s"]
        return metrics


def failover_metrics(elections: Sequence[tuple[float, int]]) -> Metrics:
    """Summarises the milliseconds without a leader and the number of terms that each election took."""
    times = sorted(milliseconds for milliseconds, _ in elections)
    metrics = {"mean ms": fmean(times), "standard error ms": stdev(times) / math.sqrt(len(times))}
    metrics |= {f"p{percent} ms": times[math.ceil(percent * len(times) / 100) - 1] for percent in (10, 50, 90)}
    return metrics | {"more than one term %": 100 * fmean(terms > 1 for _, terms in elections)}


@dataclass(frozen=True)
class Failover:
    """The leader of an idle group is killed, and restarted a few seconds later."""

    name: str
    crashes: int

    def measure(self, run: Run) -> Metrics:
        crashes = SIMULATED_CRASHES if run.is_simulated else self.crashes
        # No multiple of the heartbeat interval, so that the crashes spread over it.
        period_ms = 6037
        settings = {
            "duration": f"{period_ms * (crashes + 1)}ms",
            "workload": [{"mix": "write-only", "rate": "1/h", "keys": {"count": 1}}],
            "faults": [{"every": f"{period_ms}ms", "crash": "leader", "restart_after": "3500ms"}],
            "record.windows": "10s",
        }
        run.execute(settings)
        pairs = [(old, new) for old, new in itertools.pairwise(run.rows("elections.csv")) if new["trigger"] == "crash"]
        return failover_metrics(
            [(float(new["leaderless_ms"]), int(new["term"]) - int(old["term"])) for old, new in pairs]
        )


Scenario = Load | Failover


def scenarios(seconds: int, crashes: int) -> dict[str, list[Scenario]]:
    return {
        "latency": [
            Load("writes", SITES, seconds, writes=True, rate=20),
            Load("reads", SITES, seconds, writes=False, rate=20),
            *(Load(f"one-reader-{site}", [site], math.ceil(seconds / 4), writes=False) for site in SITES),
        ],
        "saturation": [
            Load("4KiB-10Mbps", SITES[:1], seconds, writes=True, clients=64, value_bytes=4096, mbit=10),
            Load("256B-1Mbps", SITES[:1], seconds, writes=True, clients=64, value_bytes=256, mbit=1),
        ],
        "failover": [Failover("failover", crashes)],
    }
