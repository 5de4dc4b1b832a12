import Foundation
import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Synchronization
import Testing

@testable import RaftNodeHarness
@testable import RaftRuntime

/// A driver that does not read must neither block the reporting process nor lose reports.
@Suite(.timeLimit(.minutes(2))) struct ReportPipeTests {
  /// A megabyte, far more than a pipe holds.
  private static let lines = (0..<1_000).map { "\($0) " + String(repeating: "x", count: 1_000) }

  private static func readLines(from descriptor: Int32) -> [String] {
    let data = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true).readDataToEndOfFile()
    return String(decoding: data, as: UTF8.self).split(separator: "\n").map(String.init)
  }

  @Test func writingReturnsWhileNobodyReads() throws {
    let ends = try PipeEnds()
    let pipe = ReportPipe(descriptor: ends.write) {}
    for line in Self.lines { pipe.write(Array((line + "\n").utf8)) }
    let closer = try SystemThread { [end = ends.write] in
      pipe.drain()
      close(end)
    }
    #expect(Self.readLines(from: ends.read) == Self.lines)
    closer.join()
  }

  @Test func aFullBacklogBlocksAndReportsTheStall() async throws {
    let ends = try PipeEnds()
    let pipe = ReportPipe(descriptor: ends.write, backlogLimit: 10_000) {}
    let writer = try SystemThread { [end = ends.write] in
      for line in Self.lines { pipe.write(Array((line + "\n").utf8)) }
      pipe.drain()
      close(end)
    }
    try await eventually("the writer does not block") { pipe.isStalled }
    let lines = Self.readLines(from: ends.read)
    writer.join()
    #expect(lines.filter { !$0.hasPrefix("stalled") } == Self.lines)
    let stall = try #require(lines.first { $0.hasPrefix("stalled") })
    guard case .stalled(let span) = NodeReport(line: stall) else { throw CancellationError() }
    #expect(span > .zero && LoadReport(line: stall) == .stalled(span))
  }

  @Test func withoutAHistoryValuesAreNotReported() {
    let (key, value) = (Key([1]), [UInt8](repeating: 7, count: 8 << 10))
    let cases: [(RaftKeyValue.Operation, OperationResult)] = [(.put(key, value), .stored), (.get(key), .value(value))]
    for (operation, result) in cases {
      let command = CommandRecord(
        client: ClientID(7), sequence: SequenceNumber(8), site: SiteID(0), operation: operation,
        consistency: .linearizable, started: .zero, ended: .zero, server: NodeID(1), role: .leader, attempts: 1,
        outcome: .ok(result)
      ).withoutValues
      var line = ReportLine()
      LoadReport.command(command).write(to: &line)
      #expect(line.bytes.count < 300)
      #expect(command.operation.isRead == operation.isRead && command.outcome != .ok(.value(nil)))
    }
  }
}
