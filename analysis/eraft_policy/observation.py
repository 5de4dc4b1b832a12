"""What a policy sees. Attributes have the names of the protocol's keys, including keys newer than these annotations."""

from __future__ import annotations

from typing import Any, ClassVar, Literal

from eraft_policy import quorum

Role = Literal["voter", "learner", "secretary", "observer"]
Market = Literal["on-demand", "spot"]
Trigger = Literal[
    "epoch",
    "start",
    "notice",
    "rebalance",
    "termination",
    "ready",
    "rejection",
    "leader-change",
    "membership-change",
    "voter-unhealthy",
]


class Record:
    """A JSON object whose keys are attributes."""

    _nested: ClassVar[dict[str, type[Record]]] = {}

    def __init__(self, fields: dict[str, Any]) -> None:
        """Wrap a decoded object and the objects in it."""
        self.__dict__.update(fields)
        for key, kind in self._nested.items():
            if (value := fields.get(key)) is not None:
                self.__dict__[key] = [kind(item) for item in value] if isinstance(value, list) else kind(value)

    def __repr__(self) -> str:
        """Show every field, for the debugger."""
        return f"{type(self).__name__}({', '.join(f'{key}={value!r}' for key, value in vars(self).items())})"


class Traffic(Record):
    """The reads or the writes of a site in the last complete epoch; rates are zero until the first one ends."""

    offered_per_second: float
    ok_per_second: float
    failed_per_second: float
    goodput_per_second: float
    p50_ms: float | None
    p95_ms: float | None


class Site(Record):
    """A region and the load of its clients."""

    _nested: ClassVar = {"reads": Traffic, "writes": Traffic}
    name: str
    zones: list[str]
    reads: Traffic
    writes: Traffic
    round_trips_ms: dict[str, float]
    transfer_microusd_per_gib: dict[str, int]


class Node(Record):
    """A node and its instance. `id` changes at boot; `instance_id` does not."""

    id: int
    instance_id: int
    group: int
    role: Role
    state: Literal["starting", "running", "down"]
    serving: bool
    dismissed: bool
    leader: bool
    site: str
    zone: str | None
    instance: str
    market: Market
    microusd_per_hour: int
    cpu_busy_ratio: float
    egress_busy_ratio: float
    capacity_used_ratio: float
    egress_bytes_per_second: float
    reads_per_second: float
    age_seconds: float
    revoked_at_seconds: float | None
    rebalance_at_seconds: float | None
    reason: str
    replaces: int | None
    ready_after_seconds: float | None
    healthy: bool | None
    lag_entries: int | None
    last_contact_seconds: float | None
    disk_sync_ms: float | None
    fit_to_lead: bool | None = None
    stops_on_revocation: bool = False
    stopped_at_seconds: float | None = None
    needs_start: bool = False
    priority: int = 1
    witness: bool = False

    @property
    def utilisation(self) -> float:
        """The higher of its CPU and NIC busy ratios. For sizing, use `capacity_used_ratio`."""
        return max(self.cpu_busy_ratio, self.egress_busy_ratio)

    @property
    def absent(self) -> bool:
        """Whether it is a member that is silent or stopped. A stopped one has no verdict in `healthy`."""
        return self.healthy is False or self.stopped_at_seconds is not None

    @property
    def leaving(self) -> bool:
        """Whether it is dismissed, or has a notice or a rebalance recommendation."""
        return self.dismissed or self.revoked_at_seconds is not None or self.rebalance_at_seconds is not None


class Group(Record):
    """A Raft group. `voters` includes its witnesses, and those that lost their instances."""

    id: int
    voters: list[int]
    leader: int | None
    change_pending: bool
    joining: list[int]
    removing: list[int]
    failure_tolerance: int
    state_bytes: int
    lease_holders: list[int]
    quorum_round_trip_ms: float | None = None
    commit_round_trip_ms: float | None = None
    witnesses: list[int]
    commit_quorum: int
    election_quorum: int

    def __init__(self, fields: dict[str, Any]) -> None:
        """Earlier versions have only full voters and majorities, and do not say so."""
        majority = quorum.commit_quorum(len(fields.get("voters", ())))
        super().__init__({"witnesses": [], "commit_quorum": majority, "election_quorum": majority} | fields)

    @property
    def fixed_quorum(self) -> int | None:
        """The commit quorum, unless it is a majority of the present voters."""
        return None if self.commit_quorum == quorum.commit_quorum(len(self.voters)) else self.commit_quorum


class Offer(Record):
    """A pool in one market."""

    site: str
    zone: str | None
    instance: str
    market: Market
    microusd_per_hour: int
    interruptions_per_hour: float
    takes_voters: bool
    rejected_at_seconds: float | None
    egress_bytes_per_second: float | None
    holds_state: bool = True
    #: The memory of the type; None if it is unlimited.
    memory_bytes: int | None = None


class Event(Record):
    """Something that happened since the previous decision."""

    kind: Trigger
    at_seconds: float
    node: int | None
    instance_id: int | None
    role: Role | None
    site: str | None
    zone: str | None
    instance: str | None
    market: Market | None
    detail: str | None


class Outcome(Record):
    """The result of an earlier action. It also has that action's own keys."""

    action: str
    reason: str
    requested_at_seconds: float
    outcome: Literal["done", "skipped", "refused"]
    refusal: str | None


class Load(Record):
    """The future load of a site."""

    site: str
    reads_per_second: float
    writes_per_second: float


class Forecast(Record):
    """A future epoch; only with `policy.horizon`."""

    _nested: ClassVar = {"loads": Load, "offers": Offer}
    loads: list[Load]
    offers: list[Offer]


class Budget(Record):
    """The spending limits."""

    epoch_microusd: int | None
    remaining_microusd: int | None
    epochs_left: int


class Spent(Record):
    """The bill so far."""

    instances_microusd: int
    transfer_microusd: int


class Provider(Record):
    """The delays of an instance's life cycle."""

    start_up_seconds: float
    boot_seconds: float
    notice_seconds: float | None


class SLO(Record):
    """The latencies within which an operation is good."""

    read_ms: float | None
    write_ms: float | None


class Limits(Record):
    """What the engine allows."""

    instances_per_site: int
    instances: int
    voters_per_group: int
    most_voters_per_group: int
    new_group_sites: list[str]
    groups: int
    fleet_roles: list[Role]


class Observation(Record):
    """The input of one decision."""

    _nested: ClassVar = {
        "sites": Site,
        "nodes": Node,
        "groups": Group,
        "offers": Offer,
        "events": Event,
        "outcomes": Outcome,
        "forecasts": Forecast,
        "budget": Budget,
        "spent": Spent,
        "provider": Provider,
        "slo": SLO,
        "limits": Limits,
    }
    decision: int
    trigger: Trigger
    wake: list[Trigger] | None = None
    epoch: int
    at_seconds: float
    epoch_seconds: float
    system: str
    params: dict[str, Any]
    sites: list[Site]
    nodes: list[Node]
    groups: list[Group]
    group_change_pending: bool
    members_serve_reads: bool = True
    observers_serve_reads: bool = True
    leader_feeds_observers: bool = False
    lease_sites: list[str] | None = None
    offers: list[Offer]
    events: list[Event]
    outcomes: list[Outcome]
    forecasts: list[Forecast]
    budget: Budget
    spent: Spent
    provider: Provider
    slo: SLO
    limits: Limits

    def replicas(self, site: Site) -> list[Node]:
        """The nodes that share a site's reads or soon will, apart from those that are down or leaving."""
        return [
            node
            for node in self.nodes
            if node.site == site.name and node.role != "secretary" and node.state != "down" and not node.leaving
            if not node.witness
            if (self.observers_serve_reads if node.role == "observer" else self.members_serve_reads)
        ]

    def may_lead(self, node: Node) -> bool:
        """Whether a voter could win and keep leadership, given witnesses, priorities and the election quorum."""
        group = next((group for group in self.groups if node.id in group.voters), None)
        if group is None:
            return False
        running = [each for each in self.nodes if each.id in group.voters and each.state == "running"]
        # That there is a leader shows only that a commit quorum responds.
        if group.commit_quorum < group.election_quorum > sum(each.healthy is not False for each in running):
            return False
        rivals = (each for each in running if not each.witness and not each.leaving)
        return not node.witness and all(each.priority <= node.priority for each in rivals)

    def voter_offers(self, witness: bool = False) -> list[Offer]:
        """The offers for a voter. A type that only witnesses run on may be too small for a full one."""
        small = {node.instance for node in self.nodes if node.witness and not witness}
        small -= {node.instance for node in self.nodes if node.role == "voter" and not node.witness}
        offers = [offer for offer in self.offers if offer.takes_voters and (witness or offer.holds_state)]
        return [offer for offer in offers if offer.instance not in small]

    def cheapest(self, site: Site, market: Market | None = None, retry_seconds: float = 300) -> Offer | None:
        """The cheapest offer at a site that holds the state, except in pools with a rejection in `retry_seconds`."""
        offers = [
            offer
            for offer in self.offers
            if offer.site == site.name
            and offer.holds_state
            and market in (None, offer.market)
            and (offer.rejected_at_seconds is None or self.at_seconds - offer.rejected_at_seconds >= retry_seconds)
        ]
        return min(offers, key=lambda offer: offer.microusd_per_hour, default=None)
