import HeapModule
import Raft
import RaftStorage

/// The groups of a node other than its first one, without I/O: a ``ReplicaServer`` for each, their timers, and the log that they share.
///
/// The same code runs on real nodes and under the fuzzer. The host calls inputs, then ``endTurn(at:inspect:diskDelay:sendDelay:)``, then drains
/// ``effects``. Only groups that had input or whose timer expired take part in a turn, and all their writes share one fsync.
/// An idle group quiesces: see `ReplicaGroups+Quiescence.swift`.
package struct ReplicaGroups<State: ReplicatedState>: ~Copyable {
  struct HostedGroup {
    /// Changed in place: a server is too large to be moved.
    let server: UnsafeMutablePointer<ReplicaServer<State>>
    /// When its timer expires. Other entries of `timers` for this group are stale.
    var due = Instant.distantFuture
    /// For an idle leader: when it became idle, and its last round before then.
    var idle: (since: Instant, round: Round)?
    /// Its leader's announcement, as long as nothing else has arrived for the group.
    var announced: (notice: QuiescenceNotice, leader: NodeID)?
    /// Whether it has had input in this turn.
    var isTouched = false
    var isQuiescent = false
  }

  private struct Timer: Comparable {
    var due: Instant
    var index: Int

    static func < (left: Timer, right: Timer) -> Bool { (left.due, left.index) < (right.due, right.index) }
  }

  /// Timers are rounded up to a tick so that groups share turns and packets, except for timers that block clients.
  package static var tick: TimeSpan { .milliseconds(10) }

  package let id: NodeID
  /// The effects for the host to execute.
  package var effects = ReplicaGroupEffects<State>()
  /// The size at which the shared log is compacted, unless the groups' states take more than half as much.
  package var compactionBytes = SharedLog.mostBytes
  #if Mutants
    /// The mutant that runs; set only by the fuzzer.
    package var mutant: MultiGroupMutant?
  #endif

  var log: SharedLog
  /// Group `n` has index `n - 1`.
  var groups: ContiguousArray<HostedGroup>
  /// The nodes that the host has a connection to.
  var connected: Set<NodeID> = []
  var hasFreeSpace = true
  var hasFailed = false
  private var timers = Heap<Timer>()
  private var touched: ContiguousArray<Int> = []
  /// A server's effects while they are collected; kept for its buffers.
  private var drained = ReplicaEffects<State>()

  /// Takes over the log and the servers recovered from it, one for each group from the second on.
  package init(id: NodeID, log: consuming SharedLog, servers: [ReplicaServer<State>]) {
    self.id = id
    self.log = log
    groups = ContiguousArray(
      servers.map { server in
        let pointer = UnsafeMutablePointer<ReplicaServer<State>>.allocate(capacity: 1)
        pointer.initialize(to: server)
        return HostedGroup(server: pointer)
      })
    for index in groups.indices { armTimer(index) }
  }

  deinit {
    for group in groups {
      group.server.deinitialize(count: 1)
      group.server.deallocate()
    }
  }

  /// How many groups there are, and how many of them are quiescent.
  package var counts: (groups: Int, quiescent: Int) { (groups.count, groups.count { $0.isQuiescent }) }

  /// Whether the vote of any server is provisional.
  package var isProvisional: Bool { groups.contains { $0.server.pointee.isProvisional } }

  /// When the next turn is due if no input arrives.
  package var nextDeadline: Instant { timers.min?.due ?? .distantFuture }

  /// Whether the group is one of these.
  package func hosts(_ group: GroupID) -> Bool { groups.indices.contains(index(of: group)) }

  /// The server of a hosted group, to be read in place. Input goes through ``administer(_:at:_:)``.
  package func server(of group: GroupID) -> UnsafeMutablePointer<ReplicaServer<State>> {
    groups[index(of: group)].server
  }

  /// Whether a hosted group is quiescent.
  package func isQuiescent(_ group: GroupID) -> Bool { groups[index(of: group)].isQuiescent }

  /// When the timer of a hosted group expires.
  package func timerDeadline(of group: GroupID) -> Instant { groups[index(of: group)].due }

  func index(of group: GroupID) -> Int { Int(group.rawValue) - 1 }
  func group(at index: Int) -> GroupID { GroupID(UInt16(index + 1)) }

  @inline(__always)
  func runs(_ candidate: MultiGroupMutant) -> Bool {
    #if Mutants
      mutant == candidate
    #else
      false
    #endif
  }

  // MARK: Inputs

  /// Handles a message for a hosted group.
  package mutating func receive(_ envelope: consuming Envelope, for group: GroupID, at now: Instant) {
    let index = index(of: group)
    if groups[index].isQuiescent {
      // The reply to the last heartbeat before the group quiesced.
      if case .heartbeatResponse = envelope.message { return }
      if runs(.ignoresMessages) { return }
      wake(index, at: now)
    }
    groups[index].announced = nil
    groups[index].server.pointee.receive(envelope, at: now)
    touch(index)
  }

  /// The leader that a request of this node's own clients has to be forwarded to; nil when it is for this node.
  package func forwardingTarget(of request: ReplicaRequest<State>, in group: GroupID) -> NodeID? {
    guard let leader = server(of: group).pointee.leader, leader != id,
      !request.operation.isRead || request.consistency == .linearizable
    else { return nil }
    return leader
  }

  /// Handles a client's request for a hosted group; the reply goes to `address`.
  package mutating func receive(
    _ request: ReplicaRequest<State>, in group: GroupID, from address: ClientAddress, at now: Instant
  ) {
    let index = index(of: group)
    if runs(.staysAwakeAfterRequest) { groups[index].announced = nil }
    wake(index, at: now)
    groups[index].server.pointee.receive(request, from: address, at: now)
    touch(index)
  }

  /// Wakes a hosted group and lets `command` give input to its server.
  package mutating func administer<Result>(
    _ group: GroupID, at now: Instant, _ command: (inout ReplicaServer<State>) -> Result
  ) -> Result {
    let index = index(of: group)
    wake(index, at: now)
    touch(index)
    return command(&groups[index].server.pointee)
  }

  /// Tells every server that the machine is about to be shut down.
  package mutating func prepareToLeave(at now: Instant) {
    for index in groups.indices { administer(group(at: index), at: now) { $0.prepareToLeave(at: now) } }
  }

  /// Tells every server that the process is about to exit.
  package mutating func prepareToStop(at now: Instant) {
    let connected = connected
    for index in groups.indices {
      administer(group(at: index), at: now) { $0.prepareToStop(at: now) { connected.contains($0) } }
    }
  }

  /// Whether this node leads a group that a connected voter could take over.
  package var hasLeadershipToTransfer: Bool {
    groups.contains { $0.server.pointee.successor { connected.contains($0) } != nil }
  }

  // MARK: Turns

  mutating func touch(_ index: Int) {
    guard !groups[index].isTouched else { return }
    groups[index].isTouched = true
    touched.append(index)
  }

  /// Ends the turn of every group that had input or whose timer expired. `inspect` sees each of their servers with its effects.
  ///
  /// For the delays, see ``ReplicaServer/recordQueues(disk:at:sendDelay:)``.
  package mutating func endTurn(
    at now: Instant, inspect: (GroupID, UnsafeMutablePointer<ReplicaServer<State>>) -> Void = { _, _ in },
    diskDelay: TimeSpan = .zero, sendDelay: (NodeID) -> TimeSpan = { _ in .zero }
  ) {
    fireTimers(at: now)
    guard !touched.isEmpty else { return }
    while let index = touched.popLast() {
      let server = groups[index].server
      groups[index].isTouched = false
      server.pointee.recordQueues(disk: diskDelay, at: now, sendDelay: sendDelay)
      server.pointee.endTurn(at: now)
      inspect(group(at: index), server)
      swap(&drained, &server.pointee.effects)
      if !drained.isEmpty || !drained.discarded.isEmpty { collectEffects(of: index, at: now) }
      drained.removeAll()
      if quiesceIfIdle(index, at: now) { groups[index].due = .distantFuture } else { armTimer(index) }
    }
    submitWrite(at: now)
  }

  private mutating func collectEffects(of index: Int, at now: Instant) {
    let group = group(at: index)
    do throws(StorageError) {
      try log.add(drained.writes, of: group)
      for save in drained.snapshots {
        if runs(.skipsReceivedSnapshot) {
          groups[index].server.pointee.snapshotSaved(save, at: now)
          touch(index)
        } else {
          try log.add(save, of: group)
        }
      }
    } catch {
      return failStorage(error, at: now)
    }
    for envelope in drained.messages { effects.messages.append((group, envelope)) }
    for state in drained.frozen { effects.jobs.append(.group(group, state)) }
    effects.replies.append(contentsOf: drained.replies)
    effects.discarded.append(contentsOf: drained.discarded)
    effects.operations += drained.operations
    for case .stopped(let fault) in drained.events where effects.failure == nil {
      effects.failure = "group \(group) stopped permanently: \(fault)"
      effects.fault = fault
    }
  }

  // MARK: Timers

  private mutating func fireTimers(at now: Instant) {
    while let timer = timers.min, timer.due <= now {
      timers.removeMin()
      guard groups[timer.index].due == timer.due else { continue }
      groups[timer.index].due = .distantFuture
      if groups[timer.index].server.pointee.nextDeadline <= now {
        groups[timer.index].server.pointee.advance(to: now)
        touch(timer.index)
      } else {
        armTimer(timer.index)
      }
    }
  }

  /// Reschedules a group's timer if its deadline is earlier. A timer that fires early is rearmed.
  private mutating func armTimer(_ index: Int) {
    if runs(.keepsLaterTimer), groups[index].due != .distantFuture { return }
    let deadline = groups[index].server.pointee.nextDeadline
    guard deadline < groups[index].due else { return }
    let ticks = deadline.nanoseconds / Self.tick.nanoseconds + 1
    let isAwaited = groups[index].server.pointee.holdsBackRequests
    let due = isAwaited ? deadline : Instant(nanoseconds: ticks * Self.tick.nanoseconds)
    guard due < groups[index].due else { return }
    groups[index].due = due
    timers.insert(Timer(due: due, index: index))
  }
}
