import Raft
import RaftReplica
import RaftRuntime
import Synchronization

/// The subscribers to a node's events.
final class EventListeners: Sendable {
  private struct Listeners {
    var continuations: [Int: AsyncStream<Event>.Continuation] = [:]
    var next = 0
    var isFinished = false
  }

  private let listeners = Mutex(Listeners())

  func add() -> AsyncStream<Event> {
    let (stream, continuation) = AsyncStream.makeStream(of: Event.self, bufferingPolicy: .bufferingNewest(1_024))
    let number: Int? = listeners.withLock { listeners in
      guard !listeners.isFinished else { return nil }
      listeners.next += 1
      listeners.continuations[listeners.next] = continuation
      return listeners.next
    }
    guard let number else {
      continuation.finish()
      return stream
    }
    continuation.onTermination = { [weak self] _ in self?.remove(number) }
    return stream
  }

  private func remove(_ number: Int) { listeners.withLock { _ = $0.continuations.removeValue(forKey: number) } }

  func tell(_ event: Event) {
    for continuation in listeners.withLock({ Array($0.continuations.values) }) { continuation.yield(event) }
  }

  func finish() {
    let all = listeners.withLock { listeners in
      defer { listeners.continuations = [:] }
      listeners.isFinished = true
      return Array(listeners.continuations.values)
    }
    for continuation in all { continuation.finish() }
  }
}

extension EventListeners: NodeObserver {
  func observe(_ events: ContiguousArray<Event>, applied: ContiguousArray<AppliedCommand>, at now: Instant) {
    for event in events { tell(event) }
  }
}
