"""The page of a run that goes on: who may ask for it, what it says as the run grows, and when its server ends."""

from __future__ import annotations

import http.client
import json
import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from browser import Browser, find
from synthetic import Synthetic

PATIENCE = 120.0


class Watched:
    """A run directory that grows, and the server that shows it."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        with socket.create_server(("127.0.0.1", 0)) as listening:
            self.port = listening.getsockname()[1]
            number = listening.fileno()
            command = [sys.executable, "-m", "eraft_analysis", "watch", str(directory), "--socket", str(number)]
            environment = os.environ | {"PYTHONPATH": str(Path(__file__).parent.parent)}
            self.process = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, pass_fds=[number], env=environment
            )
        assert self.process.stdout is not None
        self.root = self.process.stdout.readline().strip()

    def order(self, text: str) -> None:
        assert self.process.stdin is not None
        print(text, file=self.process.stdin, flush=True)

    def grow(self, duration: float, is_complete: bool = False) -> None:
        """Let the run come so far."""
        faults = [fault for fault in Synthetic().faults if float(str(fault[0])) < duration]
        Synthetic(name="<i>live</i>", duration=duration, faults=faults).write(self.directory)
        path = self.directory / "manifest.json"
        manifest = json.loads(path.read_text(encoding="utf-8"))
        if not is_complete:
            manifest |= {"complete": False, "verdict": None, "duration_s": 0, "load_end_s": None, "summary": None}
        path.write_text(json.dumps(manifest | ({"verdict": "pass"} if is_complete else {})), encoding="utf-8")

    def ask(self, path: str = "", host: str | None = None, method: str = "GET") -> tuple[int, str]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        path = path if path.startswith("/") else self.root + path
        connection.request(method, path, headers={"Host": host or f"127.0.0.1:{self.port}"})
        answer = connection.getresponse()
        text = answer.read().decode()
        connection.close()
        return answer.status, text


@pytest.fixture
def watched(tmp_path: Path) -> Iterator[Watched]:
    watched = Watched(tmp_path / "run")
    yield watched
    watched.process.kill()
    watched.process.communicate()


def test_only_browsers_here_get_the_page_and_nothing_else_is_served(watched: Watched) -> None:
    watched.grow(10)
    watched.order("begin")
    assert watched.ask()[0] == 200
    assert watched.ask(host=f"localhost:{watched.port}")[0] == 200
    assert watched.ask(host=f"example.org:{watched.port}")[0] == 403
    assert watched.ask("news", host="example.org")[0] == 403
    for path in ("/manifest.json", "/../manifest.json", "/%2e%2e/manifest.json", "//etc/passwd", "/page.js"):
        assert watched.ask(path)[0] == 404
        assert watched.ask(watched.root + path[1:])[0] == 404
    assert watched.ask(method="POST")[0] == 501


def test_the_page_is_served_only_under_its_secret(watched: Watched, tmp_path: Path) -> None:
    watched.grow(10)
    watched.order("begin")
    other = Watched(tmp_path / "other")
    other.process.communicate(timeout=PATIENCE)
    assert len(watched.root) > 20
    for path in ("/", "/news", other.root, watched.root[:-2] + "/"):
        status, text = watched.ask(path)
        assert status == 404
        assert watched.root not in text


def test_the_server_ends_when_somebody_has_seen_the_end(watched: Watched) -> None:
    watched.grow(10)
    watched.order("begin")
    assert "running</strong>" in watched.ask()[1]
    watched.grow(20, is_complete=True)
    watched.order("end 600")
    # A request can overtake the command.
    deadline = time.monotonic() + PATIENCE
    while '"live":null' not in (page := watched.ask()[1]) and time.monotonic() < deadline:
        time.sleep(0.05)
    assert "pass</strong>" in page
    assert '"live":null' in page
    assert watched.process.wait(PATIENCE) == 0


def test_the_server_ends_when_nobody_comes_or_nobody_tells_it_anything(watched: Watched, tmp_path: Path) -> None:
    watched.grow(10, is_complete=True)
    watched.order("begin")
    watched.order("end 0.1")
    assert watched.process.wait(PATIENCE) == 0
    other = Watched(tmp_path / "other")
    assert other.process.communicate(timeout=PATIENCE)[0] == ""
    assert other.process.returncode == 0


def test_who_asks_while_the_run_ends_is_told_its_end(watched: Watched) -> None:
    watched.grow(10)
    watched.order("begin")
    connection = http.client.HTTPConnection("127.0.0.1", watched.port, timeout=PATIENCE)
    connection.request("GET", f"{watched.root}news?after=0")
    answer = connection.getresponse()
    assert answer.getheader("Content-Type") == "text/event-stream; charset=utf-8"
    assert answer.readline() == b"id: 1\n"
    watched.grow(20, is_complete=True)
    watched.order("end 600")
    told = [json.loads(line[6:]) for line in answer.read().decode().split("\n") if line.startswith("data: ")]
    assert told[-1]["is_final"]
    assert told[-1]["data"]["duration"] == 20
    assert watched.process.wait(PATIENCE) == 0


def test_who_asks_is_told_why_the_end_cannot_be_read(watched: Watched) -> None:
    watched.grow(10)
    watched.order("begin")
    connection = http.client.HTTPConnection("127.0.0.1", watched.port, timeout=PATIENCE)
    connection.request("GET", f"{watched.root}news?after=0")
    answer = connection.getresponse()
    assert answer.readline() == b"id: 1\n"
    (watched.directory / "manifest.json").write_text("{", encoding="utf-8")
    watched.order("end 600")
    *_, event, data, _, _ = answer.read().decode().split("\n")
    assert event == "event: problem"
    assert "manifest.json" in json.loads(data.removeprefix("data: "))
    assert watched.process.wait(PATIENCE) == 0


def test_a_page_that_was_opened_just_before_the_end_is_told_it(watched: Watched) -> None:
    watched.grow(10)
    watched.order("begin")
    with socket.create_connection(("127.0.0.1", watched.port)) as early:
        early.sendall(f"GET {watched.root} HTTP/1.1\r\nHost: 127.0.0.1:{watched.port}\r\n\r\n".encode())
        assert early.recv(12) == b"HTTP/1.0 200"
        watched.grow(20, is_complete=True)
        watched.order("end 600")
        while early.recv(1 << 16):
            pass
    assert '"is_final": true' in watched.ask("news?after=1")[1]
    assert watched.process.wait(PATIENCE) == 0


@pytest.mark.skipif(find() is None, reason="there is no Chromium here: apt-get install chromium")
def test_an_open_page_goes_on_with_the_run_and_keeps_what_its_reader_sees(watched: Watched) -> None:
    watched.grow(15)
    watched.order("begin")
    with Browser() as browser:
        browser.open(f"http://127.0.0.1:{watched.port}{watched.root}")
        browser.wait("window.report && report.ready.then(() => true)")
        browser.run("window.run = report.views[0]; run.look(5, 10); run.show(7)")
        browser.run("document.querySelector('.legend button').click()")
        watched.grow(30)
        browser.wait("run.data.duration == 30")
        browser.wait("document.querySelector('[data-part=events]').textContent.includes('us-west-2.0 won')")
        assert browser.run("[run.range.start, run.range.end, run.at]") == [5, 10, 7]
        assert browser.run("document.querySelector('.legend button').getAttribute('aria-pressed')") == "false"
        browser.run("run.all(); run.show(30)")
        watched.grow(60, is_complete=True)
        watched.order("end")
        browser.wait("document.querySelector('[role=status]').textContent.startsWith('The run has ended')")
        assert browser.run("[run.range.start, run.range.end, run.at]") == [0, 60, 60]
        assert browser.run("document.querySelector('.verdict strong').textContent") == "pass"
        assert browser.run("document.querySelector('h1').textContent") == "<i>live</i>, simulated, seed 1"
        assert browser.run("document.querySelectorAll('.timeline figure').length") == 4
        assert {request.split("/")[2] for request in browser.requests} == {f"127.0.0.1:{watched.port}"}
        assert not [line for line in browser.console if line.startswith(("error", "warning"))]
    watched.order("end 0")
    assert watched.process.wait(PATIENCE) == 0
