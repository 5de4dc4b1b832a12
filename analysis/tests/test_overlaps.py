"""A file that another contains is found, and operations that agree by chance are no copies."""

import random

from logs import as_table, random_log

LOG = random_log(random.Random(1), 600, rate=20, origin=1_780_000_000)


def test_the_log_of_a_client_is_found_in_the_merged_log(imported, tmp_path):
    own = [one for one in LOG if one.client == "c1"]
    (tmp_path / "a").write_text(as_table(own))
    assert "a: all its operations are also in in, expected each once" in imported(as_table(LOG), "a")
    assert len(imported(as_table(LOG), "--rows=operations", "a").trace("latency")) == len(LOG) + len(own)


def test_clients_with_a_coarse_clock_have_the_same_values_in_other_numbers(imported, tmp_path):
    logs = []
    for seed in range(2):
        draw = random.Random(seed)
        rows = (f"{1_780_000_000 + n // 100},{draw.randrange(3)}\n" for n in range(1000))
        logs.append("start_s,latency_ms\n" + "".join(rows))
    (tmp_path / "a").write_text(logs[0])
    assert len(imported(logs[1], "a").trace("latency")) == 2000


def test_a_fast_client_on_a_coarse_clock_repeats_itself(imported):
    draw = random.Random(1)
    rows = (f"{n // 4 / 1000},put,{int(draw.gauss(230_000, 15_000))},ok\n" for n in range(20_000))
    assert len(imported("start_s,op,latency_ns,outcome\n" + "".join(rows)).trace("latency")) == 20_000
    assert imported.messages == ""
