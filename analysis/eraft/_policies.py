"""Turns policy objects into commands, since each run starts its policy as a process."""

from __future__ import annotations

import hashlib
import json
import os
import pickle
import re
import shlex
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, TypeAlias, TypeGuard

import cloudpickle  # type: ignore[import-untyped]

from eraft_analysis import result_folder
from eraft_analysis.errors import AnalysisError
from eraft_policy import Policy

PolicyObject: TypeAlias = Policy | type[Policy]
#: Also a built-in policy's name, or the mapping of a spec's `policy` key.
AnyPolicy: TypeAlias = PolicyObject | str | Mapping[str, Any]


def is_policy_object(value: object) -> TypeGuard[PolicyObject]:
    """Whether the value is a subclass of `Policy`, or an instance of one."""
    return issubclass(value if isinstance(value, type) else type(value), Policy)


def name_of(policy: AnyPolicy) -> str:
    """The default label."""
    if isinstance(policy, str):
        return policy
    if isinstance(policy, Mapping):
        return str(policy.get("name", "none"))
    if not is_policy_object(policy):
        raise AnalysisError(f"policy: found {policy!r}, expected a Policy subclass or instance, or a policy's name")
    return (policy if isinstance(policy, type) else type(policy)).__name__


def labelled(policies: Mapping[str, AnyPolicy] | Sequence[AnyPolicy] | PolicyObject) -> dict[str, AnyPolicy]:
    """Policies by label."""
    if isinstance(policies, Mapping):
        return dict(policies)
    listed = [policies] if isinstance(policies, str) or not isinstance(policies, Sequence) else policies
    names = [name_of(policy) for policy in listed]
    if repeated := [name for name in names if names.count(name) > 1]:
        raise AnalysisError(f"policy: found {repeated[0]} twice, expected a dict with a label for each policy")
    return dict(zip(names, listed, strict=True))


class PolicyStore:
    """The pickles of one command's policies, in `OUT.policies/`, next to its results."""

    def __init__(self, out: Path) -> None:
        """The directory is created for the first policy."""
        self._directory = Path(f"{out.resolve()}.policies")

    def as_option(self, policy: AnyPolicy) -> str:
        """The value of `--policy`."""
        if isinstance(policy, Mapping):
            return json.dumps(dict(policy), default=os.fspath)
        return policy if isinstance(policy, str) else shlex.join(self.settings(policy)["command"])

    def settings(self, policy: PolicyObject) -> dict[str, Any]:
        """Store a policy, and return the `policy` keys that run it."""
        name, instance = name_of(policy), policy() if isinstance(policy, type) else policy
        try:
            data = cloudpickle.dumps(instance)
        except (TypeError, pickle.PicklingError) as error:
            advice = "open files, locks and connections in decide(), not in an attribute or a global"
            raise AnalysisError(f"{name} cannot be copied to the run's process: {error}; {advice}") from error
        # Named by its content, so that another policy makes another spec, and leaves this one's file alone.
        path = self._directory / f"{re.sub('[^A-Za-z0-9]', '_', name)}-{hashlib.sha256(data).hexdigest()[:8]}.pickle"
        # The new modification time makes a sweep repeat this policy's runs: a module that it uses may have changed.
        result_folder.write(path, pickle.dumps([os.path.abspath(entry) for entry in sys.path]) + data)
        return {
            "name": "external",
            "command": [sys.executable, "-P", "-m", "eraft_policy.pickled", str(path)],
            "wake": instance.wake
            if isinstance(instance.wake, str)
            else sorted(set(instance.wake) - {"epoch"}) or "none",
            # The first decision waits for the policy's imports.
            "timeout": "60s",
        }
