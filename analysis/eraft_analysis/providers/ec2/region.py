"""The instances of one region."""

import platform
import time
from contextlib import suppress

from botocore.exceptions import ClientError

from eraft_analysis.providers.ec2 import launching, prices, zones
from eraft_analysis.providers.ec2.account import (
    DEADLINE,
    OWNER,
    RUN,
    SITE,
    TOKEN,
    Account,
    Client,
    deadline_of,
    error_code,
    reported,
    tags_of,
)
from eraft_analysis.providers.ec2.firewall import Firewall
from eraft_analysis.providers.protocol import LaunchRefusedError, Message, ProviderError

#: The machines run the driver's own binary.
_ARCHITECTURE = {"aarch64": "arm64"}.get(platform.machine(), platform.machine())
#: An instance that is shutting down is not billed, and cannot return. A stopped one has yet to be terminated.
_STATES = {"running": "running", "shutting-down": "terminated", "terminated": "terminated"}
_SPOT_PRICE_SECONDS = 300


def _checked(image: Message) -> Message:
    """The spending limit knows no licence fees, and only the root volume is sure to be deleted."""
    volumes = [item for item in image["BlockDeviceMappings"] if "Ebs" in item]
    if len(volumes) > 1 or image.get("ProductCodes") or image.get("PlatformDetails", "Linux/UNIX") != "Linux/UNIX":
        raise ProviderError(
            f"params.image: found {image['ImageId']}, expected Linux with one volume and no licence fee"
        )
    if image.get("Architecture", _ARCHITECTURE) != _ARCHITECTURE:
        raise ProviderError(f"params.image: found {image['ImageId']}, expected an image for {_ARCHITECTURE}")
    return image


class Region:
    """Launches, lists and terminates instances."""

    def __init__(self, name: str, account: Account, ports: tuple[int, int], disk_gib: int) -> None:
        """Sends no request yet."""
        self.name, self._account, self._disk_gib = name, account, disk_gib
        self.client, self.launch_client = account.client("ec2", name), account.client("ec2", name, attempts=1)
        self.firewall = Firewall(account, self.client, ports)
        self._image: Message | None = None
        #: By site.
        self._home_zones: dict[str, str] = {}
        self._on_demand: dict[str, float] = {}
        #: By instance type: when the zones' prices were read, and those prices.
        self._spot: dict[str, tuple[float, dict[str, float]]] = {}
        #: By instance ID. EC2 charges the price at the launch for the first hour.
        self._launch_prices: dict[str, float | None] = {}

    def _find_image(self) -> Message:
        if self._image is None:
            chosen = self._account.params.get("image")
            if chosen := chosen.get(self.name) if isinstance(chosen, dict) else chosen:
                images = self.client.describe_images(ImageIds=[str(chosen)])["Images"]
            else:
                filters = {"name": f"al2023-ami-2023.*-kernel-6.1-{_ARCHITECTURE}", "state": "available"}
                pages = self.client.get_paginator("describe_images").paginate(
                    Owners=["amazon"],
                    Filters=[{"Name": name, "Values": [value]} for name, value in filters.items()],
                    PaginationConfig={"PageSize": 1000},
                )
                images = [image for page in pages for image in page["Images"]]
            if not images:
                raise ProviderError(f"{self.name}: found no image {chosen or 'of Amazon Linux 2023'}; set params.image")
            self._image = _checked(max(images, key=lambda image: (image["CreationDate"], image["Name"])))
        return self._image

    def _volume_gib(self) -> int:
        """The root volume holds the image and the node's data."""
        image = self._find_image()
        sizes = {item["DeviceName"]: item.get("Ebs", {}).get("VolumeSize") for item in image["BlockDeviceMappings"]}
        return int(sizes.get(image["RootDeviceName"]) or 8) + self._disk_gib

    def quote(self, pools: list[Message], pricing: Client) -> list[Message]:
        """The prices of the pools. Raises an error if one does not exist, or cannot run the program."""
        with reported(self.name):
            names = sorted({pool["instance"] for pool in pools})
            # At most 100 types can be named, which fit on one page.
            types = self.client.describe_instance_types(InstanceTypes=names)["InstanceTypes"]
            ceilings = {found["InstanceType"]: self._ceiling(found, pricing) for found in types}
            if missing := set(names) - set(ceilings):
                raise ProviderError(
                    f"{self.name}: found no instance type {min(missing)}; set resources to one of EC2's"
                )
            self._home_zones = zones.home_zones(self.client, self.name, pools)
            for name in names:
                self._read_spot_prices(name)
            return [
                {key: pool[key] for key in ("site", "zone", "instance")}
                | {"on_demand": self._on_demand[pool["instance"]], "ceiling": ceilings[pool["instance"]]}
                | {"spot": self._spot_price(pool["instance"], self._zone(pool))}
                for pool in pools
            ]

    def _zone(self, pool: Message) -> str:
        return str(pool["zone"] or self._home_zones[pool["site"]])

    def _ceiling(self, found: Message, pricing: Client) -> float:
        name = found["InstanceType"]
        if _ARCHITECTURE not in found["ProcessorInfo"]["SupportedArchitectures"]:
            raise ProviderError(f"found {name}, expected an instance type for {_ARCHITECTURE}, as this computer is")
        given = self._account.params.get("on_demand", {}).get(name)
        if given is not None and (type(given) not in (int, float) or given <= 0):
            raise ProviderError(f"params.on_demand.{name}: found {given}, expected US dollars per hour")
        self._on_demand[name] = given or prices.on_demand_price(pricing, self.name, name)
        return prices.ceiling(self._on_demand[name], found, self._volume_gib())

    def _spot_price(self, instance: str, zone: str) -> float | None:
        return self._spot[instance][1].get(zone) if instance in self._spot else None

    def _read_spot_prices(self, instance: str) -> None:
        """Unless they are recent."""
        read, known = self._spot.get(instance, (None, {}))
        if read is None or time.monotonic() - read > _SPOT_PRICE_SECONDS:
            # If the lookup fails, the old prices stand, and it is not repeated for each instance.
            self._spot[instance] = time.monotonic(), known
            self._spot[instance] = time.monotonic(), prices.spot_prices(self.client, instance)

    def launch(self, request: Message) -> str:
        """Return the instance's ID."""
        run, deadline = self._account.run, int(request["deadline"])
        tags = {RUN: run, OWNER: self._account.owner, TOKEN: request["token"], SITE: request["site"]}
        tags |= {DEADLINE: str(deadline), "Name": f"eraft-{request['token']}"}
        request = request | {"zone": self._zone(request)}
        try:
            with reported(self.name):
                group = self.firewall.group(deadline)
                chosen = launching.arguments(request, self._find_image(), self._volume_gib(), group, tags)
        except ProviderError as error:
            raise LaunchRefusedError("invalid", str(error)) from error
        if request["market"] == "spot":
            # A launch must not depend on prices.
            with suppress(ProviderError), reported(self.name):
                self._read_spot_prices(request["instance"])
        with reported(self.name):
            return launching.run_instance(self.launch_client, chosen)

    def machines(self) -> list[Message]:
        """The owner's instances, as the protocol lists them."""
        with reported(self.name):
            pages = list(self._account.owned(self.client, "describe_instances"))
        instances = [item for page in pages for group in page["Reservations"] for item in group["Instances"]]
        return [self._listing(item) for item in instances if self._account.is_ours(tags_of(item))]

    def _listing(self, instance: Message) -> Message:
        tags, address = tags_of(instance), instance.get("PublicIpAddress")
        state = _STATES.get(instance["State"]["Name"], "pending")
        return {
            "machine": instance["InstanceId"],
            "run": tags[RUN],
            "token": tags.get(TOKEN, ""),
            "site": tags.get(SITE),
            "deadline": deadline_of(tags),
            "state": "pending" if state == "running" and not address else state,
            "address": address and f"{launching.USER}@{address}",
            "reached_at": address,
            "usd_per_hour": self._launch_price(instance) if tags[RUN] == self._account.run else None,
            "reason": instance.get("StateReason", {}).get("Message"),
        }

    def _launch_price(self, instance: Message) -> float | None:
        """None without a quote, when machines are only listed and terminated."""
        name, kind = instance["InstanceId"], instance["InstanceType"]
        if name not in self._launch_prices and kind in self._on_demand:
            is_spot, zone = instance.get("InstanceLifecycle") == "spot", instance["Placement"]["AvailabilityZone"]
            self._launch_prices[name] = self._spot_price(kind, zone) if is_spot else self._on_demand[kind]
        return self._launch_prices.get(name)

    def terminate(self, machine: str) -> None:
        """An instance that EC2 does not find may be too new; the next list shows whether it is."""
        with reported(self.name):
            try:
                self.client.terminate_instances(InstanceIds=[machine])
            except ClientError as error:
                if error_code(error) != "InvalidInstanceID.NotFound":
                    raise
