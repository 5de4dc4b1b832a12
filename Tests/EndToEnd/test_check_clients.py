"""Tests real Redis clients against real nodes on loopback, and compares the replies with those of a real Redis.

The clients are redis-cli, redis-benchmark, redis-py, coredis, valkey-glide, nc, curl and openssl. If one is missing,
the other tests still run, the last lines name it, and the exit code is 2.
"""

import os
import subprocess
import textwrap

import pytest

from harness.cluster import redis_program
from harness.options import Parser
from harness.processes import CHECKOUT, ERAFT, capture, require, run, step, wait_until

PROGRAMS = CHECKOUT / "Tests/KeyValueService/RedisClients"
PYTHON = CHECKOUT / ".build/clients/bin/python"
REMEDY = "run scripts/setup/system.sh clients"
NODES = (1, 2, 3)


def parse(arguments):
    parser = Parser(__doc__)
    parser.add_integer("--commands", 3000, "random commands sent to a node and to Redis, per protocol version")
    parser.add_integer("--seed", 1, "selects those commands")
    return parser.parse_args(arguments)


def expect(what, found, expected):
    print(f"   {what}: {found}")
    assert found == expected, f"{what}: found '{found}', expected '{expected}'"


def run_python(program, *arguments, needs=None):
    """Runs a program of RedisClients in the environment that has the client packages."""
    if needs and capture(PYTHON, "-c", f"import {needs}")[0] != 0:
        pytest.skip(f"cannot import the Python package {needs}: run scripts/setup/python.sh clients")
    print(textwrap.indent(run(PYTHON, PROGRAMS / program, *arguments, timeout=60), "   "))


@pytest.fixture(scope="module", autouse=True)
def follower(cluster):
    """Starts the group, and returns the follower that clients connect to."""
    if not PYTHON.exists() and subprocess.call([CHECKOUT / "scripts/setup/python.sh", "clients"]) != 0:
        pytest.skip("cannot set up the Python environment with the clients")
    cluster.create("--voters", 3)
    cluster.start(*NODES, create=True)
    node = cluster.wait_for_leader() % 3 + 1
    # Commands on collections are accepted only when every member has reported its version.
    wait_until(lambda: cluster.request(node, "RPUSH", "first", "x") == "1", "the group rejects lists", 10, 0.1)
    return node


@pytest.fixture(scope="module")
def port(cluster, follower):
    return cluster.client_port(follower)


@pytest.fixture(scope="module")
def all_ports(cluster):
    # A node replies CLUSTERDOWN until it has heard from the leader, which may be after the election.
    wait_until(
        lambda: all(cluster.request(node, "EXISTS", "absent") == "0" for node in NODES), "a node has no leader", 10, 0.1
    )
    return [cluster.client_port(node) for node in NODES]


@pytest.fixture(scope="module")
def redis(cluster):
    if not redis_program():
        pytest.skip(f"cannot find redis-server: {REMEDY}")
    cluster.start_redis("--appendonly", "no")
    return cluster.redis_port


def test_nc(all_ports):
    step("nc: a client that half-closes immediately gets its reply")
    require("nc", remedy=REMEDY)
    for node, port in zip(NODES, all_ports, strict=True):
        _, reply, _ = capture("nc", "-N", "127.0.0.1", port, stdin=b"INCR half-closed\r\n", timeout=10)
        expect(f"INCR at node {node}", reply.rstrip(), f":{node}")


def test_curl(cluster, follower, port):
    step("curl: web pages can reach neither the keys nor the status page")
    require("curl", remedy=REMEDY)
    curl = ["curl", "--silent", "--noproxy", "*", "--max-time", 10, "--output", os.devnull]
    write = ["--data-binary", "\r\nSET web 1\r\n", f"http://127.0.0.1:{port}/"]
    expect("POST to the client port gets no reply, exit code", capture(*curl, *write)[0], 52)
    code, _, _ = capture(*curl, "--http0.9", "--request", "GET", *write)
    expect("GET with a body is cut off at its Host header, exit code", code, 0)
    expect("keys set by a web page", cluster.request(follower, "EXISTS", "web"), "0")
    page = ["--write-out", "%{http_code}", f"http://127.0.0.1:{cluster.status_port(follower)}/status"]
    expect("status page for Host: 127.0.0.1", run(*curl, *page), "200")
    expect("status page for Host: page.example", run(*curl, "--header", "Host: page.example", *page), "421")


def test_pipeline(cluster, follower, port):
    step("redis-py: its default pipeline is one log entry")
    leader = cluster.wait_for_leader()
    cluster.wait_until_equal(follower, leader)
    before = cluster.status(leader)["commit_index"]
    run_python("clients.py", "pipeline", port, needs="redis")
    expect("log entries", cluster.status(leader)["commit_index"] - before, 1)


@pytest.mark.parametrize(
    ("client", "package"), [("redis-py", "redis"), ("coredis", "coredis"), ("valkey-glide", "glide")]
)
def test_python_client(port, client, package):
    step(f"{client} at a follower, which forwards to the leader")
    run_python("clients.py", client, port, needs=package)


def test_redis_cli(port):
    step("redis-cli: both protocol versions")
    require("redis-cli", remedy=REMEDY)
    cli = ["redis-cli", "-p", port]
    expect("RPUSH", run(*cli, "RPUSH", "cli", "a", "b"), "2")
    expect("HSET", run(*cli, "-3", "HSET", "cli-hash", "f", "1.5"), "1")
    expect("HGETALL", run(*cli, "-3", "--no-raw", "HGETALL", "cli-hash"), '1# "f" => "1.5"')


def test_redis_benchmark(port, redis):
    step("redis-benchmark: all of its default tests")
    require("redis-benchmark", remedy=REMEDY)

    def measured(target):
        lines = run("redis-benchmark", "-p", target, "-n", 500, "-c", 10, "-q", timeout=60).splitlines()
        results = [line for line in lines if "requests per second" in line]
        assert results, f"the benchmark printed no results: {lines}"
        assert not any("error" in line.lower() for line in results), f"the benchmark got errors: {results}"
        return [line.partition(": ")[0] for line in results]

    expected, found = measured(redis), measured(port)
    assert found == expected, f"the benchmark measured {found}, but {expected} with Redis"
    print(f"   {len(found)} kinds of commands, as with Redis")


@pytest.mark.parametrize("protocol", [2, 3])
def test_random_commands(options, port, all_ports, redis, protocol):
    step(f"The same random commands to a node and to Redis, RESP{protocol}")
    servers = ["--node", port, "--redis", redis, "--replicas", *(other for other in all_ports if other != port)]
    commands = ["--commands", options.commands, "--seed", options.seed, "--protocol", protocol]
    run_python("differential.py", *servers, *commands)


def test_handshakes(all_ports, redis):
    step("Client handshakes: nodes that forward writes report the master role")
    run_python("connecting.py", 3, redis, *all_ports)


class TestRedirect:
    @pytest.fixture(scope="class", autouse=True)
    @classmethod
    def restart(cls, cluster):
        step("The nodes restart with `writes: redirect`: only the leader is a master, and valkey-glide finds it")
        cluster.stop(*NODES)
        cluster.configure(*NODES, writes="redirect")
        cluster.start(*NODES)
        leader = cluster.wait_for_leader()
        for node in NODES:
            cluster.wait_until_equal(node, leader)

    def test_handshakes(self, all_ports, redis):
        run_python("connecting.py", 1, redis, *all_ports)

    def test_valkey_glide(self, all_ports):
        run_python("clients.py", "valkey-glide", *all_ports, needs="glide")


def test_tls(cluster):
    step("openssl, redis-cli and redis-py with TLS")
    require("openssl", remedy=REMEDY)
    # A group of one, on the ports of node 4.
    home, port = cluster.directory / "tls", cluster.client_port(4)
    home.mkdir()
    run(ERAFT, "admin", "new", home, "--base-port", cluster.base + 30, "--voters", 1)
    files = home / "certificates"
    run(ERAFT, "certs", 1, "--out", files)
    authority, certificate, key = files / "authority.pem", files / "client.pem", files / "client.key"
    (home / "node-1.yaml").rename(cluster.node_file(4))
    tls = f"{{certificate: {files}/node-1.pem, key: {files}/node-1.key, authority: {authority}}}"
    cluster.configure(4, tls=tls, data=home / "data")
    cluster.start(4, create=True)

    openssl = ["openssl", "s_client", "-quiet", "-verify_return_error", "-verify_hostname", "localhost"]
    openssl += ["-CAfile", authority, "-cert", certificate, "-key", key, "-connect", f"127.0.0.1:{port}"]

    def write():
        return capture(*openssl, stdin=b"SET tls 1\r\nQUIT\r\n", timeout=10)

    wait_until(lambda: write()[1].startswith("+OK\r\n"), lambda: f"openssl: SET returned {write()}", 10, 0.1)
    print("   openssl: SET: +OK")
    require("redis-cli", remedy=REMEDY)
    cli = ["redis-cli", "--tls", "--cacert", authority, "--cert", certificate, "--key", key, "-p", port]
    expect("redis-cli: GET", run(*cli, "GET", "tls"), "1")
    run_python("clients.py", "tls", port, authority, certificate, key, needs="redis")
