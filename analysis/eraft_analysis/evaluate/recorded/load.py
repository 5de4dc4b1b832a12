"""Replays a recorded load at the sites of a spec."""

from __future__ import annotations

import math
from collections.abc import Sequence
from random import Random

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.recorded.files import Series, Steps
from eraft_analysis.evaluate.recorded.recordings import Recording
from eraft_analysis.program.inputs import InputFile
from eraft_analysis.program.specs import Spec, duration, loads, mean_between, value_at

#: Recorded loads are averaged over this many seconds. Their bursts within it would be over before a node has booted.
SMOOTHING = 3600
#: How much later in a recording each further site begins, if it is long enough.
SITE_SHIFT = 8 * 3600
#: Each step costs simulation time.
_MOST_STEPS, _SHORTEST_STEP = 36, 300
#: How many windows are drawn in search of one with requests.
_ATTEMPTS = 200


def needed_seconds(spec: Spec) -> float:
    """The shortest recording that fills a run."""
    return duration(spec["duration"]) + SMOOTHING


def replay(spec: Spec, recordings: Sequence[Recording], random: Random) -> tuple[list[Series], set[str]]:
    """Put windows of one recording into the spec; returns the series that it uses, and caveats."""
    needed, times = needed_seconds(spec), _times(spec)
    if not (usable := [recording for recording in recordings if recording.length >= needed]):
        return [], {f"a load must last {needed / 3600:.1f} h"}
    recording = random.choice(usable)
    (series,) = recording.series
    own = {site: steps for site, steps in loads(spec).items() if steps}
    shift = min(SITE_SHIFT, (recording.length - needed) / len(own))
    for _ in range(_ATTEMPTS):
        first = random.uniform(recording.start, recording.end - needed - shift * (len(own) - 1))
        windows = {
            site: [(at, _smoothed(series, first + index * shift + at)) for at in times]
            for index, site in enumerate(own)
        }
        if all(any(rate for _, rate in window) for window in windows.values()):
            break
    else:
        raise AnalysisError(f"--traces: {series.files[0]} is mostly idle; select a part with eraft import --from --to")
    spec["workload"][0]["trace"] = {site: _fitted(spec, own[site], window) for site, window in windows.items()}
    spec["workload"][0].pop("scale", None)
    is_close = len(own) > 1 and shift < SITE_SHIFT
    return [series], {f"the sites' loads are only {shift / 3600:.1f} h apart"} if is_close else set()


def _smoothed(series: Series, at: float) -> float:
    return mean_between(series.steps, at, at + SMOOTHING)


def _times(spec: Spec) -> list[float]:
    """When the load changes. A step at the start of a sampling epoch costs nothing, so short epochs set the pace."""
    length, warmup = duration(spec["duration"]), duration(spec["warmup"])
    step: float = max(_SHORTEST_STEP, math.ceil(length / _MOST_STEPS))
    if isinstance(spec["sampling"], dict) and step / 2 <= (epoch := duration(spec["sampling"]["epoch"])) <= 2 * step:
        step = epoch
    return [index * step for index in range(math.ceil(length / step)) if index * step > warmup] or [warmup]


def _fitted(spec: Spec, own: Steps, window: Steps) -> InputFile:
    """Scale a window to the site's peak. The warm-up keeps its load, for which the initial fleet is sized."""
    length, warmup = duration(spec["duration"]), duration(spec["warmup"])
    scale = max(rate for at, rate in own if at < length) / max(rate for _, rate in window)
    steps = {at: rate for at, rate in own if at <= warmup}
    first, ramp = value_at(own, warmup), min(SMOOTHING, length / 3)
    for at, rate in window:
        # A jump up to the recording would be an artificial flash crowd.
        steps[at] = min(scale * rate, first + (scale * rate - first) * min(1, (at - warmup) / ramp))
    return InputFile.of("load", ((at, f"{rate:.3f}") for at, rate in steps.items()))
