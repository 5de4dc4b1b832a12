"""What every report says about the method."""

from __future__ import annotations

TITLE = "Reproduction of Elastic, Geo-Distributed RAFT"
AVAILABLE = (
    'The papers are "Elastic, Geo-Distributed RAFT" (Xu, Stewart, Huang; IWQoS 2019) and its successor BW-Raft (arXiv '
    "2203.07920). Only their abstracts, a few figures and the prototypes' code were available, so most of the set-up "
    'is assumed. "Not reproduced" means not in this simulated set-up; it does not show that the authors\' measurements '
    "were wrong."
)
METHOD = (
    "In mode fair all systems have the same machines, prices, consistency and fault tolerance. In mode paper, "
    "baselines read at the leader and share no machines, and geo-raft reads stale local state. That follows the "
    "prototypes' code, but is not a validated model of them. A result is the mean over paired seeds with its 95 % "
    "confidence interval. A claim is reproduced if the interval is inside its bounds, not reproduced if it is outside, "
    "and otherwise not comparable. The bounds are at least 80 % of an abstract's advantage, and half to twice a "
    "figure's. A claim that no run loses data holds if none did; its interval is the share of runs that might. "
    "A simpler design gets a result too if, without secretaries or observers, it has more than half of the "
    "advantage. Seeds vary arrivals, keys, jitter and revocations. The intervals do not cover model error, designs "
    "that the search missed, or the spacing of the rates and sizes tried."
)
#: Of the copy of each spec next to its results.
SPEC_ENDING = ".spec.yaml"
