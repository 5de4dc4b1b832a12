"""The basic families of scenarios, which suites 2 and 3 share. A change here makes new versions of both.

Each draws a spec from a seeded generator, given the round trips between `REGIONS` in ms.
All ranges are assumed. Machines and protocol settings are eraft's defaults for a c5.large.
"""

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import combinations, permutations
from random import Random
from typing import Any

Spec = dict[str, Any]
RoundTrips = Mapping[str, Mapping[str, float]]
#: The number of nodes that a site's reads would fill, at a minute of the run.
Demand = Callable[[float], float]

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


def _service(random: Random, voters: Mapping[str, int], minutes: int, value_bytes: int, writes: float) -> Spec:
    """What all families share. It has no load and no SLO yet."""
    lifetimes = random.choice(["advisor-over-20", "bathtub-gcp-2019", "lognormal-aws-r5-2023"])
    mix = {"read": 10_000 - round(10_000 * writes), "update": round(10_000 * writes)}
    keys = {"count": round(random.uniform(100e6, 300e6) / value_bytes)}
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
        "workload": [{"mix": mix, "value": f"{value_bytes}B", "keys": keys}],
        "record": {"latency": "none", "history": False, "windows": "5min"},
    }


# Read-heavy services, whose fleets matter. Each site has one zone: with three, the clients' cross-zone traffic would be
# over 90 % of the bill, and no policy can change it.


def read_heavy_service(
    random: Random, ms: RoundTrips, minutes: int, demands: Sequence[Demand], changes: Iterable[float] = ()
) -> Spec:
    """Three regions with a voter each. The first have these demands, and the others a small, constant one."""
    sites, value_bytes = draw_regions(random, ms), random.randint(3000, 8000)
    spec = _service(random, dict.fromkeys(sites, 1), minutes, value_bytes, writes=random.uniform(0.001, 0.002))
    times = [READY_MINUTE, *(minute for minute in changes if WARM_UP_MINUTES < minute < minutes)]
    traces, observers = {}, {}
    for index, site in enumerate(sites):
        steps: list[tuple[float, float]] = [(0, random.uniform(0.1, 0.3))]
        if index < len(demands):
            steps = [(minute, demands[index](max(minute, WARM_UP_MINUTES))) for minute in times]
            observers[site] = math.ceil(steps[0][1] / 0.8) - 1
            steps.insert(0, (0, min(steps[0][1], 0.8)))
        traces[site] = rate_trace((minute, nodes * NIC_BYTES_PER_SECOND / value_bytes) for minute, nodes in steps)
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
    """A zone that holds half of the local quorum is down for a while."""
    spec = _local_quorum(random, ms)
    zone, start, length = spec["sites"][0] + random.choice("ab"), random.uniform(12, 30), random.uniform(10, 25)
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


FAMILIES: Mapping[str, Callable[[Random, RoundTrips], Spec]] = {
    family.__name__.replace("_", "-"): family
    for family in (
        *(diurnal, follow_the_sun, flash_crowd, price_spike, regional_drought, correlated_revocations),
        *(write_heavy, moving_writers, tight_reads, zone_outage, slow_voter, voters_on_spot, voters_without_notice),
    )
}
