"""Experiments on machines that a provider launches, and `eraft machines`."""

import json
import os
import re
import signal
import subprocess
import sys

import pytest

from harness.processes import CHECKOUT, ERAFT, wait_until
from harness.providers import FAULTY_PROVIDER, Trial, prepare_lab

#: The four first machines have the numbers 0 to 3, so the observers' follow.
FLEET = {"system": "geo-raft", "spot": {"start_up": "500ms"}, "costs": {"billing": "prorated"}}
MOTO = "http://127.0.0.1:5000"
REGIONS = ["us-east-1", "us-west-2", "eu-central-1"]


@pytest.fixture(scope="module", autouse=True)
def _prepared(executable, lab):
    prepare_lab(lab)


def faulty(**params):
    limits = {key: params.pop(key) for key in ("max_usd", "max_machines", "boot_timeout") if key in params}
    return {"command": FAULTY_PROVIDER, "params": params, **limits}


def test_every_fault_of_a_machine_is_an_event_that_the_twin_repeats(lab):
    faults = ["refused", "lost-reply", "no-boot", "no-login", "notice", "reset", "silence"]
    provider = faulty(faults=dict(enumerate(faults, 4)), lag=0.5, boot_timeout="8s")
    fleet = {"observers": {"us-east-1": len(faults) + 1}}
    policy = {"name": "external", "epoch": "1s", "command": ["sed", "-u", "s/.*/[]/"]}
    # Otherwise the run would wait for these machines, and their faults would come before it begins.
    trial = Trial(lab, "faults", provider, **FLEET, start="cold", fleet=fleet, policy=policy, duration="12s")
    assert "verdict: pass" in trial.run()
    assert not trial.leftovers()
    instances = trial.trace("instances")
    ends = ["rejection", "rejection", "user", "user", "provider", "provider", "provider", "end-of-run"]
    assert [row["ended_by"] for row in instances] == ends
    assert instances[-1]["ready_s"]
    assert [remark["count"] for remark in trial.remarks("launch-failed")] == [4]
    assert (trial.out / "observations.jsonl").read_text().count('"rejection"') >= 4
    revocations = {int(row["instance"]) - 3: row for row in trial.trace("revocations")}
    assert {faults[number]: row["cause"] for number, row in revocations.items()} == {
        "notice": "provider",
        "reset": "lost",
        "silence": "lost",
    }
    # Both had their fault 4 s after the same launch, although the silence took 3 s more to detect.
    assert float(revocations[6]["at_s"]) == pytest.approx(float(revocations[5]["at_s"]), abs=1.5)
    trial.eraft("check", trial.out)

    assert re.search(r"instances requested +8 +8", trial.eraft("twin", trial.out))
    twin = trial.trace("instances", trial.directory / "run-twin")
    assert [row["ended_by"] for row in twin] == ends
    for real, simulated in zip(instances, twin, strict=True):
        for column in ("started_s", "warned_s", *["end_s"] * (real["ended_by"] != "rejection")):
            assert float(simulated[column] or -1) == pytest.approx(float(real[column] or -1), abs=0.002)


def test_a_revoked_leader_is_replaced_on_a_new_machine(lab):
    keys = {"faults": [{"at": "2s", "revoke": "leader"}], "policy": {"name": "static", "epoch": "1s"}}
    trial = Trial(lab, "leader", "local", duration="9s", spot={"start_up": "100ms"}, **keys)
    assert "verdict: pass" in trial.run()
    assert [row["node"] for row in trial.trace("membership") if row["change"] == "add-voter"] == ["us-east-1.2"]
    assert [row["ended_by"] for row in trial.trace("machines")].count("user") == 1
    assert not trial.leftovers()


def test_paid_machines_need_a_limit_and_approval(lab):
    # Each of them costs 9.02 USD until the deadline, so the limit allows one observer.
    trial = Trial(lab, "paid", faulty(price=36), **FLEET, fleet={"observers": {"us-east-1": 2}})
    assert "found no max_usd" in trial.run("--yes", code=2)
    assert "expected at least 36.08" in trial.run("--set=hosts.provider.max_usd=36", "--yes", code=2)
    limit = "--set=hosts.provider.max_usd=50"
    assert re.search(
        r"at most 9\.0200 USD.*\nWorst case: 50\.0 USD.*\n.*nothing was launched", trial.run(limit, code=2)
    )
    assert not trial.state.exists()
    assert "the instances cost about 2.7000 USD" in trial.run(limit, "--yes")
    assert "max_usd" in trial.remarks("launch-failed")[0]["reason"]
    assert {row["price_per_hour_usd"] for row in trial.trace("prices")} == {"36.000000000", "18.000000000"}


def test_a_sweep_takes_hosts_and_asks_once(lab):
    trial = Trial(lab, "sweep", "local", sweep={"world": ["simulated", "remote"]})
    hosts = trial.directory / "hosts.yaml"
    hosts.write_text(json.dumps(trial.hosts | {"provider": faulty(price=0.1, max_usd=2)}))
    command = ["sweep", trial.spec, "--hosts", hosts, "--out", trial.out]
    assert "nothing was launched" in trial.eraft(*command, code=2)
    assert trial.eraft(*command, "--yes").count("Worst case: 2.0 USD") == 1
    assert [row["verdict"] for row in trial.trace("sweep")] == ["pass", "pass"]
    script = "import eraft, sys, yaml; hosts = yaml.safe_load(open(sys.argv[2])); "
    script += "eraft.run(sys.argv[1], set={'hosts': hosts}, out=sys.argv[3], yes=True)"
    paid = Trial(lab, "python", "local")
    environment = trial.environment | {"PATH": f"{ERAFT.parent}:{lab.environment['PATH']}"}
    lab.run(sys.executable, "-c", script, paid.spec, hosts, paid.out, env=environment)
    assert paid.trace("machines")[0]["price_per_hour_usd"] == "0.100000000"
    assert not trial.leftovers()


def test_the_run_does_not_start_without_a_first_machine(lab):
    trial = Trial(lab, "refused", faulty(faults={"2": "refused"}))
    assert re.search("voter at us-west-2.*the pool is empty", trial.run(code=1))
    assert not trial.leftovers()


def test_a_provider_that_keeps_failing_ends_the_run_with_its_traces_and_names_its_machines(lab):
    provider = faulty(faults={"4": "crash"})
    trial = Trial(lab, "crash", provider, **FLEET, fleet={"observers": {"us-east-1": 1}}, duration="1h")
    output = trial.run(code=1)
    assert len(trial.trace("latency")) > 40
    assert not trial.manifest()["complete"]
    assert len(machines := trial.machines()) == 5
    assert all(machine in output for machine in machines)
    assert "without a description" in trial.eraft("machines", "--reap", code=1)
    (trial.state / "crashed").unlink()
    assert trial.eraft("machines").count(" abandoned\n") == 5
    assert trial.machines() == machines
    assert trial.eraft("machines", "--reap").count(" reaped\n") == 5
    assert not trial.leftovers()


def test_reaping_spares_a_run_in_progress_whose_terminal_then_closes(lab):
    trial = Trial(lab, "live", "local", duration="1h")
    driver = trial.start()
    wait_until(lambda: driver.poll() is not None or " of 3600.0 s" in (trial.directory / "output").read_text())
    assert trial.eraft("machines", "--reap").count(" in use\n") == len(trial.machines()) == 4
    # Not the group's leader, nsenter, which would end before the driver does.
    (child,) = subprocess.check_output(["pgrep", "--parent", str(driver.pid)]).split()
    os.kill(int(child), signal.SIGHUP)
    lab.finish(driver)
    assert trial.manifest()["summary"]["elections"] == 0
    assert not trial.leftovers()


@pytest.fixture(scope="module")
def moto(lab):
    environment = CHECKOUT / ".build/moto"
    if subprocess.call([CHECKOUT / "scripts/setup/python.sh", "moto"]) != 0:
        pytest.skip("cannot install moto")
    lab.start(environment / "bin/python", "-m", "moto.server", "-H", "127.0.0.1", "-p", "5000", log="moto.txt")
    wait_until(lambda: "Running on" in (lab.directory / "moto.txt").read_text())

    def call(region, operation, **arguments):
        code = "import boto3, json, sys; _, url, region, name, text = sys.argv; client = boto3.client('ec2', region, "
        code += "endpoint_url=url); print(json.dumps(getattr(client, name)(**json.loads(text)), default=str))"
        return json.loads(lab.run(sys.executable, "-c", code, MOTO, region, operation, json.dumps(arguments)))

    return call


def test_an_experiment_on_ec2_as_moto_has_it(lab, moto):
    is_full = os.environ.get("ERAFT_FULL") == "1"
    regions = REGIONS if is_full else REGIONS[:2]
    images = {name: moto(name, "describe_images", Owners=["amazon"])["Images"][0]["ImageId"] for name in regions}
    strangers = [
        moto(regions[1], "run_instances", ImageId=images[regions[1]], MinCount=1, MaxCount=1, TagSpecifications=tags)
        for tags in (
            [],
            [
                {
                    "ResourceType": "instance",
                    "Tags": [{"Key": f"eraft:{key}", "Value": "1"} for key in ("owner", "run", "deadline")],
                }
            ],
        )
    ]
    machines = lab.directory / "moto-machines"
    (lab.directory / "moto-ssh").write_text(f"ProxyCommand {machines}/%h/login\n")
    params = {
        "endpoint": MOTO,
        "driver": "192.0.2.1",
        "image": images,
        "on_demand": {"m5.large": 0.1, "c5.large": 0.09},
    }
    hosts = {"ssh_config": str(lab.directory / "moto-ssh"), "emulate_links": True}
    hosts["interruption"] = {"metadata": "http://127.0.0.1:8169", "interval": "500ms"}
    keys = {"fleet": {"observers": {"us-east-1": 1}}, "policy": {"name": "static", "epoch": "1s"}, "duration": "20s"}
    trial = Trial(lab, "ec2", {"name": "ec2", "max_usd": 1, "params": params}, hosts, **FLEET, **keys)
    backer = [sys.executable, CHECKOUT / "Tests/EndToEnd/harness/moto_machines.py", MOTO, machines]
    lab.start(*backer, "12" if is_full else "2", *regions, log="rules.log")
    (trial.directory / "hosts.yaml").write_text(json.dumps(trial.hosts))
    spec = "remote/spot-fleet" if is_full else trial.spec
    output = trial.eraft("run", spec, "--hosts", trial.directory / "hosts.yaml", "--out", trial.out, "--yes")
    print(output)
    assert re.search(r"linearizability +pass", output)
    assert "provider" in [row["cause"] for row in trial.trace("revocations")]
    assert trial.remarks("provider-notice")
    assert all(row["price_per_hour_usd"] and row["end_s"] for row in trial.trace("machines"))

    found = [moto(name, "describe_instances")["Reservations"] for name in regions]
    instances = [item for groups in found for group in groups for item in group["Instances"]]
    running = {item["InstanceId"] for item in instances if item["State"]["Name"] != "terminated"}
    assert running == {reply["Instances"][0]["InstanceId"] for reply in strangers}
    assert len(instances) - len(running) == len(trial.trace("machines"))
    launched = [item for item in instances if item["InstanceId"] not in running]
    assert len({item["Placement"]["AvailabilityZone"] for item in launched}) == len(regions)
    for name in regions:
        assert [group["GroupName"] for group in moto(name, "describe_security_groups")["SecurityGroups"]] == ["default"]
    history = [json.loads(line) for line in (lab.directory / "rules.log").read_text().splitlines()]
    addresses = {f"{path.parent.name}/32" for path in machines.glob("*/login")}
    for name in regions:
        rules = {tuple(rule) for state in history for rule in state[name]}
        assert rules == {(22, 22, "192.0.2.1/32"), *((12000, 31999, address) for address in addresses)}
    assert not trial.leftovers()
