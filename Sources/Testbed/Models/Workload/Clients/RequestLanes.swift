import Raft
import RaftKeyValue

/// The operations of one site in flight, by lane: one class of the reads at a replica, or of a group's other operations.
///
/// Each lane has its own unloaded latency, and so its own ``RaftReplica/ConcurrencyLimit``. A group's lanes follow its
/// leader, so that redirects and timeouts do not let requests bypass the limit.
struct RequestLanes: Sendable {
  /// The lowest limit of a lane.
  static let floor = 4
  /// The three classes at a group, and then the two classes of reads at a replica.
  private static let keysPerID = 5
  /// A write waits behind the site's reads at the leader. While those outnumber the writes by this factor, only they are cut.
  private static var readsPerBlamelessWrite: Int { 8 }
  private static var idleAfter: TimeSpan { .seconds(1) }

  /// The operations that share a lane.
  enum Class: Int, Sendable {
    case write, linearizableRead, staleRead

    @inline(__always)
    init(_ kind: OperationKind, _ consistency: ReadConsistency) {
      self = !kind.isRead ? .write : consistency == .linearizable ? .linearizableRead : .staleRead
    }
  }

  private struct Lane: Sendable {
    var limit: ConcurrencyLimit
    var isAtReplica: Bool
    /// Whether it takes a group's reads when no replica does.
    let isFallback: Bool
    /// In a group's lane of writes, the last leader that completed a request.
    var leader: NodeID?
    var inFlight = 0
    /// When an operation last entered it, or a backlog waited for it.
    var lastUsed = Instant.zero
    /// Who sent the last result and when, its latency, and the latest time at which a request with a result was sent.
    var server: NodeID?
    var lastResult = Instant.zero
    var lastLatency = TimeSpan.zero
    var newestCompleted = Instant.zero
    /// The operations that reached their deadline since the last result.
    var expiries = 0
  }

  private let target: TimeSpan
  /// Reads at a replica wait behind the leader's writes for their read index, and then in the replica's own queue.
  /// Holding them back for the first wait would not relieve the leader.
  private var followerTarget: TimeSpan { target * 2 }
  private var lanes: ContiguousArray<Lane> = []
  /// The index of each lane by its key; -1 for a lane that was never used.
  private var indices: ContiguousArray<Int32> = []
  /// The indices of the lanes of departed members and groups, for reuse.
  private var vacant: [Int] = []

  /// The first and the last of the current series of replies to operations that had already ended.
  private var lateReplies: (first: Instant, last: Instant)?
  /// Whether any lane has ever had a limit; most runs need not ask each lane.
  private(set) var wasLimited = false

  /// With a target of zero, requests are only counted.
  init(target: TimeSpan) { self.target = target }

  @inline(__always)
  mutating func lane(of group: GroupID, _ class: Class) -> Int {
    lane(key: Self.keysPerID * Int(group.rawValue) + `class`.rawValue, waitsForLeader: false)
  }

  /// The lane of the reads that a replica shares.
  @inline(__always)
  mutating func lane(ofReplica node: NodeID, _ consistency: ReadConsistency) -> Int {
    lane(key: Self.key(ofReplica: node, consistency), waitsForLeader: consistency != .local)
  }

  @inline(__always)
  private static func key(ofReplica node: NodeID, _ consistency: ReadConsistency) -> Int {
    keysPerID * min(node, .largest).slot + (consistency != .local ? 3 : 4)
  }

  private func usedLane(ofReplica node: NodeID, _ consistency: ReadConsistency) -> Int? {
    let key = Self.key(ofReplica: node, consistency)
    return key < indices.count && indices[key] >= 0 ? Int(indices[key]) : nil
  }

  @inline(__always)
  private mutating func lane(key: Int, waitsForLeader: Bool) -> Int {
    if key >= indices.count || indices[key] < 0 { addLane(key, waitsForLeader: waitsForLeader) }
    return Int(indices[key])
  }

  @inline(never)
  private mutating func addLane(_ key: Int, waitsForLeader: Bool) {
    indices += repeatElement(-1, count: max(0, key + 1 - indices.count))
    let `class` = Class(rawValue: key % Self.keysPerID)
    let limit = ConcurrencyLimit(
      target: waitsForLeader ? followerTarget : target, floor: Self.floor, waitsForOthers: waitsForLeader)
    let lane = Lane(
      limit: limit, isAtReplica: `class` == nil, isFallback: `class` != nil && `class` != .write)
    let index = vacant.popLast() ?? lanes.count
    if index < lanes.count { lanes[index] = lane } else { lanes.append(lane) }
    indices[key] = Int32(index)
  }

  func isLimited(_ index: Int) -> Bool { lanes[index].limit.isActive }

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
  mutating func load(ofReplica node: NodeID, _ consistency: ReadConsistency, at now: Instant) -> Int {
    let index = lane(ofReplica: node, consistency)
    return lanes[index].inFlight + (wasLimited && nextStart(in: index) > now ? ServerTable.heldBack : 0)
  }

  @inline(__always)
  mutating func enter(_ index: Int, weight: Int, at now: Instant) {
    if now - lanes[index].lastUsed > Self.idleAfter { resume(index, at: now) }
    lanes[index].lastUsed = now
    lanes[index].inFlight += weight
    if target > .zero { updateLimit(index) { $0.recordSend(inFlight: $1, weight: weight, at: now) } }
  }

  /// Prepares a lane that was idle.
  @inline(never)
  private mutating func resume(_ index: Int, at now: Instant) {
    // Only results lift a limit, so one from an earlier overload would still be there.
    if lanes[index].inFlight == 0, lanes[index].limit.isActive { lanes[index].limit.restart(inFlight: 0, at: now) }
    guard lanes[index].isFallback else { return }
    // When a site loses its replicas, their reads move here, and would look like a surge.
    let recent = lanes.lazy.filter { $0.isAtReplica && now - $0.lastResult < Self.idleAfter * 10 }
    lanes[index].limit.expect(throughput: recent.reduce(0) { $0 + $1.limit.peakThroughput }, at: now)
  }

  /// The last leader of a group that completed a request.
  @inline(__always)
  mutating func leader(of group: GroupID) -> NodeID? {
    let writes = lane(of: group, .write)
    return lanes[writes].leader
  }

  /// Under a new leader, the latencies of the old one would look like queues at all `servers` that take reads.
  mutating func changeLeader(to leader: NodeID, of group: GroupID, servers: [NodeID], at now: Instant) {
    let writes = lane(of: group, .write)
    let old = exchange(&lanes[writes].leader, with: leader)
    // Reads at the leader share their queue with the writes. If they put up with a longer one, the writes would starve.
    let reads = lane(ofReplica: leader, .linearizable)
    lanes[reads].limit.target = target
    guard let old else { return }
    if let reads = usedLane(ofReplica: old, .linearizable) { lanes[reads].limit.target = followerTarget }
    for index in [writes, lane(of: group, .linearizableRead)] + servers.map({ lane(ofReplica: $0, .linearizable) }) {
      updateLimit(index) { $0.restart(inFlight: $1, at: now) }
    }
  }

  @inline(__always)
  mutating func leave(_ index: Int, weight: Int) { lanes[index].inFlight -= weight }

  mutating func holdBacklog(in index: Int, at now: Instant) {
    lanes[index].lastUsed = now
    updateLimit(index) { $0.holdBacklog(inFlight: $1, at: now) }
  }

  @inline(__always)
  mutating func recordResult(in index: Int, weight: Int, from server: NodeID, sent: Instant, at now: Instant) {
    lanes[index].server = server
    lanes[index].lastResult = now
    lanes[index].expiries = 0
    lanes[index].lastLatency = now - sent
    lanes[index].newestCompleted = max(lanes[index].newestCompleted, sent)
    updateLimit(index) { $0.recordCompletion(sent: sent, inFlight: $1, weight: weight, at: now) }
    if lanes[index].limit.isActive, let leader = lanes[index].leader {
      let reads = limitedReads(at: leader, .linearizable) + limitedReads(at: leader, .local)
      lanes[index].limit.allow(atLeast: reads / Self.readsPerBlamelessWrite)
    }
  }

  /// The reads in flight at a replica, if their lane is limited.
  private func limitedReads(at node: NodeID, _ consistency: ReadConsistency) -> Int {
    usedLane(ofReplica: node, consistency).map { isLimited($0) ? lanes[$0].inFlight : 0 } ?? 0
  }

  mutating func recordRejection(in index: Int, weight: Int) {
    updateLimit(index) { $0.recordRejection(inFlight: $1, weight: weight) }
  }

  /// Records a timeout, and returns whether overload caused it: the lane is limited, and replies still arrive. In an outage none do.
  mutating func recordTimeout(in index: Int, weight: Int, timeout: TimeSpan, at now: Instant) -> Bool {
    let lastReply = max(lanes[index].lastResult, lateReplies?.last ?? .zero)
    guard lanes[index].limit.isActive, now - lastReply < timeout / 2 else { return false }
    // After an election a replica's whole backlog can time out together, which would leave it nearly idle for ten rounds.
    // As many reads as it has served in half of the timeout are not the cause.
    let blameless = Int(lanes[index].limit.peakThroughput * timeout.seconds / 2)
    if !lanes[index].isAtReplica || min(lanes[index].inFlight, lanes[index].limit.limit) - weight >= blameless {
      lanes[index].limit.recordTimeout(inFlight: lanes[index].inFlight, weight: weight)
    }
    return true
  }

  /// Records a reply to an operation that had already ended; a pause of `timeout` ends a series of them.
  mutating func recordLateReply(timeout: TimeSpan, at now: Instant) {
    lateReplies = (lateReplies.flatMap { now - $0.last < timeout ? $0.first : nil } ?? now, now)
  }

  /// Records that an operation reached its deadline. If late replies are all that arrives, the queue is longer than the deadline,
  /// and no result will show it. In an outage there are no replies.
  mutating func recordExpiry(in index: Int, weight: Int, timeout: TimeSpan, at now: Instant) {
    lanes[index].expiries += weight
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

  // MARK: Departures

  /// The last leaders of all groups.
  var leaders: [NodeID] { lanes.compactMap(\.leader) }

  /// Whether an operation still counts in a lane of a replica, wherever it is being retried.
  func isInUse(_ node: NodeID) -> Bool { keys(of: node).contains { lanes[Int(indices[$0])].inFlight > 0 } }

  func isInUse(_ group: GroupID) -> Bool { keys(of: group).contains { lanes[Int(indices[$0])].inFlight > 0 } }

  mutating func forget(_ node: NodeID) {
    for key in keys(of: node) { removeLane(key) }
    for index in lanes.indices where lanes[index].server == node { lanes[index].server = nil }
  }

  mutating func forget(_ group: GroupID) {
    for key in keys(of: group) { removeLane(key) }
  }

  private func keys(of node: NodeID) -> [Int] { usedKeys(3..<Self.keysPerID, of: node.slot) }

  private func keys(of group: GroupID) -> [Int] { usedKeys(0..<3, of: Int(group.rawValue)) }

  private func usedKeys(_ classes: Range<Int>, of id: Int) -> [Int] {
    classes.map { Self.keysPerID * id + $0 }.filter { $0 < indices.count && indices[$0] >= 0 }
  }

  private mutating func removeLane(_ key: Int) {
    let index = Int(exchange(&indices[key], with: -1))
    (lanes[index].leader, lanes[index].isAtReplica) = (nil, false)
    vacant.append(index)
  }
}
