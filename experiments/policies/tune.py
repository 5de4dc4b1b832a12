"""Tunes `headroom.py` with Optuna, by the baselines' loss and on their tuning seeds. It needs the extra `optuna`.

python tune.py
"""

import argparse
import sys
from pathlib import Path

import optuna

from eraft_analysis.evaluate import tuning
from eraft_analysis.evaluate.entrants import Entrant
from eraft_analysis.evaluate.runner import Runner
from eraft_analysis.evaluate.suite import Suite

HERE = Path(__file__).resolve().parent

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--eraft", default="eraft", metavar="PROGRAM")
parser.add_argument("--scenario", action="append", default=[], help="by default all")
parser.add_argument("--trials", type=int, help="by default as many as each baseline had")
options = parser.parse_args()
suite = Suite.load(options.eraft, HERE.parent / "suite-3", options.scenario)
score = tuning.Objective(Runner(options.eraft, Path("runs/tuning")), suite)


def objective(trial: optuna.Trial) -> float:
    """The loss of one set of parameters."""
    params = {"target": trial.suggest_float("target", 0.3, 0.9, step=0.01)}
    return score(Entrant.command([sys.executable, str(HERE / "headroom.py")], params))


study = optuna.create_study(sampler=optuna.samplers.TPESampler(seed=0, n_startup_trials=5))
study.optimize(objective, n_trials=options.trials or suite.tuning_trials)
print(*(f"--param {name}={value:g}" for name, value in study.best_params.items()))
