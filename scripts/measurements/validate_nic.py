"""Compares the simulated and the emulated NIC with a real node behind the kernel's shaper (`tc-tbf`).

One voter serves reads of 8 KiB. Each bulk connection keeps a quarter of a second of the NIC's capacity in flight, so
the NIC is saturated. A light reader on another connection sends Poisson arrivals. Its latency shows how much of the
bulk backlog is queued ahead of it, and the goodput of the bulk connections shows how the bandwidth divides.

  kernel     a real node in a network namespace, behind tbf with 1 ms of burst and a queue that never drops
  simulated  `eraft run` with `resources.egress`; each connection is a site at zero distance
  local      the same spec with `--world local`, where the node limits its own output

The results are reported, not checked. Needs root and iproute2.
"""

import csv
import functools
import itertools
import json
import os
import random
import sys
import time
from statistics import median

from harness.load import Operation, RespClient, Sample, closed_loop, latency_ms, open_loop
from harness.options import Parser, integers
from harness.processes import ERAFT, run
from harness.reports import MachineLoad, cell, print_columns, ratio
from harness.shaping import PAYLOAD_SHARE, ShapedCluster, bytes_per_second, tbf_parameters

VALUE_BYTES = 8192
BACKLOG_SECONDS = 0.25
WARM_UP_SECONDS = 2
WORLDS = ("kernel", "simulated", "local")
READ = Operation(b"key")


def parse(arguments):
    parser = Parser(__doc__)
    rates = 'the rates of the NIC in Mbit/s, at least 10 (default: "%(default)s")'
    parser.add_argument("--rates", type=integers, default="20 100 500", metavar="LIST", help=rates)
    bulk = 'the numbers of bulk connections, at most 8 (default: "%(default)s")'
    parser.add_argument("--connections", type=integers, default="1 2", metavar="LIST", help=bulk)
    parser.add_integer("--seconds", 8, "the duration of each measurement", most=600)
    parser.add_congestion()
    parser.add_json()
    options = parser.parse_args(arguments)
    if min(options.rates) < 10:
        parser.error(f"--rates: found {min(options.rates)}, expected at least 10")
    if max(options.connections) > 8:
        parser.error(f"--connections: found {max(options.connections)}, expected at most 8")
    return options


class Scenario:
    def __init__(self, mbit, connections, options):
        self.mbit, self.connections, self.options = mbit, connections, options
        self.name = f"{mbit}-{connections}"
        #: In reads per second.
        self.capacity = bytes_per_second(mbit) * PAYLOAD_SHARE / VALUE_BYTES
        self.depth = round(self.capacity * BACKLOG_SECONDS)
        self.light_rate = max(20, round(self.capacity / 50))

    def summarise(self, light, bulk, start):
        seconds = self.options.seconds
        light = [sample for sample in light if start <= sample.intended < start + seconds]
        reads = [sum(sample.ok and start <= sample.ended < start + seconds for sample in each) for each in bulk]
        return {
            "light_reads": len(light),
            "light_failures": sum(not sample.ok for sample in light),
            "p50_ms": latency_ms(light, 0.5),
            "p99_ms": latency_ms(light, 0.99),
            "bulk_mbit": [round(count * VALUE_BYTES * 8 / 1e6 / seconds, 2) for count in reads],
        }

    def measure_kernel(self, directory):
        with ShapedCluster(directory / f"kernel-{self.name}", 1, self.mbit, self.options.congestion) as cluster:
            cluster.create("--voters", 1)
            cluster.start(1, create=True)
            cluster.wait_for_leader()
            cluster.set(1, READ.key.decode(), "x" * VALUE_BYTES)
            cluster.shape()
            # All connect before the load starts. Linux sizes a connection's TSO packets, and so its share of the queue,
            # by its minimum RTT: one that has only seen a full queue gets much less.
            light, *bulk = (RespClient(cluster.host(1), cluster.client_port(1)) for _ in range(self.connections + 1))
            generator = random.Random(1)
            arrivals = ((generator.expovariate(self.light_rate), light, READ) for _ in itertools.count())
            tasks = [cluster.background(lambda finish: open_loop([light], arrivals, finish))]
            for client in bulk:
                reads = itertools.repeat(READ)
                tasks.append(cluster.background(functools.partial(closed_loop, client, reads, self.depth)))
            for client in (light, *bulk):
                client.close()

            time.sleep(WARM_UP_SECONDS)
            start, backlogs = time.monotonic(), []
            while time.monotonic() < start + self.options.seconds:
                backlogs.append(cluster.qdisc(1)["backlog"])
                time.sleep(0.25)
            light_samples, *bulk_samples = (task.finish() for task in tasks)
            cluster.assert_running()
            shaper = {"tbf": tbf_parameters(self.mbit), "backlog_bytes": median(backlogs)}
            return self.summarise(light_samples, bulk_samples, start) | shaper | {"drops": cluster.qdisc(1)["drops"]}

    def spec(self, bulk_sites):
        # A spec cannot mix open and closed loops. An open loop above capacity with `depth` sessions acts as a closed
        # one: its excess arrivals fail at the client.
        rates = {"light": f"{self.light_rate}/s"} | dict.fromkeys(bulk_sites, f"{round(1.5 * self.capacity)}/s")
        sites = ["server", *rates]
        return {
            "name": f"nic-{self.name}",
            "duration": f"{WARM_UP_SECONDS + self.options.seconds}s",
            "sites": sites,
            "links": {"matrix": {site: dict.fromkeys(sites, "0ms") for site in sites}},
            "group": {"voters": {"server": 1}, "leader": "server", "read_batch": "50us"},
            "resources": {"preset": "ideal", "egress": f"{self.mbit}Mbps"},
            "clients": {"sessions": self.depth, "queue_limit": 16, "max_queueing": "none", "timeout": "10s"},
            "workload": [{"mix": "read-only", "rate": rates, "value": f"{VALUE_BYTES}B", "keys": {"count": 1}}],
            "record": {"history": False},
        }

    def measure_model(self, directory, world):
        bulk_sites = [f"bulk-{number}" for number in range(1, self.connections + 1)]
        spec, out = directory / f"{self.name}.yaml", directory / f"{world}-{self.name}"
        spec.write_text(json.dumps(self.spec(bulk_sites), indent=2) + "\n")
        run(ERAFT, "run", spec, "--world", world, "--out", out, timeout=120 + 2 * self.options.seconds)
        samples = {site: [] for site in ("light", *bulk_sites)}
        with (out / "latency.csv").open() as file:
            for row in csv.DictReader(file):
                intended = float(row["intended_s"])
                ended = intended + float(row["latency_ms"]) / 1000
                samples[row["site"]].append(Sample(intended, ended, row["outcome"] == "ok", row["server"], False))
        return self.summarise(samples.pop("light"), samples.values(), WARM_UP_SECONDS)

    def measure(self, directory):
        row = {"mbit": self.mbit, "connections": self.connections, "depth": self.depth, "light_rate": self.light_rate}
        row["kernel"] = self.measure_kernel(directory)
        for world in WORLDS[1:]:
            row[world] = self.measure_model(directory, world)
            row[world]["p50_ratio"] = ratio(row[world]["p50_ms"], row["kernel"]["p50_ms"])
        print(f"measured {self.mbit} Mbit/s, bulk connections: {self.connections}", file=sys.stderr)
        return row


def print_tables(rows):
    print("\nThe light reader's latency in ms, and the ratio of its median to the kernel's")
    table = [["Mbit/s", "bulk", "p50 kernel", "simulated", "ratio", "local", "ratio"]]
    table[0] += ["p99 kernel", "simulated", "local", "failures"]
    for row in rows:
        cells = [str(row["mbit"]), str(row["connections"]), cell(row["kernel"]["p50_ms"], ".1f")]
        for world in WORLDS[1:]:
            cells += [cell(row[world]["p50_ms"], ".1f"), cell(row[world]["p50_ratio"], ".2f")]
        cells += [cell(row[world]["p99_ms"], ".1f") for world in WORLDS]
        table.append([*cells, "/".join(str(row[world]["light_failures"]) for world in WORLDS)])
    print_columns(table)

    print("\nThe goodput of each bulk connection in Mbit/s, and the kernel's median queue")
    table = [["Mbit/s", "bulk", *WORLDS, "queue kB", "per connection", "drops"]]
    for row in rows:
        goodputs = [" + ".join(f"{mbit:.1f}" for mbit in row[world]["bulk_mbit"]) for world in WORLDS]
        queue = row["kernel"]["backlog_bytes"] / 1000
        shaper = [f"{queue:.0f}", f"{queue / row['connections']:.0f}", str(row["kernel"]["drops"])]
        table.append([str(row["mbit"]), str(row["connections"]), *goodputs, *shaper])
    print_columns(table)


def test_nic_models_against_the_kernel(executable, directory, options):
    machine_load = MachineLoad()
    scenarios = [Scenario(mbit, count, options) for mbit in options.rates for count in options.connections]
    rows = [scenario.measure(directory) for scenario in scenarios]
    machine = f"Linux {os.uname().release} with {options.congestion}; {machine_load.describe()}"
    version = run(ERAFT, "--version")
    if options.json:
        results = {"version": version, "machine": machine, "seconds": options.seconds, "value_bytes": VALUE_BYTES}
        options.json.write_text(json.dumps(results | {"rows": rows}, indent=2) + "\n")
    print(f"eraft {version}; {machine}")
    print_tables(rows)
