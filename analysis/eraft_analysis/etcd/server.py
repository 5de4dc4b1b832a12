"""An etcd process, and what it tells over plain HTTP and in its log."""

import asyncio
import json
import re
import shutil
import sys
from collections.abc import Callable, Iterable
from contextlib import closing, suppress
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from urllib.parse import urlsplit

from eraft_analysis.etcd.lines import AdapterError, Message
from eraft_analysis.etcd.settings import CLIENT_PORT, PEER_PORT, Settings, environment

#: A new member exits if the first peer that replies lists other members than it was given.
_JOIN_ERRORS = re.compile("error validating peerURLs|cannot fetch cluster info")


@dataclass
class RaftState:
    """From the log, which has each change as it happens; the API does not show campaigns."""

    role: str = "follower"
    term: int = 0
    has_leader: bool = False

    def update(self, line: str) -> bool:
        """Returns whether the line is about the role or the leader."""
        if found := re.search(r" became (follower|pre-candidate|candidate|leader) at term (\d+)", line):
            self.role, self.term = found[1], int(found[2])
        elif found := re.search(r"raft\.node: \w+ (elected|changed|lost) leader", line):
            self.has_leader = found[1] != "lost"
        return found is not None


def peer_url(host: str) -> str:
    """Where a member listens for the others."""
    return f"http://{host}:{PEER_PORT}"


async def _get(host: str, port: int, path: str) -> str:
    """The body, or nothing if the server does not serve it within a second."""

    def get() -> str:
        with suppress(OSError, HTTPException), closing(HTTPConnection(host, port, timeout=1)) as connection:
            connection.request("GET", path)
            if (response := connection.getresponse()).status == 200:
                return response.read().decode()
        return ""

    return await asyncio.to_thread(get)


async def members(host: str) -> dict[str, Message]:
    """The members that a server has applied, by host. A learner rejects the gRPC call for this."""
    listed = json.loads(await _get(host, PEER_PORT, "/members") or "[]") or []
    return {urlsplit(member["peerURLs"][0]).hostname: member for member in listed}


async def fsyncs(host: str) -> Message:
    """The keys of a status that describe the log's fsyncs."""
    page = await _get(host, CLIENT_PORT, "/metrics")
    found = dict(re.findall(r"^etcd_disk_wal_fsync_duration_seconds_(sum|count) (\S+)\n", page, re.MULTILINE))
    return {"syncs": int(float(found["count"])), "sync_seconds": float(found["sum"])} if len(found) == 2 else {}


async def run(start: Message, settings: Settings, read: Callable[[str], None]) -> None:
    """Run the server, and pass each line of its log to `read`. Raises AdapterError when it exits."""
    hosts = [member["host"] for member in start["members"]]
    while _JOIN_ERRORS.search(await _run_once(_command(start, settings, hosts), read)):
        shutil.rmtree(Path(start["directory"], "member"), ignore_errors=True)
        await asyncio.sleep(0.5)
        lists = await asyncio.gather(*map(members, hosts))
        hosts = next((list(listed) for listed in lists if start["host"] in listed), hosts)
    raise AdapterError("etcd exited")


def _command(start: Message, settings: Settings, hosts: Iterable[str]) -> list[str]:
    peers, clients = peer_url(start["host"]), f"http://{start['host']}:{CLIENT_PORT}"
    options = {
        "name": start["host"],
        "data-dir": start["directory"],
        "listen-peer-urls": peers,
        "initial-advertise-peer-urls": peers,
        "listen-client-urls": clients,
        "advertise-client-urls": clients,
        "initial-cluster": ",".join(f"{host}={peer_url(host)}" for host in hosts),
        "initial-cluster-state": "new" if start["mode"] == "bootstrap" else "existing",
        "logger": "zap",
    }
    return [settings.program, *(f"--{name}={value}" for name, value in options.items()), *settings.flags]


async def _run_once(command: list[str], read: Callable[[str], None]) -> str:
    """Returns the last line of the log."""
    pipes, line = asyncio.subprocess, ""
    process = await asyncio.create_subprocess_exec(
        *command, stdin=pipes.DEVNULL, stdout=pipes.PIPE, stderr=pipes.STDOUT, env=environment(), limit=1 << 24
    )
    assert process.stdout is not None
    try:
        async for data in process.stdout:
            read(line := data.decode(errors="replace"))
            sys.stderr.write(line)
    except BaseException:
        process.kill()
        raise
    finally:
        await process.wait()
    return line
