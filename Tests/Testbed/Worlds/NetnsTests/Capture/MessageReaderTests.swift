import Foundation
import RaftKeyValue
import RaftTraces
import RaftWire
import Testing

@testable import Raft
@testable import RaftNetns

@Suite("Frames are read back from the packets that carried them")
struct MessageReaderTests {
  private static let start: Int64 = 1_000_000_000

  private static func bytes(_ frame: Frame) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: FrameEncoder.size(of: frame))
    _ = bytes.withUnsafeMutableBytes { FrameEncoder.write(frame, group: GroupID(0), to: $0) }
    return bytes
  }

  private static func hello(_ node: UInt32, role: StartRole = .voter) -> [UInt8] {
    let introduction = NodeIntroduction(
      node: NodeID(node), incarnation: 1, role: role, locality: Locality(0), site: "here")
    return bytes(
      .hello(Hello(cluster: ClusterID(high: 0, low: 1), receiver: nil, sender: .node(introduction), groupCount: 1)))
  }

  private static func append(_ first: Int, count: Int, payload: Int = 20) -> [UInt8] {
    let entries = (0..<count).map { _ in Entry(term: Term(3), payload: .command([UInt8](repeating: 7, count: payload)))
    }
    return bytes(
      .message(
        Envelope(
          from: NodeID(1), to: NodeID(2),
          message: .appendEntries(
            AppendEntries(
              term: Term(3), round: Round(9), previous: LogPosition(index: LogIndex(UInt64(first - 1)), term: Term(3)),
              commit: LogIndex(4), entries: entries)))))
  }

  /// A connection from the first host to the second whose segments take a millisecond.
  private struct Connection {
    var run: FakeRun
    var sequence: UInt32 = 0xFFFF_FF00
    var time = MessageReaderTests.start
    var number: UInt16 = 0

    init() throws { run = try FakeRun() }

    mutating func open() {
      run.pass(.segment(from: 1, to: 2, sequence: sequence, flags: 2), at: time, after: 1_000_000)
      sequence &+= 1
    }

    /// Sends a segment; a sighting that is not `isSeen` is missing from the capture.
    mutating func send(
      _ payload: [UInt8], at sequence: UInt32? = nil, isSeen: Bool = true, residence: Int64? = 1_000_000
    ) {
      time += 1_000_000
      number += 1
      let packet = PacketBytes.segment(
        from: 1, to: 2, sequence: sequence ?? self.sequence, identification: number, payload: payload)
      if isSeen {
        run.pass(packet, at: time, after: residence)
      } else if let residence {
        run.capture.add(packet.exit, at: FakeRun.origin + time + residence)
      }
      if sequence == nil { self.sequence &+= UInt32(payload.count) }
    }

    /// The second host acknowledges all data.
    mutating func acknowledge() {
      time += 5_000_000
      run.pass(
        .segment(from: 2, to: 1, ports: (7_000, 40_000), sequence: 1, acknowledgement: sequence), at: time,
        after: 1_000_000)
    }

    func read() throws -> (rows: [WireRow], tally: MessageTally) {
      try run.write()
      let tally = try MessageTrace.write(to: try RunDirectory(ended: run.path))
      return (try CSVReader<WireRow>.readAll(path: "\(run.path)/wire.csv").rows, tally)
    }
  }

  @Test(arguments: [1, 7, 100, 1_448])
  func framesAreReassembledAtAnySegmentSize(segment: Int) throws {
    var connection = try Connection()
    connection.open()
    let stream = Self.hello(1) + Self.append(5, count: 3) + Self.append(8, count: 0) + Self.append(8, count: 100)
    for start in stride(from: 0, to: stream.count, by: segment) {
      connection.send(Array(stream[start..<min(start + segment, stream.count)]))
    }
    let (rows, tally) = try connection.read()
    #expect(rows.map(\.message) == ["hello", "append-entries", "append-entries", "append-entries"])
    #expect(rows.map(\.first) == [nil, LogIndex(5), nil, LogIndex(8)])
    #expect(rows.map(\.last) == [nil, LogIndex(7), nil, LogIndex(107)])
    #expect(rows.map(\.group) == [nil, "g0", "g0", "g0"])
    #expect(rows[1].term == Term(3) && rows[1].round == Round(9) && rows[1].commit == LogIndex(4))
    #expect(rows.map(\.bytes).reduce(0, +) == stream.count)
    #expect(rows.allSatisfy { $0.from == "us-east-1.0" && $0.to == "us-west-2.0" })
    #expect(rows.allSatisfy { $0.arrived == $0.sent + .milliseconds(1) })
    // The last byte of the first frame is in the segment in which it ends.
    let ends = (Self.hello(1).count - 1) / segment + 1
    #expect(rows.first?.sent == Instant.zero + .nanoseconds(Self.start) + .milliseconds(Int64(ends)))
    #expect(tally.lines.map(\.role) == ["follower", "leader"])
    #expect(tally.bytes(role: "leader") == stream.count - Self.hello(1).count)
    #expect(tally.streams == MessageTally.Streams(read: 1))
  }

  @Test func aRetransmissionCountsOnceAndSetsTheArrivalTime() throws {
    var connection = try Connection()
    connection.open()
    connection.send(Self.hello(1))
    let sequence = connection.sequence
    connection.send(Self.append(5, count: 1), residence: nil)
    connection.send(Self.append(6, count: 1))
    connection.send(Self.append(5, count: 1), at: sequence)
    let (rows, tally) = try connection.read()
    #expect(rows.map(\.first) == [nil, LogIndex(5), LogIndex(6)])
    // Both frames are complete at the receiver once the lost segment is retransmitted.
    #expect(rows[1].sent < rows[2].sent && rows[1].arrived == rows[2].arrived)
    #expect(rows[1].arrived == Instant.zero + .nanoseconds(connection.time) + .milliseconds(1))
    #expect(tally.streams.skippedBytes == 0 && tally.unarrived == 0)
  }

  @Test func missingDataIsSkippedAndReadingContinues() throws {
    var connection = try Connection()
    connection.open()
    connection.send(Self.hello(1))
    let long = Self.append(5, count: 1, payload: 3_000)
    connection.send(Array(long[..<1_400]))
    connection.send(Array(long[1_400..<2_800]), isSeen: false)
    connection.send(Array(long[2_800...]))
    connection.send(Self.append(6, count: 1))
    connection.acknowledge()
    connection.send(Self.append(7, count: 1))
    let (rows, tally) = try connection.read()
    #expect(rows.filter { $0.from == "us-east-1.0" }.map(\.first) == [nil, LogIndex(6), LogIndex(7)])
    #expect(tally.streams.recoveries == 1 && tally.streams.skippedBytes == long.count)
  }

  @Test func aStreamThatIsOlderThanTheCaptureIsReadFromItsNextFrame() throws {
    var connection = try Connection()
    connection.send(Array(Self.append(4, count: 9)[30...]))
    connection.send(Self.append(5, count: 2) + Self.append(7, count: 1))
    let (rows, tally) = try connection.read()
    #expect(rows.map(\.first) == [LogIndex(5), LogIndex(7)])
    #expect(tally.streams.read == 1 && tally.streams.recoveries == 1)
  }

  @Test func segmentsOutOfOrderAndOverlappingMakeOneStream() throws {
    var connection = try Connection()
    connection.open()
    let stream = Self.hello(1) + Self.append(5, count: 40)
    let start = connection.sequence
    for range in [0..<50, 300..<stream.count, 200..<400, 40..<210, 0..<60] {
      connection.send(Array(stream[range]), at: start &+ UInt32(range.lowerBound))
    }
    let (rows, tally) = try connection.read()
    #expect(rows.map(\.message) == ["hello", "append-entries"])
    #expect(tally.streams == MessageTally.Streams(read: 1))
  }

  @Test func aFrameThatNeverArrivesHasNoArrival() throws {
    var connection = try Connection()
    connection.open()
    connection.send(Self.hello(1))
    connection.send(Self.append(5, count: 1), residence: nil)
    let (rows, tally) = try connection.read()
    #expect(rows.map { $0.arrived == nil } == [false, true])
    #expect(tally.unarrived == 1)
  }

  @Test func otherStreamsAreCountedAndNotRead() throws {
    for (payload, expected) in [
      ([0x16, 0x03, 0x01, 0x02, 0x00, 0x01], MessageTally.Streams(encrypted: 1)),
      (Array("GET / HTTP/1.1\r\n\r\n".utf8), MessageTally.Streams(unreadable: 1)),
      (Self.append(5, count: 1), MessageTally.Streams(unreadable: 1)),
    ] {
      var connection = try Connection()
      connection.open()
      connection.send(payload)
      let (rows, tally) = try connection.read()
      #expect(rows.isEmpty && tally.streams == expected)
    }
  }

  @Test func aHandshakeOfAnotherVersionIsNoticed() {
    var hello = Self.hello(1)
    var stream = FrameStream(fromBeginning: true)
    hello.replaceSubrange(16..<20, with: [1, 0, 4, 0])
    hello.withUnsafeBytes { stream.add($0) { _, frame, _ in #expect(frame == nil) } }
    let version = stream.otherVersion
    #expect(version == 4)
  }

  @Test func leaseMessagesHaveTheirOwnNames() throws {
    let (term, holder, index) = (Term(3), Incarnation(2), LogIndex(9))
    let messages = [
      ReadIndexRequest(term: term, id: ReadID(1)).wrapped,
      LeaseRequest(term: term, incarnation: holder, sent: .zero).wrapped,
      InvalidationAck(term: term, incarnation: holder, covered: index).wrapped,
      LeaseRelease(term: term, incarnation: holder, through: .zero).wrapped,
      LeaseGrant(term: term, incarnation: holder, requested: .zero, span: .seconds(1), floor: index).wrapped,
      Invalidation(term: term, previous: LogIndex(7), last: index, footprint: Footprint()).wrapped,
      LeaseRecall(term: term).wrapped,
      ReadIndexResponse(term: term, id: ReadID(1), index: index).wrapped,
    ]
    var connection = try Connection()
    for message in messages {
      connection.send(Self.bytes(.message(Envelope(from: NodeID(1), to: NodeID(2), message: message))))
    }
    let (rows, tally) = try connection.read()
    let names = [
      "read-index-request", "lease-request", "invalidation-ack", "lease-release",
      "lease-grant", "invalidation", "lease-recall", "read-index-response",
    ]
    #expect(rows.map(\.message) == names)
    #expect(rows.map(\.last) == [nil, nil, index, nil, nil, index, nil, nil])
    #expect(rows.allSatisfy { $0.term == term && $0.first == nil })
    #expect(tally.lines.map(\.message).sorted() == names.sorted())
  }

  @Test func everyFrameTypeHasAName() {
    #expect(FrameKind.appendEntries.word == "append-entries")
    #expect(Set(FrameKind.allCases.map(\.word)).count == FrameKind.allCases.count)
    #expect(FrameKind.allCases.allSatisfy { $0.word.allSatisfy { $0.isLowercase || $0 == "-" } })
  }
}
