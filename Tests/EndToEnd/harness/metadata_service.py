"""A mock of EC2's metadata service: `metadata_service.py ADDRESS PORT [AFTER LEFT]`.

AFTER seconds after the first request it announces termination in LEFT seconds, and exits when those have passed.
Without the last two arguments it never announces one.
"""

import sys
import threading
import time
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ADDRESS, PORT = sys.argv[1], int(sys.argv[2])
AFTER, LEFT = (float(sys.argv[3]), float(sys.argv[4])) if len(sys.argv) > 3 else (None, 0.0)


class Handler(BaseHTTPRequestHandler):
    """Tokens, and the notice once it is due."""

    first: float | None = None
    end: datetime | None = None

    def do_PUT(self) -> None:
        """Issue a session token."""
        self._reply(200, "token")

    def do_GET(self) -> None:
        """Return the termination notice if it is due."""
        if Handler.first is None:
            Handler.first = time.monotonic()
        if self.headers["X-aws-ec2-metadata-token"] != "token":
            return self._reply(401)
        if AFTER is None or time.monotonic() - Handler.first < AFTER or not self.path.endswith("/spot/instance-action"):
            return self._reply(404)
        if Handler.end is None:
            Handler.end = datetime.now(UTC) + timedelta(seconds=LEFT)
            threading.Timer(LEFT, SERVER.shutdown).start()
        self._reply(200, f'{{"action": "terminate", "time": "{Handler.end:%Y-%m-%dT%H:%M:%SZ}"}}')

    def _reply(self, status: int, text: str = "") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


SERVER = ThreadingHTTPServer((ADDRESS, PORT), Handler)
SERVER.serve_forever()
