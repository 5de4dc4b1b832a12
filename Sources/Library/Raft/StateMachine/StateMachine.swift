/// A replicated state machine: every replica applies the same commands in the same order, and so has the same state.
///
/// ```swift
/// struct Counter: StateMachine {
///   var count: UInt8 = 0
///
///   mutating func apply(_ command: [UInt8]) -> [UInt8] {
///     for amount in command { count &+= amount }
///     return [count]
///   }
///   func answer(_ query: [UInt8]) -> [UInt8] { [count] }
///   func snapshot() -> [[UInt8]] { [[count]] }
///   mutating func restore(_ part: [UInt8]) { count = part[0] }
/// }
/// ```
///
/// A state machine must have value semantics: snapshots are written from a copy while commands are applied to the
/// original. A class can conform only if it is immutable.
///
/// It must also be deterministic, and depend only on its state and the command: not on a clock, a random number, a
/// file, a per-node setting, or the iteration order of a `Dictionary` or a `Set`, which differs between processes. If
/// you need the time or a random number, put it in the command. The protocol does not detect replicas that diverge.
public protocol StateMachine: Sendable {
  /// The parts of a snapshot: an array, or a lazy sequence.
  associatedtype Parts: Sequence<[UInt8]> & Sendable

  /// Applies a committed command and returns the result for its client.
  ///
  /// Commands are bytes from a client. For an invalid one, return an error result and change nothing: a trap would
  /// crash every node, and again after each restart.
  mutating func apply(_ command: [UInt8]) -> [UInt8]

  /// Applies several commands in order, and returns one result for each.
  ///
  /// The default implementation applies them one by one. Batch boundaries differ between replicas, so nothing may
  /// depend on them.
  mutating func apply(contentsOf commands: [[UInt8]]) -> [[UInt8]]

  /// Answers a read-only query.
  func answer(_ query: [UInt8]) -> [UInt8]

  /// The whole state in parts, from which ``restore(_:)`` rebuilds it. Equal states must give equal parts.
  ///
  /// For a large state, return a lazy sequence of parts of about a megabyte, which avoids a second copy in memory.
  func snapshot() -> Parts

  /// Restores the next part of a snapshot.
  ///
  /// The first part is passed to a state machine in its initial state. All parts arrive, in the order and with the
  /// boundaries that ``snapshot()`` produced. Throw if a part cannot be read; the replica then keeps its previous
  /// state.
  mutating func restore(_ part: [UInt8]) throws

  /// The keys that a command may change, or that a query's result may depend on, in any state; nil, the default, for all.
  ///
  /// Under a read lease, a query waits only for commands that share a key with it. An omitted key causes stale reads, and
  /// so do keys that differ between nodes.
  static func footprint(of access: StateAccess<[UInt8], [UInt8]>) -> [[UInt8]]?
}

/// A command or a query.
@frozen
public enum StateAccess<Command, Query> {
  /// A command, which may change the state.
  case command(Command)
  /// A read-only query.
  case query(Query)
}

extension StateMachine {
  /// Every query conflicts with every command.
  public static func footprint(of access: StateAccess<[UInt8], [UInt8]>) -> [[UInt8]]? { nil }

  /// Applies the commands one after the other.
  public mutating func apply(contentsOf commands: [[UInt8]]) -> [[UInt8]] {
    var results: [[UInt8]] = []
    results.reserveCapacity(commands.count)
    for command in commands { results.append(apply(command)) }
    return results
  }
}
