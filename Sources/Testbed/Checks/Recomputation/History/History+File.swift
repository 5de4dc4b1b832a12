import Raft
import RaftKeyValue
import RaftTraces
import RaftVerification

/// A history as a run recorded it, for the check of linearizability.
extension History {
  /// Reads a file in the format of `history.jsonl`, and says whether it is truncated. Without `boundedAge`, bounded reads are left out.
  package static func read(
    path: String, boundedAge: TimeSpan? = nil
  ) throws(TraceError) -> (history: History, isTruncated: Bool) {
    var reader = try HistoryReader(path: path)
    var history = History(boundedAge: boundedAge)
    while let entry = try reader.next() { history.append(entry) }
    return (history, reader.isTruncated)
  }

  package mutating func append(_ entry: HistoryEntry) {
    if let initial = entry.initial { return assume(initial.key, holds: initial.value) }
    append(
      entry.operation, client: entry.client, sequence: entry.sequence, consistency: entry.consistency,
      invoked: entry.invoked, returned: entry.returned, outcome: entry.outcome)
  }
}
