/// An election term: Raft's logical clock (Raft thesis, 3.3).
@frozen
public struct Term: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates a term from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// The term before any election.
  @inlinable
  public static var zero: Term { Term(0) }

  /// The term after this one.
  @inlinable
  public var next: Term { Term(rawValue + 1) }

  /// Orders by number.
  @inlinable
  public static func < (left: Term, right: Term) -> Bool { left.rawValue < right.rawValue }

  /// The term in decimal.
  public var description: String { "\(rawValue)" }
}

/// A position in the replicated log, counted from 1; 0 is the position before the first entry.
@frozen
public struct LogIndex: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates an index from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// The index before the first entry.
  @inlinable
  public static var zero: LogIndex { LogIndex(0) }

  /// The index after this one.
  @inlinable
  public var next: LogIndex { LogIndex(rawValue + 1) }

  /// The index before this one; the index before zero is zero.
  @inlinable
  public var previous: LogIndex { LogIndex(rawValue == 0 ? 0 : rawValue - 1) }

  /// Orders by number.
  @inlinable
  public static func < (left: LogIndex, right: LogIndex) -> Bool { left.rawValue < right.rawValue }

  /// The index `count` entries later.
  @inlinable
  public static func + (index: LogIndex, count: Int) -> LogIndex { LogIndex(index.rawValue + UInt64(count)) }

  /// How many entries lie after `right` up to and including `left`; zero when `left` is not later.
  @inlinable
  public static func - (left: LogIndex, right: LogIndex) -> Int {
    left.rawValue > right.rawValue ? Int(left.rawValue - right.rawValue) : 0
  }

  /// The index in decimal.
  public var description: String { "\(rawValue)" }
}

/// An entry's index and term, ordered by Raft's up-to-date rule (Raft thesis, 3.6.1).
@frozen
public struct LogPosition: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The entry's index.
  public var index: LogIndex
  /// The term of the leader that created the entry.
  public var term: Term

  /// Creates a position.
  @inlinable
  public init(index: LogIndex, term: Term) {
    self.index = index
    self.term = term
  }

  /// The position before the first entry.
  @inlinable
  public static var zero: LogPosition { LogPosition(index: .zero, term: .zero) }

  /// Term first, index second: the later log is the more up-to-date one.
  @inlinable
  public static func < (left: LogPosition, right: LogPosition) -> Bool {
    left.term != right.term ? left.term < right.term : left.index < right.index
  }

  /// The position as `index@term`.
  public var description: String { "\(index)@\(term)" }
}

/// A node ID: a small, dense number that doubles as an index into per-peer tables.
///
/// Human-readable names are mapped to IDs once, at the edge. Never reuse an ID for another machine, or for a machine
/// that lost its disk and with it its votes.
@frozen
public struct NodeID: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The largest valid ID, which bounds the size of per-peer tables.
  public static let largest = NodeID(65_535)

  /// The raw value.
  public var rawValue: UInt32

  /// Creates an identifier from a raw value.
  @inlinable
  public init(_ rawValue: UInt32) { self.rawValue = rawValue }

  /// The identifier as an array index.
  @inlinable
  public var slot: Int { Int(rawValue) }

  /// Orders by number.
  @inlinable
  public static func < (left: NodeID, right: NodeID) -> Bool { left.rawValue < right.rawValue }

  /// The ID with an `n` prefix, such as `n1`.
  public var description: String { "n\(rawValue)" }
}

/// A counter that numbers a leader's broadcasts within one term.
///
/// Only a round higher than the last one seen resets a follower's election timer. An acknowledged round confirms
/// leadership for the reads that were waiting when it started.
@frozen
public struct Round: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates a round from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// The round before the first one.
  @inlinable
  public static var zero: Round { Round(0) }

  /// The round after this one.
  @inlinable
  public var next: Round { Round(rawValue + 1) }

  /// Orders by number.
  @inlinable
  public static func < (left: Round, right: Round) -> Bool { left.rawValue < right.rawValue }

  /// The round in decimal.
  public var description: String { "\(rawValue)" }
}
