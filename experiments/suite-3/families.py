"""The families of suite 3: thirteen basic ones, seven whose decision has a cost on both sides, and two that mix themes.

Each draws a spec from a seeded generator, given the round trips between `REGIONS` in ms. Times are minutes.
All ranges are assumed. Machines and protocol settings are eraft's defaults for a c5.large.
A spec's `foresight` has the parameters of `eraft_policy.foresight`; no other policy sees it.
"""

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import combinations, pairwise, permutations, product
from random import Random
from typing import Any

from eraft_analysis.program.specs import duration, value_bytes

Spec = dict[str, Any]
RoundTrips = Mapping[str, Mapping[str, float]]
#: The number of nodes that a site's reads would fill, at a minute of the run.
Demand = Callable[[float], float]
#: A start and an end.
Span = tuple[float, float]

#: The regions with catalog prices.
REGIONS = (
    *("us-east-1", "us-east-2", "us-west-1", "us-west-2", "ca-central-1", "eu-west-1", "eu-central-1"),
    *("ap-northeast-1", "ap-southeast-1", "ap-southeast-2", "ap-south-1"),
)
#: They have the same NIC, and differ in price.
TYPES = ("c5.large", "m5.large", "r5.large")
NIC_BYTES_PER_SECOND = 750e6 / 8
#: Long enough for a policy that waits five minutes before it scales out.
WARM_UP_MINUTES = 10
#: The initial observers are ready by then.
READY_MINUTE = 3
#: Operations per second at a site whose users are asleep.
TRICKLE = 5
MINUTES = 120
#: Allowed for a new voter's launch, boot and state transfer, with a state of up to 300 MB.
LEAD_MINUTES = 2.5
#: Of the Pareto distribution of outages. With a shortest one of 20 s, a tenth would last over 15 minutes, as in the
#: storage clusters of Ford et al. (OSDI 2010).
TAIL_INDEX = 0.6
MEMORY_BYTES = dict(zip(TYPES, (4 * 2**30, 8 * 2**30, 16 * 2**30), strict=True))
#: Each key takes this much besides its value.
KEY_BYTES = 8


def draw_regions(
    random: Random, ms: RoundTrips, suit: Callable[[str, str, str], bool] = lambda *_: True
) -> Sequence[str]:
    """Three suitable regions within 200 ms of each other."""
    triples = [sites for sites in permutations(REGIONS, 3) if all(ms[a][b] < 200 for a, b in combinations(sites, 2))]
    return random.choice([sites for sites in triples if suit(*sites)])


def _nearest(ms: RoundTrips, site: str, sites: Sequence[str]) -> float:
    """A leader's round trip to its quorum, if each of three sites has a voter."""
    return min(ms[site][other] for other in sites if other != site)


def slowest_ms(ms: RoundTrips, sites: Sequence[str]) -> float:
    """The latency of the most distant client under the worst leader."""
    return max(ms[client][leader] + _nearest(ms, leader, sites) for client, leader in permutations(sites, 2))


def time_text(minute: float) -> str:
    """A time as a spec writes it."""
    return f"{round(60 * minute)}s"


def rate_trace(steps: Iterable[tuple[float, float]]) -> list[list[str]]:
    """A load trace, from minutes and operations per second."""
    return [[time_text(minute), f"{round(rate)}/s"] for minute, rate in steps]


def objectives(read_ms: float, write_ms: float) -> Spec:
    """A spec's `slo`."""
    return {"read": f"{read_ms:.0f}ms", "write": f"{write_ms:.0f}ms"}


def _service(random: Random, voters: Mapping[str, int], minutes: int, value_size: int, writes: float) -> Spec:
    """What all families share. It has no load and no SLO yet."""
    lifetimes = random.choice(["advisor-over-20", "bathtub-gcp-2019", "lognormal-aws-r5-2023"])
    mix = {"read": 10_000 - round(10_000 * writes), "update": round(10_000 * writes)}
    keys = {"count": round(random.uniform(100e6, 300e6) / value_size)}
    return {
        "duration": time_text(minutes),
        "start": "cold",
        "warmup": time_text(WARM_UP_MINUTES),
        "system": "geo-raft",
        "sites": list(voters),
        "group": {"voters": dict(voters), "leader": next(iter(voters))},
        "resources": TYPES[0],
        "spot": {
            "boot": f"{random.randint(60, 90)}s",
            "notice": random.choice(["30s", "120s"]),
            "price": {"model": "generated"},
            "revocation": {"model": "preset", "name": lifetimes},
            "pools": [{"instance": name} for name in TYPES],
        },
        "policy": {"epoch": "15s"},
        # It is never reached, but with a budget voters must be on demand.
        "budget": {"total": 1000},
        # With AWS's refund of a revoked first hour, foresight would make instances free.
        "costs": {"provider": "gcp"},
        "sampling": {"epoch": "1h", "window": "1s"},
        "resolution": "5ms",
        "clients": {"read_from": "nearest"},
        "workload": [{"mix": mix, "value": f"{value_size}B", "keys": keys}],
        "record": {"latency": "none", "history": False, "windows": "5min"},
    }


# Read-heavy services, whose fleets matter. Each site has one zone: with three, the clients' cross-zone traffic would be
# over 90 % of the bill, and no policy can change it.


def read_heavy_service(
    random: Random, ms: RoundTrips, minutes: int, demands: Sequence[Demand], changes: Iterable[float] = ()
) -> Spec:
    """Three regions with a voter each. The first have these demands, and the others a small, constant one."""
    sites, value_size = draw_regions(random, ms), random.randint(3000, 8000)
    spec = _service(random, dict.fromkeys(sites, 1), minutes, value_size, writes=random.uniform(0.001, 0.002))
    times = [READY_MINUTE, *(minute for minute in changes if WARM_UP_MINUTES < minute < minutes)]
    traces, observers = {}, {}
    for index, site in enumerate(sites):
        steps: list[tuple[float, float]] = [(0, random.uniform(0.1, 0.3))]
        if index < len(demands):
            steps = [(minute, demands[index](max(minute, WARM_UP_MINUTES))) for minute in times]
            observers[site] = math.ceil(steps[0][1] / 0.8) - 1
            steps.insert(0, (0, min(steps[0][1], 0.8)))
        traces[site] = rate_trace((minute, nodes * NIC_BYTES_PER_SECOND / value_size) for minute, nodes in steps)
    spec["workload"][0]["trace"] = traces
    slo = objectives(slowest_ms(ms, sites) + random.uniform(80, 150), slowest_ms(ms, sites) + random.uniform(150, 250))
    # A policy that saw the light load before READY_MINUTE would dismiss the initial observers.
    spec["policy"]["from"] = time_text(READY_MINUTE + 1)
    return spec | {"fleet": {"observers": observers}, "slo": slo, "resolution": "20ms"}


def _day(peak: float, night: float, noon: float) -> Demand:
    """A day that is compressed to two hours; `night` is a share of the peak."""
    return lambda minute: peak * night ** ((1 - math.cos(2 * math.pi * (minute - noon) / 120)) / 2)


def _plateau(random: Random, ms: RoundTrips) -> Spec:
    nodes = random.uniform(1.5, 3)
    return read_heavy_service(random, ms, 60, [lambda _: nodes])


def diurnal(random: Random, ms: RoundTrips) -> Spec:
    """One region's load rises and falls."""
    day = _day(random.uniform(2, 4), random.uniform(0.25, 0.4), random.uniform(0, 120))
    return read_heavy_service(random, ms, 120, [day], range(0, 120, 5))


def follow_the_sun(random: Random, ms: RoundTrips) -> Spec:
    """The peak moves through all three regions."""
    noon = random.uniform(0, 120)
    days = [_day(random.uniform(1, 1.8), random.uniform(0.25, 0.4), noon + 40 * index) for index in range(3)]
    return read_heavy_service(random, ms, 120, days, range(0, 120, 5))


def flash_crowd(random: Random, ms: RoundTrips) -> Spec:
    """One region's load multiplies within minutes, stays, and falls back as quickly unless the run ends."""
    base, factor = random.uniform(0.5, 1.1), random.uniform(2.5, 4)
    start, rise, hold = random.uniform(12, 35), random.uniform(6, 12), random.uniform(3, 10)
    end = start + 2 * rise + hold
    changes = [start + rise * step / 12 for step in range(1, 13)] + [end - rise * step / 3 for step in (2, 1, 0)]

    def demand(minute: float) -> float:
        return base * (1 + (factor - 1) * max(0, min(minute - start, rise, end - minute)) / rise)

    return read_heavy_service(random, ms, 60, [demand], changes)


def price_spike(random: Random, ms: RoundTrips) -> Spec:
    """Each pool of the busy region costs more than on demand for a while."""
    spec = _plateau(random, ms)
    for name in TYPES:
        usual, spike = round(random.uniform(0.03, 0.045), 4), round(random.uniform(0.13, 0.3), 4)
        start = random.uniform(12, 35)
        steps = [["0s", usual], [time_text(start), spike], [time_text(start + random.uniform(15, 30)), usual]]
        price = {"model": "recorded", "steps": steps}
        spec["spot"]["pools"].append({"site": spec["sites"][0], "instance": name, "price": price})
    return spec


def regional_drought(random: Random, ms: RoundTrips) -> Spec:
    """The busy region loses all spot instances, and offers none for a while."""
    spec, start = _plateau(random, ms), random.uniform(12, 30)
    steps = [["0s", 1], [time_text(start), 0], [time_text(start + random.uniform(10, 25)), 1]]
    revocation = {"model": "trace", "replays": "availability", "steps": steps}
    spec["spot"]["pools"].append({"site": spec["sites"][0], "revocation": revocation})
    return spec


def correlated_revocations(random: Random, ms: RoundTrips) -> Spec:
    """Shocks empty one pool at a time, without notice."""
    spec = _plateau(random, ms)
    shock = {"interval": time_text(random.uniform(30, 60)), "share": 1, "drought": "5min"}
    spec["spot"] |= {"notice": "none", "revocation": {"model": "none"}, "shocks": {"pool": shock}}
    return spec


# Services with many writes and loads that the voters can serve, in which consensus matters.


def mixed_service(random: Random, voters: Mapping[str, int], minutes: int) -> Spec:
    """A constant load at the first site, with 5 to 15 % writes."""
    spec = _service(random, voters, minutes, random.randint(500, 1500), writes=random.uniform(0.05, 0.15))
    spec["workload"][0]["trace"] = {spec["sites"][0]: rate_trace([(0, random.uniform(1500, 3000))])}
    return spec


def _shifts(random: Random, sites: Sequence[str], awake: Sequence[Sequence[str]]) -> Spec:
    """A voter at each site, and two hours in which the load moves through these sets of sites."""
    spec = mixed_service(random, dict.fromkeys(sites, 1), 120)
    # A shorter window would rarely contain a write of an idle site.
    spec["sampling"]["window"] = "5s"
    starts = [0, *(10 + 110 * (index + random.uniform(-0.25, 0.25)) / len(awake) for index in range(1, len(awake)))]
    spec["workload"][0]["trace"] = {
        site: rate_trace(
            zip(starts, [random.uniform(800, 2000) if site in now else TRICKLE for now in awake], strict=True)
        )
        for site in sites
    }
    return spec


def write_heavy(random: Random, ms: RoundTrips) -> Spec:
    """Five voters in three regions, whose copies of the log are most of the bill."""
    sites = draw_regions(random, ms)
    voters = dict(zip(sites, (1, 2, 2), strict=True))
    spec = _service(random, voters, 60, random.randint(3000, 8000), writes=random.uniform(0.3, 0.5))
    change = random.uniform(20, 50)
    spec["workload"][0]["trace"] = {
        site: rate_trace((minute, share * random.uniform(800, 1800)) for minute in (0, change))
        for site, share in zip(sites, (0.6, 0.2, 0.2), strict=True)
    }
    return spec | {"slo": objectives(slowest_ms(ms, sites) + 100, slowest_ms(ms, sites) + 200)}


def moving_writers(random: Random, ms: RoundTrips) -> Spec:
    """The load moves between regions, and writes meet their SLO only in the leader's."""

    def local(*sites: str) -> float:
        return max(_nearest(ms, site, sites) for site in sites)

    sites = draw_regions(random, ms, lambda *sites: 2 * min(_nearest(ms, s, sites) for s in sites) > local(*sites) + 40)
    spec = _shifts(random, sites, [[site] for site in random.sample(sites, 3)])
    return spec | {"slo": objectives(slowest_ms(ms, sites) + 100, local(*sites) + random.uniform(15, 30))}


def tight_reads(random: Random, ms: RoundTrips) -> Spec:
    """Reads meet their SLO only under a lease, and writes only if no idle, distant region holds one.

    The load alternates between two neighbours and a distant region.
    """

    def needed(a: str, b: str, far: str) -> float:
        return max(2 * ms[a][b], min(ms[a][far], ms[b][far]))

    sites = draw_regions(random, ms, lambda a, b, far: ms[a][b] + min(ms[a][far], ms[b][far]) > needed(a, b, far) + 40)
    spec = _shifts(random, sites, random.sample([sites[:2], sites[2:]], 2))
    spec["group"]["read_leases"] = {"drift": "200ppm"}
    # Reads of a hot key would wait for its writes, whatever the policy does.
    spec["workload"][0]["keys"]["distribution"] = "uniform"
    return spec | {"slo": objectives(random.uniform(15, 30), needed(*sites) + random.uniform(15, 30))}


def _local_quorum(random: Random, ms: RoundTrips) -> Spec:
    """Two voters in two of three zones, and one in a region that is too distant for the write SLO."""
    home, away, _ = draw_regions(random, ms, lambda a, b, _: ms[a][b] > 60)
    spec = mixed_service(random, {home: 2, away: 1}, 60)
    return spec | {"zones": 3, "slo": objectives(2 * ms[home][away] + 50, random.uniform(20, 45))}


def zone_outage(random: Random, ms: RoundTrips) -> Spec:
    """Any of the three zones is down for a while, so that none is a safe place for the whole quorum."""
    spec = _local_quorum(random, ms)
    # Unused, but without this draw each seed would give another scenario than the one with published scores.
    random.choice("ab")
    start, length = random.uniform(12, 30), random.uniform(10, 25)
    zone = spec["sites"][0] + random.choice("abc")
    return spec | {"faults": [{"at": time_text(start), "crash": zone, "restart_after": time_text(length)}]}


def slow_voter(random: Random, ms: RoundTrips) -> Spec:
    """The disk of a follower in the local quorum becomes slow, and stays so."""
    spec = _local_quorum(random, ms)
    slow = {"disk": f"follower@{spec['sites'][0]}", "problem": "slow", "slower_by": f"{random.randint(100, 900)}ms"}
    return spec | {"faults": [{"at": time_text(random.uniform(12, 40)), **slow}]}


def voters_on_spot(random: Random, _: RoundTrips) -> Spec:
    """Three voters in three zones start on scarce spot instances, with notices of two minutes."""
    spec = mixed_service(random, {random.choice(REGIONS): 3}, 90)
    del spec["budget"]
    spec["group"]["market"] = "spot"
    spec["spot"] |= {
        "notice": "120s",
        "revocation": {"model": "exponential", "mean": time_text(random.uniform(60, 180))},
    }
    return spec | {"zones": 3, "slo": objectives(random.uniform(30, 60), random.uniform(60, 120))}


def voters_without_notice(random: Random, ms: RoundTrips) -> Spec:
    """The same without notices, and with a moment at which two zones lose all spot instances."""
    spec, start = voters_on_spot(random, ms), random.uniform(15, 80)
    steps = [["0s", 1], [time_text(start), 0], [time_text(start + 5), 1]]
    revocation = {"model": "trace", "replays": "availability", "steps": steps}
    spec["spot"]["notice"] = "none"
    spec["spot"]["pools"] += [{"zone": spec["sites"][0] + z, "revocation": revocation} for z in random.sample("abc", 2)]
    return spec


# Families with a trade-off, and mixed ones.


def _four_regions(random: Random, ms: RoundTrips, least_ms: float = 0) -> list[str]:
    sets = [
        sites for sites in combinations(REGIONS, 4) if all(least_ms < ms[a][b] < 240 for a, b in combinations(sites, 2))
    ]
    return random.sample(random.choice(sets), 4)


def _loose_slo(ms: RoundTrips, sites: Sequence[str]) -> Spec:
    """One that any leader with any quorum meets."""
    slowest = 2 * max(ms[a][b] for a, b in combinations(sites, 2))
    return objectives(slowest + 100, slowest + 150)


def _scattered(random: Random, lengths: Sequence[float], within: Span, gap: float) -> list[Span]:
    """Spans of these lengths in a random order and at random times, each followed by at least `gap`."""
    slack = within[1] - within[0] - sum(lengths) - gap * len(lengths)
    offsets, start, spans = sorted(random.uniform(0, slack) for _ in lengths), within[0], []
    for offset, length in zip(offsets, random.sample(lengths, len(lengths)), strict=True):
        spans.append((start + offset, start + offset + length))
        start += length + gap
    return spans


def _outage_lengths(random: Random, count: int, shortest: float, longest: float) -> list[float]:
    """From a bounded Pareto distribution, shortest first.

    One comes from each of `count` equally likely ranges, so that every run has short and long ones.
    """
    tail = 1 - (shortest / longest) ** TAIL_INDEX
    return [shortest * (1 - tail * (index + random.random()) / count) ** (-1 / TAIL_INDEX) for index in range(count)]


def _voter(start: float, end: float, leads: bool = False, **pool: str) -> Spec:
    return {"start": round(60 * start), "end": round(60 * end), "leads": leads, "pool": pool}


def _foresight(voters: Sequence[Spec], lead: float = LEAD_MINUTES) -> Spec:
    return {"foresight": {"voters": list(voters), "lead_seconds": 60 * lead}}


def _large_state(
    random: Random, ms: RoundTrips, sites: Sequence[str], state_bytes: float, minutes: int = MINUTES
) -> Spec:
    """A voter at each of the first three sites, and a state that is expensive to copy between them.

    Only the types whose memory holds the state are on offer.
    """
    spec = mixed_service(random, dict.fromkeys(sites[:3], 1), minutes)
    spec["workload"][0]["keys"]["count"] = int(state_bytes / (value_bytes(spec) + KEY_BYTES))
    spec["workload"][0]["trace"] = {sites[0]: rate_trace([(0, random.uniform(200, 500))])}
    types = [name for name in TYPES if state_bytes < MEMORY_BYTES[name]]
    spec["spot"]["pools"] = [{"instance": name} for name in types]
    machines = {"resources": types[0], "fleet": {"instance": types[0]}}
    return spec | machines | {"sites": list(sites), "slo": _loose_slo(ms, sites)}


def _node_fault(random: Random, target: str, span: Span) -> Spec:
    kind, key = random.choice([("crash", "restart_after"), ("pause", "for")])
    return {"at": time_text(span[0]), kind: target, key: time_text(span[1] - span[0])}


def _outage(place: str, span: Span) -> Spec:
    return {"at": time_text(span[0]), "crash": place, "restart_after": time_text(span[1] - span[0])}


def moving_demand(random: Random, ms: RoundTrips) -> Spec:
    """The load stays in each of four regions in turn, with short visits to the others. Writes need a local quorum."""
    sites = _four_regions(random, ms, least_ms=55)
    spec = mixed_service(random, {sites[0]: 2, sites[1]: 1}, MINUTES)
    homes = [sites[0], *random.sample(sites[1:], 3)]
    edges = [0, *(10 + 27.5 * (index + random.uniform(-0.15, 0.15)) for index in (1, 2, 3)), MINUTES]
    stays, voters = [], []
    for home, (start, end) in zip(homes, pairwise(edges), strict=True):
        stays.append((start, home))
        visits = [random.uniform(0.4, 1.2) for _ in range(random.randint(1, 3))]
        for leaves, returns in _scattered(random, visits, (max(start + 5, WARM_UP_MINUTES), end), gap=3):
            stays += [(leaves, random.choice([site for site in sites if site != home])), (returns, home)]
        voters += [_voter(start, end, leads=True, site=home, zone=home + zone) for zone in "ab"]
    rate = random.uniform(800, 2000)
    spec["workload"][0]["trace"] = {site: rate_trace((at, rate * (site == now)) for at, now in stays) for site in sites}
    slo = _loose_slo(ms, sites) | {"write": f"{random.randint(20, 45)}ms"}
    # The third voter is in its region's first zone, so the two that join it there take the others.
    for voter in voters:
        if voter["pool"]["zone"] == sites[1] + "a":
            voter["pool"]["zone"] = sites[1] + "c"
    return spec | {"sites": sites, "zones": 3, "slo": slo} | _foresight([*voters, _voter(0, MINUTES, site=sites[1])])


def region_failure(random: Random, ms: RoundTrips) -> Spec:
    """Any of four regions fails now and then, for a minute or for over an hour.

    A voter that is down costs 0.73 USD per hour in risk, and a copy of the state 0.04 to 0.37 USD at most regions'
    prices. So a move pays only if the outage lasts for another 3 to 30 minutes.
    """
    sites, end = _four_regions(random, ms), 240
    lengths = _outage_lengths(random, random.randint(6, 9), shortest=1, longest=120)
    outages = [(random.choice(sites), span) for span in _scattered(random, lengths, (WARM_UP_MINUTES, end), gap=4)]
    # With foresight, the voters leave the region that is down for the longest time.
    lost = max(sites, key=lambda site: sum(stop - start for own, (start, stop) in outages if own == site))
    start = min(start for site, (start, _) in outages if site == lost)
    voters = [_voter(0, start if site == lost else end, leads=site == sites[0], site=site) for site in sites[:3]]
    if lost != sites[3]:
        voters.append(_voter(start, end, site=sites[3]))
    spec = _large_state(random, ms, sites, random.uniform(2e9, 4e9), end)
    return spec | {"faults": [_outage(*each) for each in outages]} | _foresight(voters, lead=6)


def transient_faults(random: Random, ms: RoundTrips) -> Spec:
    """Followers crash or pause, wherever they are. Most recover before a successor would be ready."""
    # A follower that is back before its successor has booted sends it the state for free, so all take a minute.
    lengths = _outage_lengths(random, random.randint(5, 8), shortest=1, longest=MINUTES)
    gap = 10
    starts = [start for start, _ in _scattered(random, [0] * len(lengths), (WARM_UP_MINUTES, MINUTES), gap)]
    spans = [(at, at + length) for at, length in zip(starts, random.sample(lengths, len(lengths)), strict=True)]
    faults = [_node_fault(random, "follower", (start, min(end, MINUTES))) for start, end in spans]
    foresight = {"lasting_faults": [round(60 * start) for start, end in spans if end - start > gap]}
    spec = _large_state(random, ms, draw_regions(random, ms), random.uniform(4e9, 8e9))
    return spec | {"faults": faults, "foresight": foresight}


def witness_or_voter(random: Random, ms: RoundTrips) -> Spec:
    """Two voters and a witness on a small machine, in three regions. Nothing fails.

    With only two copies of the state, the risk is 0.17 USD per hour higher. A third takes a machine that holds the
    state, and its transfer from another region.
    """
    sites = draw_regions(random, ms)
    spec = _large_state(random, ms, sites, 1e9 * 16 ** random.random(), minutes=240)
    del spec["group"]["voters"][sites[2]]
    spec["group"] |= {"witnesses": {sites[2]: 1}, "overrides": [{"nodes": sites[2], "instance": "t3.micro"}]}
    return spec


def stopped_voters(random: Random, ms: RoundTrips) -> Spec:
    """Three spot voters with a large state stop without notice, whenever their region runs out of spot instances."""
    sites, end = draw_regions(random, ms), 180
    spec = _large_state(random, ms, sites, random.uniform(4e9, 8e9), end)
    del spec["budget"]
    spec["group"]["market"] = "spot"
    price = {"model": "recorded", "steps": [["0s", round(random.uniform(0.01, 0.02), 4)]]}
    spec["spot"] |= {"notice": "none", "on_revocation": "stop", "revocation": {"model": "none"}, "price": price}
    lengths = _outage_lengths(random, random.randint(4, 7), shortest=1, longest=75)
    # The gap lets a voter boot and load its state before the next one stops.
    droughts = [(random.choice(sites), span) for span in _scattered(random, lengths, (WARM_UP_MINUTES, end), gap=8)]
    for site in sites:
        edges = [(at, back) for own, span in droughts if own == site for back, at in enumerate(span)]
        steps = [["0s", 1], *([time_text(at), back] for at, back in edges)]
        revocation = {"model": "trace", "replays": "availability", "steps": steps}
        spec["spot"]["pools"].append({"site": site, "revocation": revocation})
    return spec


def voter_count(random: Random, ms: RoundTrips) -> Spec:
    """Spot voters are very cheap, but each pool loses all of its instances without notice about once an hour."""
    spec = voters_on_spot(random, ms)
    site, end, mean = spec["sites"][0], duration(spec["duration"]) / 60, random.uniform(40, 80)
    price = {"model": "recorded", "steps": [["0s", round(random.uniform(0.01, 0.02), 4)]]}
    spec["spot"] |= {"notice": "none", "revocation": {"model": "none"}, "price": price}
    droughts: dict[tuple[str, str], list[float]] = {}
    for zone, instance in product((site + letter for letter in "abc"), TYPES):
        times, at = droughts.setdefault((zone, instance), []), float(WARM_UP_MINUTES)
        while (at := at + 2 + random.expovariate(1 / mean)) < end:
            times.append(at)
        steps = [["0s", 1], *([time_text(start + back), back] for start in times for back in (0, 1))]
        revocation = {"model": "trace", "replays": "availability", "steps": steps}
        spec["spot"]["pools"].append({"zone": zone, "instance": instance, "revocation": revocation})

    def safe_until(zone: str, instance: str, start: float) -> float:
        return min((at - 0.5 for at in droughts[zone, instance] if at + 1 > start - LEAD_MINUTES), default=end)

    voters = []
    for zone in (site + letter for letter in "abc"):
        start = safe_until(zone, TYPES[0], 0)
        voters.append(_voter(0, start, zone=zone))
        while start < end:
            until, instance = max((safe_until(zone, each, start), each) for each in TYPES)
            market, until = ("spot", until) if until >= min(end, start + 5) else ("on-demand", start + 10)
            voters.append(_voter(start, until, zone=zone, instance=instance, market=market))
            start = until
    return spec | _foresight(voters)


def large_fleet(random: Random, ms: RoundTrips) -> Spec:
    """One region's reads fill 8 to 20 nodes, and jump up or down every few minutes."""
    end, levels, at = 45, [(0.0, random.uniform(8, 12))], float(WARM_UP_MINUTES)
    while (at := at + random.uniform(4, 8)) < end:
        nodes, factor = levels[-1][1], random.uniform(1.2, 1.55)
        levels.append((at, random.choice([each for each in (nodes * factor, nodes / factor) if 8 <= each <= 20])))

    def demand(minute: float) -> float:
        return next(nodes for start, nodes in reversed(levels) if start <= minute)

    spec = read_heavy_service(random, ms, end, [demand], [start for start, _ in levels])
    spec["workload"][0]["mix"] = {"read": 9_999, "update": 1}
    spec["policy"] |= {"instances_per_site": 100, "instances": 200}
    spec["spot"]["notice"] = "120s"
    spec["sampling"]["epoch"] = time_text(end)
    slots = [
        [round(60 * start), round(60 * stop), math.ceil(nodes / 0.85), True]
        for (start, nodes), (stop, _) in pairwise([*levels, (end, 0)])
    ]
    schedule = {site: slots if site == spec["sites"][0] else [] for site in spec["sites"]}
    return spec | {"foresight": {"schedule": schedule, "lead_seconds": 60 * LEAD_MINUTES}}


def _failure(random: Random, spec: Spec, span: Span) -> Spec:
    site, at, length = random.choice(spec["sites"]), time_text(span[0]), time_text(span[1] - span[0])
    match random.choice(["leader", "follower", "zone", "disk", "power", "partition", "flapping"]):
        case "zone":
            return _outage(site + random.choice("abc"[: spec.get("zones", 1)]), span)
        case "disk":
            slower_by = f"{random.randint(100, 900)}ms"
            return {"at": at, "for": length, "disk": "any", "problem": "slow", "slower_by": slower_by}
        case "power":
            # At the first site, which has most of the load and of the fleet.
            return _outage(spec["sites"][0], span)
        case "partition":
            return {"at": at, "for": length, "partition": [[site], [each for each in spec["sites"] if each != site]]}
        case "flapping":
            # A named voter, so that its successor is spared.
            period, voter = random.uniform(0.5, 1), f"{random.choice(list(spec['group']['voters']))}.0"
            times = {"from": at, "until": time_text(span[1]), "every": time_text(period)}
            return times | {"crash": voter, "restart_after": time_text(period * random.uniform(0.6, 0.85))}
        case target:
            return _node_fault(random, target, span)


def _with_failures(random: Random, spec: Spec) -> Spec:
    """Adds four to six faults of any kind, which last from 20 s to a fifth of the run."""
    end = duration(spec["duration"]) / 60
    lengths = _outage_lengths(random, random.randint(4, 6), shortest=1 / 3, longest=end / 5)
    faults = [_failure(random, spec, span) for span in _scattered(random, lengths, (WARM_UP_MINUTES, end), gap=2)]
    return {key: value for key, value in spec.items() if key != "foresight"} | {"faults": faults}


def mixed_consensus(random: Random, ms: RoundTrips) -> Spec:
    """One of the families about leaders, leases and quorums, with failures."""
    return _with_failures(random, random.choice([moving_demand, moving_writers, tight_reads])(random, ms))


def mixed_fleet(random: Random, ms: RoundTrips) -> Spec:
    """A flash crowd in one of the three troubled spot markets, with failures."""
    spec = flash_crowd(random, ms)
    market = random.choice([price_spike, regional_drought, correlated_revocations])(random, ms)["spot"]
    market["pools"] = [pool | {"site": spec["sites"][0]} if "site" in pool else pool for pool in market["pools"]]
    return _with_failures(random, spec | {"spot": market})


FAMILIES: Mapping[str, Callable[[Random, RoundTrips], Spec]] = {
    family.__name__.replace("_", "-"): family
    for family in (
        *(diurnal, follow_the_sun, flash_crowd, price_spike, regional_drought, correlated_revocations),
        *(write_heavy, moving_writers, tight_reads, zone_outage, slow_voter, voters_on_spot, voters_without_notice),
        *(moving_demand, region_failure, transient_faults, witness_or_voter, stopped_voters, voter_count, large_fleet),
        *(mixed_consensus, mixed_fleet),
    )
}
