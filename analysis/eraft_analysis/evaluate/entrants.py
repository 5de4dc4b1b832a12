"""The policies on a scoreboard: the tuned built-in ones of `baselines.json`, and the user's."""

from __future__ import annotations

import json
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import yaml

from eraft_analysis.errors import AnalysisError

FILE = "baselines.json"


@dataclass(frozen=True)
class Entrant:
    """A policy, as the keys that it sets in every scenario."""

    name: str
    settings: Mapping[str, Any]
    is_baseline: bool = False

    @property
    def is_external(self) -> bool:
        """Whether it is a command. Its results are never cached, since what it depends on is unknown."""
        return "policy.command" in self.settings

    def with_settings(self, settings: Mapping[str, Any]) -> Entrant:
        """The same policy with some keys changed."""
        return replace(self, settings={**self.settings, **settings})

    @staticmethod
    def command(words: Sequence[str], params: Mapping[str, Any], name: str = "mine", wake: str = "all") -> Entrant:
        """An external policy. `wake` is `all`, `none`, or events separated by commas."""
        settings = {"policy.name": "external", "policy.command": list(words), "policy.params": dict(params)}
        # A busy machine must not turn into a bad score.
        settings["policy.timeout"] = "60s"
        return Entrant(name, {**settings, "policy.wake": wake if wake in ("all", "none") else wake.split(",")})


def built_in(suite: Path) -> list[Entrant]:
    """The built-in policies with their tuned parameters."""
    path = suite / FILE
    try:
        policies = json.loads(path.read_text(encoding="utf-8"))
        return [Entrant(name, dict(each["settings"]), each["baseline"]) for name, each in policies.items()]
    except OSError as error:
        raise AnalysisError(f"cannot open {path}: {error.strerror}") from error
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise AnalysisError(f"{path}: expected settings and baseline for each policy: {error}") from error


def from_options(
    policies: Sequence[str], names: Sequence[str], params: Sequence[str], wake: str | None, taken: Sequence[Entrant]
) -> list[Entrant]:
    """The policies of the command line. One word that names a policy of `eraft list policies` is that policy."""
    if names and len(names) != len(policies):
        raise AnalysisError(f"--name: found {len(names)}, expected one for each --policy")
    if not policies and (params or wake):
        raise AnalysisError("--param and --wake need a --policy")
    values = dict(_parameter(text) for text in params)
    entrants: list[Entrant] = []
    for index, text in enumerate(policies):
        try:
            words = shlex.split(text)
        except ValueError as error:
            raise AnalysisError(f"--policy: {error}: {text}") from error
        if not words:
            raise AnalysisError("--policy: found nothing, expected a command")
        # An interpreter comes before its script.
        default = Path(next((word for word in reversed(words) if Path(word).is_file()), words[0])).stem
        used = {entrant.name for entrant in (*taken, *entrants)}
        name = names[index] if names else default if default not in used else f"{default}-{index + 1}"
        if name in used or not name:
            raise AnalysisError(f"--name: found {name!r}, expected a name that no other policy has")
        tuned = {entrant.name: entrant.settings for entrant in taken}
        if text in (*tuned, *_UNTUNED):
            if wake:
                raise AnalysisError(f"--wake: {text} is built in, and chooses its own wake-ups")
            settings = dict(tuned.get(text, {"policy.name": text}))
            prefix = "policy.params" if any(key.startswith("policy.params.") for key in settings) else "policy"
            entrants.append(Entrant(name, settings | {f"{prefix}.{key}": value for key, value in values.items()}))
        else:
            entrants.append(Entrant.command(words, values, name, wake or "all"))
    return entrants


_UNTUNED = ("none", "static", "reactive", "peek", "predictive", "spot-diversified", "follow-load")


def _parameter(text: str) -> tuple[str, Any]:
    key, equals, value = text.partition("=")
    try:
        if key and equals:
            parsed = yaml.load(value, yaml.BaseLoader)  # eraft decides which scalars are numbers
            return key, "" if parsed is None else parsed
    except yaml.YAMLError:
        pass
    raise AnalysisError(f"--param: found {text}, expected KEY=VALUE with a YAML value")
