"""Command lines of the tests that are also commands."""

import argparse
import os
import re
from collections.abc import Callable
from pathlib import Path
from types import ModuleType

import pytest

#: Set by the launcher.
OPTIONS = pytest.StashKey[object]()

EPILOG = """environment:
  ERAFT      the executable (default: .build/release/eraft)
  KEEP=1     keeps the working directory, which is under TMPDIR
  BASE_PORT  node N listens from BASE_PORT + 10 N (default: free ports)

exit codes: 0 every check passed; 1 a check failed; 2 invalid options or a missing prerequisite"""


def options_of(config: pytest.Config, module: ModuleType) -> object:
    """The launcher's options, or the module's defaults under plain pytest."""
    try:
        return config.stash[OPTIONS] if OPTIONS in config.stash else module.parse([])
    except SystemExit:
        pytest.skip("has required options: run it from scripts/")


def integer(least: int, most: int) -> Callable[[str], int]:
    def convert(text: str) -> int:
        if not re.fullmatch("[0-9]+", text) or not least <= int(text) <= most:
            raise argparse.ArgumentTypeError(f"found '{text}', expected an integer from {least} to {most}")
        return int(text)

    return convert


def integers(text: str) -> list[int]:
    if not re.fullmatch("[1-9][0-9]*( +[1-9][0-9]*)*", text):
        raise argparse.ArgumentTypeError(f"found '{text}', expected positive integers separated by spaces")
    return [int(word) for word in text.split()]


def output_file(text: str) -> Path:
    path = Path(text)
    if not path.parent.is_dir() or path.is_dir():
        raise argparse.ArgumentTypeError(f"found '{text}', expected a file in an existing directory")
    return path


def executable_file(text: str) -> Path:
    if not (Path(text).is_file() and os.access(text, os.X_OK)):
        raise argparse.ArgumentTypeError(f"found '{text}', expected an executable")
    return Path(text).resolve()


class Parser(argparse.ArgumentParser):
    def __init__(self, description: str, epilog: str = EPILOG, usage: str | None = None) -> None:
        formatter = argparse.RawDescriptionHelpFormatter
        super().__init__(None, usage, description, epilog, formatter_class=formatter, allow_abbrev=False)

    def add_integer(self, flag: str, default: int, meaning: str, least: int = 1, most: int = 99_999_999) -> None:
        text = f"{meaning} (default: {default})"
        self.add_argument(flag, type=integer(least, most), default=default, metavar="N", help=text)

    def add_json(self, required: bool = False) -> None:
        text = "write the results to FILE as JSON"
        self.add_argument("--json", type=output_file, required=required, metavar="FILE", help=text)

    def add_congestion(self) -> None:
        text = "the TCP congestion control in the namespaces (default: %(default)s)"
        self.add_argument("--congestion", choices=["cubic", "reno", "bbr"], default="cubic", help=text)


def parse_spec_and_run_options(description: str, arguments: list[str], default: str) -> argparse.Namespace:
    """Parses `[SPEC] [OPTION...]`, where the options belong to `eraft run`."""
    if arguments[:1] in (["-h"], ["--help"]):
        Parser(description, epilog="", usage="%(prog)s [SPEC] [OPTION...]").parse_args(["--help"])
    if arguments and not arguments[0].startswith("-"):
        return argparse.Namespace(spec=arguments[0], run_options=arguments[1:])
    return argparse.Namespace(spec=default, run_options=arguments)
