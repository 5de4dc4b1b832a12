import DequeModule
import Raft
import RaftKeyValue
import RaftReplica
import RaftWire

/// What this node passed on to the leader for its clients, until the answer comes.
///
/// A request without a session travels under a number of its own, which the answer repeats. What was passed on when the
/// connection broke, or is not answered in time, has an unknown outcome: it is never sent twice. A request of a session
/// travels under the client's own name and number: the leader knows it again when the client repeats it, by whatever node.
struct Forwarding {
  /// How long an answer may take.
  static let timeout = TimeSpan.seconds(10)
  /// The most requests under way.
  static let capacity = 65_536
  /// How often a request is passed on at most, when whoever is asked names another leader and has done nothing.
  static let mostPasses = 3

  /// A request that was passed on.
  struct Request {
    /// As the client asked it.
    var request: ClientRequest
    /// The group that it is for.
    var group: GroupID
    /// Who waits for the answer.
    var client: ClientAddress
    fileprivate var to: NodeID
    fileprivate var deadline: Instant
    /// How often it was passed on.
    var passes: Int
  }

  /// A request of a session, by which its answer is known.
  private struct SessionRequest: Hashable {
    var client: ClientID
    var sequence: SequenceNumber
  }

  /// Requests by number, from `first` on; nil for those that were answered.
  private var requests = Deque<Request?>()
  private var first: UInt64
  /// The numbers of those that belong to sessions.
  private var sessions: [SessionRequest: UInt64] = [:]
  private(set) var waiting = 0

  /// Numbers begin anew at every start of the node, so that an answer to what an earlier one passed on fits nothing.
  init(start: UInt64) { first = (start & 0xFF_FFFF) << 40 | 1 }

  /// When the oldest request is given up; nil while none waits.
  var oldestDeadline: Instant? { requests.first.flatMap { $0 }?.deadline }

  /// Whether one more may be passed on. One that is never answered holds the places behind it until it is given up.
  var hasRoom: Bool { waiting < Forwarding.capacity && requests.count < 16 * Forwarding.capacity }

  /// Notes a request; answers the number that it travels under.
  mutating func begin(
    _ request: ClientRequest, in group: GroupID = .first, for client: ClientAddress, to node: NodeID, passes: Int = 1,
    at now: Instant
  ) -> SequenceNumber {
    let number = first + UInt64(requests.count)
    requests.append(
      Request(
        request: request, group: group, client: client, to: node, deadline: now + Forwarding.timeout, passes: passes))
    waiting += 1
    guard request.client != .sessionless else { return SequenceNumber(number) }
    let name = SessionRequest(client: request.client, sequence: request.sequence)
    // A client that repeats a request no longer waits for the answer to the first one.
    if let earlier = sessions.updateValue(number, forKey: name) { _ = remove(earlier) }
    return request.sequence
  }

  /// Takes the answer of the node that was asked: what is answered by it, and for whom.
  mutating func end(_ reply: ClientReply, by node: NodeID) -> Request? {
    let name = SessionRequest(client: reply.client, sequence: reply.sequence)
    guard let number = reply.client == .sessionless ? reply.sequence.rawValue : sessions[name],
      number >= first, number - first < UInt64(requests.count),
      let request = requests[Int(number - first)], request.to == node,
      request.request.client == reply.client
    else { return nil }
    if reply.client != .sessionless { sessions[name] = nil }
    defer { trim() }
    return remove(number)
  }

  /// Ends the requests that `isLost` picks.
  mutating func giveUp(_ isLost: (NodeID, Instant) -> Bool) -> [Request] {
    var lost: [Request] = []
    for place in requests.indices {
      guard let request = requests[place], isLost(request.to, request.deadline) else { continue }
      let asked = request.request
      if asked.client != .sessionless {
        sessions[SessionRequest(client: asked.client, sequence: asked.sequence)] = nil
      }
      requests[place] = nil
      waiting -= 1
      lost.append(request)
    }
    trim()
    return lost
  }

  private mutating func remove(_ number: UInt64) -> Request? {
    guard number >= first, let request = requests[Int(number - first)] else { return nil }
    requests[Int(number - first)] = nil
    waiting -= 1
    return request
  }

  private mutating func trim() {
    while let oldest = requests.first, oldest == nil {
      requests.removeFirst()
      first += 1
    }
  }
}

/// Only what a client asks of this node is passed on, never what a node passed on to it: a request cannot go round.
extension NodeHost {
  /// Passes a request on to the leader, or says why not.
  func pass(
    _ request: ClientRequest, in group: GroupID = .first, to leader: NodeID, for address: ClientAddress,
    passes: Int = 1, at now: Instant
  ) {
    guard !isStopping, let link = peers[leader], forwarding.hasRoom, isReady(link) else {
      return refuse(.busy, request.client, request.sequence, address)
    }
    guard var passed = understandable(request, by: link) else {
      return refuse(transactionsUnknown(to: link), request.client, request.sequence, address)
    }
    passed.sequence = forwarding.begin(request, in: group, for: address, to: leader, passes: passes, at: now)
    metrics.forwarded += 1
    writeDirectly(to: link) { $0.writeFrame(.clientRequest(passed), in: group) }
  }

  /// Takes the leader's answer to what was passed on. Whoever no longer leads has done nothing: the request goes to the
  /// leader that it names.
  func takeForwarded(_ reply: ClientReply, from node: NodeID) {
    guard let passed = forwarding.end(reply, by: node) else {
      metrics.lateReplies += 1
      return
    }
    if case .redirect(let leader?) = reply.outcome, leader != node, passed.passes < Forwarding.mostPasses {
      // This node may have been elected meanwhile.
      guard leader != introduction.node else {
        return take(passed.request, in: passed.group, from: passed.client, at: turnTime())
      }
      return pass(
        passed.request, in: passed.group, to: leader, for: passed.client, passes: passed.passes + 1, at: turnTime())
    }
    answer(passed, reply.outcome)
  }

  /// Gives a client the answer to its request under the request's own number. It comes from the node that the client asked:
  /// a client that learns from answers who leads must not take this one for the leader.
  private func answer(_ passed: Forwarding.Request, _ outcome: ClientReply.Outcome) {
    let request = passed.request
    refuse(outcome, request.client, request.sequence, passed.client)
  }

  /// Gives up what was passed on to a node that can no longer be reached: whether it took effect is unknown.
  func giveUpForwarded(to node: NodeID) { giveUp { to, _ in to == node } }

  /// Gives up what was passed on too long ago.
  func giveUpForwarded(before now: Instant) {
    // Deadlines rise: while the first is not over, none is.
    guard let oldest = forwarding.oldestDeadline, oldest <= now else { return }
    giveUp { _, deadline in deadline <= now }
  }

  private func giveUp(_ isLost: (NodeID, Instant) -> Bool) {
    for passed in forwarding.giveUp(isLost) { answer(passed, .unknown(leader: nil)) }
  }
}
