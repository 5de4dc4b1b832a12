import Raft

/// The client sessions that deduplicate retries (Raft thesis, 6.3), in a bounded LRU table.
///
/// A session opens with its client's first command. When the table is full, the least recently used session expires;
/// recency is measured in log indices, so every replica expires the same one. All that remains of expired sessions is
/// `watermark`, their highest sequence number. An unknown client's command is executed only if its number is above the
/// watermark, because then it cannot have been executed before. Other commands of unknown clients are rejected. This
/// sometimes rejects a new client, which then continues above the watermark.
package struct SessionTable<Output: StateOutput>: Sendable {
  /// One client's session. A client has at most one command outstanding, so the last result suffices.
  package struct Session: Sendable {
    package var client: ClientID
    package var sequence: SequenceNumber
    package var lastUse: LogIndex
    package var result: Output
    fileprivate var hash: UInt64 = 0
    /// The neighbours in the LRU list.
    fileprivate var older: Int32 = none
    fileprivate var newer: Int32 = none

    init(client: ClientID, sequence: SequenceNumber, lastUse: LogIndex, result: Output) {
      self.client = client
      self.sequence = sequence
      self.lastUse = lastUse
      self.result = result
    }

    fileprivate mutating func rehash() {
      var hash = StableHash(seed: 0x5E55)
      hash.combine(client.rawValue)
      hash.combine(sequence.rawValue)
      hash.combine(lastUse.rawValue)
      result.digest(into: &hash)
      self.hash = hash.value
    }
  }

  /// The result of checking a command against the table.
  package enum Admission {
    case fresh
    case repeated(Output)
    case stale(last: SequenceNumber)
    case expired(above: SequenceNumber)
  }

  private static var none: Int32 { -1 }

  package let capacity: Int
  /// The highest sequence number of any expired session.
  package private(set) var watermark = SequenceNumber(0)
  /// The sum of the sessions' hashes.
  package private(set) var hashSum: UInt64 = 0
  private var sessions: ContiguousArray<Session> = []
  private var slots: [ClientID: Int32] = [:]
  private var oldest = SessionTable.none
  private var newest = SessionTable.none

  package init(capacity: Int, watermark: SequenceNumber = SequenceNumber(0)) {
    self.capacity = min(capacity, Int(Int32.max))
    self.watermark = watermark
  }

  package var count: Int { sessions.count }

  package func admission(of client: ClientID, _ sequence: SequenceNumber) -> Admission {
    if client == .sessionless { return .fresh }
    guard let slot = slots[client] else { return sequence > watermark ? .fresh : .expired(above: watermark) }
    let last = sessions[Int(slot)].sequence
    if sequence > last { return .fresh }
    return sequence == last ? .repeated(sessions[Int(slot)].result) : .stale(last: last)
  }

  /// Records a command that was just executed, and expires a session if the table is full.
  package mutating func remember(
    _ client: ClientID, _ sequence: SequenceNumber, _ result: Output, at index: LogIndex
  ) {
    if client == .sessionless { return }
    let session = Session(client: client, sequence: sequence, lastUse: index, result: result)
    if let slot = slots[client] {
      unlink(slot)
      replace(slot, with: session)
      linkAsNewest(slot)
    } else if sessions.count < capacity {
      let slot = Int32(sessions.count)
      sessions.append(session)
      insert(slot)
    } else {
      let slot = oldest
      let expired = sessions[Int(slot)]
      watermark = max(watermark, expired.sequence)
      slots[expired.client] = nil
      hashSum &-= expired.hash
      unlink(slot)
      sessions[Int(slot)] = session
      insert(slot)
    }
  }

  /// Marks a session as used when its client retries its last command.
  package mutating func touch(_ client: ClientID, at index: LogIndex) {
    guard let slot = slots[client] else { return }
    var session = sessions[Int(slot)]
    session.lastUse = index
    unlink(slot)
    replace(slot, with: session)
    linkAsNewest(slot)
  }

  /// The session after `slot` in LRU order, and its slot. For nil, the least recently used session.
  package func next(after slot: Int32?) -> (slot: Int32, session: Session)? {
    let next = slot.map { sessions[Int($0)].newer } ?? oldest
    return next == SessionTable.none ? nil : (next, sessions[Int(next)])
  }

  package func contains(_ client: ClientID) -> Bool { slots[client] != nil }

  package func session(of client: ClientID) -> Session? { slots[client].map { sessions[Int($0)] } }

  private mutating func insert(_ slot: Int32) {
    sessions[Int(slot)].rehash()
    hashSum &+= sessions[Int(slot)].hash
    slots[sessions[Int(slot)].client] = slot
    linkAsNewest(slot)
  }

  private mutating func replace(_ slot: Int32, with session: Session) {
    hashSum &-= sessions[Int(slot)].hash
    sessions[Int(slot)] = session
    sessions[Int(slot)].rehash()
    hashSum &+= sessions[Int(slot)].hash
  }

  private mutating func unlink(_ slot: Int32) {
    let (older, newer) = (sessions[Int(slot)].older, sessions[Int(slot)].newer)
    if older == SessionTable.none { oldest = newer } else { sessions[Int(older)].newer = newer }
    if newer == SessionTable.none { newest = older } else { sessions[Int(newer)].older = older }
  }

  private mutating func linkAsNewest(_ slot: Int32) {
    sessions[Int(slot)].older = newest
    sessions[Int(slot)].newer = SessionTable.none
    if newest == SessionTable.none { oldest = slot } else { sessions[Int(newest)].newer = slot }
    newest = slot
  }
}
