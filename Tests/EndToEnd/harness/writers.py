"""The commands that write results, with inputs that keep them short."""

import json
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from harness.processes import CHECKOUT, ERAFT

SPEC = {
    "name": "audit",
    "duration": "2s",
    "sites": ["us-east-1"],
    "group": {"voters": {"us-east-1": 3}, "heartbeat": "20ms", "election_timeout": ["100ms", "200ms"]},
    "workload": [{"mix": "ycsb-a", "rate": "200/s", "keys": {"count": 20}}],
}
_SCENARIO = {
    **{key: SPEC[key] for key in ("name", "sites")},
    "duration": "2min",
    "warmup": "30s",
    "system": "geo-raft",
    "group": {"voters": {"us-east-1": 3}},
    "resources": "c5.large",
    "spot": {"boot": "60s"},
    "costs": {"provider": "gcp"},
    "policy": {"epoch": "15s"},
    "workload": [{"mix": {"read": 1, "update": 1}, "trace": {"us-east-1": [["0s", "10/s"]]}, "keys": {"count": 20}}],
    "slo": {"read": "600ms", "write": "600ms"},
    "record": {"latency": "none", "history": False},
}
_QUESTION = {
    "sites": ["us-east-1"],
    "duration": "10min",
    "system": "raft",
    "group": {"voters": {"us-east-1": 3}},
    "resources": "t3.micro",
    "workload": [{"mix": "ycsb-b", "rate": "20/s", "keys": {"count": 20}}],
    "slo": {"read": "1s", "write": "1s"},
}


@dataclass(frozen=True)
class Writer:
    """A command that writes into the folder `out` of its working directory."""

    #: The commands of the Nth attempt, which has other settings than the others. The last one is killed.
    commands: Callable[[int], list[str]]
    #: Patterns for the files of a whole result, below `out`. With a file of the first, those of the others must exist.
    result: tuple[str, ...]
    #: Files of the user's that are in the way, and so may be moved.
    in_the_way: tuple[str, ...] = ()
    #: Commands that make its input.
    set_up: list[str] = field(default_factory=list)


def _rate(number: int) -> str:
    return f"--set=workload[0].rate={200 + number}/s"


def _plan(number: int) -> str:
    return f"eraft sweep spec.yaml {_rate(number)} --set=sweep.seed=1..{4 + number % 3} --plan=out"


_RUN = ("manifest.json", "latency.csv", "history.jsonl")
_SWEEP = ("sweep.csv", "[0-9]*/manifest.json", "[0-9]*/latency.csv")
_RUN_FIRST = ["eraft run spec.yaml --out=out"]
_PYTHON_API = "import eraft; eraft.run('spec.yaml', seed={}, out='out', progress=False)"

WRITERS = {
    # Two attempts in a row have the same settings.
    "run": Writer(lambda n: [f"eraft run spec.yaml {_rate(n // 2)} --out=out"], _RUN, ("report.html",)),
    "sweep": Writer(
        lambda n: [_plan(n // 2).replace("--plan", "--fresh " * (n % 2) + "--out")], _SWEEP, ("sweep.csv",)
    ),
    "plan": Writer(lambda n: [_plan(2 * n), "eraft sweep --plan=out", _plan(2 * n + 1)], _SWEEP),
    "task": Writer(lambda n: [_plan(n), "eraft sweep --plan=out --task=1..4"], _SWEEP),
    "gather": Writer(
        lambda n: [_plan(3 * n), "eraft sweep --plan=out --task=1..4", "eraft sweep --plan=out --gather"], _SWEEP
    ),
    "fuzz": Writer(
        lambda n: [f"eraft fuzz --seeds={n + 1}..{n + 2} --json=out/fuzz.json"], ("fuzz.json",), ("fuzz.json",)
    ),
    "init": Writer(lambda n: [f"eraft init out/study-{n}.yaml"], ("study-*.yaml",), ("eraft.schema.json",)),
    "import": Writer(lambda n: [f"eraft import load.csv --out=out/load-{n}.csv"], ("load-*.csv",)),
    "plot": Writer(
        lambda n: [f"eraft plot out --only=latency --formats=svg,png --from={500 + n}ms"],
        ("figures/latency.svg", "figures/latency.png", "figures/latency.values.csv"),
        ("figures/latency.svg",),
        _RUN_FIRST,
    ),
    "report": Writer(
        lambda n: [f"eraft report out --from={500 + n}ms"], ("report.html",), ("report.html",), _RUN_FIRST
    ),
    "explain": Writer(
        lambda n: [f"eraft explain out --slowest --style={('acm', 'slides')[n % 2]}"],
        ("explain/*/[!.]*",),
        (),
        _RUN_FIRST,
    ),
    "import-operations": Writer(
        lambda n: [f"eraft import run/latency.csv --kind=operations --out=out/run-{n}"],
        ("run-*/manifest.json", "run-*/latency.csv"),
        set_up=["eraft run spec.yaml --out=run"],
    ),
    "real-run": Writer(lambda _: ["eraft run spec.yaml --world=local --out=out"], _RUN),
    "twin": Writer(
        lambda n: [f"eraft twin real-{n % 2} --out=out"],
        (*_RUN, "figures/twin.*"),
        set_up=[f"eraft run spec.yaml --world=local --out=real-{number}" for number in (0, 1)],
    ),
    "python": Writer(lambda n: [f'{sys.executable} -c "{_PYTHON_API.format(n)}"'], _RUN),
    "evaluate": Writer(
        lambda n: [f"eraft evaluate --suite=./suite --seeds={n + 1}..{n + 1} --jobs=1 --out=out"],
        ("report.html", "scores.csv", "ranking.csv", "summary.txt", "baselines/*/manifest.json"),
        ("summary.txt",),
    ),
    "design": Writer(
        lambda n: [f"eraft design question.yaml --set=workload[0].rate={20 + n}/s --seeds=1 --jobs=1 --out=out"],
        ("report.html", "best.yaml", "designs.csv", "summary.txt"),
    ),
    "reproduce": Writer(
        lambda n: [f"eraft reproduce E19 --specs=specs-{n % 3} --jobs=1 --out=out"],
        ("report.html", "verdicts.csv", "verdicts.md", "E19/sweep.csv", "E19/*/manifest.json"),
        ("verdicts.md",),
    ),
}


def write_inputs(directory: Path) -> None:
    """The files that the commands read."""
    rules = (CHECKOUT / "experiments/suite-3/suite.toml").read_text()
    failures = rules[rules.index("[failures]") : rules.index("[scenarios]")]
    head = "version = 1\nslo_share = 0.99\npenalty_usd_per_hour = 10\n"
    files = {
        "spec.yaml": json.dumps(SPEC),
        "question.yaml": json.dumps(_QUESTION),
        "load.csv": "time_s,rate_per_s\n" + "".join(f"{second},{100 + second % 7}\n" for second in range(5000)),
        "suite/suite.toml": f"{head}{failures}[scenarios]\naudit = []\n",
        "suite/baselines.json": json.dumps({"static": {"baseline": True, "settings": {"policy.name": "static"}}}),
        "suite/audit.yaml": json.dumps(_SCENARIO),
    }
    for number in range(3):
        axes = {"load": {"single": {}}, "observers": {"8": {}}, "seed": [1, 2]}
        files[f"specs-{number}/E19.yaml"] = json.dumps(SPEC | {"duration": f"{2 + number}s", "sweep": axes})
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
    (directory / "bin").mkdir()
    (directory / "bin/eraft").symlink_to(ERAFT)
