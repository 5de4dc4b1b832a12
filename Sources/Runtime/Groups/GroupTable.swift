import HeapModule
import NIOCore
import Raft
import RaftKeyValue
import RaftServer
import RaftStorage
import RaftWire

/// The groups of a node beside its first one. They share the node's connections, the turns of its loop, and one log, which the disk
/// synchronises for all of them at once.
///
/// A group that has nothing to do rests: it is not called and says nothing until somebody asks it for something, or its leader's
/// process is gone. Confined to the host's loop, hence the promise to the compiler.
final class GroupTable: @unchecked Sendable {
  private struct HostedGroup {
    let server: UnsafeMutablePointer<Server>
    /// When the timer that counts for it goes off.
    var due = Instant.distantFuture
    /// Since when it leads and would only send heartbeats.
    var idleSince: Instant?
    /// What its leader said last, that it rests with, if that was in this turn.
    var rest: (rest: Rest, leader: NodeID)?
    /// Whether it has had input in this turn.
    var isTouched = false
    var isResting = false
  }

  private struct Timer: Comparable {
    var due: Instant
    var place: Int

    static func < (left: Timer, right: Timer) -> Bool { left.due < right.due }
  }

  /// How long a leader goes on with its heartbeats when there is nothing else to do.
  static let restDelay = TimeSpan.seconds(1)
  /// Groups whose time comes within one tick share a turn, and what they say to a node leaves together; unless clients wait for it.
  private static let tick = TimeSpan.milliseconds(10)

  private unowned let host: NodeHost
  private let disk: StorageWriter
  private var log: SharedLog
  /// By number; the first one stands elsewhere.
  private var groups: ContiguousArray<HostedGroup>
  private var timers = Heap<Timer>()
  private var touched: ContiguousArray<Int> = []
  /// What a server wanted at the end of its turn, taken out before it is carried out.
  private var effects = ServerEffects()
  private var hasRoom = true

  /// Takes over servers, one for each group from the second on.
  init(host: NodeHost, disk: StorageWriter, log: consuming SharedLog, servers: [Server]) {
    self.host = host
    self.disk = disk
    self.log = log
    groups = ContiguousArray(
      servers.map { server in
        let pointer = UnsafeMutablePointer<Server>.allocate(capacity: 1)
        pointer.initialize(to: server)
        return HostedGroup(server: pointer)
      })
    for place in groups.indices { arm(place) }
  }

  deinit {
    for group in groups {
      group.server.deinitialize(count: 1)
      group.server.deallocate()
    }
  }

  /// How many groups there are, the first one left out, and how many of them rest.
  var counts: (groups: Int, resting: Int) { (groups.count, groups.reduce(0) { $0 + ($1.isResting ? 1 : 0) }) }

  /// When a turn is due though nothing comes.
  var nextDue: Instant { timers.min?.due ?? .distantFuture }

  private func place(of group: GroupID) -> Int? {
    let place = Int(group.rawValue) - 1
    return groups.indices.contains(place) ? place : nil
  }

  private func group(at place: Int) -> GroupID { GroupID(UInt16(place + 1)) }

  // MARK: What comes

  /// Takes a message for a group.
  func take(_ envelope: consuming Envelope, for group: GroupID, at now: Instant) {
    guard let place = place(of: group) else { return host.metrics.misaddressed += 1 }
    if groups[place].isResting {
      // The answer to the last heartbeat before the rest.
      if case .heartbeatResponse = envelope.message { return }
      wake(place, at: now)
    }
    groups[place].server.pointee.receive(envelope, at: now)
    touch(place)
  }

  /// Takes the news that a group's leader has nothing more to say.
  func take(_ rest: Rest, of group: GroupID, from leader: NodeID) {
    guard let place = place(of: group), !groups[place].isResting else { return }
    // The heartbeat that came just before is taken first.
    groups[place].rest = (rest, leader)
    touch(place)
  }

  /// Has a request carried out: here, or by the group's leader when only that can.
  func execute(_ request: ClientRequest, in group: GroupID, for address: ClientAddress, at now: Instant) {
    if let place = place(of: group), let leader = groups[place].server.pointee.leader, leader != host.introduction.node,
      !request.operation.isRead || request.consistency == .linearizable
    {
      return host.pass(request, in: group, to: leader, for: address, at: now)
    }
    take(request, in: group, from: address, at: now)
  }

  /// Takes a request that came here directly, or from another node.
  func take(_ request: ClientRequest, in group: GroupID, from address: ClientAddress, at now: Instant) {
    guard let place = place(of: group), !host.isStopping else {
      return host.refuse(.redirect(to: nil), request.client, request.sequence, address)
    }
    wake(place, at: now)
    groups[place].server.pointee.receive(request, from: address, at: now)
    touch(place)
    host.scheduleTurn()
  }

  /// The connection with a node is gone: groups that it leads need another leader if it does not come back.
  func noteLost(_ node: NodeID, at now: Instant) {
    for place in groups.indices where groups[place].isResting {
      if groups[place].server.pointee.leader == node { wake(place, at: now, hearsLeader: false) }
    }
    host.scheduleTurn()
  }

  /// Takes what the thread reports that writes the shared log.
  func take(_ report: StorageReport) {
    let now = host.turnTime()
    switch report {
    case .durable(let through, let snapshots, let space):
      for save in snapshots { log.wasShortened(to: save.content.count) }
      while let request = log.popDurable(through: through) {
        guard let place = place(of: request.group) else { continue }
        if let write = request.through { groups[place].server.pointee.writesCompleted(through: write, at: now) }
        if let save = request.snapshot { groups[place].server.pointee.snapshotSaved(save, at: now) }
        touch(place)
      }
      if space.isAmple != hasRoom {
        hasRoom = space.isAmple
        for place in groups.indices {
          // A leader may have to hand over, also one at rest.
          if groups[place].server.pointee.leader == host.introduction.node { wake(place, at: now) }
          groups[place].server.pointee.setStorageNearlyFull(!hasRoom, at: now)
          if !groups[place].isResting { touch(place) }
        }
      }
    case .failed(let error): fail("\(error)", at: now)
    }
    host.scheduleTurn()
  }

  private func fail(_ reason: String, at now: Instant) {
    for place in groups.indices { groups[place].server.pointee.writeFailed(at: now) }
    host.fail("the log of the groups failed: \(reason)")
  }

  // MARK: Turns

  private func touch(_ place: Int) {
    guard !groups[place].isTouched else { return }
    groups[place].isTouched = true
    touched.append(place)
  }

  private func wake(_ place: Int, at now: Instant, hearsLeader: Bool = true) {
    guard groups[place].isResting else { return }
    groups[place].isResting = false
    groups[place].server.pointee.wake(at: now, hearsLeader: hearsLeader)
    touch(place)
  }

  /// Ends the turn of every group that had input or whose time has come.
  func endTurn(at now: Instant) {
    while let timer = timers.min, timer.due <= now {
      timers.removeMin()
      // One that was set for a later moment, or for a group that rests.
      guard groups[timer.place].due == timer.due else { continue }
      groups[timer.place].due = .distantFuture
      if groups[timer.place].server.pointee.nextDeadline <= now {
        groups[timer.place].server.pointee.advance(to: now)
        touch(timer.place)
      } else {
        arm(timer.place)
      }
    }
    guard !touched.isEmpty else { return }
    for place in touched {
      groups[place].isTouched = false
      groups[place].server.pointee.endTurn(at: now)
      swap(&effects, &groups[place].server.pointee.effects)
      if !effects.isEmpty || !effects.discarded.isEmpty { carryOutEffects(of: place, at: now) }
      restOrArm(place, at: now)
    }
    touched.removeAll(keepingCapacity: true)
    write()
  }

  private func carryOutEffects(of place: Int, at now: Instant) {
    let group = group(at: place)
    defer { effects.removeAll() }
    do throws(StorageError) {
      try log.add(effects.writes, of: group)
      for save in effects.snapshots { try log.add(save, of: group) }
    } catch {
      return fail("\(error)", at: now)
    }
    for envelope in effects.messages { host.send(envelope, in: group) }
    host.batches.forget()
    for state in effects.frozen { encode(state, of: place) }
    for reply in effects.replies { host.deliver(reply) }
    for case .stopped(let fault) in effects.events { host.fail("group \(group) stopped for good: \(fault)") }
    host.metrics.operations += UInt64(effects.operations)
    if !effects.discarded.isEmpty { host.sideThread.discard(&effects.discarded) }
  }

  /// Has a state encoded beside the loop, and then written as the group's snapshot.
  private func encode(_ state: FrozenState, of place: Int) {
    let group = group(at: place)
    host.sideThread.encode(state) { snapshot in
      // In memory it cannot fail but by the state that is read.
      let made = (try? snapshot.get()).flatMap { save in
        (try? GroupSections.section(for: save, of: group)).map { (save: save, section: $0) }
      }
      self.host.loop.execute {
        guard !self.host.hasEnded else { return }
        if let made {
          do throws(StorageError) {
            try self.log.add(made.save, as: made.section, of: group)
          } catch {
            self.fail("\(error)", at: self.host.turnTime())
          }
        } else {
          self.groups[place].server.pointee.snapshotGivenUp()
        }
        self.touch(place)
        self.host.scheduleTurn()
      }
    }
  }

  private func restOrArm(_ place: Int, at now: Instant) {
    if let (rest, leader) = groups[place].rest {
      groups[place].rest = nil
      // A leader that went in the same turn would be waited for without end.
      if host.peers[leader]?.isUp == true,
        groups[place].server.pointee.rests(under: leader, in: rest.term, with: rest.last)
      {
        groups[place].isResting = true
        groups[place].due = .distantFuture
        return
      }
    }
    guard groups[place].server.pointee.isAtRest else {
      groups[place].idleSince = nil
      return arm(place)
    }
    let idleSince = groups[place].idleSince ?? now
    groups[place].idleSince = idleSince
    guard now - idleSince >= GroupTable.restDelay else { return arm(place) }
    groups[place].idleSince = nil
    groups[place].isResting = true
    groups[place].due = .distantFuture
    let rest = Rest(term: groups[place].server.pointee.term, last: groups[place].server.pointee.lastIndex)
    for member in groups[place].server.pointee.otherMembers {
      guard let link = host.peers[member] else { continue }
      host.writeDirectly(to: link) { $0.writeFrame(.rest(rest), in: self.group(at: place)) }
    }
  }

  /// Sets a group's timer; one that goes off early looks again.
  private func arm(_ place: Int) {
    let deadline = groups[place].server.pointee.nextDeadline
    guard deadline < groups[place].due else { return }
    let ticks = deadline.nanoseconds / GroupTable.tick.nanoseconds + 1
    let isAwaited = groups[place].server.pointee.holdsBackRequests
    let due = isAwaited ? deadline : Instant(nanoseconds: ticks * GroupTable.tick.nanoseconds)
    guard due < groups[place].due else { return }
    groups[place].due = due
    timers.insert(Timer(due: due, place: place))
  }

  private func write() {
    guard let write = log.takeWrite() else { return }
    host.metrics.writes += 1
    host.metrics.logBytes += UInt64(write.entries.cost)
    disk.submit([write])
    guard let (description, states) = log.shorten() else { return }
    let disk = disk
    host.sideThread.run {
      // What is kept in memory was taken from what the log holds: it always fits.
      guard let content = try? states.encoded() else { return }
      disk.submit([], [SnapshotSave(description: description, content: content, replacesLog: false)])
    }
  }

  // MARK: Leaving

  /// Hands the leadership of all groups to other nodes.
  func handLeadershipOver(at now: Instant) {
    for place in groups.indices {
      guard let successor = groups[place].server.pointee.successor(among: { host.peers[$0]?.isUp == true }) else {
        continue
      }
      wake(place, at: now)
      // Whoever cannot take over now is elected later.
      try? groups[place].server.pointee.transferLeadership(to: successor, at: now)
      touch(place)
    }
  }

  // MARK: Administration

  /// Carries an order out that concerns one group, or begins to.
  func answer(_ order: AdminOrder, in group: GroupID, at now: Instant) -> AdminAnswer {
    guard let place = place(of: group) else { return .refused(.notAllowed("the node has no group \(group)")) }
    let server = groups[place].server
    if case .status = order { return .status(host.memberStatus(server.pointee)) }
    wake(place, at: now)
    touch(place)
    host.scheduleTurn()
    switch order {
    case .change(let change):
      do throws(ConfigurationRefusal) {
        return .proposed(try server.pointee.propose(change))
      } catch {
        return .refused(.configuration(error))
      }
    case .transferLeadership(let target):
      do throws(TransferRefusal) {
        try server.pointee.transferLeadership(to: target, at: now)
        return .done
      } catch {
        return .refused(.transfer(error))
      }
    case .campaign:
      server.pointee.campaign(at: now)
      return .done
    case .takeSnapshot: return server.pointee.takeSnapshot() ? .done : .refused(.busy)
    default: return .refused(.notAllowed("the order concerns the node, not one of its groups"))
    }
  }
}

extension RunningNode {
  /// How many groups the node has beside its first one, and how many of them rest; nil when the node is stopping.
  package func groupCounts() async -> (groups: Int, resting: Int)? {
    await withCheckedContinuation { done in
      if !onLoop({ done.resume(returning: self.host.groups?.counts ?? (0, 0)) }) { done.resume(returning: nil) }
    }
  }
}
