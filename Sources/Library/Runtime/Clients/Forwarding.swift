import DequeModule
import Raft
import RaftReplica
import RaftWire

/// The requests that this node has forwarded to the leader, until their replies arrive.
///
/// A sessionless request is sent under a new number, which the reply echoes. If the connection breaks or the request
/// times out, its outcome is unknown: it is never sent twice. A request with a session keeps the client's ID and
/// sequence number, so the leader deduplicates a retry through any node.
struct Forwarding<State: ReplicatedState> {
  /// The timeout for a reply.
  static var timeout: TimeSpan { .seconds(10) }
  /// The most requests in flight.
  static var capacity: Int { 65_536 }
  /// The maximum number of times that a request is forwarded, when each node redirects it without executing it.
  static var mostPasses: Int { 3 }

  struct Request {
    /// The request as the client sent it.
    var request: ReplicaRequest<State>
    /// The group that it is for.
    var group: GroupID
    /// Where the reply goes.
    var client: ClientAddress
    fileprivate var to: NodeID
    fileprivate var deadline: Instant
    /// How often it was forwarded.
    var passes: Int
  }

  /// The session and sequence number that match a reply to its request.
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

  /// Numbering starts at a new value whenever the node starts, so that replies to an earlier process match nothing.
  init(start: UInt64) { first = (start & 0xFF_FFFF) << 40 | 1 }

  /// When the oldest request times out; nil if none is in flight.
  var oldestDeadline: Instant? { requests.first.flatMap { $0 }?.deadline }

  /// Whether another request may be forwarded. An unanswered one holds the slots behind it until it times out.
  var hasSpareCapacity: Bool { waiting < Forwarding.capacity && requests.count < 16 * Forwarding.capacity }

  /// Records a request, and returns the number to send it under.
  mutating func begin(
    _ request: ReplicaRequest<State>, in group: GroupID = .first, for client: ClientAddress, to node: NodeID,
    passes: Int = 1,
    at now: Instant
  ) -> SequenceNumber {
    let number = first + UInt64(requests.count)
    requests.append(
      Request(
        request: request, group: group, client: client, to: node, deadline: now + Forwarding.timeout, passes: passes))
    waiting += 1
    guard request.client != .sessionless else { return SequenceNumber(number) }
    let name = SessionRequest(client: request.client, sequence: request.sequence)
    // A client that retries no longer waits for the reply to the first attempt.
    if let earlier = sessions.updateValue(number, forKey: name) { _ = remove(earlier) }
    return request.sequence
  }

  /// Matches a reply to its forwarded request.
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

  /// Removes and returns the requests that match `isLost`.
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
