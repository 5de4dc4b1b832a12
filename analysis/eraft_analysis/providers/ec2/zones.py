"""The availability zones of a region's machines."""

from eraft_analysis.providers.ec2.account import Client
from eraft_analysis.providers.protocol import Message, ProviderError


def home_zones(client: Client, region: str, pools: list[Message]) -> dict[str, str]:
    """By site: the zone of the machines that name none. Raises an error if a pool cannot be launched.

    EC2 would otherwise choose one for each machine, and spread a site that the spec takes for one zone.
    """
    usable, offered = _usable(client, region), _offered(client, {pool["instance"] for pool in pools})
    for pool in (each for each in pools if each["zone"]):
        if pool["zone"] not in usable:
            raise ProviderError(f"zones: found {pool['zone']}, expected one of {', '.join(usable)}")
        if (pool["zone"], pool["instance"]) not in offered:
            raise ProviderError(f"zones: found {pool['zone']}, expected a zone that offers {pool['instance']}")
    homes = {}
    for site in dict.fromkeys(pool["site"] for pool in pools if not pool["zone"]):
        own = [pool for pool in pools if pool["site"] == site]
        types = sorted({pool["instance"] for pool in own if not pool["zone"]})
        candidates = [pool["zone"] for pool in own if pool["zone"]] or usable
        if not (fitting := [zone for zone in candidates if all((zone, each) in offered for each in types)]):
            raise ProviderError(f"{region}: found no zone of {site} that offers {' and '.join(types)}")
        homes[site] = fitting[0]
    return homes


def _usable(client: Client, region: str) -> list[str]:
    """Sorted, so that a provider that is started again chooses the same zones."""
    pages = client.get_paginator("describe_subnets").paginate(Filters=[{"Name": "default-for-az", "Values": ["true"]}])
    usable = {net["AvailabilityZone"] for page in pages for net in page["Subnets"] if net["MapPublicIpOnLaunch"]}
    if not usable:
        raise ProviderError(f"{region}: found no default subnet with public addresses, expected a default VPC")
    return sorted(usable)


def _offered(client: Client, types: set[str]) -> set[tuple[str, str]]:
    """Pairs of a zone and an instance type."""
    pages = client.get_paginator("describe_instance_type_offerings").paginate(
        LocationType="availability-zone", Filters=[{"Name": "instance-type", "Values": sorted(types)}]
    )
    return {(item["Location"], item["InstanceType"]) for page in pages for item in page["InstanceTypeOfferings"]}
