import HeapModule
import Raft
import RaftReplica
import RaftWire
import Synchronization

/// The embedding application's pending requests.
///
/// Replies arrive as they do for a client connection: the requests share one address, and each has its own request ID.
/// Confined to the host's event loop.
struct LocalRequests {
  /// When a request times out.
  private struct Deadline: Comparable {
    var due: Instant
    var ticket: UInt32

    static func < (left: Deadline, right: Deadline) -> Bool { left.due < right.due }
  }

  /// The slot that these requests share among the client connections; nil before the first one.
  var slot: Int?
  private var waiting: [UInt32: LocalRequest] = [:]
  private var deadlines = Heap<Deadline>()
  private var next: UInt32 = 0

  var count: Int { waiting.count }

  /// The number of stored deadlines.
  var deadlineCount: Int { deadlines.count }

  /// Registers a request, and returns its ID.
  mutating func begin(_ request: LocalRequest, until due: Instant) -> RequestID {
    repeat { next &+= 1 } while waiting[next] != nil
    waiting[next] = request
    deadlines.insert(Deadline(due: due, ticket: next))
    // Most complete long before their deadline: with timeouts of hours, the deadlines would pile up.
    if deadlines.count > 2 * waiting.count + 1_024 {
      deadlines = Heap(waiting.map { Deadline(due: $1.due, ticket: $0) })
    }
    return RequestID(next)
  }

  /// Completes a request with its reply.
  mutating func end(_ ticket: RequestID, _ answer: LocalReply) {
    waiting.removeValue(forKey: ticket.rawValue)?.end(answer)
  }

  /// Times out expired requests, and returns the next deadline.
  mutating func expire(at now: Instant) -> Instant {
    while let first = deadlines.min {
      // The ID may have been reused for a request with a later deadline.
      guard let request = waiting[first.ticket], request.due == first.due else {
        deadlines.removeMin()
        continue
      }
      guard first.due <= now else { return first.due }
      deadlines.removeMin()
      end(RequestID(first.ticket), .late)
    }
    return .distantFuture
  }

  /// Fails all requests because the node has stopped.
  mutating func endAll() {
    for request in waiting.values { request.end(.stopped) }
    waiting = [:]
    deadlines = Heap()
  }
}

/// The outcome of the application's request.
enum LocalReply: Sendable {
  /// The node, or the leader, replied.
  case answered(MachineReply.Outcome)
  /// The request timed out: whether it takes effect is unknown.
  case late
  /// The caller was cancelled: whether the request takes effect is unknown.
  case cancelled
  /// The node has stopped: whether it takes effect is unknown.
  case stopped
  /// The node was removed from the group, and did nothing.
  case removed
}

/// Requests on their way to the node's event loop, which drains them in batches so that the application's threads need
/// not wake it for each.
final class LocalInbox: Sendable {
  /// A request, its group, and its waiter.
  struct Arrival: Sendable {
    var request: MachineRequest
    var group: GroupID
    var local: LocalRequest
  }

  private let waiting = Mutex<ContiguousArray<Arrival>>([])

  /// Adds a request, and returns whether it is the first, for which the loop must be woken.
  func add(_ arrival: Arrival) -> Bool {
    waiting.withLock { waiting in
      waiting.append(arrival)
      return waiting.count == 1
    }
  }

  /// Exchanges an empty buffer for all requests.
  func drain(into arrivals: inout ContiguousArray<Arrival>) { waiting.withLock { swap(&$0, &arrivals) } }
}

/// A request and its waiter; the first reply wins.
final class LocalRequest: Sendable {
  private enum State {
    case new
    // Resumed once, when the state becomes `ended`.
    case waiting(UnsafeContinuation<LocalReply, Never>)
    case ended(LocalReply)
  }

  /// When it times out.
  let due: Instant
  private let state = Mutex(State.new)

  init(due: Instant) { self.due = due }

  func wait(_ continuation: UnsafeContinuation<LocalReply, Never>) {
    let early: LocalReply? = state.withLock { state in
      if case .ended(let answer) = state { return answer }
      state = .waiting(continuation)
      return nil
    }
    if let early { continuation.resume(returning: early) }
  }

  /// Completes the request, unless it is already complete.
  func end(_ answer: LocalReply) {
    let waiting: UnsafeContinuation<LocalReply, Never>? = state.withLock { state in
      switch state {
      case .new:
        state = .ended(answer)
        return nil
      case .waiting(let continuation):
        state = .ended(answer)
        return continuation
      case .ended: return nil
      }
    }
    waiting?.resume(returning: answer)
  }
}
