import Raft

/// One part of the keys that migrate between two groups. It is taken from the source group's state at the moment that
/// group gives up the keys, so all its replicas produce the same parts.
///
/// The first part also carries all client sessions of the source group, so that the new owner does not repeat a write
/// that the source already executed.
package struct MovedPart: Hashable, Sendable {
  /// The approximate size of a part's keys and values, in bytes.
  static let targetBytes = 256 << 10

  /// A key and its value.
  struct Entry: Hashable, Sendable {
    var key: Key
    var value: Value
  }

  /// The source group's client sessions.
  struct Sessions: Hashable, Sendable {
    var watermark: SequenceNumber
    /// In order of last use.
    var sessions: [Session]
  }

  struct Session: Hashable, Sendable {
    var client: ClientID
    var sequence: SequenceNumber
    var result: OperationResult
  }

  /// The routing version that moves the keys.
  package let version: RoutingVersion
  /// The source group.
  package let from: GroupID
  /// The destination group.
  package let to: GroupID
  /// The part's number, from 0.
  package let number: Int
  /// Whether no part follows.
  package let isLast: Bool
  /// Set only in the first part.
  let sessions: Sessions?
  /// In ascending key order.
  let entries: [Entry]
  /// Collection and expiry records, by name. They come after all entries.
  let records: [Entry]

  /// How many keys, elements and deadlines the part has.
  package var keyCount: Int { entries.count + records.count }

  /// Splits the data that migrates between two groups into at least one part.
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

  /// Splits entries into at least one range, each of about `targetBytes`.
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
