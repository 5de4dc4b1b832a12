"""The names by which the columns of a table of operations are known."""

from __future__ import annotations

import re

from eraft_analysis.importing.tables.header import UNIT_COLUMNS, Name, matching, words_of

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
#: The whole numbers in the first count repetitions of one experiment. Other values may name different set-ups.
REPETITIONS = ("run", "runid", "trial", "repetition", "rep", "seed")
RUNS = (*REPETITIONS, "experiment", "system")
_RUN_WORD = re.compile(
    r"(run|iter(ation)?|rep(eat|etition|licate|lication)?|trial|seed|round|exp(eriment)?)(s|id|no|nr|num|idx|\d+)?"
)
SITES = (("site", "clientsite"), ("region", "location", "datacenter"))
SUCCESSES = (("success", "succeeded", "ok"), ("successful", "issuccess", "isok", "passed", "expectedresponse"))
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
MESSAGES = (("message", "msg", "reason"),)
OUTCOMES = (*VERDICTS, *_STATUSES, *_ERRORS)
_LATENCIES = ("lat", "duration", "elapsed", "responsetime", "requesttime", "rtt", "took", "delay")
#: What differs between the operations of one run. `clients` and `node_count` are parameters of a run.
_DETAILS = re.compile(
    r"(client|thread|goroutine|worker|process|connection|conn|session|vu|node|key)"
    r"(id|no|index|idx|name|ip|addr|address|host|port|pid|tid|uuid)?"
    # The parts of a latency that hey writes.
    r"|dns(dialup)?|requestwrite|response(delay|read)"
)


def is_latency(name: Name) -> bool:
    """Whether a column may hold latencies."""
    return ("latency" in name.stem or name.stem in _LATENCIES) and name.stem not in UNIT_COLUMNS


def is_detail(name: Name) -> bool:
    """Whether a column is known to describe single operations, and so to have neither runs nor outcomes."""
    known = (*STARTS, *ENDS, OPERATIONS[0], SITES[0], *OUTCOMES, *CODES)
    return bool(matching([name], known) or _DETAILS.fullmatch(name.stem))


def mentions_runs(name: Name) -> bool:
    """Whether a name is like `run_no` or `iteration`. `round_trip_ms` is a measurement."""
    return name.unit is None and any(map(_RUN_WORD.fullmatch, words_of(name.text)))


def is_error(name: Name) -> bool:
    """Whether a column is empty for a success."""
    return bool(matching([name], _ERRORS))


def is_unix(name: Name) -> bool:
    """Whether a column says that its numbers count from 1970. A `timestamp` may be a machine's uptime."""
    return "unix" in name.stem or "epoch" in name.stem
