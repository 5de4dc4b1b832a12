import Raft

/// Transaction execution.
extension Store {
  /// The limit on expired keys, and on elements of removed collections, that one entry deletes. It keeps the server's
  /// turns short.
  private static let clearedAtOnce = 1_000
  /// The maximum size of a command's reply in bytes, not counting one value.
  static let largestReply = 16 << 20
  /// The reply size in bytes beyond which a transaction omits long replies, and a command pops no more elements.
  /// With one more value, the whole reply still fits in a message between nodes.
  static let fullReply = 7 << 20
  /// A reply that is no longer than the error which would replace it.
  private static let shortReply = 64

  /// Whether the store has ever applied a transaction. If so, its snapshots use a format that older versions cannot
  /// read.
  @inlinable
  package var hasTransactions: Bool { records != nil }

  /// When the log next needs an entry that advances the clock, so that keys expire; nil if it needs none.
  package var nextExpiry: Int64? {
    guard let records else { return nil }
    if records.abandonedCount > 0 { return records.clock }
    return records.earliestDeadline
  }

  mutating func execute(_ transaction: Transaction) -> Reply {
    if records == nil { records = Records(in: tables) }
    records!.advance(to: transaction.time)
    for key in records!.dueKeys(limit: Store.clearedAtOnce) { removeAny(key) }
    records!.sweep(limit: Store.clearedAtOnce)
    if records!.hasDueKeys { expire(transaction.watched.map(\.key)) }
    var reply = Reply()
    guard isUnchanged(transaction.watched) else {
      reply.nullArray()
      return reply
    }
    var random = random(for: transaction)
    if transaction.isQueued { reply.array(transaction.calls.count) } else if transaction.calls.isEmpty { reply.null() }
    for call in transaction.calls {
      let start = reply.bytes.count
      do throws(DataError) {
        let isWrite = call.command.specification.access == .write
        guard start <= Store.fullReply || isWrite && !transaction.endsAtFullReply else { throw .repliesTooLarge }
        if records!.hasDueKeys { expire(call.keys) }
        if isWrite {
          try change(call, &random, &reply)
          guard start <= Store.fullReply || reply.bytes.count - start <= Store.shortReply else { throw .replyOmitted }
        } else {
          try look(call, &random, &reply, from: start, isLogged: true)
        }
      } catch {
        reply.cut(to: start)
        reply.error(error)
      }
    }
    return reply
  }

  private func random(for transaction: Transaction) -> RandomSource {
    let seed = transaction.seed ^ RandomSource.mix(UInt64(bitPattern: transaction.time))
    return RandomSource(seed: seed, stream: appliedIndex.rawValue)
  }

  /// Executes a read-only transaction against this state.
  func answer(_ transaction: Transaction) -> Reply {
    var reply = Reply()
    guard isUnchanged(transaction.watched) else {
      reply.nullArray()
      return reply
    }
    var random = random(for: transaction)
    if transaction.isQueued { reply.array(transaction.calls.count) }
    for call in transaction.calls {
      let start = reply.bytes.count
      do throws(DataError) {
        guard start <= Store.fullReply else { throw .repliesTooLarge }
        try look(call, &random, &reply, from: start, isLogged: false)
      } catch {
        reply.cut(to: start)
        reply.error(error)
      }
    }
    return reply
  }

  /// Executes a read-only command. If it is in the log, every replica must produce the same reply.
  private func look(
    _ call: Transaction.Call, _ random: inout RandomSource, _ reply: inout Reply, from start: Int, isLogged: Bool
  ) throws(DataError) {
    let arguments = Arguments(call.arguments)
    switch call.command.family {
    case .strings: try lookAtString(call.command, arguments, &reply)
    case .keys: try lookAtKeys(call.command, arguments, &random, &reply, isLogged: isLogged)
    case .hashes: try lookAtHash(call.command, arguments, &random, &reply)
    case .lists: try lookAtList(call.command, arguments, &reply)
    case .sets: try lookAtSets(call.command, arguments, &random, &reply)
    case .sortedSets: try lookAtSortedSet(call.command, arguments, &reply)
    }
    guard reply.bytes.count - start <= Store.largestReply + 64 else { throw .replyTooLarge }
  }

  private mutating func change(
    _ call: Transaction.Call, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    guard call.keys.allSatisfy({ $0.count <= limits.keyBytes }) else { throw .tooLarge }
    let arguments = Arguments(call.arguments)
    switch call.command.family {
    case .strings: try changeString(call.command, arguments, &reply)
    case .keys: try changeKeys(call.command, arguments, &random, &reply)
    case .hashes: try changeHash(call.command, arguments, &random, &reply)
    case .lists: try changeList(call.command, arguments, &random, &reply)
    case .sets: try changeSet(call.command, arguments, &random, &reply)
    case .sortedSets: try changeSortedSet(call.command, arguments, &random, &reply)
    }
  }

  /// Removes the expired keys among `keys`, for when more keys are due than one entry deletes.
  private mutating func expire(_ keys: [Key]) {
    for key in keys {
      if let deadline = records!.deadline(of: key), deadline <= records!.clock { removeAny(key) }
    }
  }

  // MARK: Watching

  private func isUnchanged(_ watched: [Transaction.Watched]) -> Bool {
    watched.allSatisfy { token(of: $0.key) == $0.token }
  }

  /// A hash of a key's value and expiry time. It never equals the sentinel ``Transaction/Watched/changed``.
  func token(of key: Key) -> Int64 {
    var hash = StableHash(seed: 0x3A7C)
    if let value = read(key) {
      hash.combine(1)
      hash.combine(value)
    } else if let collection = collection(key) {
      hash.combine(2)
      hash.combine(collection.encoded, from: StoredCollection.numberBytes)
    }
    hash.combine(UInt64(bitPattern: records?.deadline(of: key) ?? 0))
    let token = Int64(bitPattern: hash.value)
    return token == Transaction.Watched.changed ? 1 : token
  }
}
