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
    case .configuration(let change): Entry.overhead + 8 * change.steps.count
    }
  }

  /// The bytes charged per entry in addition to its payload: term, length and kind.
  public static let overhead = 16
}

extension [Entry] {
  /// The terms of the first and the last entry, of which the last is the highest; nil when there is none.
  var terms: ClosedRange<Term>? {
    // By pointer, as below.
    withUnsafeBufferPointer { entries in
      entries.isEmpty ? nil : ClosedRange(uncheckedBounds: (entries[0].term, entries[entries.count - 1].term))
    }
  }

  /// What a single look at each entry tells; nil unless the terms never decrease and lie between the two.
  @inline(__always)
  func scan(from lowest: Term, to highest: Term) -> EntryScan? {
    // By pointer, since an entry that is read from an array is retained.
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

/// What is known of entries whose terms are in order.
struct EntryScan {
  /// Whether one of them changes the configuration.
  var hasConfiguration = false
}

extension ArraySlice<Entry> {
  /// What the entries take together, see ``Entry/cost``.
  package var cost: Int {
    // By pointer, as above.
    withUnsafeBufferPointer { entries in
      var bytes = 0
      for place in entries.indices { bytes += entries[place].cost }
      return bytes
    }
  }
}
