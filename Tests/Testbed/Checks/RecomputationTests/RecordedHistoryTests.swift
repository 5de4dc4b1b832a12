import Foundation
import Raft
import RaftKeyValue
import RaftRecomputation
import RaftTraces
import RaftVerification
import RaftWorkload
import Testing

@Test("A history read back from its file has the same verdict")
func fromFile() throws {
  let path = FileManager.default.temporaryDirectory.path + "/eraft-recomputation-\(UUID().uuidString).jsonl"
  defer { try? FileManager.default.removeItem(atPath: path) }
  var shape = HistoryGenerator.Shape()
  shape.clients = 5
  shape.keys = 3
  shape.unknownShare = 0.05
  var generator = HistoryGenerator(shape: shape, seed: 3)
  var entries = (0..<200).map { _ in HistoryEntry(generator.next(), site: "here") }
  #expect(try check(entries, path) == .linearizable)
  let victim = try #require(entries.lastIndex { $0.operation.isRead && $0.outcome != .unknown })
  entries[victim].outcome = .ok(.value(Array("never written".utf8)))
  guard case .violation = try check(entries, path) else {
    Issue.record("a read of what nobody wrote was let pass")
    return
  }
  #expect(throws: TraceError.self) { try History.read(path: path + ".missing") }
}

private func check(_ entries: [HistoryEntry], _ path: String) throws -> LinearizabilityVerdict {
  try? FileManager.default.removeItem(atPath: path)
  let writer = try HistoryWriter(path: path)
  for entry in entries { try writer.write(entry) }
  _ = try writer.close()
  let (history, isTruncated) = try History.read(path: path)
  #expect(!isTruncated)
  return LinearizabilityChecker().check(history).verdict
}

extension HistoryEntry {
  fileprivate init(_ record: CommandRecord, site: String) {
    self.init(
      client: record.client, sequence: record.sequence, site: site, operation: record.operation,
      invoked: record.started, returned: record.ended, consistency: record.consistency, outcome: record.outcome)
  }
}
