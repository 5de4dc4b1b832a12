import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Runs one ``KeyMover`` at a time, on an endpoint of its own.
struct Resharder {
  private struct Move {
    var mover: KeyMover
    let change: GroupChange.Change
    let began: Instant
    /// When the mover's current timer event is due; any others are stale.
    var armed = Instant.distantFuture
  }

  /// The mover's reply address, which no client has.
  static var address: ClientAddress { ClientAddress(UInt64(UInt32.max)) }

  /// The endpoint of the mover; nil while no keys are being moved.
  private(set) var endpoint: EndpointID?
  private var move: Move?
  /// Successive movers at a site reuse one endpoint.
  private var endpoints: [SiteID: EndpointID] = [:]

  var isMoving: Bool { endpoint != nil }

  func isMoving(to group: GroupID) -> Bool { move?.mover.new.groups.contains(group) == true }

  mutating func begin(
    _ change: GroupChange.Change, with mover: KeyMover, at site: SiteID, of transport: inout Transport, now: Instant
  ) throws(NetworkError) {
    if endpoints[site] == nil { endpoints[site] = try transport.addEndpoint(at: site) }
    endpoint = endpoints[site]
    move = Move(mover: mover, change: change, began: now)
    move?.mover.start(at: now)
  }

  mutating func setServers(_ nodes: [NodeID], of group: GroupID) { move?.mover.setServers(nodes, of: group) }

  mutating func receive(_ reply: ClientReply, from node: NodeID, at now: Instant) {
    move?.mover.receive(reply, from: node, at: now)
  }

  /// Handles a timer event, and returns whether it was the valid one.
  mutating func fire(_ version: RoutingVersion, at now: Instant) -> Bool {
    guard move?.mover.new.version == version, move?.armed == now else { return false }
    move?.armed = .distantFuture
    move?.mover.advance(to: now)
    return true
  }

  /// Removes the requests that the mover wants to send.
  mutating func takeSends() -> ContiguousArray<KeyMover.Send> { exchange(&move!.mover.sends, with: []) }

  /// A new timer event, if the mover needs an earlier one than it has.
  mutating func arm(at now: Instant) -> (time: Instant, version: RoutingVersion)? {
    guard let current = move else { return nil }
    let deadline = max(current.mover.nextDeadline, now + .nanoseconds(1))
    guard deadline < current.armed || current.armed <= now else { return nil }
    move?.armed = deadline
    return (deadline, current.mover.new.version)
  }

  /// Ends the move if all keys have arrived.
  mutating func finish(at now: Instant) -> GroupChange? {
    guard let ended = move, ended.mover.isDone else { return nil }
    move = nil
    endpoint = nil
    return GroupChange(
      change: ended.change, router: ended.mover.new, began: ended.began, ended: now, progress: ended.mover.progress)
  }
}
