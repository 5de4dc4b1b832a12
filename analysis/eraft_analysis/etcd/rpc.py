"""The part of etcd's gRPC API (rpc.proto) that the adapter uses."""

from typing import Any

import grpc
from google.protobuf import descriptor_pb2, message_factory

from eraft_analysis.etcd.settings import CLIENT_PORT

#: Each field is its number, its name and its type; a star marks a repeated one. Enums are given as integers.
_MESSAGES = {
    "KeyValue": "5 value bytes",
    "RangeRequest": "1 key bytes, 7 serializable bool",
    "RangeResponse": "2 kvs *KeyValue",
    "PutRequest": "1 key bytes, 2 value bytes",
    "DeleteRangeRequest": "1 key bytes",
    "DeleteRangeResponse": "2 deleted int64",
    "Compare": "2 target int32, 3 key bytes, 4 version int64, 7 value bytes",
    "RequestOp": "1 request_range RangeRequest, 2 request_put PutRequest",
    "ResponseOp": "1 response_range RangeResponse",
    "TxnRequest": "1 compare *Compare, 2 success *RequestOp, 3 failure *RequestOp",
    "TxnResponse": "2 succeeded bool, 3 responses *ResponseOp",
    "StatusResponse": "7 raftAppliedIndex uint64, 9 dbSizeInUse int64",
    "MemberAddRequest": "1 peerURLs *string, 2 isLearner bool",
    "MemberPromoteRequest": "1 ID uint64",
    "MemberRemoveRequest": "1 ID uint64",
    "MoveLeaderRequest": "1 targetID uint64",
    "Empty": "",
}
COMPARE_VERSION, COMPARE_VALUE = 0, 3
_CHANNEL_OPTIONS = [
    ("grpc.enable_http_proxy", 0),
    ("grpc.enable_retries", 0),
    ("grpc.max_receive_message_length", -1),
    # By default a restarted member would be left alone for up to two minutes.
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 500),
]


def _classes() -> dict[str, Any]:
    file, kinds = descriptor_pb2.FileDescriptorProto(name="etcd.proto"), descriptor_pb2.FieldDescriptorProto
    for message, fields in _MESSAGES.items():
        described = file.message_type.add(name=message)
        for number, name, kind in map(str.split, filter(None, fields.split(","))):
            label = kinds.LABEL_REPEATED if kind.startswith("*") else kinds.LABEL_OPTIONAL
            field, kind = described.field.add(name=name, number=int(number), label=label), kind.lstrip("*")
            if kind in _MESSAGES:
                field.type, field.type_name = kinds.TYPE_MESSAGE, f".{kind}"
            else:
                field.type = kinds.Type.Value(f"TYPE_{kind.upper()}")
    return message_factory.GetMessages([file])


_CLASSES = _classes()


class Connection:
    """A channel to one member."""

    def __init__(self, host: str) -> None:
        """Connects with the first call."""
        self._channel = grpc.aio.insecure_channel(f"ipv4:{host}:{CLIENT_PORT}", _CHANNEL_OPTIONS)

    async def call(self, method: str, seconds: float, needs_leader: bool = False, **fields: Any) -> Any:
        """Call a method such as `KV/Put`. With `needs_leader`, a member without one rejects it instead of waiting."""
        name = method.split("/")[1]
        request, response = (_CLASSES.get(name + part, _CLASSES["Empty"]) for part in ("Request", "Response"))
        stub = self._channel.unary_unary(f"/etcdserverpb.{method}", request.SerializeToString, response.FromString)
        metadata = (("hasleader", "true"),) if needs_leader else None
        return await stub(request(**fields), timeout=seconds, metadata=metadata)
