"""Uses nodes as programs do, with the client that is named.

Usage: clients.py redis-py|pipeline|coredis|valkey-glide PORT...
       clients.py tls PORT AUTHORITY CERTIFICATE KEY

valkey-glide gets all ports, every other client the first. Prints what was done; an exception says what went wrong.
"""

from __future__ import annotations

import asyncio
import sys


def redis_py(port: int) -> None:
    """Both versions of the protocol, with the defaults of everything else."""
    import redis

    for protocol in (2, 3):
        client = redis.Redis(port=port, protocol=protocol, decode_responses=True)
        client.flushall()
        # The default pipeline is a transaction.
        assert client.pipeline().incr("c").incr("c").get("c").execute() == [1, 2, "2"]
        with client.pipeline() as pipe:
            pipe.watch("c")
            client.incr("c")
            pipe.multi()
            pipe.set("c", "lost")
            try:
                pipe.execute()
                raise AssertionError("a changed key was overwritten")
            except redis.WatchError:
                pass

        def add(pipe: redis.client.Pipeline) -> None:
            pipe.multi()
            pipe.incr("c")

        assert client.transaction(add, "c") == [4]
        assert client.hset("h", mapping={"a": 1, "b": "x"}) == 2
        assert client.hgetall("h") == {"a": "1", "b": "x"}
        assert client.rpush("l", *"abcd") == 4
        assert client.lrange("l", 1, -1) == ["b", "c", "d"]
        assert client.sadd("s", *"abc") == 3
        assert client.smembers("s") == {"a", "b", "c"}
        assert client.zadd("z", {"a": 1, "b": 2.5}) == 2
        assert [tuple(pair) for pair in client.zrange("z", 0, -1, withscores=True)] == [("a", 1.0), ("b", 2.5)]
        assert client.zscore("z", "b") == 2.5
        assert client.set("t", "v", ex=100)
        assert 95 <= client.ttl("t") <= 100
        assert client.type("z") == "zset"
        assert sorted(client.scan_iter()) == ["c", "h", "l", "s", "t", "z"]
        assert client.pipeline(transaction=False).set("p", 1).get("p").execute() == [True, "1"]
        assert client.info("replication")["role"] == "master"
        assert client.role()[0] == "master"
        client.close()
        print(f"redis-py {redis.__version__} with protocol {protocol}: fine")


def pipeline(port: int) -> None:
    """One default pipeline of redis-py that is executed, and two that must not be."""
    import redis

    client = redis.Redis(port=port)
    before = int(client.get("pipeline") or 0)
    for _ in range(2):
        try:
            client.pipeline().incr("pipeline").execute_command("NOSUCH").execute()
            raise AssertionError("a pipeline with an unknown command was executed")
        except redis.ResponseError:
            pass
    assert client.pipeline().incr("pipeline").incr("pipeline").execute() == [before + 1, before + 2]
    print("redis-py: a default pipeline is executed whole or not at all: fine")


def tls(port: int, authority: str, certificate: str, key: str) -> None:
    """TLS with certificates of both sides, and with everything checked that redis-py checks by default."""
    import redis

    client = redis.Redis(
        host="localhost", port=port, ssl=True, ssl_ca_certs=authority, ssl_certfile=certificate, ssl_keyfile=key
    )
    assert client.set("tls", "1")
    assert client.get("tls") == b"1"
    print("redis-py with TLS: fine")


async def coredis(port: int) -> None:
    """The asynchronous client, which speaks the newer protocol."""
    import coredis as library

    client = library.Redis(port=port, decode_responses=True)
    async with client:
        await client.flushall()
        assert await client.set("a", "1")
        assert await client.incr("a") == 2
        assert await client.hset("h", {"x": "1"}) == 1
        assert await client.hgetall("h") == {"x": "1"}
        assert await client.zadd("z", {"m": 1.5}) == 1
        assert await client.zscore("z", "m") == 1.5
        assert await client.sadd("s", ["a", "b"]) == 2
        assert await client.smembers("s") == {"a", "b"}
    print(f"coredis {library.__version__}: fine")


async def valkey_glide(*ports: int) -> None:
    """A client that looks for a primary before it does anything."""
    import glide

    configuration = glide.GlideClientConfiguration([glide.NodeAddress("127.0.0.1", port) for port in ports])
    client = await glide.GlideClient.create(configuration)
    assert await client.set("glide", "1") == "OK"
    assert await client.get("glide") == b"1"
    assert await client.lpush("glide-list", ["a", "b"]) > 0
    batch = glide.Batch(is_atomic=True)
    batch.incr("glide")
    batch.get("glide")
    assert await client.exec(batch, raise_on_error=True) == [2, b"2"]
    assert await client.delete(["glide", "glide-list"]) == 2
    await client.close()
    print(f"valkey-glide with {len(ports)} addresses: fine")


def main() -> None:
    """Runs the client that the command line names."""
    name, port, *rest = sys.argv[1], int(sys.argv[2]), *sys.argv[3:]
    match name:
        case "redis-py":
            redis_py(port)
        case "pipeline":
            pipeline(port)
        case "tls":
            tls(port, *rest)
        case "coredis":
            asyncio.run(coredis(port))
        case "valkey-glide":
            asyncio.run(valkey_glide(port, *map(int, rest)))
        case _:
            sys.exit(f"found {name}, expected redis-py, pipeline, tls, coredis or valkey-glide")


if __name__ == "__main__":
    main()
