"""A small client of both versions of the Redis protocol that shows replies as they came."""

from __future__ import annotations

import socket
from dataclasses import dataclass
from typing import Any

Command = list[bytes]


class ServerError(Exception):
    """An error that a server answered."""

    def __eq__(self, other: object) -> bool:
        """Errors are equal when they say the same."""
        return isinstance(other, ServerError) and self.args == other.args

    __hash__ = Exception.__hash__


@dataclass(frozen=True)
class Status:
    """A word such as `OK`, which is no value."""

    text: bytes


class Connection:
    """One connection, on loopback."""

    def __init__(self, port: int, protocol: int = 2) -> None:
        """Connects, and chooses the version of the protocol."""
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=30)
        self.file = self.socket.makefile("rb")
        if protocol == 3:
            self.ask([b"HELLO", b"3"])

    def close(self) -> None:
        """Ends the connection."""
        self.file.close()
        self.socket.close()

    def send(self, commands: list[Command]) -> None:
        """Sends commands in one go."""
        self.socket.sendall(
            b"".join(b"*%d\r\n" % len(c) + b"".join(b"$%d\r\n%s\r\n" % (len(a), a) for a in c) for c in commands)
        )

    def ask(self, command: Command) -> Any:
        """Sends a command and returns its reply."""
        self.send([command])
        return self.reply()

    def reply(self) -> Any:
        """Reads a reply: the kinds that differ in the protocol differ here, too."""
        line = self.file.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the server closed the connection")
        kind, rest = line[:1], line[1:-2]
        match kind:
            case b"+":
                return Status(rest)
            case b"-":
                return ServerError(rest.decode(errors="replace"))
            case b":":
                return int(rest)
            case b",":
                return float(rest)
            case b"_":
                return None
            case b"#":
                return rest == b"t"
            case b"$" | b"=":
                return None if rest == b"-1" else self.file.read(int(rest) + 2)[:-2]
            case b"*":
                return ("no array",) if rest == b"-1" else [self.reply() for _ in range(int(rest))]
            case b"~":
                return ("set", sorted((self.reply() for _ in range(int(rest))), key=repr))
            case b"%":
                return ("map", sorted(((self.reply(), self.reply()) for _ in range(int(rest))), key=repr))
            case _:
                raise ValueError(f"found {line!r}, expected a reply")
