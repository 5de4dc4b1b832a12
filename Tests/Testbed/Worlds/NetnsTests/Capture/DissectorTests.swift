import Foundation
import RaftWire
import TestSupport
import Testing

@testable import Raft
@testable import RaftNetns

/// Wireshark's command line program, if it is there.
private enum Shark {
  static let path = ["/usr/bin/tshark", "/usr/local/bin/tshark"].first {
    FileManager.default.isExecutableFile(atPath: $0)
  }

  /// Reads a capture and returns a line for each packet that a filter lets through.
  static func read(_ capture: String, fields: [String], filter: String, script: String? = nil) throws -> [String] {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: path ?? "tshark")
    process.arguments =
      (script.map { ["-X", "lua_script:\($0)"] } ?? []) + ["-r", capture, "-Y", filter, "-T", "fields"]
      + fields.flatMap { ["-e", $0] }
    let output = Pipe()
    process.standardOutput = output
    process.standardError = FileHandle.nullDevice
    try process.run()
    let text = output.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    try #require(process.terminationStatus == 0)
    return String(decoding: text, as: UTF8.self).split(separator: "\n").map(String.init)
  }
}

@Suite("Wireshark shows captures and frames", .enabled(if: Shark.path != nil, "tshark is not there"))
struct DissectorTests {
  private let script = Checkout.root.appendingPathComponent("scripts/wireshark/eraft.lua").path

  private static let position = LogPosition(index: LogIndex(41), term: Term(6))
  private static let snapshot = SnapshotDescription(last: position, configuration: Configuration(voters: [NodeID(1)]))
  private static let append = AppendEntries(
    term: Term(7), round: Round(8), previous: position, commit: LogIndex(40),
    entries: [Entry(term: Term(7), payload: .command([1, 2, 3])), Entry(term: Term(7), payload: .empty)])

  /// One message of each kind of the protocol, and the term that it names.
  private static let messages: [(message: Message, term: String)] = [
    (.preVoteRequest(PreVoteRequest(term: Term(7), last: position)), "7"),
    (.preVoteResponse(PreVoteResponse(term: Term(7), isGranted: true, committed: position)), "7"),
    (.voteRequest(VoteRequest(term: Term(7), last: position, isTransfer: true)), "7"),
    (.voteResponse(VoteResponse(term: Term(7), isGranted: false)), "7"),
    (.appendEntries(append), "7"),
    (.appendAccepted(AppendAccepted(term: Term(7), round: Round(8), match: LogIndex(43))), "7"),
    (
      .appendRejected(AppendRejected(term: Term(7), round: Round(8), previous: LogIndex(41), hint: position)), "7"
    ),
    (.heartbeat(Heartbeat(term: Term(7), round: Round(8), commit: LogIndex(40))), "7"),
    (.heartbeatResponse(HeartbeatResponse(term: Term(7), round: Round(8))), "7"),
    (
      .installSnapshot(
        InstallSnapshot(term: Term(7), round: Round(8), snapshot: snapshot, offset: 0, bytes: [1], isLast: true)), "7"
    ),
    (
      .snapshotReceived(SnapshotReceived(term: Term(7), round: Round(8), last: LogIndex(41), progress: .installed)), "7"
    ),
    (.timeoutNow(TimeoutNow(term: Term(7), last: position)), "7"),
    (.readIndexRequest(ReadIndexRequest(term: Term(7), id: ReadID(3))), "7"),
    (.readIndexResponse(ReadIndexResponse(term: Term(7), id: ReadID(3), index: LogIndex(9))), "7"),
    (
      .relayAppend(
        RelayAppend(
          append: append, incarnation: Incarnation(2), assignment: 1,
          targets: [RelayTarget(node: NodeID(3), next: LogIndex(42))])), "7"
    ),
    (.relayNotice(RelayNotice(term: Term(7), incarnation: Incarnation(2), reason: .gap(NodeID(3)))), "7"),
    (
      .carriedResponses(
        CarriedResponses(envelopes: [
          Envelope(
            from: NodeID(3), to: NodeID(1),
            message: .appendAccepted(AppendAccepted(term: Term(7), round: Round(8), match: LogIndex(43))))
        ])), "7"
    ),
    (
      .enlistment(
        Enlistment(incarnation: Incarnation(2), locality: Locality(1), capacity: 4, isRetiring: false, feed: nil)), ""
    ),
    (.enlistmentAnswer(EnlistmentAnswer(term: Term(7), leader: nil, asked: .distantFuture)), "7"),
    (
      .feedRequest(
        FeedRequest(
          stream: FeedStream(5), want: .entries(after: position, window: 9), conditions: FeedConditions(fetching: .any))
      ), ""
    ),
    (
      .feedEntries(
        FeedEntries(stream: FeedStream(5), term: Term(7), previous: position, entries: append.entries, leader: nil)),
      "7"
    ),
    (.feedSnapshot(FeedSnapshot(stream: FeedStream(5), snapshot: snapshot, offset: 0, bytes: [], isLast: true)), ""),
    (.feedRefusal(FeedRefusal(stream: FeedStream(5))), ""),
    (.quorumReadRequest(QuorumReadRequest(id: ReadID(3))), ""),
    (.quorumReadResponse(QuorumReadResponse(id: ReadID(3), term: Term(7), last: LogIndex(9), configuration: nil)), "7"),
    (.leaseRequest(LeaseRequest(term: Term(7), incarnation: Incarnation(2), sent: .zero)), "7"),
    (
      .leaseGrant(LeaseGrant(term: Term(7), incarnation: Incarnation(2), requested: .zero, span: .zero, floor: .zero)),
      "7"
    ),
    (.leaseRelease(LeaseRelease(term: Term(7), incarnation: Incarnation(2), through: .zero)), "7"),
    (.leaseRecall(LeaseRecall(term: Term(7))), "7"),
    (.invalidation(Invalidation(term: Term(7), previous: .zero, last: .zero, footprint: Footprint())), "7"),
    (.invalidationAck(InvalidationAck(term: Term(7), incarnation: Incarnation(2), covered: .zero)), "7"),
    (.relayOffer(RelayOffer(isRetiring: true)), ""),
    (.feedCancel(FeedCancel(stream: FeedStream(5))), ""),
    (
      .feedKeepAlive(
        FeedKeepAlive(
          stream: FeedStream(5), term: Term(7), leader: nil, progress: FeedProgress(depth: 1, isCatchingUp: true))),
      "7"
    ),
    (.delegateBusy(DelegateBusy(term: Term(7))), "7"),
    (.leaderQuery(LeaderQuery()), ""),
    (.transferProbe(TransferProbe(term: Term(7), round: Round(1), target: NodeID(2), elector: NodeID(3))), "7"),
    (.leaderReply(LeaderReply(term: Term(7), leader: nil)), "7"),
  ]

  @Test func everyMessageIsNamedAndNoneIsDamaged() throws {
    let scratch = try Scratch()
    var capture = CaptureBytes()
    var sequence: UInt32 = 1
    capture.add(.segment(from: 1, to: 2, sequence: 0, flags: 2), at: 1)
    for (number, (message, _)) in Self.messages.enumerated() {
      let envelope = Envelope(from: NodeID(1), to: NodeID(2), message: message)
      var payload = [UInt8](repeating: 0, count: FrameEncoder.size(of: envelope))
      _ = payload.withUnsafeMutableBytes { FrameEncoder.write(envelope, group: GroupID(3), to: $0) }
      capture.add(
        .segment(from: 1, to: 2, sequence: sequence, identification: UInt16(number), payload: payload),
        at: Int64(number + 1) * 1_000_000)
      sequence += UInt32(payload.count)
    }
    let path = try scratch.write(capture.bytes, to: "a.pcap")
    let lines = try Shark.read(
      path, fields: ["eraft.kind", "eraft.term", "eraft.group", "eraft.first", "eraft.last", "eraft.damaged"],
      filter: "eraft", script: script)
    let expected = Self.messages.map { message, term in
      let word = FrameSummary(.message(Envelope(from: NodeID(1), to: NodeID(2), message: message)))
      let carries = word.first != nil
      return [message.kind.word, term, "3", carries ? "42" : "", carries ? "43" : "", ""]
        .joined(separator: "\t")
    }
    #expect(lines == expected)
    let filtered = try Shark.read(
      path, fields: ["eraft.match"], filter: "eraft.kind == \"append-accepted\" && eraft.round == 8", script: script)
    #expect(filtered == ["43"])
  }

  @Test func aRecordedCaptureOpens() throws {
    let scratch = try Scratch()
    let writer = try CaptureWriter(CaptureDirectory(path: scratch.file("capture")), limit: 100_000_000)
    let packet = PacketBytes.datagram(from: 1, to: 2, number: 7, size: 500)
    for (sighting, time) in [(packet, Int64(1_700_000_000_123_456_789)), (packet.exit, 1_700_000_000_133_456_789)] {
      var whole = sighting
      whole.kept = nil
      try whole.bytes.withUnsafeBytes {
        try writer.write(CapturedPacket(time: time, length: whole.length, bytes: $0))
      }
    }
    #expect(try writer.finish(dropped: 0).packets == 2)
    let lines = try Shark.read(
      scratch.file("capture/packets-1.pcap"),
      fields: ["frame.time_epoch", "sll.pkttype", "ip.src", "ip.dst", "frame.len", "frame.cap_len"], filter: "udp")
    #expect(
      lines == [
        "1700000000.123456789\t3\t10.77.0.1\t10.77.0.2\t548\t548",
        "1700000000.133456789\t4\t10.77.0.1\t10.77.0.2\t548\t48",
      ])
  }
}
