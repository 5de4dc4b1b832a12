"""`--traces DIR`: replaces the scenarios' load, revocation and price models with recorded traces."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random

from eraft_analysis.errors import AnalysisError
from eraft_analysis.evaluate.recorded import load, markets
from eraft_analysis.evaluate.recorded.directory import Directory
from eraft_analysis.evaluate.recorded.recordings import Recording
from eraft_analysis.evaluate.suite import TRAINING_SEEDS, Scenario, Suite
from eraft_analysis.program.inputs import HEADERS
from eraft_analysis.program.specs import Spec, describe, resolve


@dataclass
class _Replayed:
    """A scenario with traces, and what the reported seeds use."""

    scenario: Scenario
    kinds: set[str] = field(default_factory=set)
    files: set[str] = field(default_factory=set)
    caveats: set[str] = field(default_factory=set)

    def note(self) -> str:
        kinds = ", ".join(kind for kind in HEADERS if kind in self.kinds) or "nothing"
        return "; ".join([f"{self.scenario.name}: recorded {kinds}", *sorted(self.caveats)])


def with_traces(
    program: str, suite: Suite, directory: Path, tell: Callable[[str], None], seeds: Sequence[int] = ()
) -> Suite:
    """The suite with the traces below a directory; tells and notes what each file is used for, or why it is not.

    With `seeds`, the notes say what those seeds replay, and otherwise what a seed may draw.
    """
    if not directory.is_dir():
        raise AnalysisError(f"--traces: {directory} is not a directory")
    pools = [pool for s in suite.scenarios if s.replaceable for pool in markets.pools_of(describe(program, s.spec))]
    traces = Directory(directory, {pool.instance for pool in pools})
    replayed = [_replay(program, s, traces.recordings, seeds or TRAINING_SEEDS[:1]) for s in suite.scenarios]
    uses = {name: f"not used: {reason}" for name, reason in traces.unused.items()}
    uses |= {name: _use(traces, name, replayed, knows_seeds=bool(seeds)) for name in traces.files}
    notes = [*(f"{name}: {use}" for name, use in sorted(uses.items())), *(each.note() for each in replayed)]
    for note in notes:
        tell(note)
    if not any(each.kinds for each in replayed):
        raise AnalysisError(f"--traces: {directory} has no load, instance counts or prices for these scenarios")
    version, scenarios = f"{suite.version} with traces {traces.checksum()}", [each.scenario for each in replayed]
    return replace(suite, version=version, scenarios=scenarios, notes=[*suite.notes, *notes])


def _replay(program: str, scenario: Scenario, recordings: Sequence[Recording], seeds: Sequence[int]) -> _Replayed:
    if unknown := [part for part in scenario.replaceable if part not in list(HEADERS)]:
        raise AnalysisError(f"suite.toml: {scenario.name}: found {unknown[0]}, expected {', '.join(HEADERS)}")
    replayed = _Replayed(scenario)
    kinds = sorted({recording.kind for recording in recordings} & set(scenario.replaceable))

    def change(spec: Spec) -> Spec:
        pools = [] if kinds == ["load"] else markets.pools_of(describe(program, spec))
        for kind in kinds:
            # With a generator for each kind, adding prices does not move the load.
            random = Random(f"{scenario.name} {kind} {spec['seed']}")
            own = [recording for recording in recordings if recording.kind == kind]
            if kind == "load":
                used, caveats = load.replay(spec, own, random)
            else:
                used, caveats = markets.replay(spec, pools, own, random)
            if spec["seed"] in seeds:
                replayed.kinds.update(series.kind for series in used)
                replayed.files.update(name for series in used for name in series.files)
                replayed.caveats |= caveats
        return resolve(program, spec)

    if kinds:
        replayed.scenario = scenario.changed(change)
        for seed in seeds:
            replayed.scenario.at(seed)
    return replayed


def _use(traces: Directory, name: str, replayed: Sequence[_Replayed], knows_seeds: bool) -> str:
    """What became of a readable file."""
    recording = traces.recordings_of(name)[0]
    if knows_seeds and (users := [each.scenario.name for each in replayed if name in each.files]):
        return f"{traces.summary(name)}; replayed in {', '.join(users)}"
    needs = [load.needed_seconds(each.scenario.spec) for each in replayed if "load" in each.scenario.replaceable]
    if recording.kind == "load" and recording.length < min(needs, default=0):
        return f"not used: found {recording.length / 3600:.1f} h of load, expected at least {min(needs) / 3600:.1f} h"
    if not any(recording.kind in each.kinds for each in replayed):
        return f"not used: none of the scenarios takes recorded {recording.kind}"
    return f"not used: these seeds drew other {recording.kind}" if knows_seeds else traces.summary(name)
