"""A Gymnasium environment in which one step is one epoch of a simulated run. It needs the extra `gym`."""

from __future__ import annotations

import csv
import json
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Literal

import gymnasium
import numpy as np
from numpy.typing import NDArray

from eraft_policy import Action, Node, Observation, Site, dismiss, hire
from eraft_policy.observation import Market

#: What an action sets the number of, at each site.
KINDS: tuple[tuple[Literal["secretary", "observer"], Market], ...] = (
    ("observer", "spot"),
    ("observer", "on-demand"),
    ("secretary", "spot"),
)
_FEATURES = 4 + len(KINDS)
_LARGEST = 1e9
#: The command that eraft runs as the policy: it relays lines between its standard streams and a Unix socket.
_RELAY = """
import socket, sys
peer = socket.socket(socket.AF_UNIX)
peer.connect(sys.argv[1])
replies = peer.makefile()
for line in sys.stdin:
    peer.sendall(line.encode())
    print(replies.readline() or sys.exit(), end="", flush=True)
"""


class FleetEnv(gymnasium.Env[NDArray[np.float32], NDArray[np.int64]]):
    """Sizes the fleet of a spec. Voters are not managed.

    Action: for each site, the wanted number of each of `KINDS`.
    Observation: a row per site of reads/s, writes/s, the highest utilisation, the lowest price in USD per hour, and
    the number of each of `KINDS`. `info["observation"]` is the whole observation of the protocol.
    Reward: minus the cost in USD, minus `usd_per_miss` for each operation outside the SLO. The last step also settles
    the first epoch, so the return is exactly that of the run's `cost.csv` and `epochs.csv`.
    """

    def __init__(
        self,
        spec: str | Path,
        program: str | Path = "eraft",
        settings: Sequence[str] = (),
        most: int = 8,
        usd_per_miss: float = 1e-4,
    ) -> None:
        """`settings` are `KEY=VALUE` as for `eraft run --set`; `most` limits each number of an action."""
        self._command = [str(program), "run", str(spec), *(f"--set={setting}" for setting in settings)]
        self._usd_per_miss = usd_per_miss
        self._resources = ExitStack()
        self._seen: Observation | None = None
        try:
            sites = len(self._start(seed=1)["sites"])
        finally:
            self.close()
        self.action_space = gymnasium.spaces.MultiDiscrete(np.full(sites * len(KINDS), most + 1))
        self.observation_space = gymnasium.spaces.Box(0, _LARGEST, (sites * _FEATURES,), np.float32)

    def reset(
        self, *, seed: int | None = None, options: dict[str, Any] | None = None
    ) -> tuple[NDArray[np.float32], dict[str, Any]]:
        """Start a run and simulate its first epoch. `seed` is the run's; without one it is drawn."""
        super().reset(seed=seed)
        self.close()
        fields = self._start(int(self.np_random.integers(1000, 2**31)) if seed is None else seed)
        self._seen = Observation(fields)
        self._charged = 0.0
        return _features(self._seen), {"observation": fields}

    def step(self, action: NDArray[np.int64]) -> tuple[NDArray[np.float32], float, bool, bool, dict[str, Any]]:
        """Hire and dismiss to reach the wanted numbers, and simulate an epoch."""
        before = self._seen
        if before is None:
            raise gymnasium.error.ResetNeeded("the run is over or has not begun; call reset()")
        if not self.action_space.contains(np.asarray(action)):
            raise ValueError(f"found the action {action}, expected one in {self.action_space}")
        self._peer.sendall(json.dumps(list(_actions(before, action))).encode() + b"\n")
        if not (line := self._lines.readline()):
            reward = self._charged - self._total()
            self.close()
            return _features(before), reward, True, False, {}
        fields = json.loads(line)
        seen = self._seen = Observation(fields)
        misses = sum(
            (traffic.offered_per_second - traffic.goodput_per_second) * seen.epoch_seconds
            for site in seen.sites
            for traffic in (site.reads, site.writes)
        )
        charge = _spent(seen) - _spent(before) + self._usd_per_miss * misses
        self._charged += charge
        return _features(seen), -charge, False, False, {"observation": fields}

    def close(self) -> None:
        """Stop the run and delete its files."""
        self._seen = None
        self._resources.close()

    def _start(self, seed: int) -> dict[str, Any]:
        enter = self._resources.enter_context
        self._directory = Path(enter(tempfile.TemporaryDirectory(prefix="eraft-gym-")))
        listener = enter(socket.socket(socket.AF_UNIX))
        listener.bind(str(self._directory / "socket"))
        listener.listen()
        listener.settimeout(0.1)
        relay = json.dumps([sys.executable, "-IS", "-c", _RELAY, str(self._directory / "socket")])
        # An agent may train for a long time between two steps.
        policy = ["policy.name=external", f"policy.command={relay}", "policy.timeout=24h", "policy.record=false"]
        command = [*self._command, *(f"--set={setting}" for setting in policy), f"--seed={seed}"]
        log = enter((self._directory / "log").open("w"))
        self._process = enter(
            subprocess.Popen([*command, f"--out={self._directory / 'run'}"], stdout=subprocess.DEVNULL, stderr=log)
        )
        self._resources.callback(self._process.kill)
        while self._process.poll() is None:
            try:
                self._peer = enter(listener.accept()[0])
            except TimeoutError:
                continue
            self._lines = enter(self._peer.makefile(encoding="utf-8"))
            if line := self._lines.readline():
                return dict(json.loads(line))
        raise RuntimeError(f"eraft ended before the first decision: {(self._directory / 'log').read_text()}")

    def _total(self) -> float:
        if self._process.wait() != 0:
            raise RuntimeError(f"the run failed: {(self._directory / 'log').read_text()}")
        cost, epochs = (
            list(csv.DictReader((self._directory / "run" / name).read_text(encoding="utf-8").splitlines()))
            for name in ("cost.csv", "epochs.csv")
        )
        misses = sum(int(row["offered"]) - int(row["good"]) for row in epochs)
        return sum(float(row["cost_usd"]) for row in cost) + self._usd_per_miss * misses


def _spent(seen: Observation) -> float:
    return (seen.spent.instances_microusd + seen.spent.transfer_microusd) / 1e6


def _fleet(seen: Observation, site: Site, role: str, market: str) -> list[Node]:
    return [n for n in seen.nodes if (n.site, n.role, n.market) == (site.name, role, market) and not n.leaving]


def _features(seen: Observation) -> NDArray[np.float32]:
    rows = [
        [
            site.reads.offered_per_second,
            site.writes.offered_per_second,
            max((node.utilisation for node in seen.nodes if node.site == site.name), default=0),
            offer.microusd_per_hour / 1e6 if (offer := seen.cheapest(site)) else 0,
            *(len(_fleet(seen, site, *kind)) for kind in KINDS),
        ]
        for site in seen.sites
    ]
    return np.array(rows, dtype=np.float32).ravel().clip(0, _LARGEST)


def _actions(seen: Observation, wanted: NDArray[np.int64]) -> Iterator[Action]:
    for site, counts in zip(seen.sites, np.reshape(wanted, (-1, len(KINDS))).tolist(), strict=True):
        for (role, market), count in zip(KINDS, counts, strict=True):
            nodes = _fleet(seen, site, role, market)
            yield from (dismiss(node, f"the agent wants {count}") for node in nodes[count:])
            if offer := seen.cheapest(site, market):
                yield from [hire(role, offer, f"the agent wants {count}")] * (count - len(nodes))
