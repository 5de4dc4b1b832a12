"""The names by which the columns of a table of operations are known."""

from __future__ import annotations

import re

from eraft_analysis.importing.tables.header import UNIT_COLUMNS, Name, matching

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
MESSAGES = (("message", "msg", "reason"),)
OUTCOMES = (*VERDICTS, *_STATUSES, *_ERRORS)
_LATENCIES = ("lat", "duration", "elapsed", "responsetime", "requesttime", "rtt", "took", "delay")
#: What differs between the operations of one run. `clients`, `node_count` and `batch_size` are parameters of a run.
_DETAILS = re.compile(
    # Who sent it, and who served it.
    r"(client|thread|goroutine|worker|process|connection|conn|session|user|vu|remote|target|node|server|host|leader"
    r"|shard|partition|request|key|value|table|attempt)(id|name|no|index|ip|addr|address)?"
    # What it carried.
    r"|.*(url|uri|path|bytes)|(key|value|payload|request|response|body)?size|notes?|comments?"
    # How it went.
    r"|(raft)?term|phase|attempts|retries|retry(count)?"
    # The parts of its latency.
    r"|(dns(dialup)?|connect|tls|queue|wait|service|commit|apply|roundtrip)(time)?|requestwrite|response(delay|read)"
)
#: These may name the kind of an operation, but just as well a run.
_VAGUE = ("name", "label", "type", "kind")


def is_latency(name: Name) -> bool:
    """Whether a column may hold latencies."""
    return ("latency" in name.stem or name.stem in _LATENCIES) and name.stem not in UNIT_COLUMNS


def is_detail(name: Name) -> bool:
    """Whether a column is known to describe single operations, and so to have neither runs nor outcomes."""
    known = (*STARTS, *TIMES, *ENDS, *OPERATIONS, *REQUESTS, *SITES, *OUTCOMES, *CODES)
    is_known = bool(matching([name], known)) and name.stem not in _VAGUE
    return is_known or is_latency(name) or bool(_DETAILS.fullmatch(name.stem))


def is_error(name: Name) -> bool:
    """Whether a column is empty for a success."""
    return bool(matching([name], _ERRORS))


def is_unix(name: Name) -> bool:
    """Whether a column says that its numbers count from 1970. A `timestamp` may be a machine's uptime."""
    return "unix" in name.stem or "epoch" in name.stem
