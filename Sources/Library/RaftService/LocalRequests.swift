import HeapModule
import Raft
import RaftReplica
import RaftWire
import Synchronization

/// What the program that a node runs in asks of the node, until it is answered.
///
/// The answer comes as that of a client's connection does: the requests share one such address, and each has a number of its own.
/// Confined to the host's loop.
struct LocalRequests {
  /// When a request is given up.
  private struct Deadline: Comparable {
    var due: Instant
    var ticket: UInt32

    static func < (left: Deadline, right: Deadline) -> Bool { left.due < right.due }
  }

  /// The place of all requests among the connections of clients; nil before the first one.
  var slot: Int?
  private var waiting: [UInt32: LocalRequest] = [:]
  private var deadlines = Heap<Deadline>()
  private var next: UInt32 = 0

  /// How many requests have no answer yet.
  var count: Int { waiting.count }

  /// How many deadlines are remembered.
  var deadlineCount: Int { deadlines.count }

  /// Records a request; returns its number.
  mutating func begin(_ request: LocalRequest, until due: Instant) -> RequestID {
    repeat { next &+= 1 } while waiting[next] != nil
    waiting[next] = request
    deadlines.insert(Deadline(due: due, ticket: next))
    // Most are answered long before they are due: with limits of hours their deadlines would pile up.
    if deadlines.count > 2 * waiting.count + 1_024 {
      deadlines = Heap(waiting.map { Deadline(due: $1.due, ticket: $0) })
    }
    return RequestID(next)
  }

  /// Hands over the answer to a request.
  mutating func end(_ ticket: RequestID, _ answer: LocalAnswer) {
    waiting.removeValue(forKey: ticket.rawValue)?.end(answer)
  }

  /// Gives up the requests whose time is over; when to look again.
  mutating func expire(at now: Instant) -> Instant {
    while let first = deadlines.min {
      // A number may have been given again, to a request with a later deadline.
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

  /// Ends all requests: the node has stopped.
  mutating func endAll() {
    for request in waiting.values { request.end(.stopped) }
    waiting = [:]
    deadlines = Heap()
  }
}

/// How the program's request ended.
enum LocalAnswer: Sendable {
  /// The node, or the leader, answered.
  case answered(MachineReply.Outcome)
  /// Nobody answered in time: whether it takes effect is unknown.
  case late
  /// Whoever waited no longer does: whether it takes effect is unknown.
  case cancelled
  /// The node has stopped: whether it takes effect is unknown.
  case stopped
}

/// Requests of the program on their way to the node's loop, which takes all of them at once: the program's threads do not wake it for
/// each.
final class LocalInbox: Sendable {
  /// A request, the group that it is for, and who waits for the answer.
  struct Arrival: Sendable {
    var request: MachineRequest
    var group: GroupID
    var local: LocalRequest
  }

  private let waiting = Mutex<ContiguousArray<Arrival>>([])

  /// Adds a request; whether it is the first, for which the loop has to be called.
  func add(_ arrival: Arrival) -> Bool {
    waiting.withLock { waiting in
      waiting.append(arrival)
      return waiting.count == 1
    }
  }

  /// Exchanges an empty buffer for all requests.
  func drain(into arrivals: inout ContiguousArray<Arrival>) { waiting.withLock { swap(&$0, &arrivals) } }
}

/// A request of the program, and who waits for its answer: the first answer counts.
final class LocalRequest: Sendable {
  private enum State {
    case new
    // Resumed once, when the state becomes `ended`.
    case waiting(UnsafeContinuation<LocalAnswer, Never>)
    case ended(LocalAnswer)
  }

  /// When it is given up.
  let due: Instant
  private let state = Mutex(State.new)

  init(due: Instant) { self.due = due }

  /// Waits for the answer.
  func wait(_ continuation: UnsafeContinuation<LocalAnswer, Never>) {
    let early: LocalAnswer? = state.withLock { state in
      if case .ended(let answer) = state { return answer }
      state = .waiting(continuation)
      return nil
    }
    if let early { continuation.resume(returning: early) }
  }

  /// Takes the answer, if it is the first.
  func end(_ answer: LocalAnswer) {
    let waiting: UnsafeContinuation<LocalAnswer, Never>? = state.withLock { state in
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
