"""The adapter's `params`."""

from __future__ import annotations

import os
import re
import subprocess
from dataclasses import dataclass, replace
from typing import Any

CLIENT_PORT, PEER_PORT = 2379, 2380
#: The adapter sets these itself, and reads the roles from the log.
_RESERVED = re.compile(
    r"--?(name|data-dir|wal-dir|config-file|logger|log-(level|outputs?|format)|initial-cluster(-state)?|[a-z-]*(peer|client)-urls)(=|$)"
)


@dataclass(frozen=True)
class Settings:
    """What a spec can choose."""

    program: str = "etcd"
    flags: tuple[str, ...] = ()
    #: A control for the checker: all reads are serializable, whatever the workload declares.
    serializable_reads: bool = False

    @staticmethod
    def parse(params: dict[str, Any]) -> Settings:
        """Raises ValueError with the key and the expected value."""
        kinds = {"program": (str, "a path"), "flags": (list, "a list"), "serializable_reads": (bool, "true or false")}
        for key, value in params.items():
            if key not in kinds:
                raise ValueError(f"params.{key}: found an unknown key, expected one of {', '.join(kinds)}")
            if not isinstance(value, kinds[key][0]):
                raise ValueError(f"params.{key}: found {value}, expected {kinds[key][1]}")
        flags = tuple(map(str, params.get("flags", ())))
        for flag in flags:
            if _RESERVED.match(flag):
                raise ValueError(f"params.flags: found {flag}, which the adapter sets itself")
        return replace(Settings(**params), flags=flags)

    def version(self) -> str:
        """Also checks the flags, which etcd parses first."""
        command = [self.program, *self.flags, "--version"]
        try:
            result = subprocess.run(command, capture_output=True, text=True, env=environment(), check=False)
        except OSError as error:
            raise ValueError(
                f"cannot run {self.program}: {error.strerror}; install Debian's etcd-server, or set params.program"
            ) from None
        found = re.match(r"etcd Version: ((\d+)\.(\d+)\S*)", result.stdout)
        if not found:
            raise ValueError(f"{' '.join(command)} failed: {(result.stderr or 'no version').splitlines()[0]}")
        if (int(found[2]), int(found[3])) < (3, 4):
            raise ValueError(f"found etcd {found[1]}, expected 3.4 or later, which has learners")
        return found[1]


def environment() -> dict[str, str]:
    """Without the variables that would configure etcd behind the spec's back, or send its peers' traffic to a proxy."""
    unwanted = re.compile(r"ETCD_(?!UNSUPPORTED_ARCH).*|.*_proxy", re.IGNORECASE)
    return {name: value for name, value in os.environ.items() if not unwanted.fullmatch(name)}
