"""Replays recorded instance counts and prices in the spot pools of a spec."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from random import Random

from eraft_analysis.evaluate.recorded.files import Series, Steps
from eraft_analysis.evaluate.recorded.recordings import Recording
from eraft_analysis.program.inputs import InputFile
from eraft_analysis.program.specs import Description, Spec, duration, mean_between, pool_settings

#: The key of `spot.pools` that each kind replaces.
_KEYS = {"revocations": "revocation", "prices": "price"}
#: The highest count that a trace may have.
_UNLIMITED = 1_000_000


@dataclass(frozen=True)
class Pool:
    """An instance type in a zone, and its mean prices in the scenario."""

    site: str
    zone: str
    instance: str
    spot_usd: float
    on_demand_usd: float

    def is_priced_by(self, series: Series) -> bool:
        """Whether a series has the prices of this type in this region."""
        return series.instance == self.instance and series.region in (self.site, "")


def pools_of(described: Description) -> list[Pool]:
    """A spec's spot pools, by site in the spec's order, then by type and zone."""
    prices = described.price_steps()
    means = {key: mean_between(steps, 0, duration(described.spec["duration"])) for key, steps in prices.items()}
    pools = [
        Pool(site, zone, instance, usd, means[site, zone, instance, "on-demand"])
        for (site, zone, instance, market), usd in means.items()
        if market == "spot"
    ]
    return sorted(pools, key=lambda pool: (described.spec["sites"].index(pool.site), pool.instance, pool.zone))


def replay(
    spec: Spec, pools: Sequence[Pool], recordings: Sequence[Recording], random: Random
) -> tuple[list[Series], set[str]]:
    """Put one window of one recording into the spec; returns the series that it uses, and caveats."""
    (recording,) = random.choices(recordings, [len(recording.series) for recording in recordings])
    kind, length, caveats = recording.kind, duration(spec["duration"]), set()
    latest = recording.length - length
    if latest < 0:
        latest = recording.length - 1 if kind == "revocations" else 0
        caveats.add("counts repeat within a run" if kind == "revocations" else "the last price holds until the end")
    offset = random.randint(0, int(latest))
    free = [pool for pool in pools if _KEYS[kind] not in pool_settings(spec, pool.site, pool.zone, pool.instance)]
    assigned = _assign(free, recording, random)
    if len(assigned) < len(pools):
        caveats.add(f"pools with their own {kind} keep them")
    if len(set(assigned.values())) < len(assigned):
        caveats.add(f"several pools share a series of {kind}")
    for pool, series in assigned.items():
        steps = recording.window(series, offset, length)
        if kind == "revocations":
            model = _revocation(spec, recording, steps)
        else:
            if (scale := _price_scale(pool, series)) != 1:
                caveats.add("prices of another type or region are scaled to the pool's own mean")
            model = {"model": "recorded", "steps": InputFile.of(kind, ((t, f"{scale * usd:.9f}") for t, usd in steps))}
        place = {"zone": pool.zone} if len({p.zone for p in pools if p.site == pool.site}) > 1 else {"site": pool.site}
        if pool.instance == "custom":
            # An inline machine cannot be selected. Its item covers the zone, and those of the other types override it.
            spec["spot"]["pools"].insert(0, {**place, _KEYS[kind]: model})
        else:
            spec["spot"]["pools"].append({**place, "instance": pool.instance, _KEYS[kind]: model})
    return list(assigned.values()), caveats


def _assign(pools: Sequence[Pool], recording: Recording, random: Random) -> Mapping[Pool, Series]:
    """A series for each pool. Neighbours in the recording stay neighbours where possible, which keeps correlations."""
    shuffled = random.sample(recording.series, len(recording.series))
    regions = list(dict.fromkeys(series.region for series in shuffled))
    zones = {pool.zone for pool in pools}
    assigned: dict[Pool, Series] = {}
    uses: Counter[Series] = Counter()

    def rank(pool: Pool, series: Series) -> tuple[int, ...]:
        at_site = [taken for other, taken in assigned.items() if other.site == pool.site]
        in_zone = [taken for other, taken in assigned.items() if (other.site, other.zone) == (pool.site, pool.zone)]
        shares_zone = any((taken.zone or taken) == (series.zone or series) for taken in in_zone or at_site)
        return (
            # A pool's real prices come first.
            not (pool.is_priced_by(series) and series.zone == pool.zone),
            not pool.is_priced_by(series),
            series.instance != pool.instance,
            # Pools that share a series fail together, which matters most within a site.
            len(pools) if series in at_site else uses[series],
            # A zone stays with its recorded zone, and the next zone takes another.
            shares_zone != bool(in_zone),
            uses[series],
            regions.index(series.region),
            # A recorded zone is kept for the zone of the same name.
            series.zone != pool.zone,
            series.zone in zones,
        )

    for pool in pools:
        assigned[pool] = min(shuffled, key=partial(rank, pool))
        uses[assigned[pool]] += 1
    return assigned


def _revocation(spec: Spec, recording: Recording, steps: Steps) -> Spec:
    if recording.replays == "capacity":
        # A probe that got all the instances it requested found no limit.
        steps = [(at, _UNLIMITED if count == recording.peak else count) for at, count in steps]
    counts = InputFile.of("revocations", ((at, int(count)) for at, count in steps))
    model, own = {"model": "trace", "replays": recording.replays, "steps": counts}, spec["spot"]["revocation"]
    return {**own, "base": model} if own["model"] == "correlated" else model


def _price_scale(pool: Pool, series: Series) -> float:
    """At another type's prices, spot would never pay off, or always, so only their relative changes are replayed."""
    mean = mean_between(series.steps, series.start, series.end)
    is_plausible = pool.is_priced_by(series) if series.instance else mean < pool.on_demand_usd
    return 1 if is_plausible or not mean else pool.spot_usd / mean
