"""A run in a screenful of text, from its traces alone."""

from __future__ import annotations

from eraft_analysis.plots.figures.links import verdict_text
from eraft_analysis.traces.commits import commits
from eraft_analysis.traces.manifest import CUT_OFF
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.tolerance import tolerance
from eraft_analysis.traces.totals import SHARES, Line, Totals, dollars, percentile

_HEADER = ("operation", "site", "offered", "ok", "failed", "shed", "unknown", "goodput/s", "p50 ms", "p95 ms", "p99 ms")
_NOTHING = "-"
#: The standard errors of a sampled run: the name in the manifest, the text, and the factor to its unit.
_ERRORS = (
    ("operations", "offered {:,.0f}", 1),
    ("goodput_per_s", "goodput {:,.2f}/s", 1),
    ("within_slo_ratio", "within the SLO {:.3f} points", 100),
    ("unavailable_ms", "unavailable {:,.3f} s", 0.001),
    ("p50_ms", "p50 {:,.1f} ms", 1),
    ("p95_ms", "p95 {:,.1f} ms", 1),
    ("p99_ms", "p99 {:,.1f} ms", 1),
    ("read_p99_ms", "read p99 {:,.1f} ms", 1),
    ("write_p99_ms", "write p99 {:,.1f} ms", 1),
    ("cost_usd", "cost {:,.4f} USD", 1),
)


def summarise(run: Run) -> str:
    """Give the table that ended the run, a line each on the SLO, cost, events and verdict, and the remarks."""
    totals = Totals(run)
    lines = [f"run        {run.manifest.label}"]
    if run.manifest.is_cut_off:
        return "\n".join([*lines, f"results    none: {CUT_OFF}"])
    lines.append(f"duration   {run.duration:,.3f} s")
    lines.append(f"measured   {run.measured:,.3f} s of load after the warm-up of {run.manifest.warmup_s:g} s")
    if run.is_weighted:
        lines += _sampled(run, totals)
    if resolution := (run.manifest.summary or {}).get("resolution_ms"):
        lines.append(f"weighted   a simulated operation stands for many; latency resolution {resolution:,.1f} ms")
    lines += ["", *_table([_cells(totals, line) for line in totals.lines])]
    if totals.lines and totals.source != "latency.csv":
        lines.append(f"counted from {totals.source}: latency.csv does not hold all operations")
    lines += ["", _slo(run, totals)]
    if not run.has_only_operations:
        lines += [_cost(totals), _revocations(run), *_readiness(run)]
    # Another tool's silence on elections and faults does not mean that there were none.
    lines += [_elections(run, totals)] * (run.has("elections") or not run.has_only_operations)
    lines += [_outages(run, totals), *_sites(totals), *_tolerance(run)]
    lines += [_faults(run)] * (run.has("faults") or not run.has_only_operations)
    if run.has("links"):
        lines.append(_links(run))
    if run.has("wire"):
        lines += _commits(run)
    if run.manifest.verdict is not None:
        lines.append(f"verdict    {run.manifest.verdict}")
    lines += [f"remark     {remark.labelled}" for remark in run.manifest.remarks]
    return "\n".join(lines)


def _cells(totals: Totals, line: Line) -> tuple[str, ...]:
    goodput = totals.goodput(line)
    latencies = [f"{line.latencies[name]:,.1f}" if name in line.latencies else _NOTHING for name in SHARES]
    return (line.operation, line.site, *line.counts, _NOTHING if goodput is None else f"{goodput:,.1f}", *latencies)


def _table(rows: list[tuple[str, ...]]) -> list[str]:
    """Align the columns: texts to the left, numbers to the right."""
    if not rows:
        return ["no operations"]
    widths = [max(len(row[column]) for row in [_HEADER, *rows]) for column in range(len(_HEADER))]
    return [
        "  ".join(
            cell.ljust(width) if column < 2 else cell.rjust(width)
            for column, (cell, width) in enumerate(zip(row, widths, strict=True))
        ).rstrip()
        for row in [_HEADER, *rows]
    ]


def _sampled(run: Run, totals: Totals) -> list[str]:
    simulated = run.duration - run.segments.skipped
    lines = [f"sampled    {simulated:,.3f} s were simulated; results are weighted estimates for the whole run"]
    errors = [
        text.format(error * scale)
        for name, text, scale in _ERRORS
        if (error := totals.standard_error(name)) is not None
    ]
    return [*lines, f"std. error {', '.join(errors)}"] if errors else lines


def _slo(run: Run, totals: Totals) -> str:
    limits = ", ".join(f"{name} {limit:,.5g} ms" for name, limit in run.manifest.slo_ms.items())
    if not limits:
        return "SLO        none set"
    whole = totals.whole
    share = "no operations" if whole is None else f"{100 * whole.good / whole.offered:.3f} % of operations"
    return f"SLO        {share} within it ({limits})"


def _cost(totals: Totals) -> str:
    if totals.cost is None:
        return "cost       unknown: the run was not billed"
    total, instances = totals.cost
    others = {"disks": totals.disk_cost, "CPU credits": totals.credit_cost}
    listed = "".join(f"{name} {dollars(cost)}, " for name, cost in others.items() if cost)
    transfer = max(round(total - instances - sum(others.values()), 9), 0)
    parts = f"instances {dollars(instances)}, {listed}data transfer {dollars(transfer)}"
    return f"cost       {dollars(total)} for the whole run ({parts})"


def _none(run: Run, trace: str) -> str:
    """What a trace without rows means."""
    return "none" if run.has(trace) else f"unknown: {run.why_empty(trace)}"


def _revocations(run: Run) -> str:
    rows = run.trace("revocations", ["noticed_s", "role", "ended_by"])
    if rows.is_empty():
        return f"revoked    {_none(run, 'revocations')}"
    roles = ", ".join(f"{role} {count:,}" for role, count in rows.group_by("role", maintain_order=True).len().rows())
    count = f"{len(rows):,} spot instance{'s' * (len(rows) > 1)}"
    terminated = rows.filter(rows["ended_by"].ne_missing("user"))
    line = f"revoked    {count} ({roles}), {terminated['noticed_s'].null_count():,} without notice"
    released = len(rows) - len(terminated)
    return f"{line}, {released:,} released in time" if released else line


def _readiness(run: Run) -> list[str]:
    """How long new nodes took to become ready; no line if none started."""
    started = run.trace("instances").drop_nulls("started_s")
    ready = started.drop_nulls("ready_s")
    line = f"ready      {len(ready):,} of {len(started):,} new node{'s' * (len(started) > 1)}"
    if len(ready):
        times = ready["time_to_ready_s"].sort()
        catch_up, size = max(ready["ready_s"] - ready["started_s"]), max(ready["bytes_to_ready"].fill_null(0))
        line += f"; time to ready: median {percentile(times, 0.5):,.1f} s, max {times[-1]:,.1f} s"
        line += f"; catch-up: max {catch_up:,.1f} s, {size / 1e6:,.1f} MB"
    return [line] if len(started) else []


def _elections(run: Run, totals: Totals) -> str:
    if not run.has("elections"):
        return f"elections  {_none(run, 'elections')}"
    recorded = (run.manifest.summary or {}).get("leaderless_ms")
    # Only the run itself knows of a group that got its old leader back, or none until the end.
    leaderless = totals.leaderless if recorded is None else recorded / 1000
    if not run.elections:
        return f"elections  none; without a leader for {leaderless:,.3f} s after the warm-up"
    longest = max(election.leaderless_ms for election in run.elections)
    return (
        f"elections  {totals.elections} won in the whole run, after {longest:,.1f} ms without a leader at most; "
        f"without one for {leaderless:,.3f} s after the warm-up"
    )


def _outages(run: Run, totals: Totals) -> str:
    rows = run.trace("outages")
    if rows.is_empty():
        return f"outages    {_none(run, 'outages')}"
    parts = [
        f"{kind} {len(same)}{' simulated' if run.is_weighted else ''} ({same['duration_s'].sum():,.3f} s)"
        for (kind,), same in rows.group_by("kind", maintain_order=True)
    ]
    reads, writes, both = (totals.unavailable(*kinds) for kinds in (("read",), ("write",), ("read", "write")))
    covered = f"{both:,.3f} s after the warm-up without reads or writes ({reads:,.3f} s, {writes:,.3f} s)"
    return f"outages    {', '.join(parts)}; {covered}"


def _sites(totals: Totals) -> list[str]:
    return [
        f"           {times.any:,.3f} s at {site} (reads {times.reads:,.3f} s, writes {times.writes:,.3f} s)"
        for site, times in totals.sites_cut_off.items()
    ]


def _tolerance(run: Run) -> list[str]:
    if (figure := tolerance(run)) is None:
        return []
    line = f"tolerance  {figure.final} at the end, {figure.lowest} at the lowest"
    line += f"; no spare voter for {figure.no_spare:,.3f} s" if figure.no_spare else ""
    return [line + (f", and no quorum for {figure.no_quorum:,.3f} s of those" if figure.no_quorum else "")]


def _faults(run: Run) -> str:
    rows = run.trace("faults")
    if rows.is_empty():
        return f"faults     {_none(run, 'faults')}"
    counts = [f"{(rows['outcome'] == name).sum()} {name}" for name in ("injected", "skipped", "failed")]
    return f"faults     {', '.join(counts)}"


def _links(run: Run) -> str:
    """How many links were what the run says, and how far the worst of all was from its model."""
    rows = run.trace("links")
    if rows.is_empty():
        return "links      none with packets"
    worst = [(name, rows[f"error_{name}_us"].abs().max()) for name in ("p50", "p99")]
    errors = [f"{name} at most {value:,.1f} µs off" for name, value in worst if isinstance(value, int | float)]
    return f"links      {'; '.join([verdict_text(rows), ', '.join(errors)]) if errors else verdict_text(rows)}"


def _commits(run: Run) -> list[str]:
    """How long each leader waited for a majority, and how much of that the links took."""
    lines = []
    for (leader,), rows in commits(run).group_by("leader", maintain_order=True):
        ordered = rows["latency_ms"].sort()
        values = [f"{name} {percentile(ordered, share):,.1f}" for name, share in (("p50", 0.5), ("p95", 0.95))]
        trip = rows["rtt_ms"].median()
        beside = f"; round trip to a majority {trip:,.1f} ms" if isinstance(trip, float) else ""
        lines.append(f"commits    {len(rows):,} by {leader}: {', '.join(values)} ms{beside}")
    return lines
