import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftRuntime
import RaftSystem
import RaftWire

/// Runs an application's own state machine on a node.
struct MachineService: ReplicatedService {
  typealias State = MachineState

  /// The application may ask any of its nodes to change the membership.
  static let isAdministeredByPeers = true

  let machine: InitialMachine

  func setup(for configuration: NodeConfiguration, mayUseDisk: Bool) -> InitialMachine { machine }
  static func handler(for replica: ReplicaHost<Self>) -> (any ChannelHandler)? { nil }
  static func receive(_ request: Never, from address: ClientAddress, by replica: ReplicaHost<Self>, at now: Instant) {}

  static func complete(_ ticket: RequestID, with outcome: MachineReply.Outcome, on connection: LocalClient) {
    connection.requests.end(ticket, .answered(outcome))
  }
}

typealias MachineRequest = ReplicaRequest<MachineState>
typealias MachineReply = ReplicaReply<MachineState>

/// The embedding application as a client of its node. Everything but `inbox` is confined to the node's event loop.
final class LocalClient: ClientConnection, @unchecked Sendable {
  /// The maximum size in bytes of a command, query or result.
  static var largestCall: Int { FrameLimits().valueBytes }

  var requests = LocalRequests()
  var isTouched = false
  private let inbox = LocalInbox()
  private var arrivals: ContiguousArray<LocalInbox.Arrival> = []
  /// When the first request times out.
  private var timerDue = Instant.distantFuture

  func flush() {}
  func close() { requests.endAll() }

  /// Executes a request, on the leader if necessary. Waits at most `limit`, and returns immediately on cancellation.
  func execute(_ request: MachineRequest, in group: GroupID, on node: RunningNode, within limit: TimeSpan) async
    -> LocalReply
  {
    let local = LocalRequest(due: MonotonicClock.now + limit)
    return await withTaskCancellationHandler {
      await withUnsafeContinuation { continuation in
        local.wait(continuation)
        let isFirst = inbox.add(LocalInbox.Arrival(request: request, group: group, local: local))
        if !isFirst || node.onLoop({ self.drainInbox(node.host) }) { return }
        // Nothing was done, and a retry soon learns that the node has stopped.
        var rejected: ContiguousArray<LocalInbox.Arrival> = []
        inbox.drain(into: &rejected)
        for arrival in rejected { arrival.local.end(.answered(.redirect(to: nil))) }
      }
    } onCancel: {
      local.end(.cancelled)
    }
  }

  private func drainInbox(_ host: NodeHost) {
    let replica = unsafeDowncast(host.replica, to: ReplicaHost<MachineService>.self)
    inbox.drain(into: &arrivals)
    // After draining, so that no request is stamped before it arrived.
    let now = host.turns.time()
    for arrival in arrivals { route(arrival, to: replica, host, at: now) }
    arrivals.removeAll(keepingCapacity: true)
  }

  private func route(
    _ arrival: LocalInbox.Arrival, to replica: ReplicaHost<MachineService>, _ host: NodeHost, at now: Instant
  ) {
    let local = arrival.local
    guard !host.hasEnded else { return local.end(.stopped) }
    guard !host.isRemoved else { return local.end(.removed) }
    if requests.slot == nil { requests.slot = host.clients.addresses.add(.service(self)) }
    guard let slot = requests.slot else { return local.end(.answered(.busy)) }
    let ticket = requests.begin(local, until: local.due)
    let address = ClientAddress(connection: host.clients.addresses.number(of: slot), ticket: ticket)
    replica.route(arrival.request, in: arrival.group, for: address, at: now)
    setTimer(to: local.due, on: host.loop)
  }

  /// Arms the single timer that times out all requests.
  private func setTimer(to due: Instant, on loop: any EventLoop) {
    guard due < timerDue else { return }
    timerDue = due
    loop.scheduleTask(in: .nanoseconds(max(0, (due - MonotonicClock.now).nanoseconds))) {
      // An earlier deadline has a timer of its own.
      guard self.timerDue == due else { return }
      self.timerDue = .distantFuture
      self.setTimer(to: self.requests.expire(at: MonotonicClock.now), on: loop)
    }
  }
}
