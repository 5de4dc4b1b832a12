import Raft
import RaftKeyValue

/// The operations of one site in flight, by lane: the reads at one replica, or one class of a group's other operations.
///
/// Each lane has its own latency without load, and so its own ``RaftReplica/ConcurrencyLimit``. A group's lanes follow its leader,
/// so that redirects and timeouts do not let requests bypass the limit.
struct RequestLanes: Sendable {
  /// The lowest limit of a lane.
  static let floor = 4

  /// The operations that share a lane if no replica takes them.
  enum Class: Int, Sendable {
    case write, linearizableRead, staleRead

    @inline(__always)
    init(_ kind: OperationKind, _ consistency: ReadConsistency) {
      self = !kind.isRead ? .write : consistency == .linearizable ? .linearizableRead : .staleRead
    }
  }

  private struct Lane: Sendable {
    var limit: ConcurrencyLimit
    var inFlight = 0
    /// Who sent the last result and when, its latency, and the latest time at which a request with a result was sent.
    var server: NodeID?
    var lastResult = Instant.zero
    var lastLatency = TimeSpan.zero
    var newestCompleted = Instant.zero
    /// The operations that reached their deadline since the last result.
    var expiries = 0
  }

  private let target: TimeSpan
  private var lanes: ContiguousArray<Lane> = []
  /// The index of each lane by its key; -1 for a lane that was never used.
  private var indices: ContiguousArray<Int32> = []

  /// The first and the last of the current series of replies to operations that had already ended.
  private var lateReplies: (first: Instant, last: Instant)?
  /// Whether any lane has ever had a limit; most runs need not ask each lane.
  private(set) var wasLimited = false

  /// With a target of zero, requests are only counted.
  init(target: TimeSpan) { self.target = target }

  @inline(__always)
  mutating func lane(of group: GroupID, _ class: Class) -> Int {
    lane(key: 4 * Int(group.rawValue) + `class`.rawValue, isReplica: false)
  }

  /// The lane of the reads that a replica shares.
  @inline(__always)
  mutating func lane(ofReplica node: NodeID) -> Int { lane(key: 4 * min(node, .largest).slot + 3, isReplica: true) }

  @inline(__always)
  private mutating func lane(key: Int, isReplica: Bool) -> Int {
    if key >= indices.count || indices[key] < 0 { addLane(key, isReplica: isReplica) }
    return Int(indices[key])
  }

  @inline(never)
  private mutating func addLane(_ key: Int, isReplica: Bool) {
    while indices.count <= key { indices.append(-1) }
    indices[key] = Int32(lanes.count)
    // A replica's reads wait behind the leader's writes for their read index, and then in the replica's own queue. Holding them
    // back for the first wait would not relieve the leader.
    let limit = ConcurrencyLimit(target: isReplica ? target * 2 : target, floor: Self.floor, waitsForOthers: isReplica)
    lanes.append(Lane(limit: limit))
  }

  /// When another operation may start in a lane; `distantFuture` while it is full.
  ///
  /// One that `isLate` gets only spare capacity. Otherwise it would take the place of timely operations, also those of other sites.
  @inline(__always)
  func nextStart(in index: Int, isLate: Bool = false) -> Instant {
    guard lanes[index].limit.isActive else { return .zero }
    let limit = isLate ? lanes[index].limit.spareLimit : lanes[index].limit.limit
    return lanes[index].inFlight < limit ? lanes[index].limit.nextStart : .distantFuture
  }

  /// The rank of a replica for the next read, lowest first: its reads in flight, behind all others if its limit holds it back.
  @inline(__always)
  mutating func load(ofReplica node: NodeID, at now: Instant) -> Int {
    let index = lane(ofReplica: node)
    return lanes[index].inFlight + (wasLimited && nextStart(in: index) > now ? SiteClients.maximumSessions : 0)
  }

  @inline(__always)
  mutating func enter(_ index: Int, at now: Instant) {
    lanes[index].inFlight += 1
    if target > .zero { updateLimit(index) { $0.recordSend(inFlight: $1, at: now) } }
  }

  @inline(__always)
  mutating func leave(_ index: Int) { lanes[index].inFlight -= 1 }

  mutating func holdBacklog(in index: Int, at now: Instant) {
    updateLimit(index) { $0.holdBacklog(inFlight: $1, at: now) }
  }

  @inline(__always)
  mutating func recordResult(in index: Int, from server: NodeID, sent: Instant, at now: Instant) {
    lanes[index].server = server
    lanes[index].lastResult = now
    lanes[index].expiries = 0
    lanes[index].lastLatency = now - sent
    lanes[index].newestCompleted = max(lanes[index].newestCompleted, sent)
    updateLimit(index) { $0.recordCompletion(sent: sent, inFlight: $1, at: now) }
  }

  mutating func recordRejection(in index: Int) { updateLimit(index) { $0.recordRejection(inFlight: $1) } }

  /// Records a timeout, and returns whether the lane is limited.
  mutating func recordTimeout(in index: Int) -> Bool {
    guard lanes[index].limit.isActive else { return false }
    lanes[index].limit.recordTimeout(inFlight: lanes[index].inFlight)
    return true
  }

  /// Records a reply to an operation that had already ended; a pause of `timeout` ends a series of them.
  mutating func recordLateReply(timeout: TimeSpan, at now: Instant) {
    lateReplies = (lateReplies.flatMap { now - $0.last < timeout ? $0.first : nil } ?? now, now)
  }

  /// Records that an operation reached its deadline. If late replies are all that arrives, the queue is longer than the deadline,
  /// and no result will show it. In an outage there are no replies.
  mutating func recordExpiry(in index: Int, timeout: TimeSpan, at now: Instant) {
    lanes[index].expiries += 1
    guard lanes[index].expiries > 4 * Self.floor, let late = lateReplies, now - late.last < timeout,
      late.last - max(late.first, lanes[index].lastResult) > timeout / 2
    else { return }
    updateLimit(index) { limit, _ in limit.recordCollapse(at: now) }
  }

  @inline(__always)
  private mutating func updateLimit(_ index: Int, _ update: (inout ConcurrencyLimit, _ inFlight: Int) -> Void) {
    let inFlight = lanes[index].inFlight
    update(&lanes[index].limit, inFlight)
    if lanes[index].limit.isActive { wasLimited = true }
  }

  /// Until when a request without a reply counts as queued and not as lost: the server is still completing requests, and none
  /// that was sent later. TCP detects loss in the same way (RACK, RFC 8985).
  func queuedUntil(in index: Int, at server: NodeID, sent: Instant, timeout: TimeSpan) -> Instant {
    guard lanes[index].server == server, lanes[index].newestCompleted <= sent else { return .zero }
    // The longer the queue, the longer the gaps between results.
    let latency = min(lanes[index].lastLatency, timeout)
    return lanes[index].lastResult + max(lanes[index].limit.isActive ? timeout : timeout / 2, latency * 2)
  }
}
