"""An sshd and a one-node Slurm in a lab."""

import os
import shutil
import socket
import subprocess
from collections.abc import Sequence
from pathlib import Path

from harness.lab import TOOLS, Lab, unpack_tools
from harness.processes import Word, wait_until

SLURM_BIN = TOOLS / "usr/bin"


def prepare_ssh(lab: Lab, users: str = "") -> Path:
    """Adds sshd's user and `users` to /etc/passwd. Returns a new key, for both the hosts and the client."""
    lab.extend("/etc/passwd", f"sshd:x:60000:65534::/run/sshd:/bin/false\n{users}")
    lab.run("mkdir", "-m", "755", "/run/sshd")
    lab.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "key")
    return lab.directory / "key"


def start_sshd(lab: Lab, name: str, *settings: str, wrapper: Sequence[Word] = ()) -> subprocess.Popen[str]:
    """Starts an sshd that logs to sshd-NAME.log: the installed one, unless one is unpacked or none is installed."""
    program = None if TOOLS.is_dir() else shutil.which("sshd") or shutil.which("/usr/sbin/sshd")
    environment = {} if program else {"LD_LIBRARY_PATH": str(unpack_tools())}
    key, log = lab.directory / "key", lab.directory / f"sshd-{name}.log"
    own = [f"HostKey {key}", f"AuthorizedKeysFile {key}.pub", f"PidFile /run/sshd-{name}.pid", "StrictModes no"]
    command = [program or TOOLS / "usr/sbin/sshd", "-D", "-e", "-f", os.devnull]
    options = [f"-o{setting}" for setting in (*own, *settings)]
    server = lab.start(*wrapper, *map(str, command), *options, env=environment, log=log)
    wait_until(lambda: "listening" in log.read_text() or server.poll() is not None, interval=0.05)
    assert server.poll() is None, f"sshd did not start: {log.read_text()}"
    return server


def start_slurm(lab: Lab, port: int, cpus: int, settings: str) -> None:
    """Starts MUNGE and Slurm, and points the lab's environment at them. `settings` are more lines for slurm.conf."""
    here, host, libraries = lab.directory, socket.gethostname().split(".")[0], unpack_tools()
    (here / "munge.key").write_bytes(os.urandom(128))
    # A requeued job waits until its credential has expired, which takes two minutes by default.
    (here / "slurm.conf").write_text(f"""
ClusterName=lab
SlurmctldHost={host}(127.0.0.1)
SlurmctldPort={port}
SlurmdPort={port + 1}
AuthInfo=socket=/run/munge.socket,cred_expire=30
PluginDir={libraries}/slurm-wlm
StateSaveLocation=/run/state
SlurmdSpoolDir=/run/spool
SlurmctldPidFile=/run/slurmctld.pid
SlurmdPidFile=/run/slurmd.pid
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
MessageTimeout=60
MailProg=/bin/true
NodeName=lab NodeHostname={host} NodeAddr=127.0.0.1 CPUs={cpus}
PartitionName=first Nodes=lab Default=YES
{settings}
""")
    lab.environment |= {
        "SLURM_CONF": f"{here}/slurm.conf",
        "LD_LIBRARY_PATH": f"{libraries}:{libraries}/slurm-wlm",
        "PATH": f"{SLURM_BIN}:{os.environ['PATH']}",
    }
    # Slurm resolves no IPv4 address on a machine that has only loopback.
    lab.run("sh", "-c", "ip link add v0 type veth && ip address add 192.0.2.1/24 dev v0 && ip link set v0 up")
    lab.run("mkdir", "/run/state", "/run/spool")
    files = [f"--key-file={here}/munge.key", "--socket=/run/munge.socket"]
    files += [f"--{kind}-file=/run/munge.{kind}" for kind in ("log", "pid", "seed")]
    daemons = TOOLS / "usr/sbin"
    lab.start(daemons / "munged", "--foreground", "--force", *files, log="munged.log")
    wait_until(lambda: "munge.socket" in lab.run("ls", "/run").split(), "munged has not started")
    lab.start(daemons / "slurmctld-wlm", "-D", log="slurmctld.log")
    lab.start(daemons / "slurmd-wlm", "-D", "-N", "lab", "-d", daemons / "slurmstepd-wlm", log="slurmd.log")
    wait_until(lambda: "idle" in lab.run("sinfo", "--noheader", "--format=%t", code=None).split(), "Slurm is not idle")
