"""Prints requirements with each dependency of analysis/pyproject.toml, extras included, at exactly its lower bound.

The test tools keep their pinned versions. Indirect dependencies are left to pip, as in a user's environment.
"""

import re
import sys
import tomllib
from pathlib import Path

ANALYSIS = Path(__file__).resolve().parents[2] / "analysis"
TEST_TOOLS = ("jsonschema", "pytest", "pytest-xdist")


def lowest(requirement: str) -> str:
    """Such as `numpy==2.0` for `numpy>=2.0`; exits if it has no lower bound, since then no test could cover it."""
    bound = re.fullmatch(r"([\w.-]+)>=([\d.]+)(,.+)?", requirement)
    if bound is None:
        sys.exit(f"analysis/pyproject.toml: found {requirement}, expected NAME>=VERSION")
    return f"{bound[1]}=={bound[2]}"


def main() -> None:
    """Print the file."""
    project = tomllib.loads((ANALYSIS / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    for requirements in (project["dependencies"], *project["optional-dependencies"].values()):
        for requirement in requirements:
            print(lowest(requirement))
    for pin in (ANALYSIS / "requirements.txt").read_text(encoding="utf-8").splitlines():
        if pin.partition("==")[0] in TEST_TOOLS:
            print(pin)


if __name__ == "__main__":
    main()
