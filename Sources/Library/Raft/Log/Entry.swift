/// One entry of the replicated log. Its index is implied by its position.
public struct Entry: Hashable, Sendable {
  /// The term of the leader that created the entry.
  public var term: Term
  /// What the entry carries.
  public var payload: Payload

  /// What an entry carries.
  public enum Payload: Hashable, Sendable {
    /// The no-op that starts every term, so that the leader can commit entries of earlier terms (thesis, 3.6.2).
    case empty
    /// A command for the state machine; opaque to the core, and shared, never copied, between log and messages.
    case command([UInt8])
    /// A change of the group's configuration, effective when applied.
    indirect case configuration(ConfigurationChange)
  }

  /// Creates an entry.
  @inlinable
  public init(term: Term, payload: Payload) {
    self.term = term
    self.payload = payload
  }

  /// Whether the entry changes the configuration.
  public var isConfiguration: Bool {
    if case .configuration = payload { true } else { false }
  }

  fileprivate var isCommand: Bool {
    if case .command = payload { true } else { false }
  }

  /// The size charged to message and log limits: the payload plus a fixed overhead.
  public var cost: Int {
    switch payload {
    case .empty: Entry.overhead
    case .command(let bytes): Entry.overhead + bytes.count
    case .configuration(let change): Entry.overhead + 8 * change.fieldCount
    }
  }

  /// The bytes charged per entry in addition to its payload: term, length and kind.
  public static let overhead = 16
}

extension [Entry] {
  /// The range from the first entry's term to the last's, which is the highest; nil if there are no entries.
  var terms: ClosedRange<Term>? {
    // Access by pointer avoids retaining the entries.
    withUnsafeBufferPointer { entries in
      entries.isEmpty ? nil : ClosedRange(uncheckedBounds: (entries[0].term, entries[entries.count - 1].term))
    }
  }

  /// Scans the entries; nil unless their terms are non-decreasing and lie between `lowest` and `highest`.
  @inline(__always)
  func scan(from lowest: Term, to highest: Term) -> EntryScan? {
    // Access by pointer, because reading an entry from an array retains it.
    withUnsafeBufferPointer { entries in
      // Nearly always they are commands of the leader's own term.
      var same = 0
      while same < entries.count, entries[same].term == highest, entries[same].isCommand { same &+= 1 }
      if same == entries.count { return lowest <= highest ? EntryScan() : nil }
      var (earlier, scan) = (lowest, EntryScan())
      for place in entries.indices {
        guard entries[place].term >= earlier else { return nil }
        earlier = entries[place].term
        if entries[place].isConfiguration { scan.hasConfiguration = true }
      }
      return earlier <= highest ? scan : nil
    }
  }
}

/// The result of scanning entries whose terms are in order.
struct EntryScan {
  /// Whether one of them changes the configuration.
  var hasConfiguration = false
}

extension ArraySlice<Entry> {
  /// The total ``Entry/cost`` of the entries.
  package var cost: Int {
    // Access by pointer avoids retaining the entries.
    withUnsafeBufferPointer { entries in
      var bytes = 0
      for place in entries.indices { bytes += entries[place].cost }
      return bytes
    }
  }
}
