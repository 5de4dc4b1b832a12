"""The instances of all of a run's regions."""

import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from typing import TypeVar

from eraft_analysis.providers.ec2.account import Account, reported
from eraft_analysis.providers.ec2.prices import PRICING_REGION
from eraft_analysis.providers.ec2.region import Region
from eraft_analysis.providers.protocol import IncompleteListError, Message, ProviderError

_Value = TypeVar("_Value")
#: A group cannot be deleted until its instances have shut down.
_SHUTDOWN_SECONDS = 300
#: For each of a list's two steps, and for the description. The driver waits 120 s for a reply.
_STEP_SECONDS, _DESCRIPTION_SECONDS = 30, 60


class EC2Provider:
    """A machine's ID is its instance's. While a region fails, the others' machines can be listed and terminated.

    New ones stay pending until it admits them too, since they would otherwise be cut off from its machines.
    """

    poll_seconds = 2.0
    listing_delay_seconds = 60.0

    def __init__(self, description: Message) -> None:
        """`description` is the request `describe`."""
        self._description, self._account = description, Account(description)
        first, last = description["ports"]
        self.regions = {
            name: Region(name, self._account, (first, last), description["disk_gib"])
            for name in dict.fromkeys(pool["region"] for pool in description["pools"])
        }
        self.pricing = self._account.client("pricing", PRICING_REGION)
        #: The region of each instance that was launched, or listed with the owner's tags.
        self._places: dict[str, Region] = {}
        #: By region: the run's machines in the last list that succeeded, unless they were terminated.
        self._own: dict[str, list[Message]] = {}
        #: The addresses that every region of the run has admitted.
        self._admitted: set[str] = set()

    def _in_each_region(self, body: Callable[[Region], _Value], seconds: float) -> tuple[dict[str, _Value], str]:
        """The results of the regions that succeed in time, and the errors of the others."""
        workers = ThreadPoolExecutor(len(self.regions))
        futures = {name: workers.submit(body, region) for name, region in self.regions.items()}
        workers.shutdown(wait=False)
        done = wait(futures.values(), seconds).done
        errors = {name: job.exception() if job in done else f"{name} does not reply" for name, job in futures.items()}
        results = {name: futures[name].result() for name, error in errors.items() if error is None}
        return results, "; ".join(str(error) for error in errors.values() if error is not None)

    def account(self) -> str:
        """The account's ID, which any credentials may ask for in any region."""
        clients = {name: self._account.client("sts", name) for name in self.regions}

        def ask(region: Region) -> str:
            with reported(region.name):
                return str(clients[region.name].get_caller_identity()["Account"])

        accounts, errors = self._in_each_region(ask, _STEP_SECONDS)
        if not accounts:
            raise ProviderError(errors)
        return min(accounts.values())

    def describe(self) -> Message:
        """Check what can be checked without a launch, and look up the prices."""
        _ = self._account.driver_network
        images = self._account.params.get("image")
        if isinstance(images, dict) and (missing := set(self.regions) - set(images)):
            raise ProviderError(f"params.image: found no image for {min(missing)}, expected one for each region")

        def quote(region: Region) -> list[Message]:
            pools = [pool for pool in self._description["pools"] if pool["region"] == region.name]
            return region.quote(pools, self.pricing)

        quotes, errors = self._in_each_region(quote, _DESCRIPTION_SECONDS)
        if errors:
            raise ProviderError(errors)
        return {"prices": [price for prices in quotes.values() for price in prices]}

    def launch(self, request: Message) -> str:
        """Return the instance's ID."""
        region = self.regions[request["region"]]
        machine = region.launch(request)
        self._places[machine] = region
        return machine

    def _is_own_and_alive(self, machine: Message) -> bool:
        return bool(machine["run"] == self._account.run and machine["state"] != "terminated")

    def machines(self) -> list[Message]:
        """A machine of this run counts as running only when the others admit it."""
        lists, errors = self._in_each_region(Region.machines, _STEP_SECONDS)
        for name, items in lists.items():
            self._places |= {item["machine"]: self.regions[name] for item in items}
            self._own[name] = list(filter(self._is_own_and_alive, items))
        if self._description["launches"]:
            errors = "; ".join(filter(None, [errors, self._update_firewalls()]))
        listed = [item for items in lists.values() for item in items]
        for item in filter(self._is_own_and_alive, listed):
            if item["reached_at"] not in self._admitted:
                item["state"] = "pending"
        if errors:
            raise IncompleteListError(errors, listed)
        return listed

    def _update_firewalls(self) -> str:
        """Returns the errors."""
        # The machines of a region that this process has never listed would lose their rules.
        if len(own := dict(self._own)) < len(self.regions):
            return ""
        addresses = {item["reached_at"] for items in own.values() for item in items if item["reached_at"]}

        def update(region: Region) -> None:
            if own[region.name]:
                with reported(region.name):
                    region.firewall.admit(addresses, own[region.name][0]["deadline"] or 0)

        _, errors = self._in_each_region(update, _STEP_SECONDS)
        if not errors:
            self._admitted = addresses
        return errors

    def terminate(self, machine: str) -> None:
        """Only what this process has launched, or has seen with the owner's tags."""
        if machine in self._places:
            self._places[machine].terminate(machine)

    def clean_up(self) -> None:
        """Delete the security groups. EC2 allows that only when their instances are gone, even unlisted ones."""
        deadline = time.monotonic() + _SHUTDOWN_SECONDS

        def remove(region: Region) -> None:
            with reported(region.name):
                while not region.firewall.remove():
                    if time.monotonic() > deadline:
                        raise ProviderError(f"{region.name}: an instance still uses eraft-{self._account.run}")
                    time.sleep(self.poll_seconds)
                    for item in filter(self._is_own_and_alive, region.machines()):
                        region.terminate(item["machine"])

        if errors := self._in_each_region(remove, _SHUTDOWN_SECONDS + _STEP_SECONDS)[1]:
            raise ProviderError(errors)
