import Raft
import RaftKeyValue

/// The operations of one site in flight, by lane: one class of the reads at a replica, or of a group's other operations.
///
/// Each lane has its own latency and queues, and so its own ``RaftReplica/ConcurrencyLimit``. A group's lanes follow its
/// leader, so that redirects and timeouts do not let requests bypass the limit.
struct RequestLanes: Sendable {
  /// The lowest limit of a lane.
  static let floor = 4
  /// The three classes at a group, and then the two classes of reads at a replica.
  private static let keysPerID = 5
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
  }

  private let targets: QueueingTargets
  private var lanes: ContiguousArray<Lane> = []
  /// The index of each lane by its key; -1 for a lane that was never used.
  private var indices: ContiguousArray<Int32> = []
  /// The indices of the lanes of departed members and groups, for reuse.
  private var vacant: [Int] = []

  /// Whether any lane has ever had a limit; most runs need not ask each lane.
  private(set) var wasLimited = false

  /// The targets are not used without overload control, where requests are only counted.
  init(targets: QueueingTargets) { self.targets = targets }

  @inline(__always)
  mutating func lane(of group: GroupID, _ class: Class) -> Int {
    lane(key: Self.keysPerID * Int(group.rawValue) + `class`.rawValue)
  }

  /// The lane of the reads that a replica shares.
  @inline(__always)
  mutating func lane(ofReplica node: NodeID, _ consistency: ReadConsistency) -> Int {
    lane(key: Self.key(ofReplica: node, consistency))
  }

  @inline(__always)
  private static func key(ofReplica node: NodeID, _ consistency: ReadConsistency) -> Int {
    keysPerID * min(node, .largest).slot + (consistency != .local ? 3 : 4)
  }

  @inline(__always)
  private mutating func lane(key: Int) -> Int {
    if key >= indices.count || indices[key] < 0 { addLane(key) }
    return Int(indices[key])
  }

  @inline(never)
  private mutating func addLane(_ key: Int) {
    indices += repeatElement(-1, count: max(0, key + 1 - indices.count))
    let target = key % Self.keysPerID == Class.write.rawValue ? targets.writes : targets.reads
    let lane = Lane(limit: ConcurrencyLimit(target: target, floor: Self.floor))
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
    return lanes[index].inFlight < limit(of: index, isLate: isLate) ? lanes[index].limit.nextStart : .distantFuture
  }

  @inline(__always)
  func limit(of index: Int, isLate: Bool) -> Int { isLate ? lanes[index].limit.spareLimit : lanes[index].limit.limit }

  /// How many late operations all limited lanes together admit beyond their floors.
  var spareCapacity: Int { lanes.reduce(0) { $0 + ($1.limit.isActive ? $1.limit.spareLimit - Self.floor : 0) } }

  /// The rank of a replica for the next read, lowest first: its reads in flight, behind all others if its limit holds it back.
  @inline(__always)
  mutating func load(ofReplica node: NodeID, _ consistency: ReadConsistency, at now: Instant) -> Int {
    let index = lane(ofReplica: node, consistency)
    return lanes[index].inFlight + (wasLimited && nextStart(in: index) > now ? ServerTable.heldBack : 0)
  }

  @inline(__always)
  mutating func enter(_ index: Int, weight: Int, at now: Instant) {
    // Only results lift a limit, so one from an earlier overload would still be there.
    if lanes[index].inFlight == 0, now - lanes[index].lastUsed > Self.idleAfter { lanes[index].limit.lift() }
    lanes[index].lastUsed = now
    lanes[index].inFlight += weight
    lanes[index].limit.recordSend(weight: weight, at: now)
  }

  /// The last leader of a group that completed a request.
  @inline(__always)
  mutating func leader(of group: GroupID) -> NodeID? {
    let writes = lane(of: group, .write)
    return lanes[writes].leader
  }

  mutating func changeLeader(to leader: NodeID, of group: GroupID) {
    let writes = lane(of: group, .write)
    lanes[writes].leader = leader
  }

  @inline(__always)
  mutating func leave(_ index: Int, weight: Int) { lanes[index].inFlight -= weight }

  mutating func holdBacklog(in index: Int, at now: Instant) {
    lanes[index].lastUsed = now
    updateLimit(index) { $0.holdBacklog(inFlight: $1, at: now) }
  }

  /// For `excess`, see ``RaftReplica/ConcurrencyLimit/record(_:excess:at:)``.
  @inline(__always)
  mutating func recordResult(
    in index: Int, weight: Int, from server: NodeID, sent: Instant, queueing: TimeSpan, excess: Double, at now: Instant
  ) {
    lanes[index].server = server
    lanes[index].lastResult = now
    lanes[index].lastLatency = now - sent
    lanes[index].newestCompleted = max(lanes[index].newestCompleted, sent)
    updateLimit(index) {
      $0.record(.init(sent: sent, queueing: queueing, inFlight: $1, weight: weight), excess: excess, at: now)
    }
  }

  mutating func recordRejection(in index: Int, weight: Int, at now: Instant) {
    updateLimit(index) { $0.recordRejection(inFlight: $1, weight: weight, at: now) }
  }

  /// Whether overload explains a timeout: the lane is limited, and results still arrive. In an outage none do.
  func isOverloaded(_ index: Int, timeout: TimeSpan, at now: Instant) -> Bool {
    lanes[index].limit.isActive && now - lanes[index].lastResult < timeout / 2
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
    lanes[index].leader = nil
    vacant.append(index)
  }
}
