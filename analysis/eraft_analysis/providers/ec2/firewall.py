"""A run's security group in one region."""

import threading
import time
from contextlib import suppress

from botocore.exceptions import BotoCoreError, ClientError

from eraft_analysis.providers.ec2.account import (
    DEADLINE,
    OWNER,
    RUN,
    Account,
    Client,
    deadline_of,
    error_code,
    tag_specifications,
    tags_of,
)
from eraft_analysis.providers.protocol import Message

_SSH_PORT = 22
#: The first and last port, and the source.
_Rule = tuple[int, int, str]


class Firewall:
    """Admits the driver to ssh, and the run's machines to the nodes' ports.

    A rule can name another group only within a VPC or its peers, so each machine has a rule for its public address.
    """

    def __init__(self, account: Account, client: Client, ports: tuple[int, int]) -> None:
        """Creates nothing yet."""
        self._account, self._client, self._ports = account, client, ports
        self._lock = threading.Lock()
        self._group: str | None = None
        #: When the last attempt to create it failed, and why.
        self._failure: tuple[float, Exception] | None = None
        #: None if they have to be read again.
        self._rules: set[_Rule] | None = None

    def _owned_groups(self) -> list[Message]:
        pages = self._account.owned(self._client, "describe_security_groups")
        return [group for page in pages for group in page["SecurityGroups"] if self._account.is_ours(tags_of(group))]

    def group(self, deadline: int) -> str:
        """The group's ID. It is created in the default VPC, unless an earlier process or attempt has done so."""
        # Without the lock, which `admit` holds during its requests.
        if self._group is not None:
            return self._group
        asked = time.monotonic()
        with self._lock:
            # Launches that wait together fail together. One timeout after another would exceed the driver's patience.
            if self._failure and self._failure[0] > asked:
                raise self._failure[1]
            try:
                self._group = self._group or self._create(deadline)
            except (BotoCoreError, ClientError) as error:
                self._failure = time.monotonic(), error
                raise
            return self._group

    def _create(self, deadline: int) -> str:
        name = f"eraft-{self._account.run}"
        tags = {RUN: self._account.run, OWNER: self._account.owner, DEADLINE: str(deadline)}
        try:
            created = self._client.create_security_group(
                GroupName=name,
                Description="The machines of one eraft run",
                TagSpecifications=tag_specifications(tags, "security-group"),
            )
        except ClientError as error:
            if error_code(error) != "InvalidGroup.Duplicate":
                raise
            return str(self._client.describe_security_groups(GroupNames=[name])["SecurityGroups"][0]["GroupId"])
        self._rules = set()
        return str(created["GroupId"])

    def admit(self, addresses: set[str], deadline: int) -> None:
        """Make these the only machines that are admitted. The address of a terminated one goes to a stranger."""
        group = self.group(deadline)
        wanted = {(_SSH_PORT, _SSH_PORT, self._account.driver_network)}
        wanted |= {(*self._ports, f"{address}/32") for address in addresses}
        with self._lock:
            present, self._rules = self._rules, None
            if present is None:
                present = self._read_rules(group)
            if stale := present - wanted:
                self._client.revoke_security_group_ingress(GroupId=group, IpPermissions=self._permissions(stale))
            if missing := wanted - present:
                self._client.authorize_security_group_ingress(GroupId=group, IpPermissions=self._permissions(missing))
            self._rules = wanted

    def _read_rules(self, group: str) -> set[_Rule]:
        (found,) = self._client.describe_security_groups(GroupIds=[group])["SecurityGroups"]
        rules = [rule for rule in found["IpPermissions"] if rule["IpProtocol"] == "tcp"]
        return {(rule["FromPort"], rule["ToPort"], source["CidrIp"]) for rule in rules for source in rule["IpRanges"]}

    @staticmethod
    def _permissions(rules: set[_Rule]) -> list[Message]:
        return [
            {"IpProtocol": "tcp", "FromPort": first, "ToPort": last, "IpRanges": [{"CidrIp": source}]}
            for first, last, source in sorted(rules)
        ]

    def remove(self) -> bool:
        """Delete the run's group, and those of runs past their deadline. False while the first is still in use."""
        tagged = {group["GroupId"]: tags_of(group) for group in self._owned_groups()}
        own = {group for group, tags in tagged.items() if tags[RUN] == self._account.run}
        # A new group may not be listed yet.
        own |= {self._group} if self._group else set()
        expired = {group for group, tags in tagged.items() if (deadline_of(tags) or time.time()) < time.time() - 60}
        for group in sorted(expired - own):
            # Another run's group must not keep this run from ending.
            with suppress(ClientError):
                self._delete(group)
        return not [group for group in sorted(own) if not self._delete(group)]

    def _delete(self, group: str) -> bool:
        try:
            self._client.delete_security_group(GroupId=group)
        except ClientError as error:
            if error_code(error) in ("DependencyViolation", "InvalidGroup.InUse"):
                return False
            if error_code(error) != "InvalidGroup.NotFound":
                raise
        return True
