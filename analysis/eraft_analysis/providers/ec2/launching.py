"""The call RunInstances: its arguments, its retries, and what its errors mean."""

import json
import random
import time
from collections.abc import Callable
from datetime import UTC, datetime

from botocore.exceptions import ClientError, ConnectionError, HTTPClientError
from botocore.parsers import ResponseParserError

from eraft_analysis.providers.ec2.account import Client, error_code, tag_specifications
from eraft_analysis.providers.protocol import LaunchRefusedError, Message, ProviderError

USER = "eraft"
#: For how long a launch is tried. The driver waits 120 s for a reply.
_PATIENCE_SECONDS = 45
_REFUSALS = {
    "InsufficientInstanceCapacity": "no-capacity",
    "InsufficientCapacity": "no-capacity",
    "InsufficientFreeAddressesInSubnet": "no-capacity",
    "InsufficientAddressCapacity": "no-capacity",
    "InsufficientVolumeCapacity": "no-capacity",
    "UnfulfillableCapacity": "no-capacity",
    "Unsupported": "no-capacity",
    "SpotMaxPriceTooLow": "price",
    "InstanceLimitExceeded": "quota",
    "MaxSpotInstanceCountExceeded": "quota",
    "VcpuLimitExceeded": "quota",
    "VolumeLimitExceeded": "quota",
}
#: These created nothing, and go away: throttling, and a new security group that is not visible yet.
_TRANSIENT = (
    *("RequestLimitExceeded", "RequestResourceCountExceeded", "Throttling"),
    *("InvalidGroup.NotFound", "InvalidSecurityGroupID.NotFound"),
)


def user_data(request: Message) -> str:
    """A cloud-config that arms the power-off, and installs the keys. It is JSON, which is also YAML."""
    deadline = int(request["deadline"])
    timer = f"--on-calendar='{datetime.fromtimestamp(deadline, UTC):%Y-%m-%d %H:%M:%S} UTC'"
    # Both are needed: a timer does not start if the boot stalls or its time has passed, and a process can be killed.
    power_off = [
        f"systemd-run --no-block {timer} --timer-property=AccuracySec=1s poweroff --force",
        f"setsid --fork sh -c 'sleep $(({deadline} - $(date +%s))); poweroff --force' </dev/null >/dev/null 2>&1",
    ]
    config = {
        # These run early in every boot.
        "bootcmd": power_off,
        "users": [{"name": USER, "shell": "/bin/sh", "ssh_authorized_keys": [request["authorized_key"]]}],
        "ssh_keys": {"ed25519_private": request["host_key"], "ed25519_public": request["host_public_key"]},
    }
    return f"#cloud-config\n{json.dumps(config)}\n"


def arguments(request: Message, image: Message, volume_gib: int, group: str, tags: dict[str, str]) -> Message:
    """They must be the same in every attempt with one token."""
    volume = {"VolumeSize": volume_gib, "VolumeType": "gp3", "DeleteOnTermination": True}
    chosen = {
        "ClientToken": request["token"],
        "ImageId": image["ImageId"],
        "InstanceType": request["instance"],
        "MinCount": 1,
        "MaxCount": 1,
        "Placement": {"AvailabilityZone": request["zone"]},
        "SecurityGroupIds": [group],
        "BlockDeviceMappings": [{"DeviceName": image["RootDeviceName"], "Ebs": volume}],
        "InstanceInitiatedShutdownBehavior": "terminate",
        "MetadataOptions": {"HttpTokens": "required", "HttpEndpoint": "enabled"},
        "UserData": user_data(request),
        "TagSpecifications": tag_specifications(tags, "instance", "volume"),
    }
    if request["market"] == "spot":
        # A persistent request would launch a successor. Without MaxPrice, the limit is the on-demand price.
        options = {"SpotInstanceType": "one-time", "InstanceInterruptionBehavior": "terminate"}
        chosen["InstanceMarketOptions"] = {"MarketType": "spot", "SpotOptions": options}
    return chosen


def run_instance(client: Client, chosen: Message, sleep: Callable[[float], None] = time.sleep) -> str:
    """Return the instance's ID. The client must not retry: it would take a lack of capacity for a fault."""
    began, waited, delay, may_exist = time.monotonic(), 0.0, 0.5, False
    while True:
        try:
            return str(client.run_instances(**chosen)["Instances"][0]["InstanceId"])
        except (ConnectionError, HTTPClientError, ResponseParserError) as error:
            problem, refusal, may_exist = str(error), None, True
        except ClientError as error:
            problem, code = str(error), error_code(error)
            is_server_fault = error.response.get("ResponseMetadata", {}).get("HTTPStatusCode", 0) >= 500
            refusal = _REFUSALS.get(code, None if code in _TRANSIENT or is_server_fault else "invalid")
            may_exist |= code.startswith("Idempotent") or (refusal is None and code not in _TRANSIENT)
        if refusal is not None or max(waited, time.monotonic() - began) > _PATIENCE_SECONDS:
            raise ProviderError(problem) if may_exist else LaunchRefusedError(refusal or "quota", problem)
        pause = random.uniform(delay / 2, delay)
        sleep(pause)
        waited, delay = waited + pause, min(2 * delay, 8)
