@testable import Raft

extension RaftLog {
  /// All entries that the log holds.
  var held: [Entry] { entries(from: firstIndex, maximumCount: .max, maximumBytes: .max) }
}
