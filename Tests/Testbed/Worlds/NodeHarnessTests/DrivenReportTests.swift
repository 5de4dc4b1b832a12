import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftNodeHarness
@testable import RaftRuntime

/// The reports of driven processes round-trip.
@Suite struct DrivenReportTests {
  private func line(_ write: (inout ReportLine) -> Void) -> String {
    var line = ReportLine()
    write(&line)
    #expect(line.bytes.last == UInt8(ascii: "\n"))
    return String(decoding: line.bytes.dropLast(), as: UTF8.self)
  }

  @Test func reportsOfNodesAreReadBack() {
    let at = Instant(nanoseconds: 123_456_789)
    let configuration = Configuration(
      voters: [NodeID(0), NodeID(2)], outgoing: [NodeID(0), NodeID(1)], learners: [NodeID(7)], learnersNext: [],
      leavesAutomatically: true)
    let sample = NodeSample(
      at: at, links: [.init(node: NodeID(1), framesOut: 1, bytesOut: 2, framesIn: 3, bytesIn: 4)],
      cpuTime: .milliseconds(5), role: .preCandidate, last: LogIndex(9), commit: LogIndex(8), applied: LogIndex(7),
      digest: .max, turns: 11, operations: 12)
    let reports: [NodeReport] = [
      .up, .ready(at: at), .caughtUp(bytesReceived: 5_000_000_000, at: at), .failed("cannot listen: in use"),
      .role(.leader, term: Term(3), at: at),
      .role(.preCandidate, term: Term(3), at: at), .campaign(.transfer, term: Term(4), at: at),
      .campaign(.preVote, term: Term(4), at: at), .configuration(configuration, index: LogIndex(12), at: at),
      .hired(NodeID(5), at: at), .lost(NodeID(5), at: at), .snapshot(last: LogIndex(100), at: at),
      .applied(AppliedCommand(client: ClientID(1_000_001), sequence: SequenceNumber(2), index: LogIndex(3))),
      .notice(timeLeft: .seconds(120), at: at), .sample(sample),
    ]
    for report in reports {
      let text = line { report.write(to: &$0) }
      #expect(NodeReport(line: text) == report, "\(text)")
    }
  }

  @Test func reportsOfLoadsAreReadBack() {
    let key = Key([0, 10, 32, 255])
    let outcomes: [(Operation, CommandRecord.Outcome, NodeID?, Responder?)] = [
      (.get(key), .ok(.value(nil)), NodeID(1), .observer), (.get(key), .ok(.value([10, 13])), NodeID(1), .leader),
      (.put(key, [1, 2, 3]), .ok(.stored), NodeID(2), .follower), (.put(key, []), .unknown, nil, nil),
      (.get(key), .failed, NodeID(1), .follower),
    ]
    for (operation, outcome, server, role) in outcomes {
      let command = CommandRecord(
        client: ClientID(7), sequence: SequenceNumber(8), site: SiteID(2), operation: operation, consistency: .bounded,
        started: Instant(nanoseconds: 2), ended: Instant(nanoseconds: 3), server: server, role: role, attempts: 4,
        outcome: outcome)
      let record = OperationRecord(
        client: ClientID(7), sequence: SequenceNumber(8), site: SiteID(2), kind: .readModifyWrite, key: key,
        consistency: .bounded, intended: Instant(nanoseconds: 1), started: Instant(nanoseconds: 2),
        ended: Instant(nanoseconds: 3), server: server, role: role, attempts: 4,
        outcome: OperationRecord.Outcome(outcome))
      let told = LoadReport.told(through: Instant(nanoseconds: 7))
      for report in [LoadReport.command(command), .operation(record), .filled(12), told, .up, .done] {
        let text = line { report.write(to: &$0) }
        #expect(LoadReport(line: text) == report, "\(text)")
      }
    }
  }

  @Test func clientTrafficIsReadBack() {
    let links = [1, 5].map {
      NodeSample.Link(node: NodeID($0), framesOut: 1, bytesOut: 2, framesIn: 3, bytesIn: .max)
    }
    for report in [LoadReport.traffic(links), .traffic([])] {
      #expect(LoadReport(line: line { report.write(to: &$0) }) == report)
    }
    #expect(LoadReport(line: "traffic 1 2 3 4") == nil)
  }

  @Test func otherLinesAreNotReports() {
    for text in [
      "", "rolle 1 leader 2", "role x leader 2", "role 1 king 2", "sample 1", "applied 1 2", "configuration 1 2 a",
    ] {
      #expect(NodeReport(line: text) == nil, "\(text)")
    }
    for text in [
      "", "operation read 0 1 2 3 1 - zz -", "command 0 2 3 1 - - 00 ok",
      "operation read 1 1 0 - local 1 2 3 - - 1 fine", "done?",
    ] {
      #expect(LoadReport(line: text) == nil, "\(text)")
    }
  }
}
