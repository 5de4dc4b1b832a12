import Raft
import RaftKeyValue

/// The commands between `MULTI` and `EXEC`, which are submitted as one operation.
struct QueuedCommands: Sendable {
  /// A queued command, which yields one element of the reply to `EXEC`.
  enum Command: Sendable {
    /// The store executes it.
    case call(Transaction.Call)
    /// The connection handles it locally, in queue order.
    case local(ClientCommand)
    /// It is already known to be invalid; its error is returned as if it had been executed.
    case wrong(ReplyError)
  }

  var commands: [Command] = []
  var bytes = 0
  /// Whether a command could not be queued, so that `EXEC` does nothing.
  var isBroken = false
}

/// The watched keys and their tokens. Each key is stored once, so that repeated `WATCH`es do not grow memory.
struct WatchedKeys: Sendable {
  /// The keys with their tokens.
  private(set) var list: [Transaction.Watched] = []
  /// An upper bound on their encoded size in a transaction.
  private(set) var bytes = 0
  private var names: Set<Key> = []

  /// Adds a key unless it is already watched.
  mutating func add(_ key: Key, token: Int64) {
    guard names.insert(key).inserted else { return }
    list.append(Transaction.Watched(key, token: token))
    bytes += key.count + 16
  }

  func contains(_ key: Key) -> Bool { names.contains(key) }
}

/// `MULTI`, `EXEC` and `WATCH`.
///
/// The tokens of watched keys are requested immediately, and nothing after `WATCH` is parsed until they arrive, so
/// `EXEC` has them all. They are part of its single log entry, and are compared when that is applied.
extension RESPConnection {
  /// Handles a request inside `MULTI`.
  mutating func enqueue(in bytes: UnsafeRawBufferPointer) {
    let reader = ArgumentReader(chunk: bytes, count: parser.argumentCount)
    do throws(ReplyError) {
      switch try reader.name(&parser) {
      case .exec: return execute()
      case .discard:
        forgetTransaction()
        return answer { $0.ok() }
      case .quit: return answer(.quit)
      case .reset: return answer(.reset)
      case .multi: throw .insideMulti(.multi)
      case .watch: throw .insideMulti(.watch)
      case .data(let command): enqueue(.call(reader.call(command, &parser)))
      case let name: try enqueue(name, reader)
      }
    } catch {
      if error == .webRequest { return endSilently() }
      if case .insideMulti = error {} else { queued?.isBroken = true }
      answer { $0.error(error) }
    }
  }

  /// Queues a command that is not a store command.
  private mutating func enqueue(_ name: CommandName, _ reader: ArgumentReader) throws(ReplyError) {
    let command: ClientCommand
    do throws(ReplyError) {
      command = try reader.command(&parser)
    } catch {
      switch error {
      // Redis looks for subcommands before it queues.
      case .unknownSubcommand, .wrongArgumentCount(_, subcommand: .some): throw error
      default: return enqueue(.wrong(error))
      }
    }
    switch command {
    case .ask, .hello: throw .notInTransactions(name)
    default: enqueue(.local(command))
    }
  }

  private mutating func enqueue(_ command: QueuedCommands.Command) {
    queued!.bytes += parser.requestBytes
    let limits = settings.limits
    guard queued!.bytes <= limits.requestBytes, queued!.commands.count < limits.arguments else {
      queued = QueuedCommands(isBroken: true)
      return answer { $0.error(.transactionTooLarge) }
    }
    queued!.commands.append(command)
    answer { $0.status("QUEUED") }
  }

  private mutating func execute() {
    guard let transaction = queued else { return }
    let watched = watched
    forgetTransaction()
    guard !transaction.isBroken else { return answer { $0.error(.transactionDiscarded) } }
    var calls: [Transaction.Call] = []
    calls.reserveCapacity(transaction.commands.count)
    // An entry that exceeds the peer message limit could never be replicated, and would block all later entries.
    var left = settings.limits.requestBytes - transaction.bytes - watched.bytes
    for command in transaction.commands where left >= 0 {
      switch command {
      case .call(let call): calls.append(call)
      case .wrong(let error): calls.append(literal(&left) { $0.answer { $0.error(error) } })
      case .local(let command): calls.append(literal(&left) { $0.answer(command) })
      }
    }
    guard left >= 0 else { return answer { $0.error(.transactionTooLarge) } }
    let all = Transaction(calls, watched: watched.list, isQueued: true, seed: random.next())
    append(
      .execute(.transaction(all), consistency), isRead: all.isRead, .natural, all.firstKey, bytes: transaction.bytes)
  }

  /// Wraps a locally produced reply as a call, for the store to insert among the transaction's other replies. Deducts
  /// its size from `left`, the transaction's remaining bytes.
  private mutating func literal(_ left: inout Int, _ answer: (inout RESPConnection) -> Void) -> Transaction.Call {
    aside = ReplyWriter()
    aside!.version = version
    answer(&self)
    defer { aside = nil }
    left -= aside!.count + 16
    return Transaction.Call(.literal, [aside!.bytes])
  }

  /// Discards the queued commands and the watched keys.
  mutating func forgetTransaction() {
    queued = nil
    watched = WatchedKeys()
  }

  // MARK: Watching

  mutating func watch(_ keys: NonEmpty<Key>) {
    // A key that is already watched keeps its original token.
    let new = keys.elements.filter { !watched.contains($0) }
    guard !new.isEmpty else { return answer { $0.ok() } }
    guard watched.bytes + parser.requestBytes <= settings.limits.requestBytes else {
      // One key that counts as changed is enough for EXEC to do nothing.
      watched = WatchedKeys()
      watched.add(new[0], token: Transaction.Watched.changed)
      return answer { $0.error(.transactionTooLarge) }
    }
    let call = Transaction.Call(.tokens, new.map(\.bytes))
    watching = Watching(ticket: queue.next, keys: new)
    append(
      .execute(.transaction(Transaction(call, seed: 0)), .linearizable), isRead: true, .natural, new[0],
      bytes: parser.requestBytes)
  }

  /// Records the requested tokens, and returns the outcome of `WATCH`. A key whose token could not be read counts as
  /// changed.
  mutating func endWatch(_ watching: Watching, _ completion: RequestOutcome) -> RequestOutcome {
    self.watching = nil
    var tokens: [Int64] = []
    if case .done(.reply(let reply)) = completion {
      var parts = reply.parts
      while let part = parts.next() {
        if case .integer(let token) = part { tokens.append(token) }
      }
    }
    let isKnown = tokens.count == watching.keys.count
    for (place, key) in watching.keys.enumerated() {
      watched.add(key, token: isKnown ? tokens[place] : Transaction.Watched.changed)
    }
    return isKnown ? .done(.stored) : completion
  }
}

/// Keys whose tokens have been requested.
struct Watching: Sendable {
  var ticket: RequestID
  var keys: [Key]
}
