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
  }

  private let target: TimeSpan
  private var lanes: ContiguousArray<Lane> = []
  /// The index of each lane by its key; -1 for a lane that was never used.
  private var indices: ContiguousArray<Int32> = []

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
  @inline(__always)
  func nextStart(in index: Int) -> Instant {
    guard lanes[index].limit.isActive else { return .zero }
    return lanes[index].inFlight < lanes[index].limit.limit ? lanes[index].limit.nextStart : .distantFuture
  }

  /// The rank of a replica for the next read, lowest first: its reads in flight, behind all others if its limit holds it back.
  @inline(__always)
  mutating func load(ofReplica node: NodeID, at now: Instant) -> Int {
    let index = lane(ofReplica: node)
    return lanes[index].inFlight + (nextStart(in: index) > now ? SiteClients.maximumSessions : 0)
  }

  @inline(__always)
  mutating func enter(_ index: Int, at now: Instant) {
    lanes[index].inFlight += 1
    lanes[index].limit.recordSend(inFlight: lanes[index].inFlight, at: now)
  }

  @inline(__always)
  mutating func leave(_ index: Int) { lanes[index].inFlight -= 1 }

  mutating func holdBacklog(in index: Int, at now: Instant) {
    lanes[index].limit.holdBacklog(inFlight: lanes[index].inFlight, at: now)
  }

  @inline(__always)
  mutating func recordResult(in index: Int, from server: NodeID, sent: Instant, at now: Instant) {
    lanes[index].server = server
    lanes[index].lastResult = now
    lanes[index].lastLatency = now - sent
    lanes[index].newestCompleted = max(lanes[index].newestCompleted, sent)
    lanes[index].limit.recordCompletion(sent: sent, inFlight: lanes[index].inFlight, at: now)
  }

  mutating func recordRejection(in index: Int) { lanes[index].limit.recordRejection(inFlight: lanes[index].inFlight) }

  /// Records a timeout, and returns whether the lane is limited.
  mutating func recordTimeout(in index: Int) -> Bool {
    guard lanes[index].limit.isActive else { return false }
    lanes[index].limit.recordTimeout(inFlight: lanes[index].inFlight)
    return true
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
