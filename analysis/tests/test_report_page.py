"""The page in a browser: it asks for nothing, reports no error, plays the run back, and explains what is pointed at."""

from __future__ import annotations

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import studies
from browser import Browser, find
from synthetic import Synthetic

from eraft_analysis.report_command import report
from eraft_analysis.traces.scope import Scope

pytestmark = pytest.mark.skipif(find() is None, reason="there is no Chromium here: apt-get install chromium")

#: The explanations to be seen, which charts keep in trees of their own.
_EXPLAINED = """(() => {
  const found = [];
  const search = (tree) => tree.querySelectorAll("*").forEach((element) => {
    if (element.classList.contains("explanation") && element.offsetParent !== null) found.push(element.innerText);
    if (element.shadowRoot) search(element.shadowRoot);
  });
  search(document);
  return found.join("\\n");
})()"""


@pytest.fixture(scope="module")
def browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    """The page of the ordinary run, whose name would be markup if a page let it."""
    folder = tmp_path_factory.mktemp("page")
    run = Synthetic(name="<b>$$x$$</b></script>").write(folder / "run")
    with Browser() as browser:
        browser.open(report([run], None, lambda warning: None))
        browser.wait("window.report && report.ready.then(() => true)")
        yield browser


def test_it_asks_for_nothing_and_reports_no_error(browser: Browser) -> None:
    assert [request.split(":", 1)[0] for request in browser.requests] == ["file"]
    assert not [line for line in browser.console if line.startswith(("error", "warning"))]
    assert browser.run("document.querySelector('h1').textContent").startswith("<b>$$x$$</b></script>")


def test_a_part_of_a_run_has_its_own_time_axis(ordinary: Path, tmp_path: Path) -> None:
    with Browser() as browser:
        browser.open(report([ordinary], tmp_path / "part.html", lambda warning: None, Scope(18, 26)))
        browser.wait("window.report && report.ready.then(() => true)")
        browser.run("report.views[0].zoom(4)")
        assert browser.run("[report.views[0].range.start, report.views[0].range.end]") == [18, 26]
        assert not [line for line in browser.console if line.startswith(("error", "warning"))]


def test_pointing_at_an_election_tells_its_term(browser: Browser) -> None:
    x, y = browser.run("report.views[0].whereabouts(0, 21.645, 1.5)")
    browser.move(x - 40, y)
    browser.move(x, y)
    browser.wait(f"{_EXPLAINED}.includes('Term 2: us-west-2.0 won the election')")


def test_the_replay_goes_through_all_terms(browser: Browser) -> None:
    browser.run("report.views[0].show(0); document.querySelector('.replay select').value = 15")
    browser.run("document.querySelector('button.play').click()")
    told = set()
    end = time.monotonic() + 240
    while browser.run("document.querySelector('button.play').textContent") == "Pause":
        told.add(browser.run("document.querySelector('.status .now').textContent.split(': ')[1]"))
        assert time.monotonic() < end
    assert browser.run("report.views[0].at") == 60
    assert "us-east-1.1 leads in term 3" in browser.run("document.querySelector('.status .now').textContent")
    assert len(told) > 1


def test_a_moment_shows_who_is_down_and_who_is_cut_off(browser: Browser) -> None:
    browser.run("report.views[0].show(22)")
    assert browser.run("document.querySelector('[data-node=\"us-east-1.0\"]').dataset.state") == "down"
    assert (
        browser.run("document.querySelector('[data-state=leads][data-node]:not([data-node=\"\"])').dataset.node")
        == "us-west-2.0"
    )
    browser.run("report.views[0].show(40)")
    assert browser.run("document.querySelectorAll('[data-link=cut]').length") == 2


def test_a_crowded_site_shows_its_voters_and_counts_the_rest(browser: Browser) -> None:
    nodes, texts, status = browser.run("""(() => {
      const view = report.views[0], before = view.data.replay;
      const names = Array.from({ length: 200 }, (_, number) => `o${number}`);
      const site = before.sites.indexOf("eu-central-1");
      view.data.replay = { ...before, lives: [...names.map((name) => [name, site, "observer", 0, 60]), ...before.lives],
        down: names.slice(0, 50).map((name) => [name, 0, 60, "crash"]) };
      view.show(10);
      const all = (what) => [...document.querySelectorAll(`[data-site=eu-central-1] ${what}`)];
      const found = [all("[data-node]").map((node) => node.dataset.node), all("text").map((text) => text.textContent),
        document.querySelector(".status .now").textContent];
      view.data.replay = before;
      return found;
    })()""")
    assert nodes == ["eu-central-1.0"]
    assert texts == ["50 down", "eu-central-1", "200 observers"]
    assert status.endswith("o4 is down; 45 more down or paused.")


def test_keys_zoom_all_charts_together(browser: Browser) -> None:
    browser.run("document.querySelector('.timeline').focus()")
    browser.press("+", 187)
    browser.wait("Math.abs(report.views[0].range.end - report.views[0].range.start - 30) < 1e-9")
    assert browser.run("new Set(report.views[0].figures.map((figure) => figure.x_range)).size") == 1
    browser.press("0", 48)
    browser.wait("report.views[0].range.end == 60")


def test_a_sweep_over_rates_has_its_chart_and_its_remarks(tmp_path: Path) -> None:
    sweep = studies.three_systems(tmp_path / "sweep")
    with Browser() as browser:
        browser.open(report([sweep], None, pytest.fail))
        browser.wait("window.report && report.ready.then(() => true)")
        assert not [line for line in browser.console if line.startswith(("error", "warning"))]
        assert browser.run("document.querySelector('.sweep-chart img').alt") == "Goodput against offered load"
        browser.wait("[...document.images].every((image) => image.naturalWidth > 0)")
        assert "did not succeed" in browser.run("document.querySelector('.remark').innerText")
