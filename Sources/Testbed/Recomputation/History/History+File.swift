import RaftKeyValue
import RaftTraces
import RaftVerification

/// A history as a run recorded it, for the check of linearizability.
extension History {
  /// Appends a line of `history.jsonl`.
  package mutating func append(_ entry: HistoryEntry) {
    if let initial = entry.initial { return assume(initial.key, holds: initial.value) }
    append(
      entry.operation, client: entry.client, sequence: entry.sequence, consistency: entry.consistency,
      invoked: entry.invoked, returned: entry.returned, outcome: entry.outcome)
  }

  /// Reads a file in the format of `history.jsonl`; also says whether its end was cut off.
  package static func read(path: String) throws(TraceError) -> (history: History, isTruncated: Bool) {
    var reader = try HistoryReader(path: path)
    var history = History()
    while let entry = try reader.next() { history.append(entry) }
    return (history, reader.isTruncated)
  }
}
