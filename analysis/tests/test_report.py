"""The page that `report` writes: what is in it, and that no text of a run becomes anything else."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import studies
from studies import remark
from sweeps import Sweep
from synthetic import HEADERS, Synthetic, write_csv

from eraft_analysis import api
from eraft_analysis.cli import main
from eraft_analysis.errors import AnalysisError
from eraft_analysis.program import explained
from eraft_analysis.report import events, panels
from eraft_analysis.report.page import as_data
from eraft_analysis.report.places import HEIGHT, REGIONS, WIDTH, locate
from eraft_analysis.report.sweeps import SweepSection
from eraft_analysis.report_command import report
from eraft_analysis.traces.run import Run


def written(*paths: Path, out: Path) -> str:
    return report(paths, out, lambda warning: None).read_text(encoding="utf-8")


def data(page: str) -> list[dict[str, Any]]:
    match = re.search(r'<script type="application/json" id="data">(.*?)</script>', page, re.DOTALL)
    assert match is not None
    return list(json.loads(match[1])["sections"])


def test_the_command_writes_beside_the_run_and_says_where(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    run = Synthetic(duration=20).write(tmp_path / "run")
    assert main(["report", str(run)]) == 0
    assert capsys.readouterr().out == f"{run / 'report.html'}\n"
    assert (run / "report.html").stat().st_size < 5_000_000


def test_a_page_tells_events_and_numbers_of_the_run(ordinary: Path, tmp_path: Path) -> None:
    page = written(ordinary, out=tmp_path / "page.html")
    assert "Term 2: us-west-2.0 won the election at 21.645 s" in page
    (run,) = data(page)
    assert [lane["name"] for lane in run["lanes"]] == ["Leader", "Elections", "Faults", "Outages", "Revocations"]
    assert [panel["name"] for panel in run["panels"]] == ["requests", "fleet", "latency"]
    limits = {one["label"]: set(one["y"]) for one in run["panels"][2]["choices"]["all"]["series"][-2:]}
    assert limits == {"read SLO": {150}, "write SLO": {400}}
    assert [reign[2] for reign in run["replay"]["leaders"]] == [1, 2, 3]
    assert run["replay"]["cuts"] == [[35.0, 45.0, [[1], [0, 2]], []]]


def test_the_subtitle_counts_only_the_sites_that_have_nodes(tmp_path: Path) -> None:
    run = Synthetic(duration=10).write(tmp_path / "run")
    membership = run / "membership.csv"
    membership.write_text(membership.read_text().replace(",us-west-2,", ",us-east-1,"))
    assert "5 voters and 1 secretary at 2 sites" in written(run, out=tmp_path / "page.html")


def test_nothing_in_the_page_has_an_address_elsewhere(ordinary: Path, tmp_path: Path) -> None:
    page = written(ordinary, out=tmp_path / "page.html")
    markup = re.sub(r"<script.*?</script>", "", page, flags=re.DOTALL)
    assert not re.search(r'(src|href)="(?!#|data:)', markup)
    assert "default-src 'none'" in markup


def test_names_of_a_spec_stay_text(tmp_path: Path) -> None:
    name = "</script><b>bold</b> & \u2028 'quoted' \"twice\" {{ 7 * 7 }}"
    page = written(
        Synthetic(name=name, duration=10, remarks=["<i>remark</i>"]).write(tmp_path / "run"), out=tmp_path / "p"
    )
    markup = re.sub(r"<script.*?</script>", "", page, flags=re.DOTALL)
    assert "<b>" not in markup
    assert "<i>" not in markup
    assert "&lt;b&gt;bold&lt;/b&gt;" in markup
    assert "49" not in markup.split("<h1>")[1].split("</h1>")[0]


def test_several_runs_stand_side_by_side(ordinary: Path, tmp_path: Path) -> None:
    other = Synthetic(name="other", duration=10).write(tmp_path / "other")
    page = written(ordinary, other, out=tmp_path / "page.html")
    assert "<title>synthetic, simulated, seed 1 and other, simulated, seed 1" in page
    beside = page.split('id="beside"')[1].split("</table>")[0]
    assert re.findall(r"<th scope=.row.>Elections</th><td>(\d+)</td><td>(\d+)</td>", beside) == [("3", "1")]


def test_data_cannot_end_its_element() -> None:
    value = {"<!--<script>": "</SCRIPT>\u2028&"}
    text = as_data(value)
    assert "<" not in text
    assert json.loads(text) == value


def test_too_many_events_are_counted_by_spans() -> None:
    many = [events.Event(float(place), None, "revoke", "gone", "price") for place in range(events.MOST * 2)]
    few = events.few(many, len(many))
    assert len(few) <= 301
    assert few[0].text == "10 from 0 s to 10 s: 10 price"
    assert events.few(many[:10], 10) == many[:10]


def test_too_many_windows_are_put_together() -> None:
    import numpy as np

    values = np.array([1.0, 3.0, np.nan, np.nan, 5.0])
    assert panels._numbers(panels._merge(values, 2, highest=False)) == [2.0, None, 5.0]
    assert panels._numbers(panels._merge(values, 2, highest=True)) == [3.0, None, 5.0]


def test_a_run_that_goes_on_shows_what_succeeded_before_all_has_ended(tmp_path: Path) -> None:
    run = Synthetic(duration=20, faults=[]).write(tmp_path / "run")
    whole = panels._requests(Run(run))
    lines = (run / "availability.csv").read_text().splitlines(keepends=True)
    closed = [line for line in lines if line.startswith("start_s") or float(line.split(",")[0]) < 10]
    (run / "availability.csv").write_text("".join(closed))
    part = panels._requests(Run(run))
    assert whole is not None
    assert part is not None
    so_far, final = ({one["label"]: one["y"] for one in made["choices"]["all"]["series"]} for made in (part, whole))
    assert so_far["offered"] == [*final["offered"][:10], *[None] * 10]
    assert so_far["goodput"] == [*final["goodput"][:10], *[None] * 10]
    assert so_far["throughput"] == final["throughput"]


def test_the_fleet_is_the_sum_of_all_groups(tmp_path: Path) -> None:
    run = Synthetic().write(tmp_path / "run")
    header = (run / "membership.csv").read_text().splitlines()[0]
    rows = [
        "0.000000,g0,initial,a,voter,us-east-1,,spec,,3,0,0,0",
        "0.000000,g1,initial,b,voter,us-east-1,,spec,,3,0,0,0",
        "4.000000,g1,hire,c,observer,us-east-1,,reactive,busy,3,0,0,1",
    ]
    (run / "membership.csv").write_text("\n".join([header, *rows]) + "\n")
    fleet = next(panel for panel in panels.panels(Run(run)) if panel["name"] == "fleet")["choices"]["all"]
    assert fleet["start"] == [0, 4, 60]
    assert {one["label"]: one["y"] for one in fleet["series"]} == {"voters": [6, 6, 6], "observers": [0, 1, 1]}


def test_each_zone_has_its_own_price(tmp_path: Path) -> None:
    run = Synthetic(duration=10).write(tmp_path / "run")
    rows = [(at, "s", "m5", "spot", price, zone, "") for at, price, zone in ((0, 1, "a"), (0, 2, "b"), (4, 3, "a"))]
    write_csv(run / "prices.csv", HEADERS["prices"].split(","), rows)
    prices = next(panel for panel in panels.panels(Run(run)) if panel["name"] == "prices")["choices"]["all"]
    series = {one["label"]: one["y"] for one in prices["series"]}
    assert series == {"m5, s, zone a": [1, 3, 3], "m5, s, zone b": [2, 2, 2]}


def test_sites_stand_on_the_map_and_apart() -> None:
    found = locate(["eu-west-2", "eu-west-3", "eu-central-1", "us-east-1", "ap-southeast-2"])
    assert found.land is not None
    for place, (x, y) in enumerate(found.places):
        assert 0 < x < WIDTH
        assert 0 < y < HEIGHT
        assert all(abs(x - a) + abs(y - b) > 50 for a, b in found.places[:place])
    assert locate(["home", "eu-west-2"]).land is None


def test_every_region_of_the_built_in_matrices_has_a_place() -> None:
    folder = Path(__file__).parents[2] / "Sources" / "Testbed" / "Models" / "NetworkModel" / "Latency"
    for file in ("AWSLatency2020", "AWSLatency2022", "GCPLatency2020"):
        text = (folder / f"{file}.swift").read_text()
        sites = re.findall(r'"([a-z0-9-]+)"', text[text.index("sites: [") : text.index("roundTrip")])
        assert len(sites) > 15
        assert set(sites) <= set(REGIONS)


def test_a_table_of_claims_says_what_was_published(tmp_path: Path) -> None:
    (tmp_path / "verdicts.csv").write_text(
        "id,claim,published,ours,low,high,mode,verdict,remarks\n"
        "E1,less is more,> 1,2,1.5,2.5,fair,reproduced,\n"
        "E1,more is less,< 1,2,,,fair,reproduced if nobody looks,\n"
        'E2,never run,3,,,,fair,"not comparable: not run",\n'
    )
    (tmp_path / "E1.svg").write_text("<svg xmlns='http://www.w3.org/2000/svg'/>")
    page = written(tmp_path, out=tmp_path / "page.html")
    assert "2 (1.5 to 2.5)" in page
    assert "Not run: E2." in page
    assert "An earlier version wrote these verdicts" in page
    assert 'src="data:image/svg+xml;base64,' in page


def test_a_reproduction_opens_with_its_headline_claims(tmp_path: Path) -> None:
    (tmp_path / "verdicts.csv").write_text(
        "id,claim,published,ours,low,high,mode,verdict,source\n"
        "E3,latency,1.3,1,,,fair,not reproduced: below,figure\n"
        'E9,"saving over Multi-Raft, %",84.5,12.5,,,fair,not reproduced: below,abstract\n'
        'E9,"saving over Multi-Raft, %",84.5,83.5,,,paper,reproduced,abstract\n'
    )
    page = written(tmp_path, out=tmp_path / "page.html")
    card = ("Only their abstracts", "84.5 % lower cost", "mode fair</dt><dd>12.5", "mode paper</dt><dd>83.5")
    places = [page.index(text) for text in (*card, ">Claims of the abstracts", ">Figures from the authors")]
    assert places == sorted(places)
    assert "An earlier version" not in page


def test_what_is_neither_run_nor_sweep(tmp_path: Path) -> None:
    with pytest.raises(AnalysisError, match="not a run directory"):
        written(tmp_path, out=tmp_path / "page.html")
    assert not (tmp_path / "page.html").exists()


def test_a_scorecard_marks_who_is_not_beaten_and_tells_what_each_did(tmp_path: Path) -> None:
    made = Sweep(tmp_path / "policies")
    for policy, cost, goodput in (("cheap", 1, 10), ("dear", 3, 30), ("beaten", 3, 20)):
        for seed in (1, 2):
            actions = [{"policy": policy, "action": "hire", "target": "observer@<b>", "reason": f"{policy} wants it"}]
            axes = {"policy": policy, "seed": str(seed)}
            made.add(axes, {}, {"actions": actions}, cost_usd=cost, goodput_per_s=goodput + seed)
    made.write()
    page = written(tmp_path / "policies", out=tmp_path / "page.html")
    scores = SweepSection(made.directory, 1, lambda _: None).scores
    assert {score.name: score.is_best for score in scores} == {"cheap": True, "dear": True, "beaten": False}
    assert [score.y for score in scores] == [11.5, 31.5, 21.5]
    assert "hire observer@&lt;b&gt;" in page
    assert "beaten wants it" in page


def test_a_sweep_without_its_runs_has_a_chart_of_its_table(tmp_path: Path) -> None:
    made = Sweep(tmp_path / "sizes")
    for system in ("raft", "geo-raft"):
        for voters in (3, 5):
            made.add({"system": system, "voters": str(voters), "seed": "1"}, {}, goodput_per_s=voters * 100)
    made.write()
    for row in made.rows:
        shutil.rmtree(made.directory / row["run"])
    (chart,) = SweepSection(made.directory, 1, pytest.fail).gallery.charts
    assert chart.values().select("series", "x", "y").rows()[:2] == [("raft", 3, 300), ("raft", 5, 500)]


@pytest.mark.filterwarnings("ignore:.* shows only request rate")
def test_a_sweep_has_the_charts_of_plot_and_says_which_are_left_out(tmp_path: Path) -> None:
    directory = studies.three_systems(tmp_path / "sweep")
    gallery, study = SweepSection(directory, 1, pytest.fail).gallery, api.load(directory)
    assert {"goodput", "differences", "around-revocations"} <= {chart.name for chart in gallery.charts}
    assert all(chart.values().equals(api.values(study, chart.name)) for chart in gallery.charts)
    assert "cost-slo: only one configuration was billed" in gallery.notes


def test_succeeded_falls_during_an_outage(ordinary: Path) -> None:
    offered, succeeded, _ = (one["y"] for one in panels.panels(Run(ordinary))[0]["choices"]["all"]["series"])
    assert succeeded[20] < 0.2 * offered[20]
    assert succeeded[21] > offered[21]


def test_a_sweep_shows_remarks_units_and_no_cost_of_0(tmp_path: Path) -> None:
    made = Sweep(tmp_path / "sweep")
    for rate, cost in (("6000/min", "0.000000000"), ("300/s", "0.0063")):
        manifest = {"typed_remarks": [remark("all-failed", f"none of the {rate[:2]} operations succeeded", "error")]}
        made.add({"rate": rate.replace("/", "")}, {}, manifest=manifest, goodput_per_s=0, cost_usd=cost)
        made.rows[-1]["rate"] = rate
    made.write()
    page = written(made.directory, out=tmp_path / "page.html")
    assert "none of the 60 operations succeeded (01-6000min, and similarly 1 more run) [error, all-failed]" in page
    assert re.findall(r'pass, with remarks</td><td class="number">0</td><td class="number">(.*?)<', page) == [
        "-",
        "0.0063",
    ]
    (chart,) = SweepSection(made.directory, 1, pytest.fail).gallery.charts
    assert chart.values().select("x_axis", "x").rows() == [
        ("request rate (1/min)", 6000),
        ("request rate (1/min)", 18000),
    ]


def test_spikes_are_explained_or_the_page_says_why_not(
    ordinary: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    parts = (("election", 1500.0), ("network", 500.0))
    spike = SimpleNamespace(
        title="<a read>", summary="No leader.", start_s=20.0, latency_ms=2000.0, parts=parts, command="x"
    )
    monkeypatch.setattr(explained, "spikes", lambda path: ([spike], None))
    page = written(ordinary, out=tmp_path / "page.html")
    assert "<h3>&lt;a read&gt;</h3>" in page
    assert '<td>election</td><td class="number">1,500.0</td><td class="number">75.0</td>' in page
    monkeypatch.setattr(explained, "spikes", lambda path: ([], "another build made the run"))
    assert "Not explained: another build made the run" in written(ordinary, out=tmp_path / "page.html")
