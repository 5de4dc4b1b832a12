"""What instances cost."""

import json
from datetime import UTC, datetime, timedelta

from eraft_analysis.providers.ec2.account import Client
from eraft_analysis.providers.protocol import Message, ProviderError

#: The Price List API has endpoints in few regions, and each knows all prices.
PRICING_REGION = "us-east-1"
#: In US dollars. The volume's price is above that of gp3 in every commercial region.
_GP3_PER_GIB_HOUR = 0.20 / 720
_PUBLIC_ADDRESS_PER_HOUR = 0.005
_SURPLUS_CREDITS_PER_VCPU_HOUR = 0.05


def on_demand_price(pricing: Client, region: str, instance: str) -> float:
    """The hourly price of Linux on shared hardware."""
    fields = {"regionCode": region, "instanceType": instance, "operatingSystem": "Linux", "tenancy": "Shared"}
    fields |= {"preInstalledSw": "NA", "capacitystatus": "Used"}
    filters = [{"Type": "TERM_MATCH", "Field": field, "Value": value} for field, value in fields.items()]
    pages = pricing.get_paginator("get_products").paginate(ServiceCode="AmazonEC2", Filters=filters)
    offers = [json.loads(text)["terms"].get("OnDemand", {}) for page in pages for text in page["PriceList"]]
    dimensions = [item for offer in offers for term in offer.values() for item in term["priceDimensions"].values()]
    # Capacity Blocks are listed at zero.
    price = max((float(item["pricePerUnit"].get("USD", 0)) for item in dimensions), default=0.0)
    if price <= 0:
        raise ProviderError(f"{region}: found no on-demand price of {instance}; set params.on_demand")
    return price


def spot_prices(client: Client, instance: str) -> dict[str, float]:
    """The current price in each zone. A history has the last change before its start."""
    # This computer's clock may be ahead of EC2's.
    start = datetime.now(UTC) - timedelta(minutes=5)
    pages = client.get_paginator("describe_spot_price_history").paginate(
        InstanceTypes=[instance], ProductDescriptions=["Linux/UNIX"], StartTime=start
    )
    changes = sorted((change for page in pages for change in page["SpotPriceHistory"]), key=lambda c: c["Timestamp"])
    return {change["AvailabilityZone"]: float(change["SpotPrice"]) for change in changes}


def ceiling(on_demand: float, instance_type: Message, volume_gib: int) -> float:
    """The most that an instance costs per hour, without transfer. A spot price is never above that on demand."""
    is_burstable = instance_type.get("BurstablePerformanceSupported", False)
    credits = _SURPLUS_CREDITS_PER_VCPU_HOUR * instance_type["VCpuInfo"]["DefaultVCpus"] if is_burstable else 0
    return on_demand + credits + volume_gib * _GP3_PER_GIB_HOUR + _PUBLIC_ADDRESS_PER_HOUR
