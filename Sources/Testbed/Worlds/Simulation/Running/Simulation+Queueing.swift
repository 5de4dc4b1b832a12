import Raft
import RaftKeyValue
import RaftNetworkModel

/// Measures a machine's queues, for its server and for its clients.
extension Simulation {
  @inline(__always)
  mutating func reportQueues(to slot: Int, at local: Instant) {
    let (host, process) = (machines.host(of: slot), machines[slot].process)
    process.recordQueues(disk: host.pointee.disk.queueingDelay(host.pointee.times), at: local) { node in
      guard machines.contains(node) else { return .zero }
      let target = machines[node.slot].endpoint
      return max(
        nicDelay(slot, to: target), transport.queueingDelay(from: machines[slot].endpoint, to: target, at: now))
    }
  }

  @inline(__always)
  private func nicDelay(_ slot: Int, to target: EndpointID?) -> TimeSpan {
    let host = machines.host(of: slot)
    guard host.pointee.nic.isBusy(at: now) else { return .zero }
    let backlog = host.pointee.nic.backlog(to: target, at: now)
    return backlog.time + .nanoseconds(nicTime(slot, bytes: backlog.bytes))
  }

  /// Puts the machine's queues into a reply that its CPU is done with at `ready`.
  ///
  /// A read's reply becomes a rejection if the replies before it need more than twice the bound on queueing. Admission alone overshoots
  /// the bound by the reads of a round trip, which are worth sending.
  @inline(__always)
  mutating func stampReply(_ addressed: inout RoutedReply<Store>, _ slot: Int, ready: Instant) {
    let host = machines.host(of: slot)
    let clients = clients.endpoints[Int(addressed.to.clients)]
    let connection = transport.queueingDelay(from: machines[slot].endpoint, to: clients, at: now)
    let replies = host.pointee.nic.replyBytes > 0 ? nicTime(slot, bytes: host.pointee.nic.replyBytes) : 0
    addressed.rejectIfQueued(for: max(connection, .nanoseconds(replies)), limit: setup.server.maximumQueueing)
    // Reads count the queues of all sites, so that sites share the NIC by their demands. Holding writes back would not shorten those.
    let nic = nicDelay(slot, to: addressed.isDeferredRead ? nil : clients)
    // The fixed costs of this turn and of the one before are no queue: fewer requests would not shorten them.
    let cpu = host.pointee.cpu.delay(until: ready, at: now) - .nanoseconds(2 * host.pointee.times.perTurn)
    addressed.reply.queueing.raise(to: max(cpu, nic, connection))
  }
}
