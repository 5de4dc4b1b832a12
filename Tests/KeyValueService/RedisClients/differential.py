"""Sends the same random commands to a node and to a real Redis, and compares every answer.

Usage: differential.py --node PORT --redis PORT [--replicas PORT...] [--commands N] [--seed S] [--protocol 2|3]

Both are emptied first. At the end the node, Redis and the node's replicas, each of which answers from its own state,
must hold the same. Prints how many answers were compared, and every difference.
"""

from __future__ import annotations

import argparse
import random
import sys
from collections import Counter
from collections.abc import Callable
from typing import Any

from resp import Command, Connection, ServerError

# Answers whose order Redis leaves open.
UNORDERED = {"SMEMBERS", "SINTER", "SUNION", "SDIFF", "HKEYS", "HVALS", "KEYS"}
PAIRS = {"HGETALL"}
SCANS = {"SCAN": 1, "SSCAN": 1, "HSCAN": 2, "ZSCAN": 2}
TIMES = {"TTL": 2, "PTTL": 2_000, "EXPIRETIME": 2, "PEXPIRETIME": 2_000}


class Generator:
    """Draws commands over few keys, so that they meet each other."""

    def __init__(self, seed: int) -> None:
        """Makes the stream of a seed."""
        self.random = random.Random(seed)

    def key(self) -> str:
        """A key: mostly one that is used by commands of one family."""
        return f"k{self.random.randrange(12)}"

    def member(self) -> str:
        """The name of a member or a field."""
        return self.random.choice(["a", "b", "c", "d", "e", "f", "", "longer-member", "1", "2", "3"])

    def value(self) -> str:
        """A value: a number more often than not."""
        return self.random.choice(["0", "1", "-5", "10", "9223372036854775807", "3.5", "x", "", "hello world", "007"])

    def integer(self) -> str:
        """An integer, or now and then something else."""
        if self.random.random() < 0.03:
            return self.random.choice(["9223372036854775807", "-9223372036854775807", "-9223372036854775808"])
        return self.random.choice(["0", "1", "2", "3", "-1", "-2", "-3", "5", "100", "-100", "x", "1.5"])

    def score(self) -> str:
        """A score."""
        if self.random.random() < 0.05:
            return self.random.choice(["1e999", "1e-999", "-0", ".5", "5.", "0x10", "+inf", "nan", "1e"])
        return self.random.choice(["0", "1", "1.5", "-2", "3", "3", "inf", "-inf", "1e3", "0.1", "x"])

    def bound(self) -> str:
        """The end of a range of scores."""
        return self.random.choice(["", "("]) + self.score()

    def name_bound(self) -> str:
        """The end of a range of names."""
        return self.random.choice(["-", "+", "[a", "(a", "[c", "(c", "[f", "x"])

    def some(self, draw: Callable[[], str], most: int = 3) -> list[str]:
        """One or a few."""
        return [draw() for _ in range(self.random.randint(1, most))]

    def maybe(self, *words: str) -> list[str]:
        """Some of the words, each now and then."""
        return [word for word in words if self.random.random() < 0.25]

    def command(self) -> list[str]:
        """Some command."""
        families = [self.strings, self.keys, self.hashes, self.lists, self.sets, self.sorted_sets]
        return self.random.choice(families)()

    def strings(self) -> list[str]:
        """A command of strings."""
        k, v, i = self.key, self.value, self.integer
        expiry = self.random.choice([[], [], ["EX", "100"], ["PX", "100000"], ["KEEPTTL"], ["EX", i()], ["EX"]])
        return self.random.choice(
            [
                ["GET", k()],
                ["SET", k(), v(), *self.maybe("NX", "XX", "GET"), *expiry],
                ["SETNX", k(), v()],
                ["SETEX", k(), self.random.choice(["100", "0", "-1", "x"]), v()],
                ["GETSET", k(), v()],
                ["GETDEL", k()],
                ["GETEX", k(), *self.random.choice([[], ["PERSIST"], ["EX", "100"], ["EX", "0"], ["FOO"]])],
                ["GETRANGE", k(), i(), i()],
                ["SETRANGE", k(), self.random.choice(["0", "3", "-1", "x"]), v()],
                ["APPEND", k(), self.random.choice(["1", "ab", ""])],
                ["STRLEN", k()],
                ["INCR", k()],
                ["DECR", k()],
                ["INCRBY", k(), i()],
                ["DECRBY", k(), i()],
                ["INCRBYFLOAT", "float", self.random.choice(["1.5", "-0.25", "2e2", "x"])],
                ["MGET", *self.some(k)],
                ["MSET", *[word for _ in range(2) for word in (k(), v())], *self.maybe("odd")],
                ["MSETNX", k(), v(), k(), v()],
            ]
        )

    def keys(self) -> list[str]:
        """A command of keys."""
        k, i = self.key, self.integer
        expire = self.random.choice(["EXPIRE", "PEXPIRE"])
        span = "100000" if expire == "PEXPIRE" else "100"
        return self.random.choice(
            [
                ["DEL", *self.some(k)],
                ["UNLINK", k()],
                ["EXISTS", *self.some(k)],
                ["TOUCH", *self.some(k)],
                ["TYPE", k()],
                ["RENAME", k(), k()],
                ["RENAMENX", k(), k()],
                ["COPY", k(), k(), *self.maybe("REPLACE")],
                ["KEYS", self.random.choice(["*", "k[1-3]", "k?", "k1*", "[^k]*", "k\\1"])],
                ["SCAN", "0", "COUNT", "1000", *self.random.choice([[], ["TYPE", "hash"], ["MATCH", "k1*"]])],
                ["DBSIZE"],
                ["PERSIST", k()],
                ["TTL", k()],
                ["PTTL", k()],
                ["EXPIRETIME", k()],
                [expire, k(), self.random.choice([span, span, "-1", "x"]), *self.maybe("NX", "XX", "GT", "LT")],
                ["EXPIREAT", k(), self.random.choice(["9999999999", "1", i()])],
                ["PEXPIREAT", k(), self.random.choice(["9223372036854775807", "9999999999999"])],
                ["PEXPIRETIME", k()],
            ]
        )

    def hashes(self) -> list[str]:
        """A command of hashes."""
        k, f, v, i = self.key, self.member, self.value, self.integer
        return self.random.choice(
            [
                ["HSET", k(), *[word for _ in range(self.random.randint(1, 3)) for word in (f(), v())]],
                ["HSET", k(), f(), v(), f()],
                ["HMSET", k(), f(), v()],
                ["HSETNX", k(), f(), v()],
                ["HGET", k(), f()],
                ["HMGET", k(), *self.some(f)],
                ["HGETALL", k()],
                ["HKEYS", k()],
                ["HVALS", k()],
                ["HLEN", k()],
                ["HEXISTS", k(), f()],
                ["HSTRLEN", k(), f()],
                ["HDEL", k(), *self.some(f)],
                ["HINCRBY", k(), f(), i()],
                ["HINCRBYFLOAT", "floats", f(), self.random.choice(["1.5", "-0.25", "x"])],
                ["HSCAN", k(), "0", *self.random.choice([[], ["MATCH", "[a-c]"], ["COUNT", "0"]])],
            ]
        )

    def lists(self) -> list[str]:
        """A command of lists."""
        k, v, i = self.key, self.member, self.integer
        side = self.random.choice
        return self.random.choice(
            [
                [side(["LPUSH", "RPUSH", "LPUSHX", "RPUSHX"]), k(), *self.some(v, 5)],
                [side(["LPUSH", "RPUSH"]), k(), *self.some(v, 5)],
                [side(["LPOP", "RPOP"]), k(), *self.random.choice([[], [], [i()]])],
                ["LLEN", k()],
                ["LINDEX", k(), i()],
                ["LRANGE", k(), i(), i()],
                ["LRANGE", k(), "0", "-1"],
                ["LSET", k(), i(), v()],
                ["LTRIM", k(), self.random.choice(["0", "1", "-3"]), self.random.choice(["-1", "5", "2"])],
                ["LREM", k(), i(), v()],
                ["LINSERT", k(), side(["BEFORE", "AFTER", "x"]), v(), v()],
                ["LPOS", k(), v(), *self.random.choice([[], ["RANK", i()], ["COUNT", "0"], ["MAXLEN", "2"]])],
                ["LMOVE", k(), k(), side(["LEFT", "RIGHT"]), side(["LEFT", "RIGHT"])],
                ["RPOPLPUSH", k(), k()],
            ]
        )

    def sets(self) -> list[str]:
        """A command of sets."""
        k, m = self.key, self.member
        operation = self.random.choice(["SINTER", "SUNION", "SDIFF"])
        limit = ["LIMIT", "1"]
        return self.random.choice(
            [
                ["SADD", k(), *self.some(m, 5)],
                ["SADD", k(), *self.some(m, 5)],
                ["SREM", k(), *self.some(m)],
                ["SCARD", k()],
                ["SISMEMBER", k(), m()],
                ["SMISMEMBER", k(), *self.some(m)],
                ["SMEMBERS", k()],
                ["SMOVE", k(), k(), m()],
                ["SPOP", k(), "1000"],
                [operation, *self.some(k)],
                [operation + "STORE", k(), *self.some(k)],
                [
                    "SINTERCARD",
                    self.random.choice(["1", "2", "0", "9"]),
                    k(),
                    k(),
                    *self.random.choice([[], limit]),
                ],
                ["SSCAN", k(), "0", "COUNT", "1000"],
            ]
        )

    def sorted_sets(self) -> list[str]:
        """A command of sorted sets."""
        k, m, s, i, b, n = self.key, self.member, self.score, self.integer, self.bound, self.name_bound
        limit = self.random.choice([[], [], ["LIMIT", "1", "2"], ["LIMIT", "0", "-1"], ["LIMIT", "-1", "5"]])
        scores = self.maybe("WITHSCORES")
        return self.random.choice(
            [
                ["ZADD", k(), *[word for _ in range(self.random.randint(1, 4)) for word in (s(), m())]],
                ["ZADD", k(), *self.maybe("NX", "XX", "GT", "LT", "CH", "INCR"), s(), m()],
                ["ZINCRBY", k(), s(), m()],
                ["ZREM", k(), *self.some(m)],
                ["ZSCORE", k(), m()],
                ["ZMSCORE", k(), *self.some(m)],
                ["ZCARD", k()],
                ["ZCOUNT", k(), b(), b()],
                ["ZLEXCOUNT", "lex", n(), n()],
                [self.random.choice(["ZRANK", "ZREVRANK"]), k(), m()],
                [self.random.choice(["ZRANGE", "ZREVRANGE"]), k(), i(), i(), *scores],
                ["ZRANGE", k(), b(), b(), "BYSCORE", *self.maybe("REV"), *limit, *scores],
                [self.random.choice(["ZRANGEBYSCORE", "ZREVRANGEBYSCORE"]), k(), b(), b(), *limit, *scores],
                ["ZADD", "lex", "0", self.member()],
                [self.random.choice(["ZRANGEBYLEX", "ZREVRANGEBYLEX"]), "lex", n(), n(), *limit],
                [self.random.choice(["ZPOPMIN", "ZPOPMAX"]), k(), *self.random.choice([[], ["2"], ["0"], ["-1"]])],
                ["ZREMRANGEBYRANK", k(), i(), i()],
                ["ZREMRANGEBYSCORE", k(), b(), b()],
                ["ZSCAN", k(), "0"],
            ]
        )


def comparable(name: str, reply: Any) -> Any:
    """The answer as far as Redis promises it."""
    if isinstance(reply, ServerError):
        return reply
    if name in UNORDERED and isinstance(reply, list):
        return sorted(reply, key=repr)
    if name in PAIRS and isinstance(reply, list):
        return sorted(zip(reply[::2], reply[1::2], strict=True))
    if name == "SPOP" and isinstance(reply, list):
        return sorted(reply)
    if name in SCANS and isinstance(reply, list):
        step = SCANS[name]
        return reply[0], sorted(tuple(reply[1][i : i + step]) for i in range(0, len(reply[1]), step))
    return reply


def agree(name: str, ours: Any, theirs: Any) -> bool:
    """Whether two answers are the same; times may differ by what lies between the two questions."""
    if name in TIMES and isinstance(ours, int) and isinstance(theirs, int) and min(ours, theirs) >= 0:
        return abs(ours - theirs) <= TIMES[name]
    return bool(comparable(name, ours) == comparable(name, theirs))


# How everything that a key of a type holds is asked for.
CONTENTS = {
    b"string": ["GET"],
    b"hash": ["HGETALL"],
    b"list": ["LRANGE", "0", "-1"],
    b"set": ["SMEMBERS"],
    b"zset": ["ZRANGE", "0", "-1", "WITHSCORES"],
}


def contents(connection: Connection) -> dict[bytes, Any]:
    """What each key holds and when it expires, to the minute."""
    found = {}
    for key in sorted(connection.ask([b"KEYS", b"*"])):
        name, *rest = CONTENTS[connection.ask([b"TYPE", key]).text]
        value = connection.ask([name.encode(), key, *encode(rest)])
        found[key] = comparable(name, value), round(connection.ask([b"PEXPIRETIME", key]) / 60_000)
    return found


def encode(words: list[str]) -> Command:
    """The words as bytes."""
    return [word.encode() for word in words]


def main() -> int:
    """Compares, and returns 1 when there was a difference."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--node", type=int, required=True)
    parser.add_argument("--redis", type=int, required=True)
    parser.add_argument("--replicas", type=int, nargs="*", default=[])
    parser.add_argument("--commands", type=int, default=5_000)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--protocol", type=int, default=2)
    options = parser.parse_args()
    node, redis = Connection(options.node, options.protocol), Connection(options.redis, options.protocol)
    for connection in (node, redis):
        connection.ask([b"FLUSHALL"])
    generator = Generator(options.seed)
    compared: Counter[str] = Counter()
    differences = 0

    def compare(commands: list[list[str]], ours: list[Any], theirs: list[Any]) -> None:
        nonlocal differences
        for words, our, their in zip(commands, ours, theirs, strict=True):
            compared[words[0]] += 1
            if not agree(words[0], our, their):
                differences += 1
                if differences <= 40:
                    print(f"{' '.join(map(repr, words))}\n  node:  {our!r}\n  redis: {their!r}")

    while compared.total() < options.commands:
        commands = [generator.command() for _ in range(generator.random.randint(1, 8))]
        if generator.random.random() < 0.3:
            sent = [["MULTI"], *commands, ["EXEC"]]
            answers = []
            for connection in (node, redis):
                connection.send([encode(words) for words in sent])
                answers.append([connection.reply() for _ in sent])
            compare(sent[:-1], answers[0][:-1], answers[1][:-1])
            ours, theirs = answers[0][-1], answers[1][-1]
            if isinstance(ours, list) and isinstance(theirs, list) and len(ours) == len(theirs) == len(commands):
                compare(commands, ours, theirs)
            else:
                compare([["EXEC"]], [ours], [theirs])
        else:
            compare(commands, *([connection.ask(encode(words)) for words in commands] for connection in (node, redis)))
    expected = contents(redis)
    for port in [options.node, *options.replicas]:
        if contents(Connection(port, options.protocol)) != expected:
            differences += 1
            print(f"the node at port {port} holds something else than Redis")
    print(f"{compared.total()} answers to {len(compared)} commands compared, {differences} differences")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
