"""Latencies between sites, and the round trips of one link."""

import re

import pytest
from converted import answers, converted, in_spec


def test_a_matrix_becomes_pairs():
    matrix = "rtt_ms;Oslo;Paris;Rome\nOslo;0,3;31,25;45\nParis;31,25;0,3;-\nRome;46;-;0,3\n"
    converted(matrix).gives("Oslo,Oslo,0.3 Oslo,Paris,31.25 Oslo,Rome,45 Paris,Paris,0.3 Rome,Oslo,46 Rome,Rome,0.3")
    assert "a,b,1020" in converted("rtt_ms\ta\tb\na\t\t1,020\nb\t1,030.5\t").rows


def test_a_matrix_can_be_in_markdown():
    matrix = "| RTT (ms) | a | b |\n|---|---|---|\n| a | 1 | 61.5 |\n| b | 61.5 | |\n"
    converted(matrix).gives("a,a,1 a,b,61.5 b,b,0.2")
    converted("RTT in ms\n\n" + matrix.replace("RTT (ms)", "")).gives("a,a,1 a,b,61.5 b,b,0.2")


def test_a_spec_gets_the_pairs_in_their_order():
    pairs = '\ufeff# at home\nto, from ,rtt_ms\r\n\nb,a,10.5\r\na,b,11\n"São Paulo",a,3e1\na,a,0.3'
    in_spec(pairs, "latencies").gives("a,b,10.5 b,a,11 a,Sao-Paulo,30 a,a,0.3")
    in_spec("from,to,one_way_ms\nb,a,7.25", "latencies").gives("b,a,14.5")


@pytest.mark.parametrize(
    ("text", "warning"),
    [
        ("from,to,rtt_ms\nNorth Coast,b,41.5ms", None),
        ("from;to;RTT\nNorth Coast;b;0,0415 s", None),
        ("from\tto\trtt_ms\nNorth Coast\tb\t41.5\nNorth Coast\tIsles\t1\nb\tIsles\t2", None),
        ("from,to,rtt,unit\nNorth Coast,b,41500,us", None),
        ("id;Origin;Target;RTT (ms);Remarks\n1;North Coast;b;41,5;checked", "not used: id, Remarks"),
        ("rtt_ms,North Coast,b\nNorth Coast,-,41.5\nIsles,130,152\nb,43,", None),
        ("Round trips in ms,,\n,North Coast,b\nNorth Coast,0.2,41.5\nb,n/a,0.2", None),
        ("One-way delay (µs), every 10 s\n;North Coast;b\nNorth Coast;;20750\nb;;", None),
    ],
)
def test_a_round_trip_is_read_from_every_form(text, warning):
    found = converted(text)
    assert ["North-Coast", "b", "41.5"] in found.table, found.messages
    assert warning in found.messages if warning else not found.messages


@pytest.mark.parametrize(
    ("text", "round_trips"),
    [
        ("from,to,latency\na,b,4", "4 0.004 4000 8 0.008 8000"),
        ("from,to,latency_ms\na,b,4", "4 8"),
        ("from,to,latency\na,b,4 s", "4000 8000"),
        ("from,to,rtt\na,b,4", "4 0.004 4000"),
        ("Region(s),a,b\na,0,4\nb,4,0", "4 0.004 4000 8 0.008 8000"),
        ('"a" "b"\n"a" NA 4\n"b" 4 NA', "4 0.004 4000 8 0.008 8000"),
        ("One-way delays\n,a,b\na,0,4\nb,4,0", "8 0.008 8000"),
        ("at_s,rtt\n0,1\n1,4", "4 0.004 4000"),
        ("at_s,latency_ms\n0,1\n1,4", "4 8"),
    ],
)
def test_the_unit_and_the_direction_of_delays_are_asked_for(text, round_trips):
    assert [rows.split()[1].split(",")[-1] for rows in answers(text)] == round_trips.split()


def test_a_column_of_any_name_can_hold_the_delays():
    in_spec("from,to,rtt_ms,p99\na,b,1,4", "latencies", "--value-column p99=rtt_ms").gives("a,b,4", "not used")
    converted("rtt_ms,a,b\na,0,4\nb,4,0", "--value-column a=rtt_ms").fails("all=rtt_ms")


@pytest.mark.parametrize("text", ["from,to,rtt_ms\na,b,7\nTotal,,7", "rtt_ms,a,b,Total\na,,7,7\nb,7,,7\nTOTAL,7,7,14"])
def test_a_total_is_no_site(text):
    converted(text).gives("a,a,0.2 a,b,7 b,b,0.2", "'Total'")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "found nothing"),
        ("from,to,rtt_ms", "found no row"),
        ("a,b,10\nb,c,20\na,c,30", "found no header"),
        ("from,to,avg\na,b,1", "found the columns from, to, avg"),
        ("ms\ta\tb\na\t\t1,020\nb\t30.5\t", "line 2, column b"),
        ("ms;a;b\na;;1.020\nb;30;", "--decimal-mark"),
        ("rtt_ms,a,b\na,0,9\nb,0,0", "found '0', expected a delay between two sites"),
        ("ms,a,b\na,,9,5\nb,1,", "line 2: found 4 fields, expected 3"),
        ("One-way delays\nrtt,a,b\na,,1\nb,1,", "a heading with two meanings"),
        ("from,to,rtt_ms\na b,c,1\na-b,d,1", "line 3, column from: found 'a-b', expected one spelling"),
        ("from,from,to,rtt_ms\na,b,c,1", "from (1) and from (2)"),
        ("from,to,rtt_ms,one_way_ms\na,b,2,1", "found rtt_ms and one_way_ms"),
        ("from,to,rtt_ms\na,b,9,5", "a number with a decimal comma needs quotes"),
        ("from,to,one_way_ms\na,b,-1", "expected milliseconds in 0 ... 60000"),
        *((f"from,to,rtt_ms\n\na,b,{cell}", "line 3") for cell in ("fast", "5 km", "nan", "0x10", "", "120001")),
        *((f"from,to,rtt_ms\n{site},b,1", "expected a site's name") for site in ("?", "", "東京")),
        ("from,to,rtt_ms\na,b,1\nb,a,1\na,b,2", "line 4"),
        ('from,to,rtt_ms\n"a,b,1', "line 2: found an unterminated quote"),
        ("from,to,rtt_ms\n" + "".join(f"s,s{number},1\n" for number in range(512)), "at most 512 sites"),
    ],
    ids=lambda value: value[:40],
)
def test_an_error_in_latencies_names_its_place(text, message):
    converted(text, "--kind latencies").fails(message)


def pings(reply, header=""):
    """The second of four is lost."""
    rows = ((1, 70), (3, 90), (4, 80))
    return header + "".join(reply.format(n=n, ms=ms, stamp=f"[{1700000000 + n}.0{ms}000]") + "\n" for n, ms in rows)


@pytest.mark.parametrize(
    "text",
    [
        pings("64 bytes from b (192.0.2.1): icmp_seq={n} ttl=50 time={ms}.0 ms", "PING b 56(84) bytes of data.\n")
        + "64 bytes from b (192.0.2.1): icmp_seq=4 ttl=50 time=95.0 ms (DUP!)\n\n--- b ping statistics ---\n"
        + "4 packets transmitted, 3 received, 25% packet loss, time 3004ms\nrtt min/avg/max/mdev = 70/80/90/8 ms",
        pings("{stamp} 64 bytes from 192.0.2.1: icmp_seq={n} ttl=50 time={ms}.0 ms")
        .replace("seq=1", "seq=65535")
        .replace("seq=3", "seq=1")
        .replace("seq=4", "seq=2"),
        pings("16 bytes from 2001:db8::1, icmp_seq={n} hlim=50 time={ms}.000 ms"),
        pings("2026-03-02 09:00:0{n}: 64 bytes from 192.0.2.1: icmp_seq={n} ttl=57 time={ms} ms"),
        pings("Mon Mar  2 09:00:0{n} UTC 2026: 64 bytes from 2001:db8::1: icmp_seq={n} ttl=57 time={ms} ms"),
        pings("{stamp} 64 字节，来自 192.0.2.1: icmp_seq={n} ttl=47 时间={ms}.0 毫秒"),
        pings("64 バイト応答 送信元 192.0.2.1: icmp_seq={n} ttl=47 時間={ms}.0ミリ秒"),
        pings("64 octets de 192.0.2.1 : icmp_seq={n} ttl=47 temps={ms},0 ms"),
        "Antwort von 192.0.2.1: Bytes=32 Zeit=70ms TTL=50\r\nZeitüberschreitung der Anforderung.\r\n"
        "Antwort von 192.0.2.1: Bytes=32 Zeit=90ms TTL=50\r\nAntwort von 192.0.2.1: Bytes=32 Zeit=80ms TTL=50\r\n",
        "Réponse de 192.0.2.1 : octets=32 temps=70 ms TTL=50\nDélai d'attente de la demande dépassé.\n"
        "Ответ от 192.0.2.1: число байт=32 время=90мс TTL=50\nTừ 192.0.2.1: byte=32 thời gian=80ms TTL=50\n",
        "Reply from ::1: time=70ms\nRequest timed out.\nReply from ::1: time=90ms\nReply from ::1: time=80ms\n",
        "at_s,rtt_ms\n0,70\n1,\n2,90\n3,80\n",
        "timestamp;rtt_ms\n2024-05-01T10:00:00Z;70,0\n2024-05-01T10:00:01Z;\n"
        "2024-05-01T10:00:02Z;90,0\n2024-05-01T10:00:03Z;80,0\n",
    ],
    ids=range(13),
)
def test_every_form_of_pings_reads_the_same(text):
    has_times = re.search("transmitted|1700000|09:00|rtt_ms", text)
    if not has_times:
        converted(text).fails("expected --period", "eraft import 0 --out out.csv --period 1s")
    converted(text, "" if has_times else "--period 1s").gives("0,70 2,90 3,80", "1 lost ping ")


@pytest.mark.parametrize(
    ("prefix", "totals"), [("", "4 packets transmitted, 3 received, 25% packet loss, time 603ms"), ("09:00:00 ", "")]
)
def test_faster_pings_are_not_taken_to_be_a_second_apart(prefix, totals):
    text = pings(prefix + "64 bytes from 192.0.2.1: icmp_seq={n} ttl=50 time={ms} ms") + totals
    converted(text).fails("expected --period")
    converted(text, "--period 200ms").gives("0,70 0.4,90 0.6,80", "1 lost ping ")


@pytest.mark.parametrize(("answered", "start"), [(range(20), "20s"), (range(20, 40), "0s")])
def test_pings_that_only_the_totals_show_are_lost_too(answered, start):
    text = "".join(f"[{1790000000 + n}.07] 64 bytes from a: icmp_seq={n + 1} ttl=50 time=70 ms\n" for n in answered)
    text += "40 packets transmitted, 20 received"
    converted(text).fails("20 lost pings in a row", f"from {start}")
    converted(text, "--gaps hold").gives(" ".join(f"{n},70" for n in range(20)))


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("from a: icmp_seq=1 ttl=5 time=7 ms\nfrom b: icmp_seq=2 ttl=5 time=7 ms", "one host"),
        ("from a: icmp_seq=1 ttl=5 time=7 ms\nfrom a: icmp_seq=1 ttl=5 time=7 ms", "start again"),
        ("Reply from a: bytes=32 time<1ms TTL=128\nReply from a: bytes=32 time<1ms TTL=128", "below 1 ms"),
        ("at_s,rtt_ms\n0,70\n", "at least two"),
        ("at_s,rtt_ms\n0,70\n1,-3\n", "line 3"),
    ],
)
def test_unusable_pings_are_rejected(text, message):
    converted(text).fails(message)


def test_equal_round_trips_all_stay():
    text = "".join(f"64 bytes from a: icmp_seq={number} ttl=50 time=40 ms\n" for number in range(3))
    converted(text, "--period 200ms").gives("0,40 0.2,40 0.4,40")


@pytest.mark.parametrize(
    ("header", "reply", "loss"),
    [
        ("", "[{0}.07] 64 bytes from a: icmp_seq={1} ttl=50 time=70 ms\n", ""),
        ("at_s,rtt_ms\n", "{1},70\n", "{1},\n"),
        ("timestamp,rtt_ms\n", "{0},70\n", ""),
    ],
)
def test_a_link_that_was_down_does_not_replay_as_a_perfect_one(header, reply, loss):
    text = header + "".join((loss if 20 <= n < 40 else reply).format(1790000000 + n, n) for n in range(60))
    in_spec(text, "round-trips").fails("20 lost pings in a row, for 20 s from 20s", "--gaps hold")
    converted(text, "--gaps hold").gives(" ".join(f"{n},70" for n in range(60) if not 20 <= n < 40))
    for part in ("--to 20s", "--from 40s"):
        converted(text, part).gives(" ".join(f"{n},70" for n in range(20)))


@pytest.mark.parametrize("slow", [500, 900])
def test_a_slow_reply_is_no_lost_ping_and_hides_none(slow):
    def table(numbers):
        replies = ((n, slow if n == 10 else 20) for n in numbers)
        return "timestamp,rtt_ms\n" + "".join(f"{1790000000 + n + ms / 1000:.3f},{ms}\n" for n, ms in replies)

    whole = converted(table(range(60)))
    assert (len(whole.table), whole.messages) == (60, "")
    with_gap = table([*range(20), *range(40, 60)])
    converted(with_gap).fails("20 lost pings in a row, for 20 s from 20s")
    assert [len(rows.split()) for rows in answers(with_gap)] == [40]


def test_a_pause_in_uneven_pings_is_asked_about():
    times = [100 * n + at for n in range(10) for at in (0, 2, 10, 40)]
    text = "timestamp,rtt_ms\n" + "".join(f"{1790000000 + at},20\n" for at in times)
    converted(text).gives(" ".join(f"{at},20" for at in times))
    converted(f"{text}1790009000,20\n").fails("lost pings in a row", "--gaps hold")


def test_a_column_of_units_counts_for_round_trips():
    converted("at_s,rtt_ms,unit\n0,700,us\n1,900,us").gives("0,0.7 1,0.9")
    converted("at_s,rtt_ms,Units\n0,7,ticks\n1,9,ticks").fails("line 2, column Units")
