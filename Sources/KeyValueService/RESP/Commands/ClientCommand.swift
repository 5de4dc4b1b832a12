import RaftKeyValue

/// A parsed request: a known command with valid arguments.
package enum ClientCommand: Hashable, Sendable {
  /// An operation of the replicated store.
  case operation(Operation, ReplyForm)
  /// A store command with no equivalent operation, and the reply form of an operation that may replace it.
  case call(Transaction.Call, ReplyForm)
  /// A query that only the host can answer.
  case ask(HostRequest)
  /// `MULTI`.
  case multi
  /// `EXEC`.
  case exec
  /// `DISCARD`.
  case discard
  /// `WATCH`.
  case watch(NonEmpty<Key>)
  /// `UNWATCH`.
  case unwatch
  /// `PING`, with the message to echo.
  case ping([UInt8]?)
  /// `ECHO`.
  case echo([UInt8])
  /// `SELECT 0`.
  case selectDatabase
  /// `CONSISTENCY`: sets the consistency level of later reads; nil queries the current level.
  case consistency(ReadConsistency?)
  /// `READONLY`: later reads may be stale, as on a Redis replica.
  case readOnly
  /// `READWRITE`: reads are linearizable again.
  case readWrite
  /// `HELLO`, with the requested protocol version and the connection's new name.
  case hello(RESPVersion?, name: [UInt8]?)
  /// `CLIENT ID`.
  case clientID
  /// `CLIENT GETNAME`.
  case clientName
  /// `CLIENT SETNAME`.
  case setClientName([UInt8])
  /// `CLIENT INFO`.
  case clientInfo
  /// A command that changes nothing here and is answered with `OK`, such as `CLIENT SETINFO`.
  case noEffect
  /// `COMMAND`.
  case commandTable
  /// `COMMAND COUNT`.
  case commandCount
  /// `COMMAND LIST`.
  case commandList
  /// `COMMAND INFO` with names; an unknown one is nil.
  case commandInfo([CommandName?])
  /// `COMMAND DOCS`; without names, of all commands.
  case commandDocs([CommandName])
  /// `CONFIG GET` with patterns.
  case configuration([[UInt8]])
  /// `RESET`.
  case reset
  /// `QUIT`.
  case quit
}

/// The versions of the clients' protocol.
package enum RESPVersion: Int64, Hashable, Sendable {
  /// RESP2, which every connection begins with.
  case two = 2
  /// RESP3, which has distinct types for maps, sets, doubles and null.
  case three = 3
}

/// A query that only the connection's host can answer.
package enum HostRequest: Hashable, Sendable {
  /// `INFO`, with the sections wanted in lower case; none means all.
  case information(sections: [String])
  /// `CLIENT LIST`: a line of ``RESPConnection/description`` for each connection.
  case clientList
  /// `ROLE` and `HELLO`: whether the node accepts writes.
  case role
}
