/// Commands of Redis that are one entry of the log: all of them see one state, and nothing comes between them.
///
/// A single command is a transaction, too, one that ``isQueued`` is false for; several must be queued. Without commands it
/// passes the time on, so that keys expire.
package struct Transaction: Hashable, Sendable {
  /// A command and its arguments, without its name.
  package struct Call: Hashable, Sendable {
    /// The command.
    package var command: DataCommand
    /// What follows its name.
    package var arguments: [[UInt8]]

    /// Makes a call, of a number of arguments that the command's arity allows.
    package init(_ command: DataCommand, _ arguments: [[UInt8]]) {
      self.command = command
      self.arguments = arguments
    }
  }

  /// A key that must be what it was, or nothing is done.
  package struct Watched: Hashable, Sendable {
    /// The key.
    package var key: Key
    /// What it was, as ``DataCommand/tokens`` answered.
    package var token: Int64

    /// The token of no state: the key counts as changed.
    package static let changed: Int64 = 0

    /// Makes a demand.
    package init(_ key: Key, token: Int64) {
      self.key = key
      self.token = token
    }
  }

  /// The commands in their order.
  package var calls: [Call]
  /// The keys that were watched.
  package var watched: [Watched]
  /// Whether the answer is an array of what the commands answered, as that of `EXEC`, or nothing when a key has changed.
  package var isQueued: Bool
  /// What random choices follow from.
  package var seed: UInt64
  /// Milliseconds since 1970 by the leader's clock; it is set when the entry is made.
  package var time: Int64 = 0

  /// Makes a transaction.
  package init(_ calls: [Call], watched: [Watched] = [], isQueued: Bool, seed: UInt64) {
    self.calls = calls
    self.watched = watched
    self.isQueued = isQueued
    self.seed = seed
  }

  /// One command.
  package init(_ call: Call, seed: UInt64) { self.init([call], isQueued: false, seed: seed) }

  /// An entry that only passes the time on.
  package static func passing(to time: Int64) -> Transaction {
    var transaction = Transaction([], isQueued: false, seed: 0)
    transaction.time = time
    return transaction
  }

  /// Whether any state can answer it. An entry that only passes the time on has no commands either, but is not queued.
  package var isRead: Bool {
    (isQueued || !calls.isEmpty) && calls.allSatisfy { $0.command.specification.access == .read }
  }

  /// The first key that it names.
  package var firstKey: Key? { calls.lazy.compactMap { $0.keys.first }.first ?? watched.first?.key }
  /// All keys that it names.
  package var keys: [Key] { calls.flatMap(\.keys) + watched.map(\.key) }
}

extension Transaction.Call {
  /// The keys among the arguments.
  package var keys: [Key] {
    switch command.specification.keys {
    case .none: []
    case .one: arguments.prefix(1).map { Key($0) }
    case .two: arguments.prefix(2).map { Key($0) }
    case .all: arguments.map { Key($0) }
    case .pairs: stride(from: 0, to: arguments.count, by: 2).map { Key(arguments[$0]) }
    case .counted:
      arguments.dropFirst().prefix(arguments.first.flatMap(Store.integer).map { Int(clamping: max(0, $0)) } ?? 0)
        .map { Key($0) }
    }
  }
}
