"""The provider `ec2` against botocore's model of the API, for what moto does not do: errors, retries, tokens and pages.

The stubs check each request and reply against the model. There is no route, so nothing else can answer.
"""

import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml
from botocore.awsrequest import AWSResponse
from botocore.exceptions import ReadTimeoutError
from botocore.stub import ANY, Stubber
from eraft_analysis.providers import protocol
from eraft_analysis.providers.ec2 import launching, prices, zones
from eraft_analysis.providers.ec2.provider import EC2Provider
from eraft_analysis.providers.protocol import IncompleteListError, LaunchRefusedError, ProviderError

from harness.lab import write_script
from harness.namespaces import without_network
from harness.processes import wait_until
from harness.providers import AWS_ENVIRONMENT

ENDPOINT = "http://127.0.0.1:9"
REQUEST = {"token": "r-0", "site": "east", "region": "us-east-1", "zone": "us-east-1b", "instance": "m5.large"}
REQUEST |= {
    "market": "spot",
    "deadline": 1_800_000_000,
    "authorized_key": "a",
    "host_key": "b\nc",
    "host_public_key": "d",
}
ARGUMENTS = launching.arguments(REQUEST, {"ImageId": "ami-1", "RootDeviceName": "/dev/xvda"}, 18, "sg-1", {"a": "b"})
LAUNCHED = {"Instances": [{"InstanceId": "i-1"}]}


@pytest.fixture(autouse=True)
def _isolated(monkeypatch):
    for key in [key for key in os.environ if key.startswith("AWS_")]:
        monkeypatch.delenv(key)
    for key, value in AWS_ENVIRONMENT.items():
        monkeypatch.setenv(key, value)
    with without_network():
        yield


def provider(*regions, launches=False, **params):
    description = {"run": "r", "owner": "a*", "launches": launches, "ports": [12000, 12999], "disk_gib": 10}
    description["pools"] = [{"site": name, "region": name, "zone": None, "instance": "t3.micro"} for name in regions]
    return EC2Provider(
        description | {"max_machines": 8, "params": {"endpoint": ENDPOINT, "driver": "192.0.2.1"} | params}
    )


def instance(name, state="running", run="r", owner="a*", address="203.0.113.1"):
    tags = {"run": run, "owner": owner, "token": name, "deadline": "1800000000"}
    found = {"InstanceId": name, "InstanceType": "m5.large", "State": {"Name": state}, "PublicIpAddress": address}
    return found | {"Tags": [{"Key": f"eraft:{key}", "Value": value} for key, value in tags.items()]}


def page(*instances, **more):
    return {"Reservations": [{"Instances": list(instances)}], **more}


def launch(*errors, then=LAUNCHED):
    """Every attempt must have the same arguments."""
    client = provider("us-east-1").regions["us-east-1"].launch_client
    with Stubber(client) as stub:
        for code, status in errors:
            stub.add_client_error("run_instances", code, http_status_code=status, expected_params=ARGUMENTS)
        if then:
            stub.add_response("run_instances", then, ARGUMENTS)
        return launching.run_instance(client, ARGUMENTS, sleep=lambda _: None)


def test_a_launch_cannot_outlive_its_machine():
    assert ARGUMENTS["ClientToken"] == "r-0"
    assert ARGUMENTS["InstanceInitiatedShutdownBehavior"] == "terminate"
    assert ARGUMENTS["InstanceMarketOptions"]["SpotOptions"]["SpotInstanceType"] == "one-time"
    assert ARGUMENTS["BlockDeviceMappings"][0]["Ebs"]["DeleteOnTermination"]
    assert launch() == "i-1"


def test_throttling_a_new_group_and_server_faults_are_retried_with_the_same_token():
    assert launch(("RequestLimitExceeded", 503), ("InvalidGroup.NotFound", 400), ("InternalError", 500)) == "i-1"


@pytest.mark.parametrize(
    ("error", "status", "code"),
    [
        ("InsufficientInstanceCapacity", 500, "no-capacity"),
        ("MaxSpotInstanceCountExceeded", 400, "quota"),
        ("SpotMaxPriceTooLow", 400, "price"),
        ("UnauthorizedOperation", 403, "invalid"),
    ],
)
def test_a_refusal_is_immediate_and_certain_unless_an_earlier_attempt_was_not(error, status, code):
    with pytest.raises(LaunchRefusedError) as refusal:
        launch((error, status))
    assert refusal.value.code == code
    with pytest.raises(ProviderError):
        launch(("InternalError", 500), (error, status))


def test_endless_throttling_ends_as_a_refusal_and_a_reused_token_as_an_error():
    with pytest.raises(LaunchRefusedError):
        launch(*[("RequestLimitExceeded", 503)] * 50)
    with pytest.raises(ProviderError):
        launch(("IdempotentParameterMismatch", 400))


def test_a_timeout_is_retried_by_the_provider_and_not_by_the_sdk():
    client, bodies = provider("us-east-1").regions["us-east-1"].launch_client, []

    class Reply:
        def stream(self):
            yield b"<Response><Errors><Error><Code>InsufficientInstanceCapacity</Code></Error></Errors></Response>"

    def send(request, **_):
        bodies.append(request.body)
        if len(bodies) == 1:
            raise ReadTimeoutError(endpoint_url=ENDPOINT)
        return AWSResponse(ENDPOINT, 500, {}, Reply())

    client.meta.events.register("before-send", send)
    with pytest.raises(ProviderError, match="InsufficientInstanceCapacity"):
        launching.run_instance(client, dict(ARGUMENTS), sleep=lambda _: None)
    assert bodies == [bodies[0]] * 2
    assert "ClientToken=r-0" in bodies[0]


@pytest.mark.parametrize("seconds_left", [1, -5])
def test_a_machine_powers_off_at_its_deadline_even_without_the_timer(tmp_path, seconds_left):
    commands = yaml.safe_load(launching.user_data(REQUEST))["bootcmd"]
    write_script(tmp_path / "date", f"echo {REQUEST['deadline'] - seconds_left}")
    write_script(tmp_path / "systemd-run", 'echo "$@"; exit 1')
    write_script(tmp_path / "poweroff", f': >"{tmp_path}/off"')
    # It cannot find the real poweroff.
    for name in ("sh", "setsid", "sleep"):
        (tmp_path / name).symlink_to(shutil.which(name))
    began = time.monotonic()
    output = subprocess.check_output(["/bin/sh", "-c", "\n".join(commands)], env={"PATH": str(tmp_path)}, text=True)
    assert "--on-calendar=2027-01-15 08:00:00 UTC" in output
    wait_until((tmp_path / "off").exists, interval=0.01)
    assert time.monotonic() - began >= seconds_left


def test_the_list_follows_pages_and_only_its_machines_are_terminated():
    ec2 = provider("us-east-1")
    with Stubber(ec2.regions["us-east-1"].client) as stub:
        stub.add_response("describe_instances", page(NextToken="1"))
        second = page(
            instance("i-1", "shutting-down"), instance("i-2", owner="ab"), instance("i-3", "stopped", run="old")
        )
        stub.add_response("describe_instances", second, {"Filters": ANY, "MaxResults": 1000, "NextToken": "1"})
        assert [(item["machine"], item["state"]) for item in ec2.machines()] == [
            ("i-1", "terminated"),
            ("i-3", "pending"),
        ]
        ec2.terminate("i-2")
        stub.add_client_error(
            "terminate_instances", "InvalidInstanceID.NotFound", expected_params={"InstanceIds": ["i-3"]}
        )
        ec2.terminate("i-3")
        stub.assert_no_pending_responses()


def test_a_region_that_fails_does_not_keep_the_machines_of_another_running(monkeypatch):
    ec2 = provider("us-east-1", "us-west-2")
    monkeypatch.setattr(ec2, "poll_seconds", 0)
    server = protocol._Server(ec2, "r")
    with Stubber(ec2.regions["us-east-1"].client) as east, Stubber(ec2.regions["us-west-2"].client) as west:
        east.add_client_error("describe_instances", "Unavailable", http_status_code=503)
        west.add_response("describe_instances", page(instance("i-2")))
        reply = server._execute({"type": "list"})
        assert "Unavailable" in reply["error"]
        assert [item["machine"] for item in reply["machines"]] == ["i-2"]
        monkeypatch.setattr(protocol, "_CLOSING_SECONDS", 0)
        west.add_response("terminate_instances", {}, {"InstanceIds": ["i-2"]})
        west.add_response("describe_instances", page(instance("i-2", "terminated")))
        east.add_client_error("describe_instances", "Unavailable", http_status_code=503)
        with pytest.raises(ProviderError, match="Unavailable"):
            server.close()
        west.assert_no_pending_responses()


@pytest.mark.parametrize("extra", [{"PlatformDetails": "SUSE Linux"}, {"BlockDeviceMappings": [{"Ebs": {}}] * 2}])
def test_an_image_with_unknown_costs_is_not_launched(extra):
    ec2 = provider("us-east-1", image="ami-1")
    image = {"ImageId": "ami-1", "Name": "", "CreationDate": "", "BlockDeviceMappings": []}
    with Stubber(ec2.regions["us-east-1"].client) as stub:
        stub.add_response("create_security_group", {"GroupId": "sg-1"})
        stub.add_response("describe_images", {"Images": [image | extra]})
        with pytest.raises(LaunchRefusedError, match="one volume and no licence fee"):
            ec2.launch(REQUEST)


def home_zones(*pools):
    client = provider("us-east-1").regions["us-east-1"].client
    subnets = [{"AvailabilityZone": zone, "MapPublicIpOnLaunch": zone != "a"} for zone in "dcba"]
    offers = [{"Location": zone, "InstanceType": "m5.large"} for zone in "abcd"]
    more = [{"Location": zone, "InstanceType": "c5.large"} for zone in "acd"]
    with Stubber(client) as stub:
        stub.add_response("describe_subnets", {"Subnets": subnets})
        stub.add_response("describe_instance_type_offerings", {"InstanceTypeOfferings": offers, "NextToken": "1"})
        stub.add_response("describe_instance_type_offerings", {"InstanceTypeOfferings": more})
        named = [{"site": "east", "zone": zone, "instance": kind} for zone, kind in pools]
        return zones.home_zones(client, "us-east-1", named)


def test_a_site_stays_in_one_zone_that_offers_its_types():
    assert home_zones((None, "m5.large")) == {"east": "b"}
    assert home_zones((None, "m5.large"), (None, "c5.large")) == {"east": "c"}
    assert home_zones(("d", "m5.large"), (None, "c5.large")) == {"east": "d"}


@pytest.mark.parametrize(
    ("pool", "problem"),
    [(("a", "m5.large"), "one of b, c, d"), (("b", "c5.large"), "offers c5.large"), ((None, "x"), "no zone of east")],
)
def test_a_pool_that_cannot_be_launched_is_an_error_before_any_launch(pool, problem):
    with pytest.raises(ProviderError, match=problem):
        home_zones(pool)


def test_launches_that_wait_for_a_security_group_share_its_timeout():
    ec2, calls = provider("us-east-1"), []

    def hang(**_):
        calls.append(1)
        time.sleep(1)
        raise ReadTimeoutError(endpoint_url=ENDPOINT)

    ec2.regions["us-east-1"].client.meta.events.register("before-call", hang)
    with ThreadPoolExecutor(4) as workers:
        launches = [workers.submit(ec2.launch, REQUEST) for _ in range(4)]
    assert all(isinstance(each.exception(), LaunchRefusedError) for each in launches)
    assert len(calls) == 1


def test_a_machine_runs_once_it_is_admitted_and_loses_its_rule_when_it_ends():
    def rules(*sources):
        ports = [(22, 22) if source == "192.0.2.1" else (12000, 12999) for source in sources]
        ranges = [[{"CidrIp": f"{source}/32"}] for source in sources]
        pairs = zip(ports, ranges, strict=True)
        return [{"IpProtocol": "tcp", "FromPort": low, "ToPort": high, "IpRanges": item} for (low, high), item in pairs]

    ec2, both = provider("us-east-1", launches=True), page(instance("i-1"), instance("i-2", address="203.0.113.2"))
    with Stubber(ec2.regions["us-east-1"].client) as stub:
        stub.add_response("describe_instances", both)
        stub.add_response("create_security_group", {"GroupId": "sg-1"})
        stub.add_client_error("authorize_security_group_ingress", "InvalidGroup.NotFound")
        with pytest.raises(IncompleteListError) as incomplete:
            ec2.machines()
        assert [item["state"] for item in incomplete.value.machines] == ["pending"] * 2
        stub.add_response("describe_instances", both)
        stub.add_response("describe_security_groups", {"SecurityGroups": [{"IpPermissions": []}]})
        wanted = {"GroupId": "sg-1", "IpPermissions": rules("192.0.2.1", "203.0.113.1", "203.0.113.2")}
        stub.add_response("authorize_security_group_ingress", {}, wanted)
        assert [item["state"] for item in ec2.machines()] == ["running"] * 2
        stub.add_response("describe_instances", page(instance("i-1"), instance("i-2", "terminated")))
        stub.add_response(
            "revoke_security_group_ingress", {}, {"GroupId": "sg-1", "IpPermissions": rules("203.0.113.2")}
        )
        ec2.machines()
        stub.assert_no_pending_responses()


def test_the_end_of_a_run_waits_for_a_launch_that_is_not_listed_yet(monkeypatch):
    ec2 = provider("us-east-1")
    monkeypatch.setattr(ec2, "poll_seconds", 0)
    monkeypatch.setattr(ec2, "launch", lambda _: "i-1")
    server, group = protocol._Server(ec2, "r"), {"GroupId": "sg-1", "Tags": instance("")["Tags"]}
    server._execute({"type": "launch", "token": "i-1"})
    with Stubber(ec2.regions["us-east-1"].client) as stub:
        stub.add_response("describe_instances", page())
        stub.add_response("describe_instances", page(instance("i-1", "pending")))
        stub.add_response("terminate_instances", {}, {"InstanceIds": ["i-1"]})
        stub.add_response("describe_instances", page(instance("i-1", "shutting-down")))
        stub.add_response("describe_security_groups", {"SecurityGroups": [group]})
        stub.add_client_error("delete_security_group", "DependencyViolation")
        stub.add_response("describe_instances", page(instance("i-1", "terminated")))
        stub.add_response("describe_security_groups", {"SecurityGroups": [group]})
        stub.add_response("delete_security_group", {}, {"GroupId": "sg-1"})
        server.close()
        stub.assert_no_pending_responses()


def test_the_ceiling_has_the_listed_price_the_volume_the_address_and_credits():
    def product(usd):
        return json.dumps({"terms": {"OnDemand": {"a": {"priceDimensions": {"b": {"pricePerUnit": {"USD": usd}}}}}}})

    pricing = provider("us-east-1").pricing
    with Stubber(pricing) as stub:
        stub.add_response("get_products", {"PriceList": [product("0.0000000000")], "NextToken": "1"})
        stub.add_response("get_products", {"PriceList": [product("0.0104000000")]})
        price = prices.on_demand_price(pricing, "us-east-1", "t3.micro")
    burstable = {"BurstablePerformanceSupported": True, "VCpuInfo": {"DefaultVCpus": 2}}
    assert prices.ceiling(price, burstable, 18) == pytest.approx(0.0104 + 0.1 + 0.005 + 0.005)


@pytest.mark.parametrize(
    ("params", "problem"),
    [
        ({"drvier": ""}, "unknown key"),
        ({"image": 7}, "a text or a mapping"),
        ({"image": {"us-east1": "ami-1"}}, "no image for us-east-1"),
        ({"driver": "me"}, "IPv4"),
    ],
)
def test_bad_parameters_are_named(params, problem):
    with pytest.raises(ProviderError, match=problem):
        provider("us-east-1", **params).describe()
