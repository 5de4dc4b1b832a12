import Raft
import RaftBase
import Testing

@testable import RaftNetworkModel

struct RoundTripFileTests {
  private func read(_ text: String, interval: TimeSpan? = nil) throws -> [[Double]] {
    try RoundTripFile.trace(Array(text.utf8), interval: interval).samples.map {
      [$0.at.seconds, $0.roundTrip.milliseconds]
    }
  }

  /// The second ping of each is lost.
  @Test(arguments: [
    """
    PING b (192.0.2.1) 56(84) bytes of data.
    64 bytes from b (192.0.2.1): icmp_seq=1 ttl=50 time=70.0 ms
    64 bytes from b (192.0.2.1): icmp_seq=3 ttl=50 time=90.0 ms
    64 bytes from b (192.0.2.1): icmp_seq=3 ttl=50 time=95.0 ms (DUP!)
    64 bytes from b (192.0.2.1): icmp_seq=4 ttl=50 time=80.0 ms

    --- b ping statistics ---
    4 packets transmitted, 3 received, 25% packet loss, time 3004ms
    rtt min/avg/max/mdev = 70.000/80.000/90.000/8.165 ms
    """,
    """
    [1700000000.070000] 64 bytes from 192.0.2.1: icmp_seq=65535 ttl=50 time=70.0 ms
    [1700000002.090000] 64 bytes from 192.0.2.1: icmp_seq=1 ttl=50 time=90.0 ms
    [1700000003.080000] 64 bytes from 192.0.2.1: icmp_seq=2 ttl=50 time=80.0 ms
    """,
    """
    64 bytes from 192.0.2.1: icmp_seq=0 ttl=50 time=70.000 ms
    Request timeout for icmp_seq 1
    64 bytes from 192.0.2.1: icmp_seq=2 ttl=50 time=90.000 ms
    64 bytes from 192.0.2.1: icmp_seq=3 ttl=50 time=80.000 ms
    """,
    "Antwort von 192.0.2.1: Bytes=32 Zeit=70ms TTL=50\r\nZeitüberschreitung der Anforderung.\r\n"
      + "Antwort von 192.0.2.1: Bytes=32 Zeit=90ms TTL=50\r\nAntwort von 192.0.2.1: Bytes=32 Zeit=80ms TTL=50\r\n",
    "at_s,rtt_ms\n0,70\n1,\n2,90\n3,80\n",
    "timestamp;rtt_ms\n2024-05-01T10:00:00Z;70,0\n2024-05-01T10:00:02Z;90,0\n2024-05-01T10:00:03Z;80,0\n",
  ])
  func everyFormatReadsTheSame(text: String) throws {
    let found = try read(text).joined()
    #expect(found.count == 6 && zip(found, [0, 70, 2, 90, 3, 80]).allSatisfy { abs($0 - $1) < 1e-5 })
  }

  @Test(arguments: [
    "64 bytes from a: icmp_seq=1 ttl=5 time=7 ms\n64 bytes from b: icmp_seq=2 ttl=5 time=7 ms",
    "64 bytes from a: icmp_seq=1 ttl=5 time=7 ms\n64 bytes from a: icmp_seq=1 ttl=5 time=7 ms",
    "Reply from a: bytes=32 time<1ms TTL=128\nReply from a: bytes=32 time<1ms TTL=128",
    "at_s,rtt_ms\n0,70\n", "at_s,rtt_ms\n0,70\n1,-3\n",
  ])
  func unusableFilesAreRefused(text: String) {
    #expect(throws: UserFileError.self) { try read(text) }
  }

  @Test func aTraceRepeatsAndItsPartsAgreeWithIt() throws {
    let trace = try RoundTripFile.trace(Array("at_s,rtt_ms\n5,70\n6,90\n7,80\n".utf8))
    func delay(_ trace: RoundTripTrace, _ milliseconds: Int64) -> Double {
      trace.delay(at: .milliseconds(milliseconds), mean: trace.meanDelay).delay.milliseconds
    }
    #expect([0, 999, 1_000, 2_999, 3_000, 4_500].map { delay(trace, $0) } == [35, 35, 45, 40, 35, 45])
    let part = trace.part(from: .milliseconds(2_500), length: .seconds(1))
    #expect([0, 499, 500, 999].allSatisfy { delay(part, $0) == delay(trace, 2_500 + $0) })
    let long = trace.part(from: .milliseconds(1_750), length: .seconds(20))
    #expect(stride(from: 0, to: 20_000, by: 125).allSatisfy { delay(long, $0) == delay(trace, 1_750 + $0) })
  }
}
