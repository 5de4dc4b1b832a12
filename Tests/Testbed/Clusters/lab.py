"""Mount, network and PID namespaces with no route to the outside. All processes in them end with the lab."""

import os
import shutil
import subprocess
import time
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
TOOLS = CHECKOUT / ".build-clusters/root"
ERAFT = Path(os.environ.get("ERAFT", CHECKOUT / ".build/release/eraft")).resolve()
LIBRARIES = next(TOOLS.glob("usr/lib/*-linux-gnu"), TOOLS)
#: Only a hang reaches it, however loaded the machine is.
PATIENCE = 300


def wait_until(condition):
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.2)
    return result


def write_script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


class Lab:
    def __init__(self, directory):
        self.directory = directory
        self.environment = {key: value for key, value in os.environ.items() if not key.startswith(("SSH_", "SLURM_"))}
        self._started = []
        # The first process of the PID namespace ends when its input does, also if pytest is killed.
        setup = "mount -t tmpfs -o mode=755 none /run && ip link set lo up && echo ready && read"
        self._holder = subprocess.Popen(
            ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-c", setup],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        assert self._holder.stdout.readline() == b"ready\n"

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._holder.communicate()
        for process in self._started:
            process.communicate()
        shutil.rmtree(self.directory)

    def start(self, *command, env=None, log=None):
        """Start a command in the lab's directory; its output and errors go to the file `log`, or to one pipe."""
        spaces = f"/proc/{self._holder.pid}/ns"
        enter = ["nsenter", f"--mount={spaces}/mnt", f"--net={spaces}/net", f"--pid={spaces}/pid_for_children"]
        with (self.directory / (log or os.devnull)).open("a") as file:
            process = subprocess.Popen(
                [*enter, "env", "-C", self.directory, *command],
                env=self.environment | (env or {}),
                stdin=subprocess.DEVNULL,
                stdout=file if log else subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                start_new_session=True,
            )
        self._started.append(process)
        return process

    def run(self, *command, env=None, code=0):
        """Run a command and return its output and errors; `code` is the expected exit code, or None for any."""
        process = self.start(*command, env=env)
        output = self.finish(process)
        assert code in (None, process.returncode), output
        return output

    def finish(self, process):
        output, _ = process.communicate(timeout=PATIENCE)
        self._started.remove(process)
        return output

    def extend(self, system_file, text):
        """Append to a file of the system, as seen in the lab only."""
        copy = self.directory / Path(system_file).name
        copy.write_text(Path(system_file).read_text() + text)
        self.run("mount", "--bind", copy, system_file)
