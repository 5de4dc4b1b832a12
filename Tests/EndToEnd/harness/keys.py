"""A large, reproducible data set: keys of 12 bytes with values of 100 to 400 bytes."""

import random
from contextlib import closing

from harness.connection import Connection


def key(number: int) -> str:
    return f"key:{number:08d}"


def value(generator: random.Random) -> str:
    return generator.randbytes(generator.randint(50, 200)).hex()


def fill(port: int, count: int, batch: int = 100, max_in_flight: int = 8) -> None:
    generator, in_flight = random.Random(1), 0
    with closing(Connection(port)) as server:
        for first in range(0, count, batch):
            numbers = range(first, min(first + batch, count))
            server.send("MSET", *(word for number in numbers for word in (key(number), value(generator))))
            in_flight += 1
            if in_flight == max_in_flight:
                server.expect("+", "OK")
                in_flight -= 1
        for _ in range(in_flight):
            server.expect("+", "OK")


def verify(port: int, count: int, batch: int = 50) -> None:
    """Fails unless every key has the value that `fill` wrote."""
    generator = random.Random(1)
    with closing(Connection(port)) as server:
        for first in range(0, count, batch):
            numbers = range(first, min(first + batch, count))
            server.send("MGET", *map(key, numbers))
            server.expect("*", str(len(numbers)))
            for number in numbers:
                reply = server.receive()
                assert reply == ("$", value(generator)), f"port {port}: {key(number)} is lost or changed: {reply}"
