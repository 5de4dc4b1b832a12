"""Runs an agent of the benchmark's environment as a policy: `python -m eraft_policy.agent MODULE:ATTRIBUTE`."""

from __future__ import annotations

import importlib
import importlib.util
import sys
from collections.abc import Sequence
from contextlib import redirect_stdout
from functools import reduce
from pathlib import Path
from types import ModuleType
from typing import Any, get_args

from eraft_policy.actions import Action
from eraft_policy.controller import STEP_SECONDS, Controller
from eraft_policy.encoding import MOST_SITES
from eraft_policy.observation import Observation, Trigger
from eraft_policy.policy import Policy


class AgentPolicy(Policy):
    """Asks an agent once per step."""

    wake = get_args(Trigger)

    def __init__(self, agent: Any) -> None:
        """`agent` maps an observation to an action, or has Stable-Baselines3's `predict`."""
        self.step_seconds = getattr(agent, "step_seconds", STEP_SECONDS)
        self.visible_sites = getattr(agent, "visible_sites", MOST_SITES)
        self._agent = agent
        self._state: Any = None
        self._controller: Controller | None = None

    def decide(self, seen: Observation) -> list[Action]:
        """Act as the environment does."""
        # `policy.params` may override both attributes, and arrives with the first observation.
        controller = self._controller = self._controller or Controller(self.step_seconds, self.visible_sites)
        if not controller.is_due(seen):
            return controller.hold(seen)
        features = controller.features(seen)
        if not hasattr(self._agent, "predict"):
            return controller.step(seen, self._agent(features))
        memory = {} if self._state is None else {"state": self._state}
        action, self._state = self._agent.predict(features, deterministic=True, **memory)
        return controller.step(seen, action)


def load(reference: str) -> Any:
    """The agent that `MODULE:ATTRIBUTE` or `FILE.py:ATTRIBUTE` names. Exits if there is none."""
    source, _, attribute = reference.rpartition(":")
    if not source or not attribute:
        sys.exit(f"--agent: found {reference or 'nothing'}, expected MODULE:ATTRIBUTE or FILE.py:ATTRIBUTE")
    try:
        # Standard output carries the protocol.
        with redirect_stdout(sys.stderr):
            module = _import_file(Path(source)) if source.endswith(".py") else importlib.import_module(source)
    except ModuleNotFoundError as error:
        sys.exit(f"--agent: cannot import {source} with {sys.executable}: {error}")
    try:
        agent: Any = reduce(getattr, attribute.split("."), module)
    except AttributeError:
        sys.exit(f"--agent: {source} has no attribute {attribute}")
    if isinstance(agent, type) or not callable(getattr(agent, "predict", agent)):
        sys.exit(f"--agent: {reference}: found {type(agent).__name__}, expected a function or an object with predict")
    return agent


def _import_file(path: Path) -> ModuleType:
    spec = importlib.util.spec_from_file_location("eraft_agent", path)
    if not path.is_file() or spec is None or spec.loader is None:
        sys.exit(f"--agent: cannot open {path}: no such file")
    sys.path.insert(0, str(path.absolute().parent))
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def main(arguments: Sequence[str]) -> None:
    """The first argument names the agent; the others are those of `Policy.run`."""
    AgentPolicy(load(arguments[0] if arguments else "")).run(arguments[1:])


if __name__ == "__main__":
    main(sys.argv[1:])
