"""What the page says of one run, in words, numbers and tables; the template has the sentences around them."""

from __future__ import annotations

import base64
import json
import re
from collections import Counter
from dataclasses import astuple, dataclass, replace
from functools import cached_property
from typing import Any

import polars as pl

from eraft_analysis.plots import theme
from eraft_analysis.plots.figures import placement
from eraft_analysis.plots.timeline import sampled_text
from eraft_analysis.program import explained
from eraft_analysis.report import events
from eraft_analysis.report.events import Event, milliseconds, moment, span
from eraft_analysis.report.panels import panels
from eraft_analysis.report.replay import VOTERS, replay
from eraft_analysis.results import wording
from eraft_analysis.traces.placement import plural
from eraft_analysis.traces.remarks import Code
from eraft_analysis.traces.run import ALL, READS, Run
from eraft_analysis.traces.tolerance import tolerance
from eraft_analysis.traces.totals import SHARES, Line, Totals, dollars

#: A table of events has no more rows than this; the file has all.
_MOST_ROWS = 200
_MOST_DECISIONS = 40

#: What a verdict means, and whether it is good, bad or neither.
VERDICTS = {
    "pass": ("good", "Every check passed: the replicas agree, and no acknowledged write was lost"),
    "fail": ("bad", "A check found a correctness violation; eraft check shows the details"),
    "unknown": ("unsure", "A check could not finish, so the result is inconclusive"),
    "invalid": ("bad", "The links did not behave as configured, so the results are invalid"),
}


@dataclass(frozen=True)
class Figure:
    """A headline number."""

    label: str
    value: str
    note: str = ""


@dataclass(frozen=True)
class Table:
    """A table of events; `hidden` is how many rows it lacks."""

    title: str
    file: str
    #: Each with when it was and what happened.
    rows: list[tuple[str, str]]
    #: The moment that each row is about.
    moments: list[float]
    hidden: int = 0


class RunSection:
    """One run, ready for its template."""

    template = "run.html"

    def __init__(self, run: Run, number: int, prefix: str = "run", is_going_on: bool = False) -> None:
        """Read all that is shown; a run that is going on has its verdict still to come."""
        self.run = run
        self.is_going_on = is_going_on
        self.id = f"{prefix}-{number}"
        self.manifest = run.manifest
        self.totals = Totals(run)
        #: False for a run that was killed. One that is going on shows its results so far.
        self.has_results = is_going_on or not run.manifest.is_cut_off
        self.title = (replace(run.manifest, complete=True) if is_going_on else run.manifest).label
        self._content = _content(run)
        #: The largest latency spikes, or why they are not explained; see `explain_spikes`.
        self.spikes: list[explained.Explanation] = []
        self.without_spikes: str | None = None

    def explain_spikes(self) -> None:
        """Replay a finished run to explain its largest spikes, which may take as long as the run did."""
        if self.run.has_only_operations or not self.has_results:
            return
        if self.run.is_excerpt:
            self.without_spikes = "eraft explain --at explains an operation of this time"
        else:
            self.spikes, self.without_spikes = explained.spikes(self.run.path)

    @staticmethod
    def spike_parts(spike: explained.Explanation) -> list[tuple[str, str, str]]:
        """Each part of a spike's latency, in ms and as a percentage."""
        return [(name, f"{ms:,.1f}", f"{100 * ms / (spike.latency_ms or 1):.1f}") for name, ms in spike.parts]

    @property
    def verdict(self) -> tuple[str, str, str]:
        """The verdict, its tone and its meaning."""
        if self.is_going_on:
            return "running", "live", "The checks run at the end; until then this page updates live"
        if not self.has_results:
            meaning = "The run was killed or is still running. Its traces lack rows, so events may be missing below"
            return "incomplete", "bad", f"{meaning}, and it has no results"
        told = self.manifest.verdict or "unchecked"
        record = _mapping(self.manifest.spec.get("record"))
        if record.get("checks") == "none" and told not in ("fail", "invalid"):
            return "unchecked", "unsure", "The spec disables all checks"
        if told == "unknown" and not self.manifest.complete:
            return told, "unsure", "The run ended early, so it cannot pass"
        if told == "pass" and self.manifest.remarks_with(Code.DATA_LOST):
            return told, "bad", "The protocol made no mistake, but acknowledged writes were lost with the disks"
        tone, meaning = VERDICTS.get(told, ("unsure", "No check was made" if told == "unchecked" else ""))
        if told == "pass" and record.get("history"):
            meaning += ". The client history is linearizable"
        return told, tone, meaning

    @property
    def subject(self) -> str:
        """What was run, in a sentence."""
        spec, trace = self.manifest.spec, self.run.trace("membership", ["change", "node", "role", "site"])
        first = trace.filter(pl.col("change") == "initial")
        roles = Counter("voter" if role in VOTERS else role for role in first["role"])
        members = [f"{count:,} {plural(role) if count > 1 else role}" for role, count in roles.items()]
        sites = first["site"].drop_nulls().n_unique()
        parts = [f"{' and '.join(members)} at {sites} site{'s' * (sites > 1)}" if members and sites else ""]
        start, end = self.run.start, self.run.load_end
        parts.append(f"{span(end - start)} of load" if end > start else "")
        parts.append(f"from {moment(start)} to {moment(end)}" if self.run.is_excerpt else "")
        faults = len(self.run.faults)
        parts.append(f"{faults:,} fault{'s' * (faults > 1)} injected" if faults else "")
        told = ", ".join(part for part in parts if part)
        system = spec.get("system")
        return f"{system}: {told}" if isinstance(system, str) else told

    @cached_property
    def figures(self) -> list[Figure]:
        """The headline numbers."""
        if not self.has_results:
            return []
        lines = {line.operation: line for line in self.totals.lines if line.site == ALL}
        found = []
        whole = lines.get(ALL)
        if whole is not None:
            rate = self.totals.goodput(whole)
            if rate is not None:
                offered = whole.offered / self.run.measured
                note = f"of {offered:,.0f}/s offered: succeeded within {self.objective}"
                found.append(Figure("Goodput", f"{rate:,.0f}/s", note))
            if self.manifest.slo_ms:
                error = self.totals.standard_error("within_slo_ratio")
                note = "of the operations offered" + ("" if error is None else f"; standard error {100 * error:.2f}")
                found.append(Figure("Within the SLO", f"{100 * whole.good / whole.offered:.2f} %", note))
            share = f"{100 * whole.ok / whole.offered:.2f} %" if whole.offered else "-"
            found.append(Figure("Succeeded", share, f"{whole.ok:,} of {whole.offered:,} operations"))
        for line in _headline_lines(lines):
            median, high = line.latencies["p50_ms"], line.latencies["p99_ms"]
            note, kind = f"99 % within {milliseconds(high)}", "read" if line.operation in READS else "write"
            if bounds := self.totals.interval(f"{kind}_p99_ms"):
                note += f"; 95 % interval of the {kind} p99: {' to '.join(map(milliseconds, bounds))}"
            found.append(Figure(f"Median {line.operation}", milliseconds(median), note))
        elections = self.run.elections
        if elections:
            longest = max(elections, key=lambda election: election.leaderless_ms)
            note = f"longest time without a leader: {milliseconds(longest.leaderless_ms)}"
            note += f", before term {longest.term}" if longest.term else ""
            found.append(Figure("Elections", f"{self.totals.elections:,}", note))
        if self.run.has("outages"):
            both = self.totals.unavailable("read", "write")
            time = milliseconds(1000 * both) if both else "never"
            found.append(Figure("Unavailable", time, "reads or writes, after the warm-up"))
        for site, times in list(self.totals.sites_cut_off.items())[:1]:
            found.append(Figure(f"Unavailable at {site}", milliseconds(1000 * times.any), "the worst site's clients"))
        if figure := tolerance(self.run):
            note = "voters that may fail, at the end"
            note += f"; no spare for {span(figure.no_spare)}" if figure.no_spare else ""
            note += f", no quorum for {span(figure.no_quorum)}" if figure.no_quorum else ""
            found.append(Figure("Fault tolerance", str(figure.final), note))
        revoked = len(self.run.trace("revocations", ["at_s"]))
        if revoked:
            found.append(Figure("Revocations", f"{revoked:,}", "spot instances revoked by the provider"))
        if self.totals.cost is not None:
            total, instances = self.totals.cost
            rest = "disks and data transfer" if self.totals.disk_cost else "data transfer"
            rest = f"CPU credits, {rest}" if self.totals.credit_cost else rest
            note = f"including the warm-up: {dollars(instances)} for instances, the rest for {rest}"
            found.append(Figure(wording.COST, dollars(total), note))
        return found

    @property
    def objective(self) -> str:
        """Within what time an operation has to end to count as good."""
        limits = [f"{limit:,.5g} ms ({name}s)" for name, limit in self.manifest.slo_ms.items()]
        return " or ".join(limits) or "any time"

    @property
    def sampled(self) -> str:
        """What of the run was simulated, if not all, as a sentence."""
        text = sampled_text(self.run).removeprefix("; ")
        return f"The run is sampled: results are {text}." if self.run.is_weighted else ""

    @property
    def operations(self) -> list[tuple[str, ...]]:
        """The table that ended the run."""
        return [_cells(self.totals, line) for line in self.totals.lines]

    @property
    def sites(self) -> list[tuple[str, ...]]:
        """How long each site was unavailable, if there are several and any was."""
        sites = self.totals.sites
        if len(sites) < 2 or not any(times.any for times in sites.values()):
            return []
        return [(site, *(f"{time:,.3f}" for time in astuple(times))) for site, times in sites.items()]

    @cached_property
    def tables(self) -> list[Table]:
        """The events in words, a table for each kind that happened."""
        found = []
        for name, file, make in (
            ("Elections", "elections.csv", events.elections),
            ("Faults", "faults.csv", events.faults),
            ("Outages", "outages.csv", events.outages),
            ("Outages by site", "site_outages.csv", events.site_outages),
            ("Quorum losses", "tolerance.csv", events.quorum_losses),
            ("Membership changes", "membership.csv", events.changes),
            ("Revocations", "revocations.csv", events.revocations),
        ):
            happened = events.shown(self.run, make)
            if happened:
                rows = [(moment(event.at), event.text) for event in happened[:_MOST_ROWS]]
                moments = [event.at for event in happened[:_MOST_ROWS]]
                hidden = len(happened) - len(rows)
                found.append(Table(name, file, rows, moments, hidden))
        return found

    @property
    def omitted_groups(self) -> int:
        """How many groups have no row for their leaders in the chart of events."""
        return max(len({reign.group for reign in self.run.reigns}) - events.MOST_GROUPS, 0)

    @cached_property
    def placement(self) -> str | None:
        """The figure as a data URL, unless no node changes. It is too slow to draw for every update of a live page."""
        is_fixed = self.run.trace("actions").is_empty() and set(self.run.trace("membership")["change"]) <= {"initial"}
        if self.is_going_on or is_fixed:
            return None
        with theme.applied():
            if (figure := placement.draw(self.run)) is None:
                return None
            return "data:image/svg+xml;base64," + base64.b64encode(theme.as_svg(figure)).decode()

    @cached_property
    def decisions(self) -> list[tuple[str, ...]]:
        """What the policy asked for, the same things together: count, action, outcome, and its latest reason."""
        return decisions(self.run)

    @property
    def spec(self) -> str:
        """The spec as it was run."""
        spec = self._content.get("spec")
        return spec if isinstance(spec, str) and not self.manifest.is_imported else ""

    @property
    def file(self) -> str:
        """What the spec is called when it is saved."""
        return f"{re.sub(r'[^A-Za-z0-9._-]+', '-', self.manifest.name).strip('-.') or 'spec'}.yaml"

    @property
    def again(self) -> str:
        """What running it again gives."""
        has_inputs = re.search(r"inputs/[a-z]+-[0-9a-f]{16}\.csv", self.spec)
        where = " next to the run's inputs/ directory, which has its recorded traces" if has_inputs else ""
        save = f"Save the spec as it was run{where}, then:"
        if self.manifest.world == "simulated":
            return f"The same spec, seed and binary produce identical traces. {save}"
        return f"Runs with real processes are not deterministic. {save}"

    @property
    def commands(self) -> str:
        """How to run it again, and how to make this page again."""
        if self.manifest.world in (None, "simulated"):
            return f"eraft run {self.file} --out again\neraft report again"
        return f"eraft run {self.file} --world {self.manifest.world} --out again\neraft report again"

    @property
    def versions(self) -> str:
        """With what and where the run was made."""
        told = {**_mapping(self._content.get("versions")), **_mapping(self._content.get("host"))}
        return ", ".join(f"{name} {value}" for name, value in told.items())

    @property
    def data(self) -> dict[str, Any]:
        """What the page draws."""
        lanes = []
        for kind, name, happened in events.lanes(self.run):
            marks = [_mark(event, kind == "Leader") for event in events.few(happened, self.run.shown)]
            lanes.append({"kind": kind, "name": name, "marks": marks})
        return {
            "kind": "run",
            "id": self.id,
            "start": round(self.run.start, 3),
            "duration": round(self.run.duration, 3),
            "warmup": self.manifest.warmup_s,
            "objectives": {name: limit for name, limit in self.manifest.slo_ms.items()},
            "reads": list(READS),
            "lanes": lanes,
            "panels": panels(self.run),
            "replay": replay(self.run),
        }


def decisions(run: Run) -> list[tuple[str, ...]]:
    """What the policy of a run asked for, most often first. If the rows are too many, a site's nodes share one."""
    rows = run.trace("actions")
    if len(rows.select("action", "target", "outcome").unique()) > _MOST_DECISIONS:
        rows = rows.with_columns(pl.col("target").str.replace(r"(\.[a-z]?)\d+$", "${1}*"))
    found: Counter[tuple[str, str]] = Counter()
    latest: dict[tuple[str, str], str] = {}
    for row in rows.iter_rows(named=True):
        what = (" ".join(part for part in (row["action"], row["target"]) if part) or "(failed)", row["outcome"])
        found[what] += 1
        why = row["reason"] if row["refusal"] is None else f"{row['reason']}; {row['refusal']}"
        latest[what] = f"{moment(row['at_s'])}: {why}"
    shown = found.most_common(_MOST_DECISIONS)
    rest = found.total() - sum(count for _, count in shown)
    others = [(f"{rest:,}", "other actions", "", "see actions.csv")] if rest else []
    return [*((f"{count:,}", *what, latest[what]) for what, count in shown), *others]


def _mark(event: Event, is_named: bool) -> list[Any]:
    """An event for the page; its last member is its name, or the share of many events together."""
    end = None if event.until is None else round(event.until, 3)
    more = [event.brief] if is_named else [] if event.share is None else [event.share]
    return [round(event.at, 3), end, event.tone, event.text, *more]


def _headline_lines(lines: dict[str, Line]) -> list[Line]:
    """The most frequent kinds of reads and of writes, if their latencies are known."""
    found = []
    for is_read in (True, False):
        same = [
            line
            for name, line in lines.items()
            if name != ALL and (name in READS) == is_read and {"p50_ms", "p99_ms"} <= line.latencies.keys()
        ]
        if same:
            found.append(max(same, key=lambda line: line.ok))
    return found


def _cells(totals: Totals, line: Line) -> tuple[str, ...]:
    goodput = totals.goodput(line)
    latencies = [f"{line.latencies[name]:,.1f}" if name in line.latencies else "-" for name in SHARES]
    return (line.operation, line.site, *line.counts, "-" if goodput is None else f"{goodput:,.1f}", *latencies)


def _content(run: Run) -> dict[str, Any]:
    """The manifest as it is; empty where there is none. That it reads was seen when the run was opened."""
    path = run.path / "manifest.json"
    return dict(json.loads(path.read_text(encoding="utf-8"))) if path.exists() else {}


def _mapping(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}
