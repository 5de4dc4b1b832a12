import NIOCore
import Raft
import RaftKeyValue
import RaftReplica
import RaftStorage
import RaftWire

/// Runs the groups of a node other than its first one on the node's connections, event loop and disk.
///
/// All decisions are made by ``MultiGroupServer``, which the fuzzer runs too; this class only does its I/O. Confined to the host's
/// loop, hence the promise to the compiler.
final class GroupTable: @unchecked Sendable {
  unowned let host: NodeHost
  var servers: MultiGroupServer
  private let disk: StorageWriter
  /// The effects of the turn, taken out before they are executed: executing them may give the servers new input.
  private var effects = MultiGroupEffects()

  /// Takes over servers, one for each group from the second on.
  init(host: NodeHost, disk: StorageWriter, log: consuming SharedLog, servers: [Server]) {
    self.host = host
    self.disk = disk
    self.servers = MultiGroupServer(id: host.introduction.node, log: log, servers: servers)
  }

  /// When a turn is due without input.
  var nextDue: Instant { servers.nextDeadline }

  // MARK: Inputs

  /// Takes a message for a group.
  func take(_ envelope: consuming Envelope, for group: GroupID, at now: Instant) {
    guard servers.hosts(group) else { return host.metrics.misaddressed += 1 }
    servers.receive(envelope, for: group, at: now)
  }

  /// Takes a leader's announcement that its group has quiesced.
  func take(_ rest: Rest, of group: GroupID, from leader: NodeID) {
    guard servers.hosts(group) else { return host.metrics.misaddressed += 1 }
    servers.receive(rest, of: group, from: leader)
  }

  /// Executes a request of this node's own clients: here, or at the group's leader when only that can.
  func execute(_ request: ClientRequest, in group: GroupID, for address: ClientAddress, at now: Instant) {
    if servers.hosts(group), let leader = servers.forwardingTarget(of: request, in: group) {
      return host.pass(request, in: group, to: leader, for: address, at: now)
    }
    take(request, in: group, from: address, at: now)
  }

  /// Takes a request that came here directly, or from another node.
  func take(_ request: ClientRequest, in group: GroupID, from address: ClientAddress, at now: Instant) {
    guard servers.hosts(group), !host.isStopping else {
      return host.refuse(.redirect(to: nil), request.client, request.sequence, address)
    }
    servers.receive(request, in: group, from: address, at: now)
    host.scheduleTurn()
  }

  /// Reports a new connection to a node.
  func connectionOpened(to node: NodeID, at now: Instant) {
    servers.connectionOpened(to: node, at: now)
    host.scheduleTurn()
  }

  /// Reports that no connection to a node is left.
  func noteLost(_ node: NodeID, at now: Instant) {
    servers.connectionLost(to: node, at: now)
    host.scheduleTurn()
  }

  /// Takes what the thread reports that writes the shared log.
  func take(_ report: StorageReport) {
    host.scheduleTurn()
    servers.receive(report, at: host.turnTime())
  }

  /// Transfers the leadership of all groups to other nodes.
  func handLeadershipOver(at now: Instant) { servers.transferAllLeaderships(at: now) }

  // MARK: Effects

  /// Ends the turn of the groups and executes its effects.
  func endTurn(at now: Instant) {
    servers.endTurn(at: now)
    swap(&effects, &servers.effects)
    defer { effects.removeAll() }
    if !effects.writes.isEmpty || !effects.snapshots.isEmpty {
      host.metrics.writes += UInt64(effects.writes.count)
      for write in effects.writes { host.metrics.logBytes += UInt64(write.entries.cost) }
      disk.submit(effects.writes, effects.snapshots)
    }
    sendMessages()
    for reply in effects.replies { host.deliver(reply) }
    for job in effects.jobs { runOffThread(job) }
    host.metrics.operations += UInt64(effects.operations)
    if !effects.discarded.isEmpty { host.sideThread.discard(&effects.discarded) }
    guard let failure = effects.failure else { return }
    if let fault = effects.fault { host.fail(failure, after: fault) } else { host.fail(failure) }
  }

  private func sendMessages() {
    for (group, envelope) in effects.messages { host.send(envelope, in: group) }
    if !effects.messages.isEmpty { host.batches.forget() }
    for (group, member, rest) in effects.rests {
      guard let link = host.peers[member] else { continue }
      host.writeDirectly(to: link) { $0.writeFrame(.rest(rest), in: group) }
    }
  }

  private func runOffThread(_ job: EncodingJob) {
    let (host, thread) = (host, host.sideThread)
    thread.run {
      let output = job.run { !thread.isStopping }
      guard !thread.isStopping else { return }
      host.loop.execute {
        guard !host.hasEnded else { return }
        host.scheduleTurn()
        self.servers.complete(output, at: host.turnTime())
      }
    }
  }
}

extension RunningNode {
  /// How many groups the node has beside its first one, and how many of them rest; nil when the node is stopping.
  package func groupCounts() async -> (groups: Int, resting: Int)? {
    await withCheckedContinuation { done in
      if !onLoop({ done.resume(returning: self.host.groups?.servers.counts ?? (0, 0)) }) { done.resume(returning: nil) }
    }
  }
}
