"""Remarks are chosen and counted by their codes, and an incomplete run never passes."""

from __future__ import annotations

import csv
import json
import pickle
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import studies
from studies import remark
from sweeps import _write

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.design.outcome import measure
from eraft_analysis.errors import AnalysisError
from eraft_analysis.report.single import RunSection
from eraft_analysis.report.summary import summarise
from eraft_analysis.reproduce.runs import passed
from eraft_analysis.results.study import Study, load_table
from eraft_analysis.traces.remarks import Code, as_cells, from_manifest
from eraft_analysis.traces.run import Run
from eraft_analysis.traces.scope import Scope

ROOT = Path(__file__).parents[2]
EAST, WEST = (remark("site-outage", f"{site} was cut off; see why", site=site) for site in ("east", "west"))
FAILED = remark("policy-failed", "it broke", "error", count=2)
TRIPS = remark("round-trips", "5 ms", "info")


def sweep(directory: Path, *manifests: dict[str, Any]) -> Path:
    """A run for each manifest. The table has codes if the first has."""
    rows = [({"seed": str(seed)}, {"spec": {}, "seed": seed, **more}) for seed, more in enumerate(manifests)]
    table = studies.sweep(directory / "sweep", rows) / "sweep.csv"
    with table.open(newline="") as file:
        cells = [row | as_cells(from_manifest(more)) for row, more in zip(csv.DictReader(file), manifests, strict=True)]
    with table.open("w", newline="") as file:
        names = [name for name in cells[0] if name != "remark_codes" or "typed_remarks" in manifests[0]]
        writer = csv.DictWriter(file, names, extrasaction="ignore", lineterminator="\n")
        writer.writeheader()
        writer.writerows(cells)
    return table.parent


@pytest.fixture(params=["runs", "table"])
def opened(request: pytest.FixtureRequest, warnings: list[str]) -> Any:
    """Opens a sweep by its runs, or by its table."""
    if request.param == "runs":
        return lambda path: api.load(path, warn=warnings.append)
    return lambda path: load_table(path, warnings.append)


def test_the_codes_that_python_uses_are_in_the_catalogue() -> None:
    (catalogue,) = (ROOT / "Sources").rglob("RemarkCatalogue.swift")
    severities = dict(re.findall(r'"([a-z-]+)", \.(error|warning|info),', catalogue.read_text(encoding="utf-8")))
    assert set(Code) <= severities.keys()
    given = (Code.UNCLASSIFIED, Code.IMPORT_CAVEAT, Code.PERCENTILES_OF_WINDOWS, Code.OPERATIONS_EDITED)
    assert {severities[code] for code in given} == {"warning"}


def test_a_study_counts_and_selects_by_code(tmp_path: Path, opened: Any) -> None:
    own = ([EAST, WEST], [], [TRIPS, WEST, FAILED])
    study: Study = opened(sweep(tmp_path, *({"typed_remarks": each} for each in own)))
    assert study.remark_counts() == {"site-outage": 2, "policy-failed": 1, "round-trips": 1}
    assert [(one.code, one.severity, one.fields, one.runs) for one in study.remarks] == [
        ("policy-failed", "error", {"count": 2}, ("run-2",)),
        ("site-outage", "warning", {"site": "east"}, ("run-0", "run-2")),
        ("site-outage", "warning", {"site": "west"}, ("run-0",)),
        ("round-trips", "info", {}, ("run-2",)),
    ]
    assert study.with_remark("site-outage").values("run") == ["run-0", "run-2"]
    assert study.without_remark("round-trips", "site-outage").values("run") == ["run-1"]
    assert study.members[2].remarks_with("site-outage") == [WEST["text"]]
    codes = ["site-outage site-outage", None, "policy-failed site-outage round-trips"]
    assert study.table()["remark_codes"].to_list() == codes
    assert [member.flaw for member in study] == [None, None, "its policy failed"]
    with pytest.raises(AnalysisError, match="no run with the remark site; the runs have site-outage, "):
        study.with_remark("site")


def test_a_table_without_its_runs_still_has_the_codes(tmp_path: Path) -> None:
    path = sweep(tmp_path, {"typed_remarks": [FAILED, EAST]})
    shutil.rmtree(path / "run-0")
    (member,) = load_table(path, print) or ()
    assert [(one.code, one) for one in member.remarks][1] == ("site-outage", "east was cut off - see why")
    assert member.flaw == "its policy failed"


def test_an_old_runs_actions_tell_whether_its_policy_failed(tmp_path: Path, opened: Any) -> None:
    path = sweep(tmp_path, {"remarks": ["the policy failed to impress"], "good": 100}, {"remarks": ["?"], "good": 1})
    _write(path / "run-0/actions.csv", "actions", [{"outcome": "refused"}])
    _write(path / "run-1/actions.csv", "actions", [{"outcome": "done"}, {"outcome": "fault"}])
    study = opened(path)
    assert [member.flaw for member in study] == [None, "its policy failed"]
    assert study.summary().filter(metric="goodput_per_s")["mean"].item() == 100
    assert study.remark_counts() == {"unclassified": 2}


def test_old_remarks_are_grouped_by_their_whole_text_and_do_not_flood(tmp_path: Path) -> None:
    study = api.load(sweep(tmp_path, *({"remarks": ["same", f"{number} failed"]} for number in range(13))))
    texts = [(one.text, len(one.runs)) for one in study.remarks]
    assert (texts[:2], texts[10:]) == ([("same", 13), ("0 failed", 1)], [("4 other remarks without a code", 4)])


def test_a_remark_survives_pickling(tmp_path: Path) -> None:
    (one,) = pickle.loads(pickle.dumps(Run(studies.run(tmp_path / "run", {}, typed_remarks=[EAST])).manifest.remarks))
    assert one.as_json() == EAST


def test_reports_show_the_most_serious_first_with_its_code(tmp_path: Path) -> None:
    path = sweep(tmp_path, {"typed_remarks": [TRIPS, EAST]}, {"typed_remarks": [TRIPS, WEST, FAILED]})
    run = Run(path / "run-1", lambda _: None, Scope(start=3, end=9))
    labels = ["error, policy-failed", "warning, site-outage", "warning, percentiles-of-windows", "info, round-trips"]
    assert re.findall(r"^remark .* \[(.*)\]$", summarise(run), re.MULTILINE) == labels
    del labels[2]
    for directory in (path, path / "run-1"):
        assert main(["report", str(directory)]) == 0
        assert re.findall(r'<p class="remark \w+">.* \[(.*)\]</p>', (directory / "report.html").read_text()) == labels


def test_an_incomplete_run_that_recorded_a_pass_does_not_pass(tmp_path: Path) -> None:
    path = sweep(tmp_path, {"remarks": []}, {"remarks": ["the adapter exited"], "complete": False})
    study = api.load(path)
    assert study.table().select("verdict", "complete").rows() == [("pass", True), ("unknown", False)]
    assert study.where(verdict="pass").values("run") == passed(study).values("run") == ["run-0"]


def test_neither_a_report_nor_the_design_search_accepts_an_incomplete_run(tmp_path: Path) -> None:
    path = studies.run(tmp_path / "run", {}, complete=False)
    assert main(["report", str(path)]) == 0
    assert 'class="verdict unsure"><strong>unknown<' in (path / "report.html").read_text()
    with pytest.raises(AnalysisError, match="the run is incomplete"):
        measure(path)


@pytest.mark.parametrize("name", [f"Format{number}/{kind}" for number in (2, 3, 4, 5) for kind in ("full", "sampled")])
def test_released_formats_keep_their_remarks(name: str) -> None:
    path = ROOT / "Tests/Testbed/Traces/TracesTests" / name
    manifest = Run(path).manifest
    remarks = manifest.remarks_with("unclassified")
    if name == "Format2/sampled":
        assert remarks.pop().startswith("only 3 s of every 3600 s were simulated")
    assert remarks == json.loads((path / "manifest.json").read_text())["remarks"]


def test_a_report_does_not_deny_that_data_was_lost(tmp_path):
    lost = [remark("data-lost", "data lost", "error", group="g0")]
    _, tone, meaning = RunSection(
        Run(studies.run(tmp_path / "lost", {}, verdict="pass", typed_remarks=lost)), 0
    ).verdict
    assert (tone, "writes were lost" in meaning) == ("bad", True)
    assert RunSection(Run(studies.run(tmp_path / "kept", {}, verdict="pass")), 0).verdict[1] == "good"
