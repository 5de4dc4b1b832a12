import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWire
import RaftWorkload

/// Connects the clients to the network and the observations.
extension Simulation {
  /// Adds the clients of a site, which start immediately.
  ///
  /// Throws ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints.
  package mutating func addClients(_ siteClients: SiteClients) throws {
    let slot = clients.add(siteClients, at: try transport.addClients(at: siteClients.site))
    introduceGroups(toClients: slot)
    // The first operations must already know the observers.
    refreshFleet()
    reviewLinks()
    for group in groupIDs {
      if let leader = leader(of: group) { clients[slot].introduceLeader(leader, of: group, at: now) }
    }
    // New connections behave like those of a failover.
    clients[slot].expectFailover(at: now)
    clients[slot].start(at: now)
    drainClients(slot)
  }

  /// Stops clients from starting operations; those in flight complete.
  package mutating func stopClients() { updateClients { [now] in $0.stop(at: now) } }

  /// Stops all clients immediately; operations in flight get no reply.
  package mutating func abandonClients() { updateClients { [now] in $0.abandon(at: now) } }

  /// Whether no client waits for anything.
  package var clientsAreDrained: Bool {
    for slot in clients.indices where !clients[slot].isDrained { return false }
    return true
  }

  /// The number of operations, over all sites, that are past their intended start and have not ended.
  package var clientBacklog: Int { clients.indices.reduce(0) { $0 + clients[$1].backlog } }

  /// Whether overload control holds a backlog at any site.
  package var areClientsHoldingBacklog: Bool { clients.indices.contains { clients[$0].isHoldingBacklog(at: now) } }

  /// See ``RaftWorkload/SiteClients/spareCapacity``.
  package var clientsSpareCapacity: Int { clients.indices.reduce(0) { $0 + clients[$1].spareCapacity } }

  /// The most operations that a site has in flight.
  package var mostOperationsInFlight: Int { clients.indices.map { clients[$0].outstanding }.max() ?? 0 }

  /// Gives an input to the clients of each site.
  mutating func updateClients(_ input: (inout SiteClients) -> Void) {
    for slot in clients.indices {
      input(&clients[slot])
      drainClients(slot)
    }
  }

  /// Sends the clients' pending requests, collects their completed operations, and sets their timer. Client machines
  /// have no service times.
  mutating func drainClients(_ slot: Int) {
    if !clients[slot].sends.isEmpty { sendRequests(slot) }
    if !clients[slot].commands.isEmpty { observations.commands.moveAll(from: &clients[slot].commands) }
    if !clients[slot].records.isEmpty {
      if isTracing { tracer?.recordOperations(clients[slot].records) }
      observations.records.moveAll(from: &clients[slot].records)
    }
    if let time = clients.arm(slot, at: now) { queue.schedule(at: time, .clients(slot)) }
  }

  private mutating func sendRequests(_ slot: Int) {
    clients[slot].sends.turnRound()
    while let send = clients[slot].sends.popLast() {
      let (server, weight) = (send.to, send.weight)
      let request = (consume send).request
      guard machines.contains(server) else { continue }
      let bytes = FrameEncoder.size(ofRequest: request) * weight
      let message = SimulatedEvent.request(
        consume request, to: server, from: UInt32(slot), bytes: UInt32(truncatingIfNeeded: bytes),
        incarnation: machines[server.slot].incarnation)
      if isTracing { tracer?.recordRequest(message, from: slot, bytes, scene) }
      transmit(message, from: clients.endpoints[slot], to: machines[server.slot].endpoint, bytes, at: now)
    }
  }
}
