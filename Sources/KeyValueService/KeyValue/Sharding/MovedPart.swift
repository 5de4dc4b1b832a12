import Raft

/// A part of the keys that one group hands over to another: cut from the giving group's state at the moment from which
/// on it no longer has them, so that every replica of it cuts the same.
///
/// The first part also bears what the giving group remembers of all its clients, so that a write that was executed
/// there is not executed again by the group that has the key from then on.
package struct MovedPart: Hashable, Sendable {
  /// About how many bytes of keys and values a part has.
  static let targetBytes = 256 << 10

  /// A key and its value.
  struct Entry: Hashable, Sendable {
    var key: Key
    var value: Value
  }

  /// What the giving group remembers of its clients.
  struct Sessions: Hashable, Sendable {
    var watermark: SequenceNumber
    /// In order of last use.
    var sessions: [Session]
  }

  /// What is remembered of one client.
  struct Session: Hashable, Sendable {
    var client: ClientID
    var sequence: SequenceNumber
    var result: OperationResult
  }

  /// The routing by which the keys move.
  package let version: RoutingVersion
  /// The group that had the keys.
  package let from: GroupID
  /// The group that is to have them.
  package let to: GroupID
  /// The part's number, from 0.
  package let number: Int
  /// Whether no part follows.
  package let isLast: Bool
  /// In the first part.
  let sessions: Sessions?
  /// In rising order of keys.
  let entries: [Entry]
  /// The records of collections, and of when keys expire, by their names. They come after all entries.
  let records: [Entry]

  /// How many keys, elements and deadlines the part has.
  package var keyCount: Int { entries.count + records.count }

  /// Cuts what one group hands over to another into parts, of which there is at least one.
  static func cut(
    _ entries: [Entry], records: [Entry] = [], _ sessions: Sessions, version: RoutingVersion, from: GroupID,
    to: GroupID, targetBytes: Int = MovedPart.targetBytes
  ) -> [MovedPart] {
    var runs = runs(entries, targetBytes).map { (entries: Array(entries[$0]), records: [Entry]()) }
    if !records.isEmpty {
      for range in self.runs(records, targetBytes) { runs.append((entries: [], records: Array(records[range]))) }
    }
    return runs.enumerated().map { number, run in
      MovedPart(
        version: version, from: from, to: to, number: number, isLast: number == runs.count - 1,
        sessions: number == 0 ? sessions : nil, entries: run.entries, records: run.records)
    }
  }

  /// Runs of about a number of bytes, of which there is at least one.
  private static func runs(_ entries: [Entry], _ targetBytes: Int) -> [Range<Int>] {
    var cuts: [Range<Int>] = []
    var (start, size) = (0, 0)
    for place in entries.indices {
      if size >= targetBytes {
        cuts.append(start..<place)
        (start, size) = (place, 0)
      }
      size += entries[place].key.count + entries[place].value.count
    }
    cuts.append(start..<entries.count)
    return cuts
  }
}
