"""Sequence diagrams: which moment they show, which messages, and what they say of the rest."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import pytest
from matplotlib.figure import Figure
from pictures import cut_off, legend_entries, named, overlaps, words
from synthetic import HEADERS, NODES, SECRETARY, Synthetic, write_csv

from eraft_analysis.cli import main
from eraft_analysis.plots.figures import FIGURES
from eraft_analysis.plots.sequence.frames import Frame
from eraft_analysis.plots.sequence.thinning import thin
from eraft_analysis.traces.run import Run

Drawn = Callable[[str, Run], Figure]


def lanes(figure: Figure) -> list[str]:
    return [label.get_text().split("\n")[0] for label in figure.axes[0].get_xticklabels()]


def small(directory: Path, **settings: object) -> Path:
    return Synthetic(**{"duration": 6.0, "rate": 10.0, "faults": [], **settings}).write(directory)


def test_the_election_after_a_lost_leader_is_drawn(figures: dict[str, Figure]) -> None:
    figure = figures["sequence-election"]
    assert "election of term 2 after 1,645 ms without a leader (crash, 2 rounds)" in words(figure)
    assert sorted(lanes(figure)) == sorted(NODES)
    assert {"pre-vote-request", "vote-request", "vote-response", "append-entries"} <= set(legend_entries(figure))
    # Nothing reaches the old leader: a pre-vote, a vote and the first entries are lost.
    assert len(named(figure, "lost")) == 3
    assert {"leads term 2", "term 2"} <= set(words(figure).split("\n"))


def test_followers_go_on_after_their_secretary(figures: dict[str, Figure]) -> None:
    figure = figures["sequence-secretary"]
    assert lanes(figure) == ["us-east-1.0", SECRETARY, "us-west-2.0", "us-west-2.1"]
    assert re.search(r"us-west-2\.2 is revoked at 4\.000 s; others serve its followers after 5\d\d ms", words(figure))
    assert {"revoked", "takes over"} <= set(words(figure).split("\n"))
    assert len(named(figure, "lost")) == 1


@pytest.mark.parametrize("name", ["sequence-election", "sequence-secretary"])
def test_what_is_left_out_is_counted(figures: dict[str, Figure], name: str) -> None:
    caption = figures[name].axes[0].get_xlabel().replace("\n", " ")
    drawn, total = map(int, re.search(r"Drawn: (\d+) of (\d+) messages", caption).groups())
    assert drawn == len(named(figures[name], "message")) < 40
    assert total - drawn == sum(int(count) for count in re.findall(r"(\d+) [a-z]", caption.split(":")[2]))


def test_time_runs_downwards(figures: dict[str, Figure]) -> None:
    low, high = figures["sequence-election"].axes[0].get_ylim()
    assert low > high == 0
    for arrow in named(figures["sequence-election"], "message"):
        assert arrow.xy[1] >= arrow.xyann[1]


def test_a_secretary_that_was_told_of_its_end(tmp_path: Path, drawn: Drawn) -> None:
    path = small(tmp_path / "run")
    file = path / "revocations.csv"
    file.write_text(file.read_text().replace("4.000000,,", "5.900000,4.000000,"))
    assert "us-west-2.2 is given notice at 4.000 s" in words(drawn("sequence-secretary", Run(path)))


def test_a_fault_takes_a_secretary_too(tmp_path: Path, drawn: Drawn) -> None:
    faults = [(4.0, None, "crash", "secretary@us-west-2", SECRETARY, "injected", "")]
    path = small(tmp_path / "run", faults=faults)
    (path / "revocations.csv").unlink()
    assert "us-west-2.2 is crash at" not in words(drawn("sequence-secretary", Run(path)))
    assert "us-west-2.2 is gone (crash) at 4.000 s" in words(drawn("sequence-secretary", Run(path)))


def test_a_secretary_that_stays_is_shown_at_its_first_batch(tmp_path: Path, drawn: Drawn) -> None:
    path = small(tmp_path / "run", secretaries={SECRETARY: 99.0})
    (path / "revocations.csv").unlink()
    figure = drawn("sequence-secretary", Run(path))
    assert "us-west-2.2 begins to serve 2 followers at 1.3" in words(figure)
    assert overlaps(figure) == cut_off(figure) == []


def test_without_a_secretary_or_a_capture_there_is_no_figure(tmp_path: Path) -> None:
    path = small(tmp_path / "run", secretaries={})
    assert FIGURES["sequence-secretary"](Run(path)) is None
    assert FIGURES["sequence-election"](Run(path)) is not None
    (path / "elections.csv").unlink()
    assert FIGURES["sequence-election"](Run(path)) is None
    (path / "wire.csv").unlink()
    assert [name for name in FIGURES if "sequence" in name and FIGURES[name](Run(path)) is not None] == []


def test_a_capture_that_ends_before_the_take_over(tmp_path: Path, drawn: Drawn) -> None:
    path = small(tmp_path / "run")
    file = path / "wire.csv"
    lines = file.read_text().splitlines(keepends=True)
    file.write_text("".join(line for line in lines if not line[:1].isdigit() or float(line.split(",")[0]) < 4.2)[:-9])
    warnings: list[str] = []
    assert "begins to serve" in words(drawn("sequence-secretary", Run(path, warnings.append)))
    assert warnings[0].startswith("wire.csv was cut off")


def test_a_crowd_stays_legible(tmp_path: Path, drawn: Drawn) -> None:
    names = [f"a-rather-distant-region-{number}.0" for number in range(14)]
    rows = []
    for number, name in enumerate(names[1:]):
        arrived = "" if number % 5 == 4 else f"{1.05 + 0.01 * number:.6f}"
        for message in ("pre-vote-request", "vote-request"):
            sent = f"{1 + 0.001 * number:.6f}"
            rows.append((sent, arrived, names[0], name, "g0", message, 7, "", "", "", "", 40))
    tmp_path.joinpath("run").mkdir()
    write_csv(tmp_path / "run" / "wire.csv", HEADERS["wire"].split(","), rows)
    election = ("g0", 7, "timeout", "", "", names[0], "a", "0.5", "1.0", "1.2", 1, "700.000")
    write_csv(tmp_path / "run" / "elections.csv", HEADERS["elections"].split(","), [election])
    figure = drawn("sequence-election", Run(tmp_path / "run", [].append))
    assert len(lanes(figure)) == 9
    assert names[0] in lanes(figure)
    assert overlaps(figure) == cut_off(figure) == []


def frame(sent: float, sender: str, receiver: str, message: str, round_: int | None = 1, delay: float = 0.01) -> Frame:
    return Frame(sent, sent + delay, sender, receiver, message, 1, round_)


def test_repetitions_are_left_out_and_answers_follow_what_is_kept() -> None:
    frames = [
        frame(step + time, *rest, round_=step)
        for step in range(5)
        for time, *rest in (
            (0.00, "leader", "secretary", "relay-append"),
            (0.02, "secretary", "follower", "append-entries"),
            (0.04, "follower", "leader", "append-accepted"),
            (0.05, "leader", "other", "heartbeat"),
            (0.07, "other", "leader", "heartbeat-response"),
        )
    ]
    kept = thin(frames, [2.5])
    assert [one.round for one in kept] == [0] * 5 + [3] * 5
    assert Counter(one.message for one in kept).most_common()[-1][1] == 2


def test_an_answer_to_nothing_that_is_drawn_is_left_out() -> None:
    late = frame(0.005, "follower", "leader", "append-accepted")
    assert thin([frame(0, "leader", "follower", "append-entries"), late], []) == [
        frame(0, "leader", "follower", "append-entries")
    ]


def test_heartbeats_are_left_out_where_entries_are_sent() -> None:
    frames = [frame(0, "leader", "follower", "heartbeat"), frame(1, "leader", "follower", "append-entries", 2)]
    assert [one.message for one in thin(frames, [])] == ["append-entries"]


def test_the_command_draws_both_or_a_span(ordinary: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    arguments = ["sequence", str(ordinary), "--out", str(tmp_path), "--formats", "svg"]
    assert main(arguments) == 0
    assert main([*arguments, "--from", "21.5", "--to", "21.8"]) == 0
    names = ["sequence-election.svg", "sequence-secretary.svg", "sequence.svg"]
    assert capsys.readouterr().out.splitlines() == [str(tmp_path / name) for name in names]


@pytest.mark.parametrize("span", [["--from", "3"], ["--to", "3"], ["--from", "3", "--to", "3"]])
def test_half_a_span_is_refused(ordinary: Path, span: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["sequence", str(ordinary), *span]) == 2
    assert "expected both" in capsys.readouterr().err


def test_a_span_without_messages_says_so(ordinary: Path, tmp_path: Path) -> None:
    arguments = ["--from", "70", "--to", "71", "--out", str(tmp_path), "--formats", "svg"]
    assert main(["sequence", str(ordinary), *arguments]) == 0


def test_a_run_without_a_capture_is_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = small(tmp_path / "run")
    (path / "wire.csv").unlink()
    assert main(["sequence", str(path)]) == 2
    assert "the run has no wire.csv" in capsys.readouterr().err
