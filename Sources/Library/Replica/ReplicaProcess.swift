import Raft

/// What runs on a machine, a member's server or a node of the fleet, behind the one set of inputs and effects that hosts
/// know.
///
/// It is changed where it is: a value as large as a server is not to be moved for every message. Whoever makes one owns
/// it and ends it with ``deallocate()``.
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

  /// Ends the process; nothing of it may be used any more.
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

/// Access to what runs, without a look at the rest of the machine: a machine is never read as a whole on the path of a
/// message, since that would retain all that it holds.
extension ReplicaProcess {
  /// The server of a member; the fleet has none.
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

  /// Whether it is a secretary or an observer, which have no disk to come back from.
  @inline(__always)
  package var isFleet: Bool {
    if case .member = self { false } else { true }
  }

  /// What it wants done.
  package var effects: ReplicaEffects<State> {
    @inline(__always)
    _read { yield effectsPointer.pointee }
    @inline(__always)
    nonmutating _modify { yield &effectsPointer.pointee }
  }

  /// Where ``effects`` are. An accessor that yields in one place is inlined; one that did in each case would allocate memory
  /// for every look.
  @inline(__always)
  package var effectsPointer: UnsafeMutablePointer<ReplicaEffects<State>> {
    switch self {
    case .member(let server): server.pointer(to: \.effects)!
    case .secretary(let server): server.pointer(to: \.effects)!
    case .observer(let server): server.pointer(to: \.effects)!
    }
  }

  /// When it wants to be called next, by its own clock.
  @inline(__always)
  package var deadline: Instant {
    switch self {
    case .member(let server): server.pointee.nextDeadline
    case .secretary(let server): server.pointee.nextDeadline
    case .observer(let server): server.pointee.nextDeadline
    }
  }

  /// Whether requests cannot go on until a disk or another node answers.
  package var awaitsAnswer: Bool {
    switch self {
    case .member(let server): server.pointee.awaitsAnswer
    case .secretary: false
    case .observer(let server): server.pointee.reads.count > 0
    }
  }

  /// Takes a message of another node.
  @inline(__always)
  package func receive(_ envelope: consuming Envelope, at local: Instant) {
    switch self {
    case .member(let server): server.pointee.receive(envelope, at: local)
    case .secretary(let server): server.pointee.receive(envelope, at: local)
    case .observer(let server): server.pointee.receive(envelope, at: local)
    }
  }

  /// Takes a client's request; the answer goes to `address`.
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
    // By then the queue is at half of its limit.
    let outcome = ReplicaReply<State>.Outcome.overloaded(retryAfter: delay - limit / 2)
    effects.replies.append(
      RoutedReply<State>(
        to: address,
        reply: ReplicaReply<State>(client: request.client, sequence: request.sequence, outcome: outcome, role: role)))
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

  /// Ends a turn: what the inputs since the last one lead to stands in ``effects``.
  @inline(__always)
  package func endTurn(at local: Instant) {
    switch self {
    case .member(let server): server.pointee.endTurn(at: local)
    case .secretary(let server): server.pointee.endTurn(at: local)
    case .observer(let server): server.pointee.endTurn(at: local)
    }
  }
}
