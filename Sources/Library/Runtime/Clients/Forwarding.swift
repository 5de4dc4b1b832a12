import DequeModule
import Raft
import RaftReplica
import RaftWire

/// What this node forwarded to the leader for its clients, until the answer comes.
///
/// A request without a session travels under a number of its own, which the answer repeats. What was forwarded when the
/// connection broke, or is not answered in time, has an unknown outcome: it is never sent twice. A request of a session
/// travels under the client's own name and number: the leader knows it again when the client repeats it, by whatever node.
struct Forwarding<State: ReplicatedState> {
  /// How long an answer may take.
  static var timeout: TimeSpan { .seconds(10) }
  /// The most requests in flight.
  static var capacity: Int { 65_536 }
  /// How often a request is forwarded at most, when whoever is asked names another leader and has done nothing.
  static var mostPasses: Int { 3 }

  /// A request that was forwarded.
  struct Request {
    /// As the client asked it.
    var request: ReplicaRequest<State>
    /// The group that it is for.
    var group: GroupID
    /// Who waits for the answer.
    var client: ClientAddress
    fileprivate var to: NodeID
    fileprivate var deadline: Instant
    /// How often it was forwarded.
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

  /// Numbers begin anew at every start of the node, so that an answer to what an earlier one forwarded fits nothing.
  init(start: UInt64) { first = (start & 0xFF_FFFF) << 40 | 1 }

  /// When the oldest request is given up; nil while none waits.
  var oldestDeadline: Instant? { requests.first.flatMap { $0 }?.deadline }

  /// Whether one more may be forwarded. One that is never answered holds the places behind it until it is given up.
  var hasRoom: Bool { waiting < Forwarding.capacity && requests.count < 16 * Forwarding.capacity }

  /// Records a request; returns the number that it travels under.
  mutating func begin(
    _ request: ReplicaRequest<State>, in group: GroupID = .first, for client: ClientAddress, to node: NodeID, passes: Int = 1,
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
  mutating func end(_ reply: ReplicaReply<State>, by node: NodeID) -> Request? {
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
