/// The errors that a command is answered with, worded as Redis words them.
package enum ReplyError: Error, Hashable, Sendable {
  /// No command has the name.
  case unknownCommand(name: [UInt8], arguments: [[UInt8]])
  /// The command has no such subcommand.
  case unknownSubcommand(CommandName, [UInt8])
  /// The command takes another number of arguments.
  case wrongArgumentCount(CommandName, subcommand: StaticWord?)
  /// The arguments do not fit together.
  case syntax
  /// An argument or a value is no integer of 64 bits.
  case notAnInteger
  /// An increment would leave 64 bits.
  case overflow
  /// A decrement's amount has no negative counterpart.
  case decrementOverflow
  /// There is only database 0.
  case databaseOutOfRange
  /// Protocol versions 2 and 3 are spoken.
  case unsupportedProtocol
  /// An argument of `HELLO` is no protocol version.
  case protocolNotAnInteger
  /// There are no passwords.
  case noPassword
  /// There is no user but the default one.
  case wrongPassword
  /// An argument of `HELLO` that does not fit.
  case helloSyntax([UInt8])
  /// `EXEC` after a command that could not be queued.
  case transactionDiscarded
  /// `EXEC` or `DISCARD` without `MULTI`.
  case withoutMulti(CommandName)
  /// `MULTI` or `WATCH` after `MULTI`.
  case insideMulti(CommandName)
  /// A command that cannot be part of a transaction here.
  case notInTransactions(CommandName)
  /// The queued commands and the watched keys together exceed the bounds of a request.
  case transactionTooLarge
  /// The command of a web page that took the port for one of its own: the connection ends without an answer.
  case webRequest
  /// A connection's name has blanks or special characters.
  case malformedClientName
  /// An option of `CLIENT SETINFO` that does not exist.
  case unknownClientInfo([UInt8])
  /// A consistency that does not exist.
  case unknownConsistency([UInt8])
  /// The key holds a value of another type.
  case wrongType
  /// A key or a value exceeds the store's limit.
  case tooLarge
  /// Another node serves the key; the slot is the one that Redis Cluster would have it in.
  case moved(slot: Int, ClientEndpoint)
  /// No leader is known.
  case clusterDown
  /// The node was removed from the group.
  case removed
  /// The node does not take writes.
  case readOnly
  /// The node, or the key's group, is overloaded or not ready: nothing was done, and the client may retry.
  case tryAgain
  /// The node is still starting.
  case loading
  /// Whether the command took effect, or will, is not known.
  case unknownOutcome
}

/// A word that the program has, for use in errors.
package struct StaticWord: Hashable, Sendable {
  /// The word.
  package let text: StaticString

  /// Makes a word of a literal.
  package init(_ text: StaticString) { self.text = text }

  /// Two words are equal when their bytes are.
  package static func == (left: StaticWord, right: StaticWord) -> Bool {
    left.text.description == right.text.description
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(text.description) }
}
