"""Runs an experiment over ssh on one machine, and checks that nothing is left on the hosts.

Each host of the spec becomes a network namespace with its own sshd, and the driver runs in another. A switch (`eraft
wan`) connects them, with a one-way delay of 10 ms per position between two sites in the spec. The namespaces have no
route to the outside, and neither ~/.ssh nor the system's sshd service is touched. Needs root and iproute2; sshd is
unpacked into .build-clusters unless it is installed.

SPEC defaults to experiments/remote/quickstart.yaml, and the options go to `eraft run`, which runs in the checkout.

environment:
  NOTICE=HOST@AFTER+LEFT  nodes poll a mock of EC2's metadata service on their own loopback. After AFTER seconds it
                          announces that HOST terminates in LEFT seconds; then all processes of HOST are killed
  ERAFT                   the executable (default: .build/release/eraft)
  KEEP=1                  keeps the servers' logs

exit codes: those of `eraft run`; also 1 if something is left on a host, and 2 for a missing prerequisite
"""

import contextlib
import os
import re
import signal
import subprocess
import sys

import pytest

from harness.options import parse_spec_and_run_options
from harness.processes import CHECKOUT, ERAFT, CommandError, locate, wait_until
from harness.servers import prepare_ssh, start_sshd

SSH_PORT, METADATA_PORT = 2222, 8169
HOST_LINE = re.compile(r"^ *- \{address: *([\w.-]+), site: *([\w-]+).*", re.MULTILINE)
# A veth leaves checksums to the receiver by default, but the switch needs complete packets.
DISABLE_CHECKSUM_OFFLOAD = """
import array, fcntl, socket, struct
value = array.array("B", struct.pack("II", 0x17, 0))  # ETHTOOL_STXCSUM: off
request = struct.pack("16sP", b"wan0", value.buffer_info()[0])
fcntl.ioctl(socket.socket(socket.AF_INET, socket.SOCK_DGRAM), 0x8946, request)  # SIOCETHTOOL
"""


def parse(arguments):
    return parse_spec_and_run_options(__doc__, arguments, "experiments/remote/quickstart.yaml")


def inside(namespace):
    return ["ip", "netns", "exec", namespace]


class Network:
    """Network namespaces connected to the switch, as `eraft wan --help` describes."""

    def __init__(self, lab, site_count):
        self.lab = lab
        lab.run("ip", "netns", "add", "wan")
        self.switch = lab.start(*inside("wan"), ERAFT, "wan", stdin=subprocess.PIPE, log="wan.log")
        for source in range(site_count):
            for target in range(site_count):
                self.command(f"link {source} {target} delay={abs(source - target) * 10000 + 100}us")

    def command(self, line):
        print(line, file=self.switch.stdin, flush=True)

    def add(self, namespace, name, number, site):
        mac = f"02:4e:00:00:00:{number:02x}"
        commands = [
            f"ip netns add {namespace}",
            f"ip -n wan link add n{number} type veth peer name wan0 address {mac} netns {namespace}",
            f"ip -n wan link set n{number} mtu 1500 arp off up",
            f'ip netns exec {namespace} "$0" -c "$1"',
            f"ip -n {namespace} address add 10.77.0.{number}/16 dev wan0",
            f"ip -n {namespace} link set wan0 arp off up",
            f"ip -n {namespace} link set lo up",
        ]
        self.lab.run("sh", "-c", " && ".join(commands), sys.executable, DISABLE_CHECKSUM_OFFLOAD)
        self.command(f"host {number} {number} {site} {name}")


def start_hosts(lab, sites):
    """Starts host-N for each entry of `sites` (site by host name), and writes ssh_config for them."""
    site_names = list(dict.fromkeys(sites.values()))
    network, key = Network(lab, len(site_names)), prepare_ssh(lab)
    network.add("driver", "driver", 250, 0)
    (lab.directory / "home").mkdir()
    config = ""
    for number, (name, site) in enumerate(sites.items(), 1):
        network.add(f"host-{number}", name, number, site_names.index(site))
        settings = [f"ListenAddress 10.77.0.{number}:{SSH_PORT}", f"SetEnv HOME={lab.directory}/home"]
        settings += ["UsePAM no", "PasswordAuthentication no", "KbdInteractiveAuthentication no"]
        start_sshd(lab, name, *settings, wrapper=inside(f"host-{number}"))
        config += f"Host {name}\nHostName 10.77.0.{number}\n"
    (lab.directory / "known_hosts").write_text(f"[10.77.0.*]:{SSH_PORT} {key.with_suffix('.pub').read_text()}")
    (lab.directory / "ssh_config").write_text(
        f"{config}Host *\nPort {SSH_PORT}\nUser root\nIdentityFile {key}\nIdentitiesOnly yes\n"
        f"UserKnownHostsFile {lab.directory}/known_hosts\nGlobalKnownHostsFile /dev/null\nStrictHostKeyChecking yes\n"
    )
    network.command("go")


def start_metadata_services(lab, hosts, notice):
    match = re.fullmatch(r"([^@]+)@([0-9]+)\+([0-9]+)", notice)
    if not match or match[1] not in hosts:
        pytest.skip(f"NOTICE: found '{notice}', expected HOST@AFTER+LEFT with one of the hosts {', '.join(hosts)}")
    service = [sys.executable, CHECKOUT / "Tests/EndToEnd/harness/metadata_service.py", "127.0.0.1", METADATA_PORT]
    services = []
    for number, name in enumerate(hosts, 1):
        # The service exits when the host terminates, and the host's disk goes with it.
        terminate = f"ip netns pids host-{number} | xargs -r kill -9 && rm -rf home/.cache/eraft/run-*-{number - 1}"
        times = match.groups()[1:] if name == match[1] else ()
        command = [*inside(f"host-{number}"), *service, *times]
        services.append(lab.start("sh", "-c", f'"$@" && {terminate}', "sh", *command, log=f"metadata-{name}.txt"))
    return services


def leftovers(lab, hosts):
    """The processes and run directories on the hosts. Only sshd and the cached executable may remain."""
    found = [str(path) for path in lab.directory.glob("home/*/*/run-*")]
    for number, name in enumerate(hosts, 1):
        server = lab.run("cat", f"/run/sshd-{name}.pid").strip()
        for pid in set(lab.run("ip", "netns", "pids", f"host-{number}").split()) - {server}:
            found.append(f"{name}: " + lab.run("cat", f"/proc/{pid}/cmdline", code=None).replace("\0", " "))
    return found


def test_a_run_over_ssh_leaves_nothing_behind(executable, lab, options):
    spec = locate(options.spec)
    if not spec.is_file():
        pytest.skip(f"cannot open {options.spec}: no such file")
    machines = list(HOST_LINE.finditer(spec.read_text()))
    if not machines:
        pytest.skip(f"{options.spec}: found no hosts, expected lines such as - {{address: eraft-1, site: us-east-1}}")
    hosts = {machine[1]: machine[2] for machine in machines}
    start_hosts(lab, hosts)
    lines, services = ["ssh_config: ssh_config", "machines:", *(machine[0] for machine in machines)], []
    if notice := os.environ.get("NOTICE"):
        services = start_metadata_services(lab, hosts, notice)
        lines.append(f"interruption: {{cloud: aws, metadata: http://127.0.0.1:{METADATA_PORT}, interval: 1s}}")
    hosts_file = lab.directory / "hosts.yaml"
    hosts_file.write_text("\n".join(lines) + "\n")

    code = lab.call(*inside("driver"), ERAFT, "run", spec, "--hosts", hosts_file, *options.run_options, cwd=CHECKOUT)

    for service in services:
        if service.poll() is None:
            os.killpg(service.pid, signal.SIGTERM)
    # A driver that was killed cannot wait for the hosts to clean up.
    with contextlib.suppress(AssertionError):
        wait_until(lambda: not leftovers(lab, hosts), seconds=10)
    if left := leftovers(lab, hosts):
        raise CommandError("\n".join(["left on the hosts:", *left]), code or 1)
    print("hosts: nothing is left but the program")
    if code != 0:
        raise CommandError(f"eraft run exited with code {code}", code)
