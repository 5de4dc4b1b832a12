/// A replica's side of read leases: which entry a local read must wait for. docs/internals/library/leases.md has the rules.
///
/// Its owner drains ``messages`` after every call.
package struct LeaseHolder: Sendable {
  /// A holder without reads for this many durations releases its lease, so that it slows no write.
  package static let idleDurations: Int64 = 5
  private static let tableSize = 1 << 14
  private static let never = Instant(nanoseconds: .min)

  /// What a holder relies on at one instant.
  package struct Lease: Sendable {
    package var holder: NodeID
    package var incarnation: Incarnation
    package var grantor: NodeID
    package var term: Term
    package var covered: LogIndex
  }

  package var messages: ContiguousArray<Envelope> = []
  package let incarnation: Incarnation
  package private(set) var term = Term.zero
  /// The footprints of all entries up to here are known, or lie behind the barrier.
  package private(set) var covered = LogIndex.zero
  /// When ``advance(to:leader:)`` is to be called next.
  package private(set) var deadline = Instant.distantFuture
  /// Whether it requests leases. If not, the next ``advance(to:leader:)`` releases the current one.
  package var isEnabled: Bool
  package var mutant = ActiveMutant()

  private let id: NodeID
  private let interval: TimeSpan
  private let duration: TimeSpan
  private var expiry = never
  /// The leader of ``term``.
  private var leader: NodeID?
  /// Every read waits for this entry.
  private var barrier = LogIndex.zero
  /// By key hash, the last entry that may have changed it; empty until the term's first.
  private var lastWrites: ContiguousArray<LogIndex> = []
  /// The recipient of the last request, unless that was released.
  private var grantor: NodeID?
  private var releasedAt: Instant
  private var pausedUntil = never
  private var wantedUntil = never
  private var now: Instant

  /// Nil if read leases are off.
  package init?(id: NodeID, incarnation: Incarnation, _ settings: Settings, now: Instant) {
    guard let leases = settings.readLeases else { return nil }
    isEnabled = leases.isHolder
    // Two observers that start within a second have the same start number, and must not ack for each other.
    self.incarnation = Incarnation(RandomSource.mix(incarnation.rawValue) ^ UInt64(bitPattern: now.nanoseconds))
    (self.id, interval, duration, releasedAt, self.now) = (id, settings.heartbeatInterval, leases.duration, now, now)
  }

  /// Whether a read that has arrived by this time may use the lease.
  package func isValid(at time: Instant) -> Bool { max(now, time) < expiry }

  /// The lease, if it is valid. Mutating, because checkers ask at every step and the holder would be copied.
  package mutating func lease(at time: Instant) -> Lease? {
    guard isValid(at: time), let leader else { return nil }
    return Lease(holder: id, incarnation: incarnation, grantor: leader, term: term, covered: covered)
  }

  /// The entry that a read under the lease must wait for.
  package func target(of footprint: borrowing Footprint) -> LogIndex {
    if footprint.isEverything { return covered }
    var target = barrier
    guard !lastWrites.isEmpty else { return target }
    for key in footprint.keys { target = max(target, lastWrites[Int(key) % Self.tableSize]) }
    return target
  }

  package mutating func recordRead(at time: Instant) { wantedUntil = time + duration * Self.idleDurations }

  /// Requests, renews or releases the lease. `leader` is nil if none is known.
  package mutating func advance(to time: Instant, leader: NodeID?) {
    now = max(now, time)
    guard isEnabled, now < wantedUntil, now >= pausedUntil, leader != id else {
      deadline = .distantFuture
      return release()
    }
    guard let leader = leader ?? grantor, leader != grantor || now >= deadline else { return }
    (grantor, deadline) = (leader, now + interval)
    send(LeaseRequest(term: term, incarnation: incarnation, sent: now), to: leader)
  }

  /// Releases the lease, and requests none before `end`.
  package mutating func pause(until end: Instant) {
    (pausedUntil, deadline) = (max(pausedUntil, end), .distantFuture)
    release()
  }

  /// Handles a message if it is about a lease.
  package mutating func receive(_ envelope: Envelope, at time: Instant) {
    switch envelope.message {
    case .leaseGrant(let grant): if admit(envelope, in: grant.term, at: time) { accept(grant) }
    case .invalidation(let invalidation):
      if admit(envelope, in: invalidation.term, at: time) { accept(invalidation, from: envelope.from) }
    case .leaseRecall(let recall):
      guard admit(envelope, in: recall.term, at: time) else { return }
      grantor = envelope.from
      pause(until: now + interval)
    default: break
    }
  }

  /// Follows the sender as the leader of its term; false if the message is invalid or from an earlier term.
  private mutating func admit(_ envelope: Envelope, in messageTerm: Term, at time: Instant) -> Bool {
    guard envelope.to == id, envelope.from != id, envelope.message.isPlausible else { return false }
    now = max(now, time)
    guard messageTerm >= term else { return false }
    if messageTerm > term { (term, expiry, covered, barrier, lastWrites) = (messageTerm, Self.never, .zero, .zero, []) }
    leader = envelope.from
    return true
  }

  private mutating func accept(_ grant: LeaseGrant) {
    guard grant.incarnation == incarnation, grant.requested <= now, grant.span > .zero,
      grant.requested > releasedAt || mutant.plays(.grantAfterRelease)
    else { return }
    if !mutant.plays(.leaseFloorIgnored) { skip(to: grant.floor) }
    expiry = max(expiry, (mutant.plays(.grantFromReceipt) ? now : grant.requested) + min(grant.span, duration))
  }

  private mutating func accept(_ invalidation: Invalidation, from leader: NodeID) {
    if !mutant.plays(.invalidationGapIgnored) { skip(to: invalidation.previous) }
    if invalidation.footprint.isEverything {
      skip(to: invalidation.last)
    } else if invalidation.last > covered {
      record(invalidation.footprint, through: invalidation.last)
    }
    send(InvalidationAck(term: term, incarnation: incarnation, covered: covered), to: leader)
  }

  /// Covers entries without knowing their keys.
  private mutating func skip(to index: LogIndex) {
    if index > covered { (covered, barrier) = (index, index) }
  }

  private mutating func record(_ footprint: Footprint, through last: LogIndex) {
    if lastWrites.isEmpty { lastWrites = ContiguousArray(repeating: .zero, count: Self.tableSize) }
    for key in footprint.keys { lastWrites[Int(key) % Self.tableSize] = last }
    covered = last
  }

  private mutating func release() {
    guard let leader = grantor.take() else { return }
    (expiry, releasedAt) = (Self.never, now)
    send(LeaseRelease(term: term, incarnation: incarnation, through: now), to: leader)
  }

  private mutating func send(_ message: some Announcement, to leader: NodeID) {
    messages.append(Envelope(from: id, to: leader, message: message.wrapped))
  }
}
