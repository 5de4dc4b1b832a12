import NIOCore
import Raft
import RaftReplica
import RaftStorage
import RaftSystem
import RaftWire

/// Runs the groups of a node other than its first one on the node's connections, event loop and disk.
///
/// All decisions are made by ``ReplicaGroups``, which the fuzzer runs too; this class only does its I/O. Confined to
/// the host's loop, hence `@unchecked Sendable`.
final class GroupTable<Service: ReplicatedService>: @unchecked Sendable {
  typealias State = Service.State

  private unowned let replica: ReplicaHost<Service>
  private unowned let host: NodeHost
  var servers: ReplicaGroups<State>
  private var disk: StorageWriter?
  /// The effects of the turn, taken out before they are executed: executing them may give the servers new input.
  private var effects = ReplicaGroupEffects<State>()

  /// Takes over servers, one for each group from the second on, and starts the thread that writes their log.
  init(
    _ replica: ReplicaHost<Service>, _ opened: sending OpenedLog, log: consuming SharedLog,
    servers: [ReplicaServer<State>]
  ) {
    (self.replica, host) = (replica, replica.host)
    self.servers = ReplicaGroups(id: replica.host.introduction.node, log: log, servers: servers)
    let disk = OpenedLog.write(opened) { [host] report in
      host.loop.execute {
        host.turns.schedule()
        if case .durable(let through, _, _) = report {
          host.storage.sharedQueue.complete(through: through, at: MonotonicClock.now)
        }
        self.servers.receive(report, at: host.turns.time())
      }
    }
    self.disk = disk
    host.storage.writers.append(disk)
  }

  func receive(_ envelope: consuming Envelope, for group: GroupID, at now: Instant) {
    guard servers.hosts(group) else { return host.metrics.misaddressed += 1 }
    servers.receive(envelope, for: group, at: now)
  }

  func receive(_ notice: QuiescenceNotice, of group: GroupID, from leader: NodeID) {
    guard servers.hosts(group) else { return host.metrics.misaddressed += 1 }
    servers.receive(notice, of: group, from: leader)
  }

  func forwardingTarget(of request: ReplicaRequest<State>, in group: GroupID) -> NodeID? {
    servers.hosts(group) ? servers.forwardingTarget(of: request, in: group) : nil
  }

  // MARK: Effects

  /// Ends the turn of the groups and executes its effects.
  func endTurn(at now: Instant) {
    servers.endTurn(
      at: now, diskDelay: host.storage.sharedQueue.delay, sendDelay: { host.peers.queueingDelay(to: $0, at: now) })
    swap(&effects, &servers.effects)
    defer { effects.removeAll() }
    host.storage.submit(effects.writes, effects.snapshots, to: disk)
    sendMessages()
    for reply in effects.replies { replica.deliver(reply) }
    for job in effects.jobs { runOffThread(job) }
    host.metrics.operations += UInt64(effects.operations)
    if !effects.discarded.isEmpty { host.storage.sideThread.discard(&effects.discarded) }
    guard let failure = effects.failure else { return }
    if let fault = effects.fault { host.storage.fail(failure, after: fault) } else { host.fail(failure) }
  }

  private func sendMessages() {
    for (group, envelope) in effects.messages { host.peers.send(envelope, in: group) }
    if !effects.messages.isEmpty { host.peers.batches.forget() }
    for (group, member, notice) in effects.quiescenceNotices {
      guard let link = host.peers[member] else { continue }
      host.peers.writeDirectly(to: link) { $0.writeFrame(.rest(notice), in: group) }
    }
  }

  private func runOffThread(_ job: EncodingJob) {
    let (host, thread) = (host, host.storage.sideThread)
    thread.run {
      let output = job.run { !thread.isStopping }
      guard !thread.isStopping else { return }
      host.loop.execute {
        guard !host.hasEnded else { return }
        host.turns.schedule()
        self.servers.complete(output, at: host.turns.time())
      }
    }
  }
}

extension RunningNode {
  /// How many groups the node has after its first one, and how many of them are quiescent; nil when the node is
  /// stopping.
  package func groupCounts() async -> (groups: Int, quiescent: Int)? {
    await withCheckedContinuation { done in
      if !onLoop({ done.resume(returning: self.host.replica.groupCounts) }) { done.resume(returning: nil) }
    }
  }
}
