import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftWire

/// The requests of clients: executed here or forwarded to the leader, and their replies. A request that a peer forwarded is never
/// forwarded again, so it cannot loop.
extension ReplicaHost {
  package typealias Request = ReplicaRequest<State>
  package typealias Outcome = ReplicaReply<State>.Outcome

  func receive(_ frame: RawFrame, from connection: FrameConnection) throws(WireError) -> Bool {
    let now = connection.lastHeard
    switch (try connection.decoder.frame(frame, of: State.self), connection.stage) {
    case (.clientRequest(let request), .client(let slot)):
      let address = host.clients.addresses.address(of: slot)
      // Also bound one turn's replies: a single socket read may contain hundreds of requests for large values.
      if connection.outgoing.readableBytes < PeerNetwork.choke.high {
        admit(request, for: address, at: now)
      } else {
        reply(.busy, request.client, request.sequence, to: address)
      }
    case (.shardRequest(let request), .client(let slot)):
      Service.receive(request, from: host.clients.addresses.address(of: slot), by: self, at: now)
    case (.clientRequest(let request), .node(let link)):
      execute(request, in: frame.header.group, for: ClientAddressTable.address(ofNode: link.node), at: now)
    case (.clientReply(let reply), .node(let link)): completeForwarded(reply, from: link.node)
    default: return false
    }
    return true
  }

  /// Handles a request in the frame protocol. An observer forwards writes; a member redirects the client to the leader.
  private func admit(_ request: Request, for address: ClientAddress, at now: Instant) {
    if let delay = host.peers.shaper?.replyDelay, let limit = host.configuration.group.maximumQueueing, delay > limit,
      request.operation.isRead
    {
      process.reject(request, from: address, delay: delay, limit: limit)
      return host.turns.schedule()
    }
    guard case .observer = process, !host.isLeaving, host.configuration.writes == .forward else {
      return execute(request, for: address, at: now)
    }
    route(request, for: address, at: now)
  }

  /// Executes a request here, or forwards it when only the leader can.
  package func route(_ request: Request, in group: GroupID = .first, for address: ClientAddress, at now: Instant) {
    let leader = group == .first ? forwardingTarget(of: request) : groups?.forwardingTarget(of: request, in: group)
    guard let leader else { return execute(request, in: group, for: address, at: now) }
    forward(request, in: group, to: leader, for: address, at: now)
  }

  /// Passes a request to this node's server.
  package func execute(_ request: Request, in group: GroupID = .first, for address: ClientAddress, at now: Instant) {
    if group == .first, !host.redirectsClients {
      process.receive(request, from: address, at: now)
    } else if let groups, groups.servers.hosts(group), !host.isStopping {
      groups.servers.receive(request, in: group, from: address, at: now)
    } else {
      return reply(.redirect(to: nil), request.client, request.sequence, to: address)
    }
    host.turns.schedule()
  }

  package func readBarrier(_ sequence: SequenceNumber, for address: ClientAddress) {
    let request = Request(client: .sessionless, sequence: sequence, operation: .barrier, consistency: .linearizable)
    execute(request, for: address, at: host.turns.time())
  }

  // MARK: Forwarding

  /// The leader that a request must go to; nil when this node can reply, or knows no leader.
  private func forwardingTarget(of request: Request) -> NodeID? {
    switch process {
    case .member(let server):
      guard server.pointee.node.role != .leader else { return nil }
      if request.operation.isRead, request.consistency != .linearizable || host.configuration.followerReads {
        return nil
      }
      return server.pointee.node.leader
    case .observer(let server): return request.operation.isRead ? nil : server.pointee.node.leader
    case .secretary(let server): return server.pointee.node.leader
    }
  }

  private func forward(
    _ request: Request, in group: GroupID, to leader: NodeID, for address: ClientAddress, passes: Int = 1,
    at now: Instant
  ) {
    guard !host.isStopping, let link = host.peers[leader], forwarding.hasSpareCapacity, host.peers.isReady(link) else {
      return reply(.busy, request.client, request.sequence, to: address)
    }
    var sent = request
    sent.sequence = forwarding.begin(request, in: group, for: address, to: leader, passes: passes, at: now)
    host.metrics.forwarded += 1
    host.peers.writeDirectly(to: link) { $0.write(WireFrame.clientRequest(sent), in: group) }
  }

  /// Handles the reply to a forwarded request. A node that no longer leads has done nothing: the request goes to the leader
  /// that it names.
  private func completeForwarded(_ answer: ReplicaReply<State>, from node: NodeID) {
    guard let passed = forwarding.end(answer, by: node) else { return host.metrics.lateReplies += 1 }
    let (request, group, client) = (passed.request, passed.group, passed.client)
    guard case .redirect(let leader?) = answer.outcome, leader != node, passed.passes < Forwarding<State>.mostPasses
    else {
      // Reply with this node's own role, so that a client that learns the leader from replies does not mistake this
      // node for it.
      return reply(answer.outcome, request.client, request.sequence, to: client)
    }
    // This node may have been elected meanwhile.
    guard leader != host.introduction.node else {
      return execute(request, in: group, for: client, at: host.turns.time())
    }
    forward(request, in: group, to: leader, for: client, passes: passed.passes + 1, at: host.turns.time())
  }

  /// Replies with an unknown outcome to the forwarded requests that match `isLost`.
  func abandonForwarded(_ isLost: (NodeID, Instant) -> Bool) {
    for passed in forwarding.giveUp(isLost) {
      reply(.unknown(leader: nil), passed.request.client, passed.request.sequence, to: passed.client)
    }
  }

  // MARK: Replies

  /// Replies without asking the server.
  package func reply(_ outcome: Outcome, _ client: ClientID, _ sequence: SequenceNumber, to address: ClientAddress) {
    let role: Responder =
      switch process {
      case .member: .follower
      case .secretary: .secretary
      case .observer: .observer
      }
    deliver(
      RoutedReply(to: address, reply: ReplicaReply(client: client, sequence: sequence, outcome: outcome, role: role)))
  }

  /// The reply with this host's queues. That of a read becomes a rejection if the replies before it need too long.
  @inline(__always)
  private func stamp(_ addressed: RoutedReply<State>, on connection: FrameConnection) -> ReplicaReply<State> {
    var addressed = addressed
    let (shaper, delay) = (host.peers.shaper, connection.queueingDelay(at: host.turns.now))
    addressed.rejectIfQueued(
      for: max(delay, shaper?.replyDelay ?? .zero), limit: host.configuration.group.maximumQueueing)
    let nic = shaper?.backlog(toClient: addressed.isDeferredRead ? nil : connection) ?? .zero
    addressed.reply.queueing.raise(to: max(delay, nic))
    return addressed.reply
  }

  func deliver(_ addressed: RoutedReply<State>) {
    let host = host
    switch host.clients.addresses.destination(of: addressed.to) {
    case .connection(.frames(let connection), _):
      let before = connection.outgoing.readableBytes
      connection.outgoing.write(WireFrame.clientReply(stamp(addressed, on: connection)))
      let bytes = connection.outgoing.readableBytes - before
      host.metrics.clientFrames += 1
      host.metrics.clientBytes += UInt64(bytes)
      host.peers.shaper?.limitEgress(ofLast: bytes, to: connection, at: host.turns.now)
      host.clients.touch(connection)
    case .connection(.service(let client), let ticket):
      Service.complete(ticket, with: addressed.reply.outcome, on: unsafeDowncast(client, to: Service.Connection.self))
    case .connection(.copy(let connection), _):
      let isCurrent = if case .done = addressed.reply.outcome { true } else { false }
      host.admin.fixState(for: connection, isCurrent: isCurrent)
    case .node(let node):
      guard let link = host.peers[node] else { return }
      // Their number is bounded by admission control, and a dropped reply would never be resent.
      host.peers.writeDirectly(to: link, evenIfChoked: true) { $0.write(WireFrame.clientReply(addressed.reply)) }
    case .nobody: host.metrics.lateReplies += 1
    }
  }
}
