"""The frames of `wire.csv` that a sequence diagram can show, and which of them answers which."""

from __future__ import annotations

from dataclasses import dataclass

import polars as pl

from eraft_analysis.traces.run import Run

#: What a candidate asks, and how it is answered.
ASKS = ("pre-vote-request", "vote-request", "timeout-now")
VOTES = (*ASKS, "pre-vote-response", "vote-response")

#: For each message that only answers: what it can be the answer to.
CAUSES = {
    "pre-vote-response": ("pre-vote-request",),
    "vote-response": ("vote-request",),
    "append-accepted": ("append-entries",),
    "append-rejected": ("append-entries",),
    "heartbeat-response": ("heartbeat",),
    "snapshot-received": ("install-snapshot",),
    "enlistment-answer": ("enlistment",),
}

#: What diagrams show: how members elect and replicate, and what they have to do with secretaries.
SHOWN = (
    *VOTES,
    "append-entries",
    "append-accepted",
    "append-rejected",
    "relay-append",
    "relay-notice",
    "carried-responses",
    "heartbeat",
    "heartbeat-response",
    "install-snapshot",
    "snapshot-received",
    "enlistment",
    "enlistment-answer",
)

#: What diagrams need to know of a frame.
COLUMNS = ["sent_s", "arrived_s", "from", "to", "group", "message", "term", "round"]


@dataclass(frozen=True)
class Frame:
    """A frame on its way from one node to another; it was lost when it never arrived."""

    sent: float
    arrived: float | None
    sender: str
    receiver: str
    message: str
    term: int | None
    round: int | None

    def answers(self, request: Frame) -> bool:
        """Tell whether this is the answer to a request, or what a secretary made of a leader's batch."""
        if request.arrived is None or request.arrived > self.sent or request.receiver != self.sender:
            return False
        if request.message == "relay-append":
            return self.message == "append-entries" and self.round == request.round
        if request.message not in CAUSES.get(self.message, ()):
            return False
        # Acknowledgements go to the leader, also of what a secretary handed on: the round tells what they are about.
        if self.round is not None and request.round is not None:
            return (self.term, self.round) == (request.term, request.round)
        return self.receiver == request.sender


def wire(run: Run) -> pl.DataFrame:
    """Every frame of the capture that has to do with the protocol, in the order of sending."""
    rows = run.trace("wire", COLUMNS)
    return rows.filter(pl.col("message").is_in(SHOWN)).sort("sent_s", maintain_order=True)


def frames(rows: pl.DataFrame) -> list[Frame]:
    """The rows as values."""
    return [
        Frame(*row) for row in rows.select("sent_s", "arrived_s", "from", "to", "message", "term", "round").iter_rows()
    ]


def longest_delay(rows: pl.DataFrame) -> float:
    """The longest time in seconds that any of the frames was on its way; a millisecond when none arrived."""
    longest = (rows["arrived_s"] - rows["sent_s"]).max()
    return max(float(longest), 0.001) if isinstance(longest, int | float) else 0.001
