import Glibc
import Raft

/// The request queue of the writer thread.
///
/// `@unchecked Sendable`: all mutable state is accessed under the lock.
final class WriteQueue: @unchecked Sendable {
  /// A write or snapshot to make durable.
  enum Request {
    case write(Write)
    case snapshot(SnapshotSave)
  }

  private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
  private let arrival = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
  private var waiting: ContiguousArray<Request> = []
  private var isStopping = false
  private var isAbandoned = false
  private var isIdle = false

  init() {
    pthread_mutex_init(mutex, nil)
    pthread_cond_init(arrival, nil)
  }

  deinit {
    pthread_cond_destroy(arrival)
    pthread_mutex_destroy(mutex)
    arrival.deallocate()
    mutex.deallocate()
  }

  /// Adds requests, in order.
  func add(_ writes: ContiguousArray<Write>, _ snapshots: ContiguousArray<SnapshotSave>) {
    guard !writes.isEmpty || !snapshots.isEmpty else { return }
    pthread_mutex_lock(mutex)
    if !isAbandoned {
      for write in writes { waiting.append(.write(write)) }
      for snapshot in snapshots { waiting.append(.snapshot(snapshot)) }
    }
    let wakes = isIdle && !isAbandoned
    pthread_mutex_unlock(mutex)
    // Signal after unlocking, or the woken thread would block on the lock.
    if wakes { pthread_cond_signal(arrival) }
  }

  /// Makes ``dequeueAll(_:waiting:)`` return false once the queue is drained.
  func stop() {
    pthread_mutex_lock(mutex)
    isStopping = true
    pthread_cond_signal(arrival)
    pthread_mutex_unlock(mutex)
  }

  /// Drops all queued and future requests.
  func abandon() {
    pthread_mutex_lock(mutex)
    isAbandoned = true
    waiting.removeAll()
    pthread_mutex_unlock(mutex)
  }

  /// How long a thread waits for requests.
  enum WaitLimit {
    /// Does not block.
    case none
    /// At most a second: long enough to cost nothing, short enough to notice freed disk space.
    case second
    /// Blocks until a request arrives.
    case endless
  }

  /// Swaps an empty buffer for all queued requests; returns false once the queue is stopped and drained.
  func dequeueAll(_ requests: inout ContiguousArray<Request>, waiting limit: WaitLimit) -> Bool {
    pthread_mutex_lock(mutex)
    defer { pthread_mutex_unlock(mutex) }
    var isOver = limit == .none
    while !isOver, waiting.isEmpty, !isStopping {
      isIdle = true
      if limit == .endless {
        pthread_cond_wait(arrival, mutex)
      } else {
        var limit = timespec()
        clock_gettime(CLOCK_REALTIME, &limit)
        limit.tv_sec += 1
        isOver = pthread_cond_timedwait(arrival, mutex, &limit) != 0
      }
      isIdle = false
    }
    swap(&waiting, &requests)
    return !requests.isEmpty || !isStopping
  }
}
