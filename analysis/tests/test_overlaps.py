"""Operations that were recorded twice are found, and those that agree by chance or by design are not rejected."""

import random
from pathlib import Path

import polars as pl
import pytest
from logs import ORDERS, as_table, random_log
from test_table_dialects import read
from test_table_totals import SEEDS

from eraft_analysis import api
from eraft_analysis.errors import AnalysisError
from eraft_analysis.importing import overlaps
from eraft_analysis.importing.recording import Recording, Tally

LOG = random_log(random.Random(1), 600, rate=20, decimals=(6, 3), order="start")


def doubts(*logs):
    """Each row starts with its time in seconds and its latency in milliseconds."""
    rows = ([(round(1e6 * row[0]), round(1e3 * row[1])) for row in log] for log in logs)
    parts = [Recording(pl.DataFrame(one, ["start", "latency"], orient="row"), False, Tally(0, {}, {})) for one in rows]
    messages = []
    overlaps.check([Path(str(number)) for number in range(len(logs))], parts, messages.append)
    return messages


def test_random_copies_are_rejected_in_any_order():
    for seed in SEEDS:
        draw = random.Random(seed)
        log = random_log(draw, 2000, order=draw.choice(["start", "end", "client", "none"]))
        copy = draw.choice([log[:600], log[-100:], [one for one in log if one.client == "c1"], log])
        parts = draw.sample([log, copy], 2)
        with pytest.raises(AnalysisError, match="expected each operation once"):
            doubts(*(parts if draw.random() < 0.5 else [parts[0] + parts[1]]))


def test_random_logs_have_no_copies():
    for seed in SEEDS:
        draw = random.Random(seed)
        log = random_log(draw, 2000, decimals=draw.choice([(0, 0), (2, 0), (3, 0), (6, 3)]))
        assert not doubts(log), seed
        assert not doubts(*([one for one in log if one.client == f"c{n}"] for n in range(4))), seed


def test_files_that_overlap_are_rejected_unless_their_labels_differ(imported, tmp_path):
    (tmp_path / "a").write_text(as_table(LOG[:200]))
    message = imported(as_table(LOG[100:]), "a")
    assert "100 operations from line 102 of a on" in message
    assert "those of line 2 of in" in message
    imported(as_table(LOG[100:]), "--site=east", "--site=west", "a")
    assert "they count twice" in imported.messages


def test_a_partial_copy_within_a_file_is_rejected_unless_it_is_meant(imported):
    content = as_table(LOG[:360]) + as_table(LOG)
    assert "360 operations from line 2 of in on" in imported(content)
    assert len(imported(content, "--rows=operations").trace("latency")) == len(read(content).operations) == 960


def test_a_data_frame_can_hold_a_copy():
    with pytest.raises(AnalysisError, match="100 operations from operation 1 of"):
        api.load(pl.DataFrame(LOG[:100] + LOG), warn=lambda _: None)


def test_three_copies_are_rejected():
    with pytest.raises(AnalysisError, match="600 operations"):
        doubts(LOG, LOG, LOG)


def test_a_short_overlap_is_mentioned_if_the_clock_is_fine():
    (doubt,) = doubts(LOG[:305], LOG[300:])
    assert "5 operations" in doubt


@pytest.mark.parametrize("stride", [1, 4])
def test_a_copy_is_rejected_after_sorting(stride):
    with pytest.raises(AnalysisError, match=f"{600 // stride} operations"):
        doubts(sorted(LOG + LOG[::stride], key=ORDERS["start"]))


def test_a_part_of_a_merged_log_is_rejected_even_in_whole_seconds():
    log = random_log(random.Random(1), 20_000, rate=300, decimals=(0, 0), order="start")
    with pytest.raises(AnalysisError, match="expected each operation once"):
        doubts(log, log[::4])


def test_batches_cannot_be_told_from_many_sorted_copies():
    (doubt,) = doubts(sorted(LOG * 4, key=ORDERS["start"]))
    assert "unless they were sent together" in doubt


@pytest.mark.parametrize("times", [10, 1000, 5000, 100_000])
def test_a_coarse_clock_is_no_overlap(times):
    draw = random.Random(times)
    assert not doubts(*(sorted((draw.randrange(times), draw.randrange(3)) for _ in range(5000)) for _ in range(6)))


@pytest.mark.parametrize("latency", [lambda n: 1, lambda n: 1000 * (100 - n)], ids=["steady", "stalled"])
def test_probes_with_one_schedule_may_agree(latency):
    probe = [(n, latency(n)) for n in range(100)]
    assert len(doubts(probe, probe[:50])) == 1


def test_pairs_with_different_keys_are_no_copies(imported):
    pairs = [one._replace(key=f"{one.key}-{n}") for one in LOG for n in range(2)]
    assert len(imported(as_table(pairs)).trace("latency")) == 1200


def test_request_ids_show_a_sorted_copy_on_any_clock(imported):
    log = random_log(random.Random(1), 1000, rate=300, decimals=(0, 0), order="start")
    log = [one._replace(key=f"r{n}") for n, one in enumerate(log)]
    assert "250 operations" in imported(as_table(sorted(log + log[::4])).replace("key", "request_id"))


def test_a_copy_in_order_is_rejected_even_if_all_rows_repeat():
    draw = random.Random(1)
    log = [(n // 1000, draw.randint(1, 5)) for n in range(3000)]
    assert not doubts(log)
    with pytest.raises(AnalysisError, match="expected each operation once"):
        doubts(log[:1600], log[1500:])
