import NIOCore
import Raft
import RaftBase
import RaftKeyValue
import RaftReplica
import RaftWire

/// What the program that the node runs in asks of it.
extension NodeHost {
  /// Has all requests carried out that have come.
  func takeLocalRequests() {
    inbox.take(&arrivals)
    for arrival in arrivals { execute(arrival.request, in: arrival.group, for: arrival.local) }
    arrivals.removeAll(keepingCapacity: true)
  }

  /// Has a request carried out: here, or by the leader when only that can.
  private func execute(_ request: ClientRequest, in group: GroupID, for local: LocalRequest) {
    let now = turnTime()
    guard !hasEnded else { return local.end(.stopped) }
    if localRequests.slot == nil { localRequests.slot = addresses.add(.program) }
    guard let slot = localRequests.slot else { return local.end(.answered(.busy)) }
    let ticket = localRequests.begin(local, until: local.due)
    let address = ClientAddress(connection: addresses.number(of: slot), ticket: ticket)
    if group != .first, let groups {
      groups.execute(request, in: group, for: address, at: now)
    } else if let leader = leaderToAsk(for: request) {
      pass(request, to: leader, for: address, at: now)
    } else {
      take(request, from: address, at: now)
    }
    watchLocalRequests(until: local.due)
  }

  /// Makes sure that requests are given up in time, with one timer for all of them.
  private func watchLocalRequests(until due: Instant) {
    guard due < localRequestsDue else { return }
    localRequestsDue = due
    let wait = max(0, (due - MonotonicClock.now).nanoseconds)
    loop.scheduleTask(in: .nanoseconds(wait)) {
      // An earlier deadline has a timer of its own.
      guard self.localRequestsDue == due else { return }
      self.localRequestsDue = .distantFuture
      self.watchLocalRequests(until: self.localRequests.expire(at: MonotonicClock.now))
    }
  }

  // MARK: Orders

  /// Carries an order out here, or has another node do it.
  func carryOut(
    _ order: AdminOrder, in group: GroupID, at node: NodeID, _ done: @escaping (AdminAnswer?) -> Void
  ) {
    guard !hasEnded else { return done(nil) }
    guard node != introduction.node else { return done(answer(order, in: group, at: turnTime())) }
    guard let link = peers[node] else { return done(nil) }
    orderNumber += 1
    let number = orderNumber
    let isSent = writeDirectly(to: link) {
      $0.writeFrame(.adminRequest(AdminRequest(id: number, order: order)), in: group)
    }
    guard isSent else { return done(nil) }
    orders[number] = done
    loop.scheduleTask(in: .seconds(2)) { self.orders.removeValue(forKey: number)?(nil) }
  }

  /// Takes another node's answer to an order.
  func take(_ reply: AdminReply) { orders.removeValue(forKey: reply.id)?(reply.answer) }

  /// Whether nodes may give an order to each other. Those that run a program's own state machine may change who is in the group,
  /// since the program asks any of them for that; all others leave it to administrators.
  func takesFromNodes(_ order: AdminOrder) -> Bool {
    guard case .member(let server) = process, server.pointee.store.hostsMachine else { return false }
    switch order {
    case .status, .change, .transferLeadership: return true
    default: return false
    }
  }
}

extension RunningNode {
  /// Has a request carried out as if a client had sent it, by the leader if need be. It waits no longer than `limit`, and not at
  /// all once the task is cancelled.
  package func execute(
    _ request: ClientRequest, in group: GroupID = .first, within limit: TimeSpan
  ) async -> LocalAnswer {
    let local = LocalRequest(due: MonotonicClock.now + limit)
    return await withTaskCancellationHandler {
      await withUnsafeContinuation { continuation in
        local.wait(continuation)
        let isFirst = host.inbox.add(LocalInbox.Arrival(request: request, group: group, local: local))
        if !isFirst || onLoop({ self.host.takeLocalRequests() }) { return }
        // Nothing was done, and whoever asks again soon learns that the node has stopped.
        var refused: ContiguousArray<LocalInbox.Arrival> = []
        host.inbox.take(&refused)
        for arrival in refused { arrival.local.end(.answered(.redirect(to: nil))) }
      }
    } onCancel: {
      local.end(.cancelled)
    }
  }

  /// Has this node or another one carry out an order; nil when that one does not answer.
  package func carryOut(_ order: AdminOrder, in group: GroupID = .first, at node: NodeID) async -> AdminAnswer? {
    await withCheckedContinuation { continuation in
      let isTaken = onLoop { self.host.carryOut(order, in: group, at: node) { continuation.resume(returning: $0) } }
      if !isTaken { continuation.resume(returning: nil) }
    }
  }

  /// The most bytes that a command, a question or a result may have.
  package static var largestCall: Int { FrameLimits().valueBytes }
}
