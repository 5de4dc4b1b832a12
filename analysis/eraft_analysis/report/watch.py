"""`watch`: serves the page of a run that goes on, for browsers on this machine alone.

`eraft run --watch` starts it, gives it a socket that listens on loopback, and tells it line by line what becomes of the
run.
"""

from __future__ import annotations

import json
import os
import secrets
import socket
import sys
import threading
from collections.abc import Iterable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

from eraft_analysis.errors import AnalysisError
from eraft_analysis.report import page
from eraft_analysis.report.live import LiveRun

#: By which names a browser may ask for the page: any other is a foreign page's that had its name lead here.
_HOSTS = ("127.0.0.1", "localhost")
#: How long a browser that has the page open is waited for at the end.
_PATIENCE_S = 60.0


def watch(directory: Path, listening: int, orders: Iterable[str]) -> None:
    """Serve the page until there are no more orders, on the socket with the number `listening`.

    It prints the page's path when it is ready.
    The orders are `begin` once the run directory is this run's, and `end` once its files are final. `end 10` also ends
    the server: when a browser has fetched the finished page, or after ten seconds.
    """
    # What is measured comes first.
    os.nice(10)
    # Whatever is missing is to be known before the run begins.
    page.library()
    with _Server(listening, LiveRun(directory)) as server:
        print(server.root, flush=True)
        for order in orders:
            match order.split():
                case ["begin"]:
                    threading.Thread(target=server.serve_forever, daemon=True).start()
                case ["end", *seconds]:
                    server.run.finish()
                    if seconds:
                        server.wait(float(seconds[0]))
                        return
        server.run.close()


class _Server(ThreadingHTTPServer):
    """Serves one run. It keeps count of who has the page open, and of who has seen its end."""

    daemon_threads = True

    def __init__(self, listening: int, run: LiveRun) -> None:
        super().__init__(("127.0.0.1", 0), _Handler, bind_and_activate=False)
        self.socket.close()
        self.socket = socket.socket(fileno=listening)
        self.server_address = self.socket.getsockname()
        #: Any local user can connect to the port, so the page's path is a secret.
        self.root = f"/{secrets.token_urlsafe(16)}/"
        self.run = run
        self.count = threading.Condition()
        self.open = 0
        self.finished = 0

    def wait(self, seconds: float) -> None:
        """Let open pages fetch the final state; if there are none, wait the given time for one."""
        with self.count:
            # Who has the first answer may still be about to ask for news.
            self.count.wait_for(lambda: self.finished > 0, seconds)
            self.count.wait_for(lambda: self.open == 0, _PATIENCE_S)

    def handle_error(self, request: object, client_address: object) -> None:
        """Say nothing of browsers that went away."""
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)  # type: ignore[arg-type]


class _Handler(BaseHTTPRequestHandler):
    """Answers a request: for the page, or for what is new since it was made."""

    server: _Server
    server_version = "eraft"
    sys_version = ""
    timeout = 30

    def do_GET(self) -> None:
        """Answer; there are two addresses and no files."""
        host = self.headers.get("Host", "").rpartition(":")[0]
        address = urlsplit(self.path)
        root, name = address.path[: len(self.server.root)], address.path[len(self.server.root) :]
        if host not in _HOSTS:
            self._answer(403, "text/plain", "This page is served to localhost only.\n")
        elif not secrets.compare_digest(root.encode(), self.server.root.encode()) or name not in ("", "news"):
            self._answer(404, "text/plain", "Not found; the report is at the address that eraft printed.\n")
        else:
            with self.server.count:
                self.server.open += 1
            is_final = False
            try:
                is_final = self._news(parse_qs(address.query)) if name else self._page()
            except AnalysisError as error:
                self._answer(500, "text/plain", f"{error}\n")
            finally:
                with self.server.count:
                    self.server.open -= 1
                    self.server.finished += is_final
                    self.server.count.notify_all()

    def log_message(self, format: str, *arguments: object) -> None:
        """Say nothing."""

    def _page(self) -> bool:
        news = self.server.run.latest()
        self._answer(200, "text/html", news.page)
        return news.is_final

    def _news(self, query: dict[str, list[str]]) -> bool:
        """Send what is new as it comes, as server-sent events."""
        told = self.headers.get("Last-Event-ID") or query.get("after", ["0"])[0]
        number = int(told) if told.isascii() and told.isdigit() else 0
        self._begin(200, "text/event-stream")
        try:
            while (news := self.server.run.after(number)) is not None:
                number = news.number
                self.wfile.write(f"id: {number}\ndata: {news.update}\n\n".encode())
                self.wfile.flush()
                if news.is_final:
                    return True
        except AnalysisError as error:
            self.wfile.write(f"event: problem\ndata: {json.dumps(str(error))}\n\n".encode())
            return True
        return False

    def _begin(self, status: int, kind: str, length: int | None = None) -> None:
        self.send_response(status)
        self.send_header("Content-Type", f"{kind}; charset=utf-8")
        self.send_header("Cache-Control", "no-store")
        self.send_header("Referrer-Policy", "no-referrer")
        self.send_header("X-Content-Type-Options", "nosniff")
        if length is not None:
            self.send_header("Content-Length", str(length))
        self.end_headers()

    def _answer(self, status: int, kind: str, text: str) -> None:
        content = text.encode()
        self._begin(status, kind, len(content))
        self.wfile.write(content)
