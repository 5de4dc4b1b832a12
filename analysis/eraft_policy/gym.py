"""A Gymnasium environment in which one step is one epoch of a simulated run. It needs the extra `gym`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path
from typing import Any, Literal

import gymnasium
import numpy as np
from numpy.typing import NDArray

from eraft_policy import Action, Node, Observation, Site, dismiss, hire
from eraft_policy.observation import Market
from eraft_policy.stepped_run import SteppedRun, can_keep_policy

#: What an action sets the number of, at each site.
KINDS: tuple[tuple[Literal["secretary", "observer"], Market], ...] = (
    ("observer", "spot"),
    ("observer", "on-demand"),
    ("secretary", "spot"),
)
_FEATURES = 4 + len(KINDS)
_LARGEST = 1e9


class FleetEnv(gymnasium.Env[NDArray[np.float32], NDArray[np.int64]]):
    """Sizes the fleet of a spec. Voters are not managed.

    Action: for each site, the wanted number of each of `KINDS`.
    Observation: a row per site of reads/s, writes/s, the highest utilisation, the lowest price in USD per hour, and
    the number of each of `KINDS`. `info["observation"]` is the whole observation of the protocol.
    Reward: minus the cost in USD, minus `usd_per_miss` for each operation outside the SLO. The last step also settles
    the first epoch, so the return is exactly that of the run's `cost.csv` and `epochs.csv`.
    The observation has no clock, so the end of the run is `truncated`. That step repeats the last observation.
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
        keeps_policy = can_keep_policy(program, spec, settings)
        self._start = partial(SteppedRun, program, spec, tuple(settings), keeps_policy=keeps_policy)
        self._usd_per_miss = usd_per_miss
        self._resources = ExitStack()
        self._seen: Observation | None = None
        with closing(self._start(1)) as run:
            sites = len(run.first["sites"])
        self.action_space = gymnasium.spaces.MultiDiscrete(np.full(sites * len(KINDS), most + 1))
        self.observation_space = gymnasium.spaces.Box(0, _LARGEST, (sites * _FEATURES,), np.float32)

    def reset(
        self, *, seed: int | None = None, options: dict[str, Any] | None = None
    ) -> tuple[NDArray[np.float32], dict[str, Any]]:
        """Start a run and simulate its first epoch. `seed` is the run's; without one it is drawn."""
        super().reset(seed=seed)
        self.close()
        self._run = self._start(int(self.np_random.integers(1000, 2**31)) if seed is None else seed)
        self._resources.callback(self._run.close)
        fields = self._run.first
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
        if (fields := self._run.reply(_actions(before, action))) is None:
            misses = self._run.total("epochs.csv", "offered") - self._run.total("epochs.csv", "good")
            reward = self._charged - self._run.total("cost.csv", "cost_usd") - self._usd_per_miss * misses
            self.close()
            return _features(before), reward, False, True, {}
        seen = self._seen = Observation(fields)
        misses = sum(
            (traffic.offered_per_second - traffic.goodput_per_second) * seen.epoch_seconds
            for site in seen.sites
            for traffic in (site.reads, site.writes)
        )
        charge = spent_usd(seen) - spent_usd(before) + self._usd_per_miss * misses
        self._charged += charge
        return _features(seen), -charge, False, False, {"observation": fields}

    def close(self) -> None:
        """Stop the run and delete its files."""
        self._seen = None
        self._resources.close()


def spent_usd(seen: Observation) -> float:
    """The bill so far."""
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
