/// How a leader's entries reach one member, and what it needs to supervise that route.
struct MemberRoute: Sendable {
  /// Nil if the member is served directly.
  var relay: NodeID?
  /// The last entry that has arrived there and is waiting for a slow disk; zero if none is.
  var received = LogIndex.zero
  /// Rejections of earlier rounds concern messages that were already sent again.
  var restartRound = Round.zero
  /// Until when the member's offer to relay holds.
  var offerExpires = Instant(nanoseconds: .min)
  /// The number of members that it offered to serve.
  var offeredCapacity: UInt16 = 0
  /// For how much longer the direct copies to a member that has lost its relay yield to other traffic.
  var probation = TimeSpan.zero

  /// For how long entries have been in flight without any arriving.
  private(set) var stall = TimeSpan.zero
  /// The last entry that had arrived at the previous heartbeat; nil if none was in flight.
  private var delivered: LogIndex?
  /// The heartbeat that is being timed, and the round trips of the two before it.
  private var ping: (round: Round, sent: Instant)?
  private var roundTrips = (last: TimeSpan.zero, previous: TimeSpan.zero)

  /// Whether the leader may lack the capacity to send the member a backlog of its own.
  var isElastic: Bool { relay != nil || probation > .zero }

  /// The member's response time to heartbeats, which bypass relays and disks. One retransmission does not raise it.
  var roundTrip: TimeSpan { min(roundTrips.last, roundTrips.previous) }

  mutating func recordHeartbeat(_ round: Round, at now: Instant) { ping = ping ?? (round, now) }

  mutating func recordResponse(to round: Round, at now: Instant) {
    guard let timed = ping, round >= timed.round else { return }
    let sample = now - timed.sent
    (ping, roundTrips) = (nil, (sample, roundTrips.last > .zero ? roundTrips.last : sample))
  }

  /// Ends a heartbeat interval. `last` has arrived, and is nil if nothing else can be expected to.
  mutating func recordDelivery(through last: LogIndex?, after interval: TimeSpan) {
    stall = last != nil && last == delivered ? stall + interval : .zero
    delivered = last
  }
}
