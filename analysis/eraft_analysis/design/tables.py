"""The results of a search as text: `designs.csv`, `best.yaml`, and what the terminal and the report say."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import yaml

from eraft_analysis.design import specs
from eraft_analysis.design.design import GEO_RAFT, by_site
from eraft_analysis.design.outcome import ITEMS
from eraft_analysis.design.question import LOAD, QUORUM, SLO, Question
from eraft_analysis.design.search import TIE, Answer, cheapest, closest
from eraft_analysis.design.space import shares_machines
from eraft_analysis.design.trial import DRAIN_SECONDS, Trial
from eraft_analysis.program.specs import duration
from eraft_analysis.results.statistics import NON_NEGATIVE, interval
from eraft_policy.quorum import commit_quorum, election_quorum

_SERVICES = {QUORUM: "available", LOAD: "serving the peak", SLO: "within the SLO again"}


def record(trial: Trial) -> dict[str, Any]:
    """A row of `designs.csv`."""
    design, failures = trial.design, trial.failures.values()
    spread = interval([sum(bill.values()) for bill in trial.bills], NON_NEGATIVE) if trial.bills else None
    whole = specs.whole(trial.question, design, 0)
    return {
        "family": design.family,
        "status": "confirmed" if trial.is_confirmed else "failed" if trial.problem else "unconfirmed",
        "last_test": trial.stage,
        "problem": trial.problem,
        "usd_per_day": spread and spread.mean,
        "usd_per_day_low": spread and spread.low,
        "usd_per_day_high": spread and spread.high,
        "within_slo_ratio": spread and trial.within_slo,
        "read_p99_ms": trial.p99_ms("read"),
        "write_p99_ms": trial.p99_ms("write"),
        "failure_within_slo_ratio": min((outcome.share("good") for outcome in failures), default=None),
        "revocations": sum(outcome.revocations for outcome in trial.outcomes),
        "machine": design.machine,
        **{
            role: by_site(getattr(design, role))
            for role in ("voters", "voter_machines", "learners", "secretaries", "observers")
        },
        "groups": design.groups,
        "leader": "" if design.leader is None else trial.question.sites[design.leader],
        "fleet_machine": design.fleet_machine if design.family == GEO_RAFT else "",
        "market": design.market if design.non_voters else "",
        "read_from": design.read_from,
        "lease": design.lease,
        "policy": whole.get("policy", {}).get("name", "none"),
        "policy_target": design.scaling and design.scaling.target,
        **{f"{item.lower().replace(' ', '_')}_usd_per_day": trial.bill.get(item) for item in ITEMS},
        "run": min(trial.outcomes, key=lambda outcome: outcome.worst()).run,
        "witnesses": by_site([design.witnesses_at(site) for site in range(len(design.voters))]),
        "overrides": "; ".join(each.describe(trial.question.sites) for each in design.all_overrides),
        "commit_quorum": commit_quorum(sum(design.voting), trial.question.commit_quorum),
        "election_quorum": election_quorum(sum(design.voting), trial.question.commit_quorum),
    }


def ranked(answers: Sequence[Answer]) -> list[Trial]:
    """All trials: confirmed, then unconfirmed, then failed, each cheapest first."""
    trials = (trial for answer in answers for trial in answer.trials)
    return sorted(trials, key=lambda trial: (not trial.is_confirmed, bool(trial.problem), trial.cost))


def families(answers: Sequence[Answer]) -> list[list[str]]:
    """A row for each family, header first."""
    rows = [["family", "tried", "USD/day", "read p99 ms", "write p99 ms", "in SLO", "in a failure", "design"]]
    for answer in answers:
        if (best := answer.best) is None:
            nearest = closest([answer])
            cells = [*"-" * 5, f"none: {nearest.problem if nearest else answer.excuse}"]
        else:
            latencies = ["-" if (p99 := best.p99_ms(kind)) is None else f"{p99:.1f}" for kind in ("read", "write")]
            shares = map(_percent, (best.within_slo, record(best)["failure_within_slo_ratio"]))
            cells = [f"{best.cost:.2f}", *latencies, *shares, best.design.describe(best.question.sites)]
        rows.append([answer.family, str(len(answer.trials)), *cells])
    return rows


def conclusion(question: Question, answers: Sequence[Answer]) -> list[str]:
    """The answer in sentences."""
    if (best := cheapest(answers)) is None:
        lines = ["No design was found that meets the SLO and survives the failure."]
        if nearest := closest(answers):
            lines += [f"Closest: {nearest.design.describe(question.sites)}.", f"It fails because {nearest.problem}."]
            if nearest.problem.startswith("a read") and not question.goal.leases:
                lines.append("With --leases, reads can be local.")
        if any(not trial.problem for trial in ranked(answers)):
            lines.append("Some designs passed their probe and were not tested further; a larger --effort tests more.")
        return lines
    row = record(best)
    spread = (
        f" (95 % interval over seeds: {row['usd_per_day_low']:.2f} to {row['usd_per_day_high']:.2f})"
        if row["usd_per_day_low"]
        else ""
    )
    lines = [f"Best: {best.design.family}, at {best.cost:.2f} USD per day{spread}."]
    if ranked(answers)[0].cost < best.cost:
        lines.append(f"It is the simplest family within {100 * TIE:g} % of the lowest cost.")
    if question.commit_quorum:
        lines.append(
            f"Of its {sum(best.design.voting)} voting members, {row['commit_quorum']} commit a write "
            f"and {row['election_quorum']} elect a leader."
        )
    if best.design.witnesses:
        lines.append(f"Witnesses hold no state: only {sum(best.design.voters)} voters have a copy of it.")
    failure, outcome = min(best.failures.items(), key=lambda each: each[1].share("good"))
    if 100 * outcome.share("good") < question.goal.percentile:
        lines.append(
            f"It survives, but misses the SLO, after {failure.describe(question)}: at the peak "
            f"{_percent(outcome.share('ok'))} of the operations then succeed, "
            f"and {_percent(outcome.share('good'))} are within the SLO."
        )
    if best.drained:
        lasting = min(outcome.share("good") for outcome in best.drained.values())
        verdict = "Misses last" if 100 * lasting < question.goal.percentile else "The misses end"
        lines.append(
            f"{verdict}: {DRAIN_SECONDS} s later, {_percent(lasting)} are within the SLO in the worst failure."
        )
    return lines


def assumptions(question: Question) -> list[str]:
    """What was asked, with the defaults that matter."""
    goal, resolved, load = question.goal, question.resolved, question.load
    limits = " and ".join(f"{kind}s within {limit}" for kind, limit in resolved["slo"].items() if limit != "none")
    lines = [
        f"Sites, in the order of all counts: {', '.join(question.sites)}.",
        f"Load: {load.mean_rate:,.0f} operations/s on average over {resolved['duration']}, and at most "
        f"{max(sum(level.rates) for level in load.peaks):,.0f}; {question.state_bytes / 1e6:,.1f} MB of state.",
        f"Goal: {goal.percentile:g} % of each site's {limits}; "
        f"{_SERVICES[goal.in_failure]} {specs.recovery_seconds(question)} s after the loss of a {goal.survive}.",
    ]
    if question.commit_quorum:
        lines.append(f"Pinned: {question.commit_quorum} voters commit a write (group.commit_quorum).")
    if question.pinned("spot.revocation") is None:
        lines.append(
            f"Assumed: spot instances are revoked after {specs.REVOCATION['mean']} on average (spot.revocation)."
        )
    if duration(resolved["duration"]) < 86400:
        lines.append("Assumed: this load repeats all day. So short a run meets few revocations (duration).")
    if not shares_machines(question):
        lines.append("Multi-Raft's groups have machines of their own, because of the policy, budget or spot voters.")
    if goal.survive == "site" and goal.in_failure != QUORUM:
        lines.append("Assumed: the clients of a lost site read from the nearest member, and only overflow to others.")
    if goal.survive == "zone" and question.pinned("zones") is None:
        lines.append("Assumed: each site has one zone (zones).")
    return lines


def as_yaml(spec: dict[str, Any]) -> str:
    """A spec without input files, for people to read."""
    return yaml.safe_dump(spec, sort_keys=False, default_flow_style=None, width=120, allow_unicode=True)


def _percent(share: float) -> str:
    """Rounded down, so that 100 % means all."""
    return f"{int(1e4 * share + 1e-9) / 100:g} %"
