import Raft
import RaftKeyValue

/// Connections as real nodes have them: one for each pair, shared by all groups, ordered except that urgent frames overtake.
/// Each end learns separately that its connection is gone.
extension ManyGroupsRun {
  /// The path between two nodes.
  final class Link {
    let ends: (NodeID, NodeID)
    /// The established connection; nil when there is none.
    var connection: Int?
    var isDialing = false
    /// Until then frames are held, as TCP does.
    var blockedUntil = Instant.zero
    /// Until then frames are dropped, as a full send queue does.
    var dropsUntil = Instant.zero

    init(ends: (NodeID, NodeID)) { self.ends = ends }
  }

  /// How long a real node takes to close a silent connection.
  static let silenceTimeout = TimeSpan.seconds(5)...(.milliseconds(5_500))

  func link(_ one: NodeID, _ other: NodeID) -> Link { links[min(one, other).slot][max(one, other).slot] }

  func links(of node: NodeID) -> [Link] { plan.nodes.filter { $0 != node }.map { link(node, $0) } }

  /// Sends the messages, announcements and replies of a turn.
  func send(_ effects: MultiGroupEffects, from process: ManyGroupsProcess) {
    let sender = process.id
    for (group, envelope) in effects.messages {
      sendFrame(from: process, to: envelope.receiver, isUrgent: envelope.message.isUrgent) {
        $0.host.receive(envelope, for: group, at: self.now)
      }
    }
    for (group, member, notice) in effects.quiescenceNotices {
      record("\(sender) tells \(member) that it quiesces at \(notice.last)", in: group)
      checkInformed(member, of: notice, in: group, by: process)
      sendFrame(from: process, to: member) { $0.host.receive(notice, of: group, from: sender) }
    }
    for addressed in effects.replies {
      let origin = NodeID(UInt32(addressed.to.rawValue))
      if origin == sender {
        receive(addressed.reply)
      } else {
        sendFrame(from: process, to: origin) { _ in self.receive(addressed.reply) }
      }
    }
  }

  func sendFrame(
    from sender: ManyGroupsProcess, to peer: NodeID, isUrgent: Bool = false,
    _ deliver: @escaping (ManyGroupsProcess) -> Void
  ) {
    let link = link(sender.id, peer)
    var connection = sender.connections[peer.slot]
    guard let number = connection.number, number == link.connection, now >= link.dropsUntil,
      let receiver = nodes[peer.slot].process
    else { return coverage.count(.messagesLost) }
    var arrival = max(max(now, link.blockedUntil) + random.next(in: plan.linkDelay), connection.urgentArrival)
    if isUrgent {
      connection.urgentArrival = arrival
    } else {
      arrival = max(arrival, connection.bulkArrival)
      connection.bulkArrival = arrival
    }
    sender.connections[peer.slot] = connection
    let slot = sender.id.slot
    schedule(at: arrival, on: receiver) {
      guard receiver.connections[slot].number == number else { return }
      deliver(receiver)
      self.scheduleTurn(receiver)
    }
  }

  /// Holds a link's frames; a connection that is silent for too long is closed.
  func block(_ link: Link, for duration: TimeSpan) {
    link.blockedUntil = max(link.blockedUntil, now + duration)
    if duration >= Self.silenceTimeout.lowerBound { close(link, noticedAfter: Self.silenceTimeout) }
  }

  /// Breaks a link's connection.
  func close(_ link: Link, noticedAfter delay: ClosedRange<TimeSpan>) {
    guard let number = link.connection.take() else { return }
    for (end, peer) in [link.ends, (link.ends.1, link.ends.0)] {
      guard let process = nodes[end.slot].process else { continue }
      schedule(at: now + random.next(in: delay), on: process) {
        if process.connections[peer.slot].number == number { self.reportLoss(of: peer, to: process) }
      }
    }
    dial(link)
  }

  private func reportLoss(of peer: NodeID, to process: ManyGroupsProcess) {
    record("\(process.id) loses its connection to \(peer)")
    coverage.count(.connectionsLost)
    process.connections[peer.slot].number = nil
    process.host.connectionLost(to: peer, at: now)
    scheduleTurn(process)
  }

  /// Tries to connect until that succeeds or one end is down.
  func dial(_ link: Link) {
    guard !link.isDialing else { return }
    link.isDialing = true
    schedule(at: now + random.next(in: .milliseconds(1)...(.milliseconds(300)))) { [self] in
      link.isDialing = false
      guard link.connection == nil, let one = nodes[link.ends.0.slot].process,
        let other = nodes[link.ends.1.slot].process
      else { return }
      let isNoticed = one.connections[other.id.slot].number == nil || other.connections[one.id.slot].number == nil
      if !isNoticed || !open(link) { dial(link) }
    }
  }

  /// Opens a connection, replacing any stale one that an end still holds; false if the ends cannot reach each other.
  @discardableResult
  func open(_ link: Link) -> Bool {
    guard now >= link.blockedUntil, let one = nodes[link.ends.0.slot].process,
      let other = nodes[link.ends.1.slot].process,
      one.deferred == nil, other.deferred == nil
    else { return false }
    connectionCount += 1
    link.connection = connectionCount
    record("\(one.id) and \(other.id) connect")
    for (process, peer) in [(one, other.id), (other, one.id)] {
      if process.connections[peer.slot].number != nil, random.nextBool(probability: 0.5) {
        reportLoss(of: peer, to: process)
      }
      process.connections[peer.slot] = ManyGroupsProcess.Connection(number: connectionCount)
      process.host.connectionOpened(to: peer, at: now)
      scheduleTurn(process)
    }
    return true
  }
}
