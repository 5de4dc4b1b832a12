"""The options of `design`, apart from the command so that other commands do not load it."""

from __future__ import annotations

import argparse
from pathlib import Path

from eraft_analysis.plots import theme


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """`eraft design --help` describes them."""
    parser.add_argument("spec", type=Path)
    parser.add_argument("--eraft", metavar="PROGRAM", required=True)
    parser.add_argument("--out", metavar="DIR", type=Path)
    parser.add_argument("--survive", choices=("node", "zone", "site"), default="node")
    parser.add_argument("--in-failure", choices=("quorum", "load", "slo"), default="load")
    parser.add_argument("--percentile", metavar="P", type=float, default=99)
    for option, default in (("--effort", 1), ("--seeds", 3), ("--jobs", None)):
        parser.add_argument(option, metavar="N", type=int, default=default)
    for option in ("--set", "--sbatch"):
        parser.add_argument(option, action="append", default=[])
    parser.add_argument("--style", choices=list(theme.STYLES))
    for flag in ("--leases", "--fresh", "--slurm"):
        parser.add_argument(flag, action="store_true")
