"""Learns where to put the leader in the family `moving-writers`, with the cross-entropy method.

The agent rates each site by a weighted sum of its features, and asks for the leader at the best. Training writes the
weights to runs/weights.json. Pass `train.py:trained` or `train.py:untrained` to `eraft evaluate --agent`.
"""

import argparse
import json
from functools import partial
from pathlib import Path

import numpy as np
from numpy.typing import NDArray

from eraft_policy.encoding import FEATURES, MOST_SITES, action

#: With features that identify the current leader, so small a search can settle on never moving it.
INPUTS = ("writes", "missed_writes", "spot_price")
COLUMNS = np.array([[FEATURES.index(f"{name}_{site}") for name in INPUTS] for site in range(MOST_SITES)])
WEIGHTS = Path("runs/weights.json")
#: The other training seeds are left for validation.
SEEDS = range(101, 1001)


def act(weights: NDArray[np.float64], observation: NDArray[np.float32]) -> NDArray[np.int64]:
    """Choose the leader's site."""
    return action(leader=1 + int(np.argmax(observation[COLUMNS] @ weights)))


#: All sites tie, so the leader stays at the first.
untrained = partial(act, np.zeros(len(INPUTS)))


def trained(observation: NDArray[np.float32]) -> NDArray[np.int64]:
    """The agent with the saved weights."""
    weights = json.loads(WEIGHTS.read_text())
    return act(np.array([weights[name] for name in INPUTS]), observation)


def train(generations: int, population: int) -> NDArray[np.float64]:
    """Fit a normal distribution of weights to the best quarter of each generation; returns its mean."""
    # The process that `evaluate` starts for an agent may have only `eraft_policy`.
    from eraft_analysis.evaluate.environment import BenchmarkEnv

    def score(weights: NDArray[np.float64], seed: int) -> float:
        observation, _ = env.reset(seed=seed)
        total, terminated = 0.0, False
        while not terminated:
            observation, reward, terminated, _, _ = env.step(act(weights, observation))
            total -= reward
        return total

    random = np.random.default_rng(0)
    mean, deviation = np.zeros(len(INPUTS)), np.ones(len(INPUTS))
    with BenchmarkEnv(["moving-writers"], seeds=SEEDS) as env:
        for generation in range(generations):
            candidates = random.normal(mean, deviation, (population, len(INPUTS)))
            # Candidates share a scenario, since scenarios differ more than they do.
            scores = [score(weights, generation) for weights in candidates]
            elite = candidates[np.argsort(scores, kind="stable")[: max(1, population // 4)]]
            # The added noise keeps so small an elite from converging early.
            mean, deviation = elite.mean(axis=0), elite.std(axis=0) + 0.3
            print(f"generation {generation + 1}: mean score {np.mean(scores):.3f}, best {min(scores):.3f}", flush=True)
    return mean


def main() -> None:
    """Train, and save the weights."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--generations", metavar="N", type=int, default=3)
    parser.add_argument("--population", metavar="N", type=int, default=8)
    options = parser.parse_args()
    if options.generations < 1 or options.population < 2:
        parser.error("expected at least 1 generation and a population of at least 2")
    WEIGHTS.parent.mkdir(exist_ok=True)
    weights = train(options.generations, options.population)
    WEIGHTS.write_text(json.dumps(dict(zip(INPUTS, weights.tolist(), strict=True)), indent=2) + "\n")
    print(WEIGHTS)


if __name__ == "__main__":
    main()
