"""Run eraft's experiments from Python, and analyse their results. docs/tutorials/python.md describes the API."""

from importlib import import_module
from typing import TYPE_CHECKING

__all__ = [
    "DesignSearch",
    "Error",
    "Evaluation",
    "FailedRunError",
    "Policy",
    "Study",
    "design",
    "evaluate",
    "import_trace",
    "load",
    "run",
    "style",
    "sweep",
    "to_pandas",
]

if TYPE_CHECKING:
    from eraft._commands import design, evaluate, import_trace, run, sweep
    from eraft._results import DesignSearch, Evaluation, FailedRunError, Study, load
    from eraft_analysis.api import style, to_pandas
    from eraft_analysis.errors import AnalysisError as Error
    from eraft_policy import Policy
else:
    # The `eraft` command and pickled policies import this package too, and must not wait for polars and matplotlib.
    def __getattr__(name: str) -> object:
        if name == "Error":
            return import_module("eraft_analysis.errors").AnalysisError
        for module in ("eraft_policy", "eraft._results", "eraft._commands", "eraft_analysis.api") * (name in __all__):
            if found := getattr(import_module(module), name, None):
                return found
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__() -> list[str]:
        return __all__
