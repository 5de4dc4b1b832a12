"""What the name of a column says: its content and its unit."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from eraft_analysis.errors import AnalysisError

#: Microseconds by the word for a unit.
UNITS = {
    word: factor
    for factor, words in (
        (1e-3, "ns nsec nanos nanosecond nanoseconds"),
        (1.0, "us usec micros microsecond microseconds"),
        (1e3, "ms msec millis millisecond milliseconds"),
        (1e6, "s sec secs second seconds"),
        (60e6, "min minute minutes"),
        (3600e6, "h hour hours"),
    )
    for word in words.split()
}

#: The names of each kind of column, without case, punctuation and unit. The first group that occurs counts.
STARTS = (
    ("intended", "intendedstart", "scheduled"),
    ("start", "started", "starttime", "startedat", "starttimestamp", "startts", "tstart", "begin", "sent", "from"),
)
TIMES = (("time", "timestamp", "ts", "t", "at", "date", "datetime", "offset", "unixtime", "epoch"),)
ENDS = (
    (
        "end",
        "ended",
        "endtime",
        "endedat",
        "endtimestamp",
        "endts",
        "tend",
        "completed",
        "finished",
        "until",
        "to",
        "stop",
    ),
    (
        *("finish", "finishedat", "finishtime", "finishedtime", "finishts", "finishtimestamp", "endat", "doneat"),
        *("completedat", "completedtime", "completiontimestamp", "stoppedat", "stoptime"),
    ),
)
OPERATIONS = (("operation", "op", "optype", "operationtype"), ("method", "command", "request", "type", "kind", "label"))
#: These are operations only if their cells are, such as `GET /items`.
REQUESTS = (("name", "requestname", "endpoint", "action", "verb", "httpmethod", "requesttype", "cmd"),)
PATHS = (("name",), ("path", "url", "uri", "endpoint"))
#: These tell apart operations with the same time and latency. A bare `id` may only number the rows of its file.
REQUEST_IDS = ("requestid", "reqid", "opid", "operationid", "uuid")
IDENTITIES = (*REQUEST_IDS, "key", "client", "clientid", "worker", "workerid", "thread", "threadid", "threadname")
#: These tell apart the repetitions of an experiment.
RUNS = ("run", "runid", "trial", "repetition", "rep", "seed", "experiment", "system")
SITES = (("site", "clientsite"), ("region", "location", "datacenter"))
SUCCESSES = (("success", "succeeded", "ok"), ("successful", "issuccess", "isok", "passed"))
VERDICTS = (("outcome",), *SUCCESSES)
_STATUSES = (
    ("status", "statuscode", "result"),
    ("httpstatus", "httpstatuscode", "httpcode", "responsecode", "responsestatus", "respcode", "grpcstatus"),
)
#: These are outcomes only if their cells are HTTP status codes.
CODES = (("code", "rc", "resultcode", "returncode"),)
TIMEOUTS = ("timedout", "istimeout")
_ERRORS = (
    ("error", "err", "failed", "exception"),
    ("errorcode",),
    ("errormessage",),
    ("errormsg", "errmsg", "errortype", "errors", "iserror", "haserror", "failure", "failurereason", "isfailed"),
    TIMEOUTS,
)
OUTCOMES = (*VERDICTS, *_STATUSES, *_ERRORS)
_LATENCIES = ("lat", "duration", "elapsed", "responsetime", "requesttime", "rtt", "took", "delay")


@dataclass(frozen=True)
class Name:
    """A column's name, such as `Latency (µs)`: its stem is `latency`, and its unit one microsecond."""

    text: str
    stem: str
    unit: float | None

    @staticmethod
    def parse(text: str) -> Name:
        """Case and punctuation do not count."""
        words = [word for word in words_of(text) if word not in ("utc", "in")]
        # `latency_min` is no number of minutes, and `ops/s` no time.
        if len(words) > 1 and words[-1] in UNITS and not re.search(r"(?i)latency.min$|(/|per.)s$", text):
            return Name(text, "".join(words[:-1]), UNITS[words[-1]])
        if len(words) == 1 and words[0] in UNITS and len(words[0]) > 4:
            return Name(text, "time", UNITS[words[0]])
        return Name(text, "".join(words), None)

    @property
    def is_latency(self) -> bool:
        """Whether it may hold latencies."""
        return "latency" in self.stem or self.stem in _LATENCIES

    @property
    def is_time(self) -> bool:
        """Whether it holds times or latencies, and so no labels."""
        return self.is_latency or bool(matching([self], (*STARTS, *TIMES, *ENDS)))

    @property
    def is_error(self) -> bool:
        """Whether it is empty for a success."""
        return any(self.stem in group for group in _ERRORS)


def words_of(text: str) -> list[str]:
    """In lower case. Words are separated by anything but letters and digits, or by a capital."""
    return re.findall(r"[^\W_]+", re.sub(r"(?<=[a-z])(?=[A-Z])", " ", re.sub("[µμ]", "u", text)).lower())


def matching(names: Sequence[Name], groups: Sequence[Collection[str]]) -> list[int]:
    """The indices of the names in the first group that has any."""
    found = ([index for index, name in enumerate(names) if name.stem in group] for group in groups)
    return next(filter(None, found), [])


def unit_of(word: str | None, option: str) -> float | None:
    """The microseconds of the unit that an option states."""
    if word is not None and re.sub("[µμ]", "u", word.lower()) not in UNITS:
        raise AnalysisError(f"{option}: found {word}, expected ns, us, ms, s, min or h")
    return None if word is None else UNITS[re.sub("[µμ]", "u", word.lower())]
