import Raft

/// The linearizable reads that a replica serves under its read lease.
///
/// A connection's reads must be served in order. So reads wait either here or for a read index, never in both places.
struct LeasedReads<State: ReplicatedState>: Sendable {
  typealias Pending = PendingReads<State.Input.Read>

  /// The scope within which reads stay in order: a session, or a connection without one.
  private struct Reader: Hashable {
    var connection: UInt32
    var client: ClientID

    init(of read: Pending.Waiting) { (connection, client) = (read.address.connection, read.client) }
  }

  var holder: LeaseHolder
  /// The reads to serve in this turn, in order.
  var ready: ContiguousArray<Pending.Waiting> = []
  private(set) var counts = LeasedReadCounts()

  private var waiting: ContiguousArray<(read: Pending.Waiting, target: LogIndex)> = []
  private var lastTargets: [Reader: LogIndex] = [:]
  /// The applied index when `waiting` was last scanned, and the term of its target indexes.
  private var examined = LogIndex.zero
  private var term = Term.zero
  /// An entry that was announced and is not applied yet. Everything that was committed at that time precedes it.
  private var checkpoint: (index: LogIndex, term: Term, at: Instant)?
  /// A wait this long for an entry indicates that this replica lags, not that another holder has failed.
  private let timeout: TimeSpan
  private var footprint = Footprint()

  init?(id: NodeID, incarnation: Incarnation, _ settings: Settings, now: Instant) {
    guard let holder = LeaseHolder(id: id, incarnation: incarnation, settings, now: now),
      let leases = settings.readLeases
    else { return nil }
    (self.holder, timeout) = (holder, leases.duration * 2)
  }

  var count: Int { waiting.count }

  /// Records a read that needs a lease or a read index.
  mutating func recordRead(_ consistency: ReadConsistency, isLeader: Bool, at now: Instant) {
    if consistency == .linearizable { holder.recordRead(at: now) }
    if !isLeader { counts.eligible += 1 }
  }

  /// With a valid lease, takes over all `reads`; without one, moves the reads that wait here back to `reads`. Call it
  /// before requesting a read index.
  mutating func route(
    _ reads: inout Pending, of state: State, applied: LogIndex, leader: NodeID?, in leaderTerm: Term, at now: Instant
  ) {
    if let (index, announcedIn, since) = checkpoint {
      if applied >= index { reads.recordFreshness(asOf: since) }
      if applied >= index || leaderTerm > announcedIn {
        checkpoint = nil
      } else if now >= since + timeout {
        // Fall back to ReadIndex: those reads time out and move to a replica that keeps up.
        holder.pause(until: now + timeout)
      }
    }
    holder.advance(to: now, leader: leader)
    let isValid = holder.isValid(at: now)
    // The new leader's log may never reach a target index from the old term.
    if !waiting.isEmpty, !isValid || term != holder.term {
      reads.prepend(waiting.map(\.read))
      waiting.removeAll(keepingCapacity: true)
      lastTargets.removeAll(keepingCapacity: true)
    }
    guard isValid else { return }
    term = holder.term
    if checkpoint == nil { checkpoint = (holder.covered, term, now) }
    collect(applied: applied)
    reads.cancelBatches()
    while reads.count > 0 { admit(reads.removeFirst(), of: state, applied: applied) }
  }

  /// Moves the reads whose target is applied to ``ready``.
  mutating func collect(applied: LogIndex) {
    guard exchange(&examined, with: applied) != applied, !waiting.isEmpty else { return }
    for entry in waiting where entry.target <= applied {
      if lastTargets[Reader(of: entry.read)] == entry.target { lastTargets[Reader(of: entry.read)] = nil }
      serve(entry.read)
    }
    waiting.removeAll { $0.target <= applied }
  }

  /// Clears the ready reads, and sends the holder's messages.
  mutating func endTurn(sending messages: inout ContiguousArray<Envelope>) {
    ready.removeAll(keepingCapacity: true)
    messages.append(contentsOf: holder.messages)
    holder.messages.removeAll(keepingCapacity: true)
  }

  private mutating func admit(_ read: Pending.Waiting, of state: State, applied: LogIndex) {
    footprint.removeAll()
    state.addFootprint(ofQuery: read.query, to: &footprint)
    let earlier = waiting.isEmpty ? .zero : lastTargets[Reader(of: read)] ?? .zero
    guard max(earlier, holder.target(of: footprint)) > applied else { return serve(read) }
    // An entry that it waits for may give its key an expiry.
    footprint.insertClock()
    let target = max(earlier, holder.target(of: footprint))
    if State.pipelinesReads { lastTargets[Reader(of: read)] = target }
    waiting.append((read, target))
    counts.conflicts += 1
  }

  private mutating func serve(_ read: Pending.Waiting) {
    ready.append(read)
    counts.served += 1
  }
}

/// A replica's read counts since startup.
package struct LeasedReadCounts: Sendable {
  /// Reads that needed a lease or a read index while it was not the leader.
  package var eligible = 0
  /// Reads served under a lease.
  package var served = 0
  /// Reads that waited for a conflicting write.
  package var conflicts = 0
}

extension Footprint {
  mutating func insert<State: ReplicatedState>(changesOf operation: State.Input, in state: State) {
    state.addFootprint(of: operation, to: &self)
    if operation.isTimed { insertClock() }
  }

  /// Adds the state's clock: timed operations advance it, and a key with an expiry depends on it.
  package mutating func insertClock() { insert(0) }

  /// Adds a key. The hash is part of the wire protocol.
  package mutating func insert(key: UnsafeRawBufferPointer) {
    var hash = StableHash(seed: 0x1EA5E)
    hash.combine(key)
    insert(UInt16(truncatingIfNeeded: hash.value))
  }
}
