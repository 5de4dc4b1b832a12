"""The names that modules had in earlier releases. Importing one gives the module under its current name."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from types import ModuleType

#: A package's entry covers its modules.
MOVED = {
    "account": "plots.account",
    "alike": "results.alike",
    "bins": "traces.bins",
    "cells": "traces.cells",
    "charts": "plots.charts",
    "clock": "traces.clock",
    "commits": "traces.commits",
    "compare": "plots.compare",
    "comparison": "results.comparison",
    "egress": "plots.egress",
    "evaluate.inputs": "program.inputs",
    "evaluate.specs": "program.specs",
    "explained": "program.explained",
    "figures": "plots.figures",
    "fleet": "traces.fleet",
    "frame": "plots.frame",
    "labels": "results.labels",
    "load": "traces.load",
    "manifest": "traces.manifest",
    "plotting": "plots.command",
    "quantity": "traces.quantity",
    "remarks": "traces.remarks",
    "report.claims": "reproduce.claims",
    "report.command": "report_command",
    "reproduce.planned": "results.planned",
    "reproduce.statistics": "results.statistics",
    "resaved": "traces.resaved",
    "run": "traces.run",
    "schema": "traces.schema",
    "segments": "traces.segments",
    "sequence": "plots.sequence",
    "study": "results.study",
    "summary": "report.summary",
    "sweep": "plots.sweep",
    "sweep_table": "results.sweep_table",
    "tables": "plots.tables",
    "theme": "plots.theme",
    "timeline": "plots.timeline",
    "totals": "traces.totals",
}


class Aliases(MetaPathFinder, Loader):
    """Must precede the standard finder, which would load a second copy of each module of a moved package."""

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        """A spec for an old name; None for any other."""
        for old, new in MOVED.items():
            if f"{name}.".startswith(f"{__package__}.{old}."):
                current = f"{__package__}.{new}{name.removeprefix(f'{__package__}.{old}')}"
                return ModuleSpec(name, self, origin=current) if find_spec(current) else None
        return None

    def exec_module(self, module: ModuleType) -> None:
        """Replace the empty module: an import returns what `sys.modules` holds afterwards."""
        assert module.__spec__ is not None
        sys.modules[module.__name__] = import_module(str(module.__spec__.origin))
