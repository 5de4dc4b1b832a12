"""The JSON of Prometheus's range queries, and of CloudWatch's `get-metric-statistics` and `get-metric-data`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from eraft_analysis.errors import TraceError
from eraft_analysis.importing.inputs.loads.series import Series
from eraft_analysis.importing.inputs.sources import Source, flattened
from eraft_analysis.importing.inputs.trace import Request, instant
from eraft_analysis.importing.tables.values import listed

_SIGNS = ("resultType", "errorType", "metric values", "Datapoints", "Timestamp Unit", "MetricDataResults", "Timestamps")
_STATISTICS = ("Average", "Maximum", "Minimum", "SampleCount", "Sum")
_MEANINGS = {("Sum", "Count"): "count", ("Sum", "None"): "count", ("Average", "Count/Second"): "rate"}


def recognizes(source: Source) -> bool:
    """Whether a file has whole responses, or only the lists in them."""
    return any(source.keys.issuperset(sign.split()) for sign in _SIGNS)


def read(source: Source, request: Request) -> list[Series]:
    """The series that the options select."""
    options = request.options
    options.reject(("time_column", "unit"), "JSON")
    if options.values == "events":
        raise TraceError(source.name, "found metrics, expected a table for --values events")
    export = _Export(options.value_column)
    with source.objects("a response of Prometheus or CloudWatch") as objects:
        series = list(export.series(objects, {}))
    for warning in export.warnings + sorted(set(export.statuses.values()) - {"Complete"}):
        request.warn(f"found {warning!r} in {source.name}, read as a partial result; check that no page is missing")
    selected = [
        one
        for one in series
        if options.value_column in (None, one.name)
        and all(
            any(label.lower() == wanted and value in values for label, value in one.labels.items())
            for wanted, values in options.filters.items()
        )
    ]
    if series and not selected:
        expected = f"one of {listed(list(dict.fromkeys(map(str, series))), 6)}"
        raise TraceError(source.name, f"found no series that matches --value-column and --where, expected {expected}")
    if not options.gaps and (incomplete := [one for one in selected if str(one) in export.incomplete]):
        request.warn(
            f"found times without a number for {incomplete[0]} in {source.name}; "
            "a series lasts from its first number to its last"
        )
    return selected


@dataclass
class _Export:
    #: The statistic that the user has chosen.
    chosen: str | None
    warnings: list[str] = field(default_factory=list)
    #: The last status of each query: all pages before the last are partial.
    statuses: dict[str, str] = field(default_factory=dict)
    #: The series with a time that has no value.
    incomplete: set[str] = field(default_factory=set)

    def series(self, objects: Iterable[Mapping[str, Any]], labels: Mapping[str, str]) -> Iterator[Series]:
        datapoints = []
        for one in objects:
            if one.get("error"):
                raise ValueError(f"found the error {one['error']!r}, expected a successful query")
            if one.get("resultType", "matrix") != "matrix":
                raise ValueError(f"found a {one['resultType']}, expected a matrix, from /api/v1/query_range")
            self.warnings += one.get("warnings") or ()
            for key in ("data", "result", "Datapoints", "MetricDataResults"):
                yield from self.series(flattened(one.get(key) or []), {"label": one["Label"]} if "Label" in one else {})
            if "Timestamp" in one:
                datapoints.append(one)
            elif "values" in one:
                own = dict(one.get("metric", {}))
                name = own.pop("__name__", "")
                # A name with a colon is that of a recording rule, which may well be a rate.
                meaning = "counter" if name.endswith("_total") and ":" not in name else None
                yield self._filled(Series(name, [], own, meaning, is_metric=bool(name)), one["values"])
            elif "Timestamps" in one:
                own = {"id": one["Id"]} if "Id" in one else {}
                self.statuses[one.get("Id", "")] = one.get("StatusCode", "Complete")
                if len(one["Timestamps"]) != len(one["Values"]):
                    raise ValueError("found more Timestamps than Values or fewer, expected a value for each time")
                pairs = zip(one["Timestamps"], one["Values"], strict=True)
                yield self._filled(Series(one.get("Label", ""), [], own), pairs)
        yield from self._statistics(datapoints, labels)

    def _statistics(self, datapoints: Sequence[Mapping[str, Any]], labels: Mapping[str, str]) -> list[Series]:
        """Unless the user chose a statistic, only the one that is a load, if there is one."""
        found = []
        for name in _STATISTICS:
            if own := [one for one in datapoints if name in one]:
                series = Series(name, [], labels, _MEANINGS.get((name, own[0].get("Unit", "None"))))
                found.append(self._filled(series, [(one["Timestamp"], one[name]) for one in own]))
        return [one for one in found if one.meaning and self.chosen is None] or found

    def _filled(self, series: Series, pairs: Iterable[Sequence[Any]]) -> Series:
        samples = []
        for time, value in pairs:
            if value in (None, "NaN"):
                self.incomplete.add(str(series))
            elif 0 <= float(value) <= 1e19:
                samples.append((instant(time), float(value)))
            else:
                raise ValueError(f"found {value!r}, expected a number in 0 ... 1e19")
        return replace(series, samples=samples)
