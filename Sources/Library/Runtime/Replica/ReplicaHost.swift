import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftSystem
import RaftWire

/// The node's sans-I/O server: feeds it input, and passes its effects to the other components of the node.
package final class ReplicaHost<Service: ReplicatedService>: HostedReplica, @unchecked Sendable {
  package typealias State = Service.State

  package unowned let host: NodeHost
  package let process: ReplicaProcess<State>
  package let entryPoints = ReplicaEntryPoints()
  /// The groups after the first one; nil for none.
  private(set) var groups: GroupTable<Service>?
  var forwarding: Forwarding<State>
  /// The effects of the turn, taken out before they are executed: executing them may give the server new input.
  private var effects = ReplicaEffects<State>()
  /// Those that were logged.
  private var ejections: [Ejection] = []
  /// The CPU time of the process at a recent turn, and when it is to be read again, which takes a system call.
  private var cpuSample = (time: MonotonicClock.ofProcess, next: Instant.zero)

  init(_ service: Service, on host: NodeHost, _ startup: NodeStartup) throws(NodeStartError) {
    self.host = host
    forwarding = Forwarding(start: startup.start)
    process = try startup.process(service)
    groups = try startup.openGroups(service, for: self)
    entryPoints.receiveMessage = { [unowned self] envelope, group, now in
      if group == .first { process.receive(envelope, at: now) } else { groups?.receive(envelope, for: group, at: now) }
    }
    entryPoints.receiveClientFrame = { [unowned self] (frame, connection) throws(WireError) in
      try receive(frame, from: connection)
    }
    entryPoints.endTurn = { [unowned self] in endTurn(at: $0) }
    entryPoints.hasEffects = { [process] in !process.effects.isEmpty }
  }

  deinit { process.deallocate() }

  private func endTurn(at now: Instant) -> Instant {
    if now >= cpuSample.next { detectPause(at: now) }
    if now >= process.deadline { process.advance(to: now) }
    if process.isTransferringState { process.setEgressStatus(egressStatus(at: now)) }
    process.recordQueues(disk: host.storage.queue.delay, at: now) { host.peers.queueingDelay(to: $0, at: now) }
    process.endTurn(at: now)
    host.peers.egress.isActive = process.isTransferringState
    executeEffects(at: now)
    guard let groups else { return process.deadline }
    groups.endTurn(at: now)
    return min(process.deadline, groups.servers.nextDeadline)
  }

  private func detectPause(at now: Instant) {
    let last = exchange(&cpuSample, with: (MonotonicClock.ofProcess, now + .milliseconds(50)))
    process.resume(at: now, busyFor: cpuSample.time - last.time)
  }

  private func egressStatus(at now: Instant) -> EgressStatus {
    host.peers.shaper?.egressStatus(at: now) ?? host.peers.egress.status()
  }

  /// Encodes a snapshot off-thread: a member's for its disk, an observer's for other observers.
  private func encode(_ state: FrozenState) {
    guard case .observer = process else {
      return host.storage.encode(state, in: process.server.settings.snapshotDirectory)
    }
    host.storage.sideThread.encode(state) { [host] result in
      host.loop.execute {
        guard !host.hasEnded, case .observer(let server) = self.process else { return }
        // Without a directory there is no storage error; nil means that the state could not be read.
        let save: SnapshotSave? = if case .success(let save) = result { save } else { nil }
        server.pointee.snapshotEncoded(save, at: host.turns.time())
        host.turns.schedule()
      }
    }
  }

  private func executeEffects(at now: Instant) {
    let host = host
    swap(&effects, &process.effects)
    if !effects.isEmpty {
      for state in effects.frozen { encode(state) }
      host.storage.submit(effects.writes, effects.snapshots)
      for envelope in effects.messages { host.peers.send(envelope) }
      host.peers.batches.forget()
      for addressed in effects.replies { deliver(addressed) }
      host.observer?.observe(effects.events, applied: effects.applied, at: now)
      for event in effects.events {
        if case .stopped(let fault) = event { stop(after: fault) } else { host.record(event) }
      }
      for lag in effects.lags { host.record(lag) }
    }
    host.metrics.operations += UInt64(effects.operations)
    if !effects.discarded.isEmpty { host.storage.sideThread.discard(&effects.discarded) }
    effects.removeAll()
  }

  private func stop(after fault: NodeFault) {
    let reason = process.server.failureReason.map { "\(fault): \($0)" } ?? "\(fault)"
    host.storage.fail("the server stopped permanently: \(reason)", after: fault)
  }

  package var member: RaftNode? { process.isFleet ? nil : process.server.node }
  package var frozen: FrozenState? { process.server.frozen }
  package var isBlockedOnIO: Bool { process.isBlockedOnIO }
  package var groupCounts: (groups: Int, quiescent: Int) { groups?.servers.counts ?? (0, 0) }
  package var isProvisional: Bool { process.server.isProvisional || groups?.servers.isProvisional == true }
  package var hasGroupsToHandOver: Bool { groups?.servers.hasLeadershipToTransfer == true }
  package var isAdministeredByPeers: Bool { Service.isAdministeredByPeers }
  package func clientHandler() -> (any ChannelHandler)? { Service.handler(for: self) }

  // MARK: Inputs

  package func receive(_ notice: QuiescenceNotice, of group: GroupID, from leader: NodeID) {
    groups?.receive(notice, of: group, from: leader)
  }

  package func receive(_ report: StorageReport, at now: Instant) {
    guard case .durable(let through, let snapshots, _) = report else { return process.server.writeFailed(at: now) }
    for save in snapshots { process.server.snapshotSaved(save, at: now) }
    process.server.writesCompleted(through: through, at: now)
  }

  package func snapshotAbandoned(isDiskFull: Bool) { process.server.snapshotGivenUp(forWantOfRoom: isDiskFull) }

  package func setStorageNearlyFull(_ isNearlyFull: Bool, at now: Instant) {
    process.server.setStorageNearlyFull(isNearlyFull, at: now)
  }

  package func connectionOpened(to node: NodeID) {
    guard let groups else { return }
    groups.servers.connectionOpened(to: node, at: host.turns.time())
    host.turns.schedule()
  }

  /// A secretary has to tell the leader that it cannot reach a member, and an observer may need another source.
  package func connectionLost(to node: NodeID) {
    abandonForwarded { to, _ in to == node }
    guard !host.hasEnded else { return }
    switch process {
    case .secretary(let server): server.pointee.connectionLost(to: node, at: MonotonicClock.now)
    case .observer(let server): server.pointee.connectionLost(to: node, at: MonotonicClock.now)
    case .member:
      guard let groups else { return }
      groups.servers.connectionLost(to: node, at: host.turns.time())
    }
    host.turns.schedule()
  }

  package func placesChanged(_ places: [NodeIntroduction], sources: () -> [FeedCandidate]) {
    switch process {
    case .member:
      var localities = ContiguousArray<Locality?>()
      for place in places where place.role.isMember {
        while localities.count <= place.node.slot { localities.append(nil) }
        localities[place.node.slot] = place.locality
      }
      process.server.setLocalities(localities)
    case .secretary(let server): server.pointee.setContacts(places.filter { $0.role.isMember }.map(\.node))
    case .observer(let server): server.pointee.setCandidates(sources())
    }
  }

  package func maintain(at now: Instant) {
    if case .member(let server) = process { server.pointee.calendar = MonotonicClock.calendar }
    let logged = exchange(&ejections, with: process.ejections)
    for ejection in ejections where !logged.contains(ejection) {
      host.logNotice(
        "node \(ejection.node.rawValue) is too slow as \(ejection.duty.rawValue), and is avoided for a while")
    }
    // Deadlines are in ascending order, so it suffices to check the oldest.
    guard let oldest = forwarding.oldestDeadline, oldest <= now else { return }
    abandonForwarded { _, deadline in deadline <= now }
  }
}
