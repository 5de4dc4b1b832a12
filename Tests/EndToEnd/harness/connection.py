"""Minimal clients for a node's RESP port and HTTP status port."""

import socket

LOOPBACK = "127.0.0.1"


def encode(*words: str | bytes) -> bytes:
    """A RESP request."""
    encoded = (word.encode() if isinstance(word, str) else word for word in words)
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(it), it) for it in encoded)


class Connection:
    """A blocking RESP connection. Its methods raise OSError on a timeout or when the server closes it."""

    def __init__(
        self, port: int, timeout: float = 60, connect_timeout: float | None = None, host: str = LOOPBACK
    ) -> None:
        self._socket = socket.create_connection((host, port), timeout=connect_timeout or timeout)
        self._socket.settimeout(timeout)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._input = self._socket.makefile("rb")

    def send(self, *words: str) -> None:
        self._socket.sendall(encode(*words))

    def receive(self) -> tuple[str, str | None]:
        """The type byte and text of the next reply. The text is None for nil, and the length for an array."""
        line = self._input.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the server closed the connection")
        kind, text = line[:1].decode(), line[1:-2].decode()
        if kind != "$":
            return kind, text
        if int(text) < 0:
            return kind, None
        data = self._input.read(int(text) + 2)
        if len(data) < int(text) + 2:
            raise ConnectionError("the server closed the connection")
        return kind, data[:-2].decode()

    def request(self, *words: str) -> tuple[str, str | None]:
        self.send(*words)
        return self.receive()

    def expect(self, kind: str, text: str) -> None:
        reply = self.receive()
        assert reply == (kind, text), f"the server replied {reply}, expected {kind, text}"

    def close(self) -> None:
        self._input.close()
        self._socket.close()


def http_get(port: int, path: str) -> str:
    """The body of a page. Raises OSError unless the status is 200."""
    with socket.create_connection((LOOPBACK, port), timeout=5) as connection, connection.makefile("rb") as reply:
        connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        head, _, body = reply.read().decode().partition("\r\n\r\n")
    if head.split()[1:2] != ["200"]:
        raise ConnectionError(f"GET {path} at port {port}: found {head!r}, expected status 200")
    return body
