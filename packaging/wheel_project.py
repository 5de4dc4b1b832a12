"""Prints the wheel's pyproject.toml, with the version, dependencies and extras of analysis/pyproject.toml."""

import json
import tomllib
from pathlib import Path

ANALYSIS = Path(__file__).resolve().parents[1] / "analysis" / "pyproject.toml"


def toml(value: object) -> str:
    """Format a value on one line; the standard library only reads TOML."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{toml(key)} = {toml(item)}" for key, item in value.items()) + "}"
    return json.dumps(value)


def main() -> None:
    """Print the file."""
    analysis = tomllib.loads(ANALYSIS.read_text(encoding="utf-8"))["project"]
    project = {
        "name": "eraft",
        "description": "A Raft simulator and testbed, with its plots, reports and policy API",
        **{key: analysis[key] for key in ("version", "requires-python", "dependencies", "optional-dependencies")},
        "scripts": {**analysis["scripts"], "eraft": "eraft.__main__:main"},
    }
    wheel = {"only-include": ["src"], "sources": ["src"], "ignore-vcs": True}
    print("project =", toml(project))
    print("tool.hatch.build.targets.wheel =", toml(wheel))


if __name__ == "__main__":
    main()
