"""Locates the `eraft` binary, and makes it use this interpreter."""

from __future__ import annotations

import functools
import os
import shutil
import site
import subprocess
import sys
from pathlib import Path

from eraft_analysis.errors import AnalysisError

# The directory that the packages are imported from.
_PACKAGES = Path(__file__).parent.parent.resolve()


def find_program() -> Path:
    """Return the wheel's binary, else that of the checkout or installation around this package, else PATH's."""
    bundled = _PACKAGES / "eraft/_prefix/lib/eraft/eraft"
    if bundled.exists():
        _check_distributions()
        _check_libraries(bundled)
        return bundled
    root = _PACKAGES.parent
    is_checkout = (root / "Package.swift").exists()
    nearby = [root / ".build/release/eraft", root / ".build-package/release/eraft"] if is_checkout else []
    if _PACKAGES.match("lib/eraft/python"):
        nearby.append(root / "eraft")
    for candidate in (*map(str, nearby), "eraft"):
        if found := shutil.which(candidate):
            return Path(found).absolute()
    advice = f"run `make build` in {root}" if is_checkout else "install the eraft wheel in place of eraft-analysis"
    raise AnalysisError(f"cannot find the eraft program; {advice}, or add the program's directory to PATH")


def environment() -> dict[str, str]:
    """Return the environment in which the binary uses this interpreter for the analysis and for policies."""
    variables = {**os.environ, "ERAFT_PYTHON": sys.executable}
    # Packages that were found through `sys.path` alone are unknown to a new interpreter. A site directory must stay
    # off PYTHONPATH, where it would shadow the standard library and reach policies that use another Python version.
    if _PACKAGES not in {Path(path).resolve() for path in (*site.getsitepackages(), site.getusersitepackages())}:
        paths = [str(_PACKAGES), *filter(None, variables.get("PYTHONPATH", "").split(os.pathsep))]
        variables["PYTHONPATH"] = os.pathsep.join(dict.fromkeys(paths))
    return variables


def _check_distributions() -> None:
    """Reject a mix of two releases: pip lets `eraft` and `eraft-analysis` overwrite each other's modules."""
    wheel, analysis = (
        {path.stem.partition("-")[2] for path in _PACKAGES.glob(f"{name}-*.dist-info")}
        for name in ("eraft", "eraft_analysis")
    )
    if wheel and analysis - wheel:
        raise AnalysisError(
            f"eraft {min(wheel)} and eraft-analysis {min(analysis - wheel)} have overwritten each other's files; "
            "run `pip uninstall eraft eraft-analysis`, then install only the eraft wheel, which contains the analysis"
        )


@functools.cache
def _check_libraries(program: Path) -> None:
    """Report missing system libraries, which pip cannot check for."""
    # The dynamic linker is asked, as by ldd: this interpreter may have its own OpenSSL, which the binary does not see.
    variables = {**os.environ, "LD_TRACE_LOADED_OBJECTS": "1"}
    try:
        listing = subprocess.run([program], env=variables, capture_output=True, errors="replace", check=False).stdout
    except OSError as error:
        raise AnalysisError(f"cannot start {program}: {error.strerror}") from error
    missing = sorted({line.split()[0] for line in listing.splitlines() if line.endswith("=> not found")})
    if any(name.startswith(("libssl.", "libcrypto.")) for name in missing):
        raise AnalysisError(
            f"cannot find {', '.join(missing)}; install OpenSSL 3 (libssl3 on Debian and Ubuntu, openssl-libs on "
            "Fedora), or add its directory to LD_LIBRARY_PATH"
        )
    if missing:
        raise AnalysisError(f"cannot find {', '.join(missing)}, which the system must provide")
