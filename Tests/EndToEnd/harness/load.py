"""Open and closed loops of reads and writes, over pipelined non-blocking connections."""

import contextlib
import math
import select
import socket
import time
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from harness.connection import encode
from harness.processes import ShouldFinish

#: An operation without a reply this many seconds after its intended start has failed.
DEADLINE = 5.0


class Operation(NamedTuple):
    key: bytes
    #: None for a read.
    value: bytes | None = None


class Sample(NamedTuple):
    """One operation. The times are those of `time.monotonic`."""

    intended: float
    ended: float
    ok: bool
    host: str
    is_write: bool


class Client(ABC):
    """One connection. If it breaks, the requests in flight fail, and the next request opens a new one."""

    def __init__(self, host: str, port: int) -> None:
        self.host, self.port = host, port
        self.samples: list[Sample] = []
        #: The intended start of each request and whether it is a write, by request number.
        self.in_flight: dict[int, tuple[float, bool]] = {}
        self.input, self.output = bytearray(), bytearray()
        self._requests = 0
        self._socket = self._connect()

    @abstractmethod
    def _start_session(self) -> None:
        """Resets the protocol's state for a new connection."""

    @abstractmethod
    def _encode(self, number: int, operation: Operation) -> None:
        """Queues a request."""

    @abstractmethod
    def _decode(self) -> Iterator[tuple[int, bool]]:
        """Consumes the complete replies in `input`, and yields the number and the success of their requests."""

    def _connect(self) -> socket.socket:
        connection = socket.socket()
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.connect_ex((self.host, self.port))
        self._start_session()
        return connection

    def fileno(self) -> int:
        return self._socket.fileno()

    def submit(self, operation: Operation, intended: float) -> None:
        if self.fileno() < 0:
            self._socket = self._connect()
        self._requests += 1
        self.in_flight[self._requests] = intended, operation.value is not None
        self._encode(self._requests, operation)

    def send(self) -> None:
        try:
            with contextlib.suppress(BlockingIOError):
                del self.output[: self._socket.send(self.output)]
        except OSError:
            self.close()

    def receive(self) -> None:
        try:
            if not (data := self._socket.recv(1 << 18)):
                raise ConnectionError("the server closed the connection")
        except BlockingIOError:
            return
        except OSError:
            self.close()
            return
        self.input += data
        for number, ok in self._decode():
            self._record(number, ok)

    def _record(self, number: int, ok: bool) -> None:
        (intended, is_write), now = self.in_flight.pop(number), time.monotonic()
        self.samples.append(Sample(intended, now, ok and now - intended < DEADLINE, self.host, is_write))

    def close(self) -> None:
        for number in list(self.in_flight):
            self._record(number, False)
        self.input.clear()
        self.output.clear()
        self._socket.close()


class RespClient(Client):
    """GET and SET. A read of a missing key fails."""

    def _start_session(self) -> None:
        self._order: deque[int] = deque()

    def _encode(self, number: int, operation: Operation) -> None:
        key, value = operation
        self.output += encode("GET", key) if value is None else encode("SET", key, value)
        self._order.append(number)

    def _decode(self) -> Iterator[tuple[int, bool]]:
        while (end := self.input.find(b"\r\n")) >= 0:
            line = self.input[:end]
            has_value = line.startswith(b"$") and line != b"$-1"
            size = end + 2 + (int(line[1:]) + 2 if has_value else 0)
            if len(self.input) < size:
                return
            del self.input[:size]
            yield self._order.popleft(), has_value or line == b"+OK"


def _exchange(clients: Sequence[Client], timeout: float) -> None:
    """Sends what is queued, and waits at most `timeout` for replies."""
    for client in clients:
        if client.output:
            client.send()
    connected = [client for client in clients if client.fileno() >= 0]
    # Unlike poll and epoll, select does not round the timeout up to a millisecond.
    readable, _, _ = select.select(connected, [client for client in connected if client.output], [], max(0, timeout))
    for client in readable:
        client.receive()


def _drain(clients: Sequence[Client]) -> list[Sample]:
    deadline = time.monotonic() + DEADLINE
    while any(client.in_flight for client in clients) and time.monotonic() < deadline:
        _exchange(clients, 0.05)
    for client in clients:
        client.close()
    return [sample for client in clients for sample in client.samples]


def open_loop(
    clients: Sequence[Client], arrivals: Iterable[tuple[float, Client, Operation]], should_finish: ShouldFinish
) -> list[Sample]:
    """Sends each operation on its client, the given seconds after the previous one, regardless of replies."""
    intended = next_check = time.monotonic()
    end = math.inf
    for gap, client, operation in arrivals:
        intended += gap
        _exchange(clients, intended - time.monotonic())
        while (wait := intended - time.monotonic()) > 0:
            _exchange(clients, wait)
        if (now := time.monotonic()) >= next_check:
            next_check = now + 0.05
            end = min(end, now) if should_finish(0) else end
        # A generator that is behind its schedule still sends the operations that were due.
        if intended > end or now > end + DEADLINE:
            break
        client.submit(operation, intended)
    return _drain(clients)


def closed_loop(
    client: Client, operations: Iterable[Operation], depth: int, should_finish: ShouldFinish
) -> list[Sample]:
    """Keeps `depth` operations in flight."""
    for operation in operations:
        while len(client.in_flight) >= depth:
            if should_finish(0):
                return _drain([client])
            _exchange([client], 0.05)
        client.submit(operation, time.monotonic())
    return _drain([client])


def latency_ms(samples: Iterable[Sample], quantile: float) -> float | None:
    """From the intended start, by nearest rank. A failed operation counts as DEADLINE. None without samples."""
    times = sorted(sample.ended - sample.intended if sample.ok else DEADLINE for sample in samples)
    return round(1000 * times[math.ceil(quantile * len(times)) - 1], 3) if times else None
