"""Made-up sweeps of E12 and E15 to E23, which pass their checks unless an argument is changed."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from sweeps import SEEDS, Sweep

from eraft_analysis.results.study import Study


def fleet(role: str, count: int, site: str = "far") -> list[dict[str, Any]]:
    return [
        {"start_s": 5, "end_s": 6, "node": f"{role}{number}", "site": site, "role": role} for number in range(count)
    ]


def leader(site: str = "near") -> dict[str, Any]:
    return {"start_s": 5, "end_s": 6, "node": "n0", "site": site, "role": "leader"}


# Results of each experiment: as published when nothing is changed.


def offload(path: Path, worse: float = 1.0, bend: float = 0.0, copy: float = 1000) -> Study:
    sweep = Sweep(path / "E15")
    for followers in (4, 8, 30):
        for secretaries in (0, 1):
            for number, seed in enumerate(SEEDS):
                voters = {"near": followers // 2 + 1, "far": followers // 2}
                spec: dict[str, Any] = {"group": {"voters": voters}}
                copies = followers
                if secretaries:
                    spec["fleet"] = {"secretaries": {"far": 1}}
                    copies = (followers // 2 + 1) * worse
                egress = 500 + copy * copies + bend * followers**2 + number
                sweep.add(
                    {"followers": str(followers), "secretaries": str(secretaries), "seed": seed},
                    spec,
                    {"traffic": [leader(), *fleet("secretary", secretaries)]},
                    leader_egress_bytes_per_s=egress,
                )
    return sweep.write()


def interruption(
    path: Path,
    delays: Mapping[str, float] | None = None,
    elections: int = 0,
    verdict: str = "pass",
    given_up: int = 0,
) -> Study:
    delays = {"without": 280, "with": 20, **(delays or {})}
    sweep = Sweep(path / "E17")
    for notice, delay in delays.items():
        for number, seed in enumerate(SEEDS):
            windows = [
                {"start_s": start, "end_s": start + 1, "site": "all", "operation": "update", "count": 10,
                 "max_ms": 80 + (delay + number if start == 30 else 0)}
                for start in range(15, 40)
            ]  # fmt: skip
            spec = {
                "group": {"heartbeat": "150ms", "relay": {"timeout": "450ms"}},
                "fleet": {"secretaries": {"far": 1}},
            }
            traces = {
                "latency_windows": windows,
                "revocations": [{"at_s": 30.5}],
                "availability": [
                    {
                        "start_s": 30,
                        "end_s": 31,
                        "site": "all",
                        "operation": "update",
                        "offered": 9,
                        "unknown": given_up,
                    }
                ],
                "traffic": [leader(), *fleet("secretary", 1)],
                "elections": [{"won_s": 1, "term": 1}] + [{"won_s": 33 + n, "term": 2 + n} for n in range(elections)],
            }
            sweep.add({"notice": notice, "seed": seed}, spec, traces, verdict=verdict)
    return sweep.write()


def succession(path: Path, slower: float = 1.1, verdict: str = "pass", leaderless: float = 1000) -> Study:
    sweep = Sweep(path / "E18")
    for kind in ("without", "with"):
        for number, seed in enumerate(SEEDS):
            spec = {"fleet": {"secretaries": {"far": 1}}} if kind == "with" else {}
            milliseconds = leaderless * (1 + number / 1000) * (slower if kind == "with" else 1)
            traces = {"traffic": [leader(), *fleet("secretary", int(kind == "with"))]}
            sweep.add({"fleet": kind, "seed": seed}, spec, traces, leaderless_ms=milliseconds, verdict=verdict)
    return sweep.write()


def observing(
    path: Path, saturates_at: int = 1000, double: float = 1.05, working: float = 1.0, served: float = 2.0
) -> Study:
    """At twice the rate `served` times the reads end well, and the leader sends `double` as much."""
    sweep = Sweep(path / "E19")
    for load in ("saturating", "single", "double"):
        for observers in (8, 16, 24, 32):
            for number, seed in enumerate(SEEDS):
                traces = {"traffic": [leader(), *fleet("observer", int(observers * working))]}
                sweep.add(
                    {"load": load, "observers": str(observers), "seed": seed},
                    {"fleet": {"observers": {"far": observers}}},
                    traces,
                    ok=served * (10000 * min(observers, saturates_at) + number)
                    if load == "double"
                    else 10000 * min(observers, saturates_at) + number,
                    leader_egress_bytes_per_s=1000 * observers * (double if load == "double" else 1),
                )
    return sweep.write()


def feeding(path: Path, egress: Mapping[str, float] | None = None, waits: Mapping[str, float] | None = None) -> Study:
    egress = {"leader": 9000, "secretary": 4000, "follower": 3000, **(egress or {})}
    waits = {"leader": 80, "secretary": 85, "follower": 90, **(waits or {})}
    sweep = Sweep(path / "E20")
    for source in egress:
        for number, seed in enumerate(SEEDS):
            spec: dict[str, Any] = {"fleet": {"observers": {"far": 2}}}
            traffic = [leader(), *fleet("observer", 2)]
            if source == "secretary":
                spec["fleet"]["secretaries"] = {"far": 1}
                traffic += fleet("secretary", 1)
            window = {"start_s": 5, "end_s": 6, "site": "far", "operation": "read", "count": 9}
            traces = {"traffic": traffic, "latency_windows": [{**window, "p50_ms": waits[source] + number}]}
            sweep.add({"source": source, "seed": seed}, spec, traces, leader_egress_bytes_per_s=egress[source])
    return sweep.write()


def acknowledging(path: Path, added: float = 1.0, seeds: tuple[str, ...] = SEEDS) -> Study:
    sweep = Sweep(path / "E21")
    for kind in ("direct", "carried"):
        for number, seed in enumerate(seeds):
            latency = 90 + number + (added if kind == "carried" else 0)
            traces = {"traffic": [leader(), *fleet("secretary", 1)]}
            spec = {"fleet": {"secretaries": {"far": 1}}}
            sweep.add(
                {"acknowledgements": kind, "seed": seed}, spec, traces, write_p50_ms=latency, write_p95_ms=latency + 5
            )
    return sweep.write()


def crossing(path: Path, ours: float = 1.0, paper: float = 0.1) -> Study:
    sweep = Sweep(path / "E16")
    for delay in ("0", "50"):
        for system, factor in (("raft", 1.0), ("geo-raft", ours), ("geo-raft-paper", paper)):
            for voters in ("3", "9"):
                for seed in SEEDS:
                    axes = {"delay": delay, "system": system, "voters": voters, "seed": seed}
                    sweep.add(axes, {}, {"traffic": []}, write_p50_ms=(1 + int(delay)) * factor + int(seed) / 1000)
    return sweep.write()


def racing(path: Path, free: float = 0.9, narrow: float = 0.6) -> Study:
    sweep = Sweep(path / "E22")
    for card, factor in (("free", free), ("narrow", narrow)):
        for secretaries in ("0", "2"):
            for seed in SEEDS:
                rate = 1000 / (factor if secretaries == "2" else 1) + int(seed) / 100
                axes = {"card": card, "secretaries": secretaries, "seed": seed}
                sweep.add(axes, {}, {"traffic": []}, ok=rate, measured_s=1)
    return sweep.write()


def showing(path: Path, voters: int = 4, trigger: str = "crash", verdict: str = "pass") -> Study:
    sweep = Sweep(path / "E23")
    for demonstration in ("election", "membership"):
        for seed in SEEDS:
            traces = {
                "elections": [{"term": 2, "trigger": trigger, "lost_s": 8, "started_s": 9, "won_s": 9.1}],
                "membership": [{"voters": 3}, {"voters": voters}],
            }
            axes = {"demonstration": demonstration, "seed": seed}
            sweep.add(axes, {}, traces, leaderless_ms=1000 + int(seed), verdict=verdict)
    return sweep.write()


def half_a_year(path: Path, verdict: str = "pass", days: int = 180) -> Study:
    sweep = Sweep(path / "E12")
    for seed in SEEDS:
        epochs = [{"start_s": 86400 * day, "offered": 9, "ok": 9, "revocations": day % 2} for day in range(days)]
        traces = {"epochs": epochs, "outages": [{"end_s": 86400 * days}]}
        cells = {"revocations": 90, "simulated_s": 600, "unavailable_ms": 0, "verdict": verdict}
        sweep.add({"seed": seed}, {"duration": f"{days}d"}, traces, **cells)
    return sweep.write()
