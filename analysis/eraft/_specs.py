"""Turns a name, a path or a dict, and Python values for its keys, into the program's arguments."""

from __future__ import annotations

import json
import os
import re
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Set
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from functools import cached_property
from pathlib import Path
from typing import Any, TypeAlias

import numpy as np
import yaml

from eraft._policies import AnyPolicy, PolicyStore, is_policy_object, labelled, name_of
from eraft._process import Reply, execute, execute_checked, flags
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program.specs import with_keys

AnyPath: TypeAlias = str | os.PathLike[str]
#: A bundled spec's name, a YAML file, or the content of one.
AnySpec: TypeAlias = AnyPath | Mapping[str, Any]

#: The keys of `policy` that describe the experiment, and so hold for any policy.
_SHARED_POLICY_KEYS = ("epoch", "from", "instances", "instances_per_site", "groups", "record")


def plain(value: Any, key: str, store: PolicyStore | None = None) -> Any:
    """A Python value as JSON that the program reads with the same meaning."""
    if store and is_policy_object(value):
        return store.settings(value)
    match value:
        case None:
            # A policy's parameter may also be the word `none`.
            return "None" if "params" in re.split(r"[.\[]", key)[:-1] else "none"
        case float() | np.floating():
            # The program does not read `3.0` as a count.
            return np.format_float_positional(value, trim="-")
        case str() | int():
            return value
        case timedelta():
            return f"{value // timedelta(microseconds=1)}us"
        case np.integer() | np.bool_() if not isinstance(value, np.timedelta64):
            return value.item()
        case os.PathLike():
            return os.path.abspath(value)
        case Mapping():
            return {str(name): plain(item, f"{key}.{name}".lstrip("."), store) for name, item in value.items()}
        # A set has no order, and a data frame iterates over its columns.
        case Iterable() if not isinstance(value, Set | bytes) and not hasattr(value, "columns"):
            return [plain(item, f"{key}[{index}]", store) for index, item in enumerate(value)]
    raise AnalysisError(f"{key}: found a {type(value).__name__}, expected text, a number, a path, a list or a dict")


def assignments(values: Mapping[str, Any] | None, store: PolicyStore | None = None, prefix: str = "") -> list[str]:
    """The `KEY=VALUE` of each `--set`, or of each `--param` with the prefix `params.`."""
    if not isinstance(values, Mapping | None):
        raise AnalysisError(f"found {values!r}, expected a dict from keys to values")
    return [
        f"{key}={json.dumps(plain(value, prefix + key, store), ensure_ascii=False)}"
        for key, value in (values or {}).items()
    ]


class Request:
    """A spec with the settings that override it."""

    def __init__(self, spec: AnySpec, settings: Mapping[str, Any] | None, seed: int | None = None) -> None:
        """`seed` draws the spec of a family. Raises AnalysisError if a name is unknown."""
        if not isinstance(spec, str | os.PathLike | Mapping):
            raise AnalysisError(f"spec: found a {type(spec).__name__}, expected a bundled name, a path or a dict")
        if not isinstance(settings, Mapping | None):
            raise AnalysisError(f"set: found {settings!r}, expected a dict from keys to values")
        self._settings = dict(settings or {})
        seed = self._settings.get("seed") if seed is None else seed
        self._spec = spec if isinstance(spec, Mapping) else _locate(os.fspath(spec), seed)
        # A file or a bundled spec keeps its name, while that of a drawn spec ends in its seed.
        is_drawn = isinstance(spec, str) and Path(str(self._spec)).stem != Path(spec).stem
        self._family = spec if is_drawn else None

    @property
    def name(self) -> str:
        """The experiment's name, usable as part of a file name."""
        return re.sub(r"[^\w-]", "_", str(self._value("name") or "spec"))[:100]

    def use_policy(self, policy: AnyPolicy, store: PolicyStore) -> None:
        """Replace the spec's policy."""
        self._settings["policy"] = self._replace_policy({"": policy}, store)[""]

    def use_axes(self, axes: Mapping[str, Any], store: PolicyStore) -> None:
        """Replace the spec's sweep. A `policy` axis comes first, so that other axes can set its keys."""
        if not isinstance(axes, Mapping):
            raise AnalysisError(f"axes: found {axes!r}, expected a dict from keys to lists of values")
        sweep = {}
        if "policy" in axes:
            policies = self._replace_policy(labelled(axes["policy"]), store)
            sweep["policy"] = {label: {"policy": policy} for label, policy in policies.items()}
        self._settings = {"sweep": sweep | {key: axes[key] for key in axes if key != "policy"}} | self._settings

    def execute(self, command: str, options: list[str], store: PolicyStore, progress: bool) -> Reply:
        """Run a command that takes a spec."""
        if self._family and command != "run":
            raise AnalysisError(f"{self._family} is a family of specs, one for each seed; use run or evaluate")
        with self._file(store) as path:
            settings = flags(set=assignments(self._settings, store))
            reply = execute(command, [*options, *settings, "--", str(path)], progress)
        if isinstance(self._spec, Path):
            return reply
        # A position in the temporary file means nothing to the caller.
        return replace(reply, errors=re.sub(rf"{re.escape(str(path))}[:\d]* ", "", reply.errors))

    def _replace_policy(self, policies: Mapping[str, AnyPolicy], store: PolicyStore) -> dict[str, dict[str, Any]]:
        """Each policy's mapping. The `policy` settings move into them, since the mapping would override those."""
        old = given if isinstance(given := self._value("policy"), Mapping) else {}
        self._settings.pop("policy", None)
        keys = [key for key in self._settings if key.startswith("policy.")]
        overrides = {key.removeprefix("policy."): self._settings.pop(key) for key in keys}
        mappings = {}
        for label, policy in policies.items():
            name = name_of(policy)
            own = store.settings(policy) if is_policy_object(policy) else {"name": name}
            is_meant_for_it = old.get("name", own["name"]) == own["name"] and "command" not in old
            kept = {key: old[key] for key in old if key in _SHARED_POLICY_KEYS or is_meant_for_it}
            mappings[label] = with_keys({**own, **kept, **(policy if isinstance(policy, Mapping) else {})}, overrides)
        return mappings

    def _value(self, key: str) -> object:
        return self._settings.get(key, self._written.get(key))

    @cached_property
    def _written(self) -> Mapping[str, Any]:
        if isinstance(self._spec, Mapping):
            return self._spec
        try:
            data = self._spec.read_bytes()
            # Scalars stay text, for the program to interpret. Only UTF-16 encodes the keys differently from ASCII.
            is_utf_16 = data.startswith((b"\xff\xfe", b"\xfe\xff"))
            content = yaml.load(data if is_utf_16 else data.decode(errors="replace"), yaml.BaseLoader)
        except (OSError, yaml.YAMLError) as error:
            checked = execute("validate", ["--", str(self._spec)])
            raise AnalysisError(checked.message if checked.exit_code else f"{self._spec}: {error}") from None
        return content if isinstance(content, dict) else {}

    @contextmanager
    def _file(self, store: PolicyStore) -> Iterator[Path]:
        if isinstance(self._spec, Path):
            yield self._spec
            return
        # A spec's paths are relative to its file, and a dict's to the working directory.
        folder = os.getcwd() if os.access(os.getcwd(), os.W_OK) else None
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", prefix=".eraft-", suffix=".yaml", dir=folder) as file:
            json.dump(plain(self._spec, "", store), file, ensure_ascii=False)
            file.flush()
            yield Path(file.name)


def _locate(spec: str, seed: int | None) -> Path:
    reply = execute_checked("locate", [*flags(seed=seed), "--", spec])
    return Path(reply.output.removesuffix("\n"))
