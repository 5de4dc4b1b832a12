/// The leader's side of read leases in one term: who holds one, and how far that lets the commit index advance.
///
/// Its owner drains ``messages`` after every call.
struct LeaseGrantor: Sendable {
  /// The most leases, and the most probes.
  static let capacity = 128

  /// A process. A restart ends no lease, because the old process may still be running.
  struct Holder: Sendable, Equatable {
    var node: NodeID
    var incarnation: Incarnation
  }

  struct Lease: Sendable {
    var holder: Holder
    var end: Instant
    var acked: LogIndex
    var newestRequest: Instant
  }

  var messages: ContiguousArray<(to: NodeID, message: Message)> = []
  private(set) var leases: ContiguousArray<Lease> = []
  /// The nodes that have kept writes waiting.
  var outliers = OutlierDetector()

  private let term: Term
  private let settings: ReadLeaseSettings
  /// The time between a holder's requests.
  private let interval: TimeSpan
  private let mutant: ActiveMutant
  /// Requests for a new lease. Each is granted only if its node acks a probe promptly, or writes would wait for it in vain.
  private var probes: ContiguousArray<(holder: Holder, requested: Instant, deadline: Instant)> = []
  /// When each node that wants a lease last asked, by its own clock, and how long after its previous request.
  private var requests: ContiguousArray<(holder: Holder, sent: Instant, gap: TimeSpan)> = []
  /// The last entry of the last invalidation, and the footprint of the entries after it, as far as they were declared.
  private var announced = LogIndex.zero
  private var pending = (footprint: Footprint(), entries: 0)
  /// The invalidations that some holder has not acked.
  private var inFlight = Queue<(last: LogIndex, sent: Instant)>()

  init(_ settings: ReadLeaseSettings, term: Term, interval: TimeSpan, mutant: ActiveMutant = ActiveMutant()) {
    (self.settings, self.term, self.interval, self.mutant) = (settings, term, interval, mutant)
  }

  /// The last entry that every holder has acked.
  var commitLimit: LogIndex { leases.reduce(LogIndex(.max)) { min($0, $1.acked) } }
  var earliestEnd: Instant { leases.reduce(.distantFuture) { min($0, $1.end) } }
  var latestEnd: Instant { leases.reduce(Instant(nanoseconds: .min)) { max($0, $1.end) } }

  // MARK: Invalidations

  /// Records the footprint of one new entry. An entry without one covers everything.
  mutating func declare(_ footprint: (inout Footprint) -> Void) {
    guard !leases.isEmpty else { return }
    footprint(&pending.footprint)
    pending.entries += 1
  }

  /// Invalidates the keys of the new entries at all holders.
  mutating func announce(through last: LogIndex, at now: Instant) {
    guard last > announced else { return }
    if !leases.isEmpty {
      if pending.entries != last - announced { pending.footprint.insertEverything() }
      let message = Invalidation(term: term, previous: announced, last: last, footprint: pending.footprint).wrapped
      for lease in leases { messages.append((lease.holder.node, message)) }
      inFlight.append((last, now))
    }
    (announced, pending) = (last, (Footprint(), 0))
  }

  /// Asks for the acks that are outstanding. A holder that has lost an invalidation sees the gap.
  mutating func requestAcks() {
    for lease in leases where lease.acked < announced { probe(lease.holder.node) }
  }

  private mutating func probe(_ node: NodeID) {
    messages.append(
      (node, Invalidation(term: term, previous: announced, last: announced, footprint: Footprint()).wrapped))
  }

  // MARK: Leases

  /// Handles a request, once the whole log is announced. No lease outlasts `limit`; nil asks for all leases back.
  mutating func receive(_ request: LeaseRequest, from node: NodeID, limit: Instant?, at now: Instant) {
    handleRequest(of: Holder(node: node, incarnation: request.incarnation), sent: request.sent, limit: limit, at: now)
    dropAckedInvalidations()
  }

  mutating func receive(_ ack: InvalidationAck, from node: NodeID, limit: Instant?, at now: Instant) {
    handleAck(of: Holder(node: node, incarnation: ack.incarnation), covered: ack.covered, limit: limit, at: now)
    dropAckedInvalidations()
  }

  mutating func receive(_ release: LeaseRelease, from node: NodeID) {
    let (holder, endsAny) = (Holder(node: node, incarnation: release.incarnation), mutant.plays(.staleReleaseEndsLease))
    leases.removeAll { $0.holder == holder && ($0.newestRequest <= release.through || endsAny) }
    probes.removeAll { $0.holder == holder && $0.requested <= release.through }
    requests.removeAll { $0.holder == holder }
    dropAckedInvalidations()
  }

  private mutating func dropAckedInvalidations() {
    let acked = commitLimit
    while let oldest = inFlight.first, oldest.last <= acked { _ = inFlight.removeFirst() }
  }

  /// Asks one node for its lease back, or all of them.
  mutating func recall(from node: NodeID? = nil) {
    for lease in leases where node == nil || lease.holder.node == node {
      messages.append((lease.holder.node, LeaseRecall(term: term).wrapped))
    }
  }

  mutating func expire(at now: Instant) {
    for lease in leases where lease.end <= now { ejectIfLate(lease, at: now) }
    leases.removeAll { $0.end <= now }
  }

  /// Ejects a holder that takes half a lease duration to ack. It slows every write, and its lease would nearly
  /// expire before the grant arrives.
  private mutating func ejectIfLate(_ lease: Lease, at now: Instant) {
    if let since = oldestUnacked(of: lease), now - since >= settings.duration / 2 {
      outliers.eject(lease.holder.node, at: now)
      // The gap before its next request is the same stall.
      requests.removeAll { $0.holder == lease.holder }
    }
  }

  /// Judges a node by the gaps between its requests. Unlike its acks, they do not depend on its distance or on this leader, and
  /// they continue while it has no lease.
  private mutating func judgeRequest(of holder: Holder, sent: Instant, at now: Instant) {
    guard let index = requests.firstIndex(where: { $0.holder == holder }) else {
      if requests.count == 2 * Self.capacity { requests.removeFirst() }
      return requests.append((holder, sent, interval))
    }
    let (nanoseconds, overflow) = sent.nanoseconds.subtractingReportingOverflow(requests[index].sent.nanoseconds)
    guard !overflow, nanoseconds > 0 else { return }
    let gap = min(.nanoseconds(nanoseconds), settings.duration)
    (requests[index].sent, requests[index].gap) = (sent, gap)
    guard OutlierDetector.isLate(gap, peers: interval) else { return }
    let usual = OutlierDetector.median(requests.filter { $0.holder != holder }.map(\.gap))
    outliers.record(gap: gap, of: holder.node, usual: usual, at: now)
  }

  private mutating func handleRequest(of holder: Holder, sent: Instant, limit: Instant?, at now: Instant) {
    judgeRequest(of: holder, sent: sent, at: now)
    if let index = leases.firstIndex(where: { $0.holder == holder }) {
      guard let limit, !outliers.isEjected(holder.node, at: now) else {
        return messages.append((holder.node, LeaseRecall(term: term).wrapped))
      }
      return renew(index, requested: sent, limit: limit, at: now)
    }
    // A failed probe is kept for a while, or its late ack would be mistaken for a prompt ack of the next probe.
    probes.removeAll { [duration = settings.duration] in $0.deadline + duration <= now }
    guard limit != nil, probes.count < Self.capacity, !probes.contains(where: { $0.holder == holder }),
      !outliers.isEjected(holder.node, at: now)
    else { return }
    probes.append((holder, sent, now + settings.duration / 2))
    probe(holder.node)
  }

  private mutating func handleAck(of holder: Holder, covered: LogIndex, limit: Instant?, at now: Instant) {
    guard covered <= announced else { return }
    if let index = leases.firstIndex(where: { $0.holder == holder }) {
      ejectIfLate(leases[index], at: now)
      leases[index].acked = max(leases[index].acked, covered)
    } else if let index = probes.firstIndex(where: { $0.holder == holder }) {
      let probe = probes.remove(at: index)
      guard let limit, now < min(limit, probe.deadline), leases.count < Self.capacity else { return }
      leases.append(Lease(holder: holder, end: now, acked: announced, newestRequest: probe.requested))
      renew(leases.count - 1, requested: probe.requested, limit: limit, at: now)
    }
  }

  private mutating func renew(_ index: Int, requested: Instant, limit: Instant, at now: Instant) {
    if mutant.plays(.renewalRaisesAcked) { leases[index].acked = announced }
    let lease = leases[index]
    // A holder whose requests arrive, but not its invalidations, would otherwise block writes for ever.
    let end = min(limit, (oldestUnacked(of: lease) ?? now) + settings.duration)
    guard end > now else { return }
    (leases[index].end, leases[index].newestRequest) = (max(lease.end, end), max(lease.newestRequest, requested))
    let span = (end - now).shortened(byDrift: mutant.plays(.grantWithoutDrift) ? 0 : settings.clockDriftPartsPerMillion)
    let grant = LeaseGrant(
      term: term, incarnation: lease.holder.incarnation, requested: requested, span: span, floor: lease.acked)
    messages.append((lease.holder.node, grant.wrapped))
  }

  /// When the first invalidation was sent that a holder has not acked.
  private func oldestUnacked(of lease: Lease) -> Instant? {
    (0..<inFlight.count).first { inFlight[$0].last > lease.acked }.map { inFlight[$0].sent }
  }
}
