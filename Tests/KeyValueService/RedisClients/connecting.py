"""Compares what nodes and a real Redis tell clients that connect: the handshake, and who takes writes.

Usage: connecting.py MASTERS REDIS PORT...

The ports are those of the nodes, of which as many must call themselves masters as the first argument says.
"""

from __future__ import annotations

import sys
from typing import Any

from resp import Connection, ServerError, Status

# What redis-py, coredis, valkey-glide, redis-cli and redis-benchmark send before anything else, and what others do.
HANDSHAKE = [
    "HELLO 3 AUTH default secret SETNAME me",
    "CLIENT GETNAME",
    "CLIENT ID",
    "CLIENT SETINFO LIB-NAME test",
    "CLIENT SETINFO LIB-VER 1",
    "CLIENT NO-EVICT ON",
    "COMMAND DOCS GET",
    "COMMAND INFO GET NOSUCH",
    "COMMAND COUNT",
    "CONFIG GET save",
    "SELECT 0",
    "PING",
    "PING text",
    "READONLY",
    "READWRITE",
    "HELLO 4",
    "HELLO 3 SETNAME",
    "AUTH bob secret",
    "SELECT x",
    "HELLO 2",
    "CLIENT GETNAME",
    "ROLE",
    "RESET",
    "CLIENT GETNAME",
]
# Redis 7.0 does not know these, which newer clients send all the same; and without a cluster it refuses the others.
NEWER = {"CLIENT SETINFO LIB-NAME test", "CLIENT SETINFO LIB-VER 1", "READONLY", "READWRITE"}


def shape(reply: Any) -> Any:
    """A reply without what differs between servers: names of keys and kinds of values stay."""
    match reply:
        case ("map", pairs):
            return "map", [(key, shape(value)) for key, value in pairs]
        case ServerError() | Status() | None:
            return reply
        case list():
            return [shape(part) for part in reply[:2]]
        case _:
            return type(reply).__name__


def is_same(line: str, ours: Any, theirs: Any) -> bool:
    """Whether the replies to a command mean the same to clients."""
    if line.startswith("COMMAND DOCS"):
        # Redis describes more of each command.
        return [name for name, _ in ours[1]] == [name for name, _ in theirs[1]]
    # A replica says more of itself than a master does.
    return shape(ours) == shape(theirs) or (line == "ROLE" and ours[0] == b"slave")


def role(port: int) -> str:
    """What a node says that it is, which `INFO`, `HELLO` and `ROLE` must agree on."""
    connection = Connection(port, protocol=2)
    info = connection.ask([b"INFO", b"replication"]).decode().split("\r\n")
    hello = connection.ask([b"HELLO"])
    said = {
        "INFO": next(line.removeprefix("role:") for line in info if line.startswith("role:")),
        "HELLO": hello[hello.index(b"role") + 1].decode().replace("replica", "slave"),
        "ROLE": connection.ask([b"ROLE"])[0].decode(),
    }
    connection.close()
    if len(set(said.values())) != 1:
        raise AssertionError(f"the node at port {port} says different things of its role: {said}")
    return str(said["ROLE"])


def main() -> int:
    """Compares, and returns 1 when something differs."""
    masters, redis, *nodes = map(int, sys.argv[1:])
    differences = 0
    for port in nodes:
        ours, theirs = Connection(port, protocol=2), Connection(redis, protocol=2)
        for line in HANDSHAKE:
            words = [word.encode() for word in line.split()]
            our, their = ours.ask(words), theirs.ask(words)
            if line in NEWER:
                their = Status(b"OK")
            if not is_same(line, our, their):
                differences += 1
                print(f"{line}\n  node at port {port}: {our!r}\n  redis: {their!r}")
        ours.close()
        theirs.close()
    roles = [role(port) for port in nodes]
    print(f"{len(HANDSHAKE)} answers to clients that connect compared at each node; their roles: {', '.join(roles)}")
    if roles.count("master") != masters:
        print(f"{roles.count('master')} nodes are masters, expected {masters}")
        differences += 1
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
