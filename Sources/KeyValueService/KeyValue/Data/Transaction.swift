/// Redis commands that form one log entry and execute atomically, in isolation.
///
/// A single command is also a transaction, with ``isQueued`` false; several commands must be queued. A transaction
/// without commands advances the clock, so that keys expire.
package struct Transaction: Hashable, Sendable {
  /// A command and its arguments, without its name.
  package struct Call: Hashable, Sendable {
    package var command: DataCommand
    package var arguments: [[UInt8]]

    /// The number of arguments must satisfy the command's arity.
    package init(_ command: DataCommand, _ arguments: [[UInt8]]) {
      self.command = command
      self.arguments = arguments
    }
  }

  /// A key that must be unchanged, or the transaction is aborted.
  package struct Watched: Hashable, Sendable {
    package var key: Key
    /// The key's token when it was watched, as returned by ``DataCommand/tokens``.
    package var token: Int64

    /// A token that matches no state, so the key counts as changed.
    package static let changed: Int64 = 0

    package init(_ key: Key, token: Int64) {
      self.key = key
      self.token = token
    }
  }

  /// The commands, in order.
  package var calls: [Call]
  package var watched: [Watched]
  /// Whether the reply is like that of `EXEC`: an array of the commands' replies, or null if a watched key has changed.
  package var isQueued: Bool
  /// Set in entries that releases up to 0.6.0 wrote. They must be replayed as they were executed: up to ``Store/fullReply``.
  var endsAtFullReply = false
  /// The seed for random choices.
  package var seed: UInt64
  /// Unix time in milliseconds on the leader's clock, set when the entry is created.
  package var time: Int64 = 0

  package init(_ calls: [Call], watched: [Watched] = [], isQueued: Bool, seed: UInt64) {
    self.calls = calls
    self.watched = watched
    self.isQueued = isQueued
    self.seed = seed
  }

  /// A transaction of a single command.
  package init(_ call: Call, seed: UInt64) { self.init([call], isQueued: false, seed: seed) }

  /// An entry that only advances the clock.
  package static func passing(to time: Int64) -> Transaction {
    var transaction = Transaction([], isQueued: false, seed: 0)
    transaction.time = time
    return transaction
  }

  /// Whether it is read-only. A queued transaction without commands is; an entry that only advances the clock is not.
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
