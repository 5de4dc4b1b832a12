import DequeModule
import Raft

/// The read index requests of the observers that an observer feeds. They share its own requests, so the leader hears only from
/// the root of each feed tree.
///
/// A request is served only by one that is sent after it arrived. The index of an earlier one may miss a write that completed before
/// the read began.
struct MergedRequests: Sendable {
  private struct Request: Sendable {
    var from: NodeID
    var id: ReadID
    /// The first own request that may serve it.
    var servedBy: ReadID
    var arrived: Instant
  }

  private var requests = Deque<Request>()
  private let timeout: TimeSpan
  private let capacity: Int

  init(timeout: TimeSpan, capacity: Int) { (self.timeout, self.capacity) = (timeout, capacity) }

  var isEmpty: Bool { requests.isEmpty }

  /// Whether a request waits for an own one that has yet to be sent.
  func awaits(_ next: ReadID) -> Bool { requests.last?.servedBy == next }

  /// Queues a request. Those that their senders have given up are dropped.
  mutating func append(_ id: ReadID, from: NodeID, servedBy: ReadID, at now: Instant) {
    while let first = requests.first, first.arrived + timeout <= now || requests.count >= capacity {
      requests.removeFirst()
    }
    requests.append(Request(from: from, id: id, servedBy: servedBy, arrived: now))
  }

  /// Passes the outcome of an own request on to those that it serves.
  mutating func answer(
    with outcome: ReadOutcome, as sender: NodeID, in term: Term, into messages: inout ContiguousArray<Envelope>
  ) {
    while let request = requests.first, request.servedBy.rawValue <= outcome.id.rawValue {
      let response = ReadIndexResponse(term: term, id: request.id, index: outcome.index)
      messages.append(Envelope(from: sender, to: request.from, message: .readIndexResponse(response)))
      requests.removeFirst()
    }
  }
}
