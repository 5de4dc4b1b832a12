import Raft

/// A member's server or a fleet node, behind the single set of inputs and effects that hosts use.
///
/// It is mutated in place, because a server is too large to move for every message. Its creator owns it, and frees it
/// with ``deallocate()``.
package enum ReplicaProcess<State: ReplicatedState>: @unchecked Sendable {
  /// A member of the group.
  case member(UnsafeMutablePointer<ReplicaServer<State>>)
  /// A secretary.
  case secretary(UnsafeMutablePointer<ReplicaSecretary<State>>)
  /// An observer.
  case observer(UnsafeMutablePointer<ReplicaObserver<State>>)

  /// The process of a member.
  package static func member(_ server: ReplicaServer<State>) -> ReplicaProcess<State> { .member(box(server)) }
  /// The process of a secretary.
  package static func secretary(_ server: ReplicaSecretary<State>) -> ReplicaProcess<State> { .secretary(box(server)) }
  /// The process of an observer.
  package static func observer(_ server: ReplicaObserver<State>) -> ReplicaProcess<State> { .observer(box(server)) }

  private static func box<Value>(_ value: Value) -> UnsafeMutablePointer<Value> {
    let pointer = UnsafeMutablePointer<Value>.allocate(capacity: 1)
    pointer.initialize(to: value)
    return pointer
  }

  /// Frees the process, which must not be used afterwards.
  package func deallocate() {
    switch self {
    case .member(let server): Self.free(server)
    case .secretary(let server): Self.free(server)
    case .observer(let server): Self.free(server)
    }
  }

  private static func free<Value>(_ pointer: UnsafeMutablePointer<Value>) {
    pointer.deinitialize(count: 1)
    pointer.deallocate()
  }
}

/// Direct access to the process. The message path never reads a server as a whole value, since that would retain every
/// reference in it.
extension ReplicaProcess {
  /// The member's server; traps for a fleet node.
  package var server: ReplicaServer<State> {
    @inline(__always)
    _read {
      guard case .member(let server) = self else { preconditionFailure("not a member") }
      yield server.pointee
    }
    @inline(__always)
    nonmutating _modify {
      guard case .member(let server) = self else { preconditionFailure("not a member") }
      yield &server.pointee
    }
  }

  /// Whether it is a secretary or an observer, which have no disk to recover from.
  @inline(__always)
  package var isFleet: Bool {
    if case .member = self { false } else { true }
  }

  /// The effects for the host to execute.
  package var effects: ReplicaEffects<State> {
    @inline(__always)
    _read { yield effectsPointer.pointee }
    @inline(__always)
    nonmutating _modify { yield &effectsPointer.pointee }
  }

  /// A pointer to ``effects``. An accessor that yields in one place is inlined; one that yielded in each case would
  /// allocate on every access.
  @inline(__always)
  package var effectsPointer: UnsafeMutablePointer<ReplicaEffects<State>> {
    switch self {
    case .member(let server): server.pointer(to: \.effects)!
    case .secretary(let server): server.pointer(to: \.effects)!
    case .observer(let server): server.pointer(to: \.effects)!
    }
  }

  /// Its next deadline, on its local clock.
  @inline(__always)
  package var deadline: Instant {
    switch self {
    case .member(let server): server.pointee.nextDeadline
    case .secretary(let server): server.pointee.nextDeadline
    case .observer(let server): server.pointee.nextDeadline
    }
  }

  /// Whether it is ready: caught up, and working in its role. A new member or observer rejects reads until then.
  package var isReady: Bool {
    switch self {
    case .member(let server): !server.pointee.node.isJoining
    case .secretary: true
    case .observer(let server): server.pointee.node.isReady
    }
  }

  /// Whether a replica is catching up from it. The host then calls ``setEgressStatus(_:)`` before it ends a turn.
  @inline(__always)
  package var isTransferringState: Bool {
    switch self {
    case .member(let server): server.pointee.node.isTransferringState
    case .secretary(let server): server.pointee.node.isTransferringState
    case .observer(let server): server.pointee.node.isTransferringState
    }
  }

  package func setEgressStatus(_ status: EgressStatus) {
    switch self {
    case .member(let server): server.pointee.setEgressStatus(status)
    case .secretary(let server): server.pointee.setEgressStatus(status)
    case .observer(let server): server.pointee.setEgressStatus(status)
    }
  }

  /// The source of an observer's feed.
  package var feedSource: NodeID? { if case .observer(let server) = self { server.pointee.node.source } else { nil } }

  /// The nodes that it denies a duty because they were slow.
  package var ejections: [Ejection] {
    switch self {
    case .member(let server): server.pointee.node.ejections
    case .secretary: []
    case .observer(let server): server.pointee.node.ejections
    }
  }

  /// Reports that it gets to run again, and how much of the time since its ``deadline`` it may have spent on its own work.
  package func resume(at local: Instant, busyFor work: TimeSpan) {
    guard !isFleet, deadline < local - work else { return }
    let pause = local - work - deadline
    server.node.recordPause(pause, at: local)
  }

  /// Ages its ejections and backoffs by a span that a simulation skips.
  package func skip(_ span: TimeSpan) {
    switch self {
    case .member(let server): server.pointee.node.skip(span)
    case .secretary: break
    case .observer(let server): server.pointee.node.skip(span)
    }
  }

  /// Tells a replica of a weighted simulation whether separate reads would make it request a read index in every interval.
  package func assumeSteadyReads(_ isSteady: Bool) {
    switch self {
    case .member(let server): server.pointee.reads.assumesSteadyReads = isSteady
    case .secretary: break
    case .observer(let server): server.pointee.reads.assumesSteadyReads = isSteady
    }
  }

  /// Whether it may yet send an observer that is receiving its state to another source.
  package var mayShedTransfer: Bool {
    switch self {
    case .member(let server): server.pointee.node.mayShedTransfer
    case .secretary: false
    case .observer(let server): server.pointee.node.mayShedTransfer
    }
  }

  /// Its read lease, if that is valid when its clock shows `local`.
  package func readLease(at local: Instant) -> LeaseHolder.Lease? { leased?.pointee?.holder.lease(at: local) }

  package var leasedReads: LeasedReadCounts { leased?.pointee?.counts ?? LeasedReadCounts() }

  /// Permanently releases its read lease and stops relaying as a follower, so that no write waits when the process ends.
  package func leaveCommitPath() {
    leased?.pointee?.holder.pause(until: .distantFuture)
    if case .member(let server) = self { server.pointee.node.retireAsRelay() }
  }

  /// Sets a member's priority as leader. Other nodes have none.
  package func setPriority(_ priority: UInt8) {
    if case .member(let server) = self { server.pointee.setPriority(priority) }
  }

  /// Tells a member that its machine is about to be shut down.
  package func prepareToLeave(at local: Instant) {
    if case .member(let server) = self { server.pointee.prepareToLeave(at: local) }
  }

  /// Sets whether it requests read leases, from the end of this turn.
  package func setLeaseHolder(_ isHolder: Bool) { leased?.pointee?.holder.isEnabled = isHolder }

  @inline(__always)
  private var leased: UnsafeMutablePointer<LeasedReads<State>?>? {
    switch self {
    case .member(let server): server.pointer(to: \.leased)
    case .secretary: nil
    case .observer(let server): server.pointer(to: \.leased)
    }
  }

  /// Whether requests are blocked on the disk or on another node.
  package var isBlockedOnIO: Bool {
    switch self {
    case .member(let server): server.pointee.isBlockedOnIO
    case .secretary: false
    case .observer(let server): server.pointee.reads.count > 0
    }
  }

  /// Handles a message from another node.
  @inline(__always)
  package func receive(_ envelope: consuming Envelope, at local: Instant) {
    switch self {
    case .member(let server): server.pointee.receive(envelope, at: local)
    case .secretary(let server): server.pointee.receive(envelope, at: local)
    case .observer(let server): server.pointee.receive(envelope, at: local)
    }
  }

  /// Handles a client's request; the reply goes to `address`.
  @inline(__always)
  package func receive(_ request: ReplicaRequest<State>, from address: ClientAddress, at local: Instant) {
    switch self {
    case .member(let server): server.pointee.receive(request, from: address, at: local)
    case .secretary(let server): server.pointee.receive(request, from: address)
    case .observer(let server): server.pointee.receive(request, from: address, at: local)
    }
  }

  /// Rejects a request that the host's queues delay by `delay`, more than `limit`, without executing it.
  package func reject(_ request: ReplicaRequest<State>, from address: ClientAddress, delay: TimeSpan, limit: TimeSpan) {
    let role: Responder
    switch self {
    case .member(let server):
      guard server.pointee.node.fault == nil else { return }
      role = .member(server.pointee.node.role)
    case .secretary: role = .secretary
    case .observer: role = .observer
    }
    let outcome = ReplicaReply<State>.Outcome.overloaded(by: delay, limit: limit)
    effects.replies.append(
      RoutedReply<State>(
        to: address,
        reply: ReplicaReply<State>(client: request.client, sequence: request.sequence, outcome: outcome, role: role)))
  }

  /// See ``ReplicaServer/recordQueues(disk:at:sendDelay:)``. Other nodes replicate no writes.
  @inline(__always)
  package func recordQueues(disk: TimeSpan, at local: Instant, sendDelay: (NodeID) -> TimeSpan) {
    if case .member(let server) = self { server.pointee.recordQueues(disk: disk, at: local, sendDelay: sendDelay) }
  }

  /// Tells the process that time has passed its ``deadline``.
  @inline(__always)
  package func advance(to local: Instant) {
    switch self {
    case .member(let server): server.pointee.advance(to: local)
    case .secretary(let server): server.pointee.advance(to: local)
    case .observer(let server): server.pointee.advance(to: local)
    }
  }

  /// Ends a turn, and puts the results of its inputs into ``effects``.
  @inline(__always)
  package func endTurn(at local: Instant) {
    switch self {
    case .member(let server): server.pointee.endTurn(at: local)
    case .secretary(let server): server.pointee.endTurn(at: local)
    case .observer(let server): server.pointee.endTurn(at: local)
    }
  }
}

extension ReplicaReply.Outcome {
  /// The rejection by a host whose queue has this delay. The client retries when the queue is at half of its limit, or sooner
  /// if that is far off, since a long delay is a poor estimate.
  package static func overloaded(by delay: TimeSpan, limit: TimeSpan) -> Self {
    .overloaded(retryAfter: min(delay - limit / 2, limit * 2))
  }
}
