import Raft
import RaftKeyValue

/// The requests of one site in flight, by lane: the reads, or the writes, at one server.
///
/// Each lane has its own latency without load, and so its own ``RaftReplica/ConcurrencyLimit``.
struct RequestLanes: Sendable {
  /// The lowest limit of a lane.
  static let floor = 4

  private struct Lane: Sendable {
    let server: NodeID
    var limit: ConcurrencyLimit
    var inFlight = 0
    /// When the last result arrived, its latency, and the latest time at which a request with a result was sent.
    var lastResult: Instant?
    var lastLatency = TimeSpan.zero
    var newestCompleted = Instant.zero

    var isFull: Bool { inFlight >= limit.limit }
  }

  private let target: TimeSpan
  private var lanes: ContiguousArray<Lane> = []
  /// The index of each lane at twice the server's slot, plus one for reads; -1 for a lane that was never used.
  private var indices: ContiguousArray<Int32> = []
  private var fullLanes = 0
  private var pacedUntil = Instant.zero

  init(target: TimeSpan) { self.target = target }

  /// When another operation may start. Its kind and server are not drawn yet, so every lane can hold it back.
  @inline(__always)
  var nextStart: Instant { fullLanes == 0 ? pacedUntil : .distantFuture }

  /// Counts a request, and returns its lane.
  @inline(__always)
  mutating func enter(server: NodeID, isRead: Bool, at now: Instant) -> Int {
    let key = 2 * min(server, .largest).slot + (isRead ? 1 : 0)
    if key >= indices.count || indices[key] < 0 { addLane(key, server: server) }
    let index = Int(indices[key])
    update(index) { $0.inFlight += 1 }
    if lanes[index].limit.isActive { pacedUntil = max(pacedUntil, lanes[index].limit.pace(at: now)) }
    return index
  }

  @inline(never)
  private mutating func addLane(_ key: Int, server: NodeID) {
    while indices.count <= key { indices.append(-1) }
    indices[key] = Int32(lanes.count)
    lanes.append(Lane(server: server, limit: ConcurrencyLimit(target: target, floor: Self.floor)))
  }

  @inline(__always)
  mutating func leave(_ index: Int) { update(index) { $0.inFlight -= 1 } }

  /// Records a result, unless it is from another server than the lane's.
  @inline(__always)
  mutating func recordResult(in index: Int, from server: NodeID, sent: Instant, at now: Instant) {
    guard lanes[index].server == server else { return }
    update(index) { lane in
      lane.lastResult = now
      lane.lastLatency = now - sent
      lane.newestCompleted = max(lane.newestCompleted, sent)
      lane.limit.recordCompletion(sent: sent, inFlight: lane.inFlight, at: now)
    }
  }

  /// Keeps a lane's limit while the site sheds, whichever lane is the cause.
  mutating func keepLimit(of index: Int) { lanes[index].limit.keepActive() }

  /// Records a timeout. If the server is overloaded, arrivals are held until `end`, while it is avoided: they would wait at other
  /// servers, outside its limit, and then reach it all together.
  mutating func recordTimeout(of server: NodeID, holdingUntil end: Instant) {
    if lanes.contains(where: { $0.server == server && $0.limit.isActive }) { pacedUntil = max(pacedUntil, end) }
  }

  mutating func recordRejection(in index: Int) { update(index) { $0.limit.recordRejection(inFlight: $0.inFlight) } }

  /// Until when a request without a reply counts as queued and not as lost: the server is still completing requests, and none
  /// that was sent later. TCP detects loss in the same way (RACK, RFC 8985).
  func queuedUntil(in index: Int, sent: Instant, timeout: TimeSpan) -> Instant {
    guard let last = lanes[index].lastResult, lanes[index].newestCompleted <= sent else { return .zero }
    // The longer the queue, the longer the gaps between results.
    let latency = min(lanes[index].lastLatency, timeout)
    return last + max(lanes[index].limit.isActive ? timeout : timeout / 2, latency * 2)
  }

  @inline(__always)
  private mutating func update(_ index: Int, _ change: (inout Lane) -> Void) {
    if lanes[index].isFull { fullLanes -= 1 }
    change(&lanes[index])
    if lanes[index].isFull { fullLanes += 1 }
  }
}
