"""Executes the requests of a site's clients."""

import functools
from base64 import b64decode, b64encode
from typing import Any

import grpc

from eraft_analysis.etcd.lines import AdapterError, Message
from eraft_analysis.etcd.rpc import COMPARE_VALUE, COMPARE_VERSION, Connection
from eraft_analysis.etcd.settings import Settings

#: The errors that arise before a proposal. After any other, a write may still take effect.
_REJECTIONS = (
    "failed to connect to all addresses",
    "etcdserver: no leader",
    "etcdserver: too many requests",
    "etcdserver: rpc not supported for learner",
    "raft proposal dropped",
)
#: The workload exceeds a limit of etcd, which must not pass for an outage.
_LIMITS = ("request is too large", "larger than max", "too many operations", "database space exceeded")


def outcome_of(error: str) -> str:
    """What a gRPC error says about a request's effect."""
    if any(limit in error for limit in _LIMITS):
        raise AdapterError(f"{error}; raise etcd's limit in implementation.params.flags")
    return "rejected" if error.startswith(_REJECTIONS) else "unknown"


def _value(found: Any) -> str | None:
    return b64encode(found.kvs[0].value).decode() if found.kvs else None


class Clients:
    """All clients of a site share one connection to each member."""

    def __init__(self, settings: Settings) -> None:
        """Connects on demand."""
        self._settings, self._connection = settings, functools.cache(Connection)

    async def handle(self, request: Message) -> Message:
        """The reply to a request."""
        if request["type"] == "ping":
            return {}
        is_stale = "consistency" in request and (request["consistency"] == "local" or self._settings.serializable_reads)
        try:
            return {"outcome": "ok", **await self._execute(request, is_stale)}
        except grpc.aio.AioRpcError as error:
            return {"outcome": outcome_of(error.details() or "")}

    async def _execute(self, request: Message, is_stale: bool) -> Message:
        key, value = request.get("key", "").encode(), b64decode(request.get("value", ""))
        call = functools.partial(
            self._connection(request["host"]).call, seconds=request["timeout_ms"] / 1000, needs_leader=not is_stale
        )
        match request["type"]:
            case "get":
                return {"value": _value(await call("KV/Range", key=key, serializable=is_stale))}
            case "put":
                await call("KV/Put", key=key, value=value)
                return {}
            case "delete":
                return {"existed": (await call("KV/DeleteRange", key=key)).deleted > 0}
            case "scan":
                reads = [{"request_range": {"key": it.encode(), "serializable": is_stale}} for it in request["keys"]]
                return {"values": [_value(it.response_range) for it in (await call("KV/Txn", success=reads)).responses]}
            case "compare-and-swap":
                if request["expected"] is None:
                    condition = {"key": key, "target": COMPARE_VERSION, "version": 0}
                else:
                    condition = {"key": key, "target": COMPARE_VALUE, "value": b64decode(request["expected"])}
                write, read = {"request_put": {"key": key, "value": value}}, {"request_range": {"key": key}}
                result = await call("KV/Txn", compare=[condition], success=[write], failure=[read])
                return {"swapped": result.succeeded, "value": _value(result.responses[0].response_range)}
        raise AdapterError(f"unknown request {request['type']}")
