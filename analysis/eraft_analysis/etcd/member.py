"""Runs one member, reports its status, and changes the group when it leads."""

import asyncio
import json
import time
from base64 import b64decode
from collections.abc import AsyncIterator
from contextlib import suppress
from pathlib import Path

import grpc

from eraft_analysis.etcd import server
from eraft_analysis.etcd.lines import AdapterError, Message, send, serve
from eraft_analysis.etcd.rpc import Connection
from eraft_analysis.etcd.settings import Settings

_STATUS_SECONDS, _METRICS_SECONDS = 0.15, 0.8
_LOAD_SECONDS = 25
#: A call waits even if Raft has given up its transfer, or dropped its change, as a new leader does.
_CHANGE_SECONDS = 3
#: Below the default of `--max-txn-ops`.
_PUTS_PER_TRANSACTION = 100


class Member:
    """One life of a member."""

    def __init__(self, start: Message, settings: Settings) -> None:
        """`start` is the first line of input."""
        self._start, self._settings, self._host = start, settings, start["host"]
        self._connection = Connection(self._host)
        self._raft = server.RaftState()
        self._members: dict[str, Message] = {}
        #: Empty until it serves clients.
        self._progress: Message = {}
        self._fsyncs: Message = {}

    async def run(self, requests: AsyncIterator[Message]) -> None:
        """Until the server exits or the input ends."""
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(server.run(self._start, self._settings, self._read_log))
            tasks.create_task(self._poll_status())
            tasks.create_task(self._poll_metrics())
            await serve(requests, self._handle)

    def _read_log(self, line: str) -> None:
        if self._raft.update(line):
            self._report()

    def _report(self) -> None:
        is_waiting = self._raft.role == "follower" and not (self._raft.has_leader and self._progress)
        status: Message = {"role": "waiting" if is_waiting else self._raft.role, "term": self._raft.term, "index": 0}
        if self._members and self._progress:
            status["voters"] = [host for host, member in self._members.items() if not member.get("isLearner")]
            status["learners"] = [host for host, member in self._members.items() if member.get("isLearner")]
        send(status | self._progress | self._fsyncs | {"at_ns": time.monotonic_ns()})

    async def _refresh(self) -> None:
        self._members = await server.members(self._host) or self._members
        with suppress(grpc.aio.AioRpcError):
            status = await self._connection.call("Maintenance/Status", seconds=0.5)
            self._progress = {"index": status.raftAppliedIndex, "state_bytes": status.dbSizeInUse}
        self._report()

    async def _poll_status(self) -> None:
        while True:
            await self._refresh()
            await asyncio.sleep(_STATUS_SECONDS)

    async def _poll_metrics(self) -> None:
        while True:
            await asyncio.sleep(_METRICS_SECONDS)
            self._fsyncs = await server.fsyncs(self._host) or self._fsyncs

    async def _handle(self, request: Message) -> Message:
        try:
            await self._execute(request)
        except grpc.aio.AioRpcError as error:
            return {"error": error.details() or error.code().name}
        await self._refresh()
        return {}

    async def _execute(self, request: Message) -> None:
        call, member = self._connection.call, self._members.get(request.get("host", ""), {}).get("id", 0)
        match request["type"]:
            case "load":
                entries = map(json.loads, Path(request["path"]).read_text().splitlines())
                puts = [{"request_put": {"key": it["key"].encode(), "value": b64decode(it["value"])}} for it in entries]
                batches = (puts[at : at + _PUTS_PER_TRANSACTION] for at in range(0, len(puts), _PUTS_PER_TRANSACTION))
                await asyncio.gather(*(call("KV/Txn", _LOAD_SECONDS, success=batch) for batch in batches))
            case "add-learner":
                urls = [server.peer_url(request["host"])]
                await call("Cluster/MemberAdd", _CHANGE_SECONDS, peerURLs=urls, isLearner=True)
            case "promote":
                await call("Cluster/MemberPromote", _CHANGE_SECONDS, ID=member)
            case "remove":
                await call("Cluster/MemberRemove", _CHANGE_SECONDS, ID=member)
            case "transfer-leadership":
                await call("Maintenance/MoveLeader", _CHANGE_SECONDS, targetID=member)
            case other:
                raise AdapterError(f"unknown request {other}")
