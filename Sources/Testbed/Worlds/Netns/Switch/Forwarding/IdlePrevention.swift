import Glibc
import PacketIntrinsics
import RaftBase
import Synchronization

/// One lowest-priority spinning thread per CPU, which keeps it from idling.
///
/// An idle vCPU is returned to the host, and a busy host can take milliseconds to reschedule it. On one host, 22 % of a small
/// group's packets were over 400 us late without these threads, and 1 % with them. On another day the same host rescheduled
/// immediately but throttled busy vCPUs: 0.0 % without them, 1.5 % with them. So they spin only when enabled.
final class IdlePrevention: Sendable {
  /// The interval in nanoseconds at which disabled threads check whether to spin.
  private static let nap: Int64 = 10_000_000

  private let isOver = Atomic<Bool>(false)
  private let isNeeded = Atomic<Bool>(false)
  private let threads: Mutex<[SystemThread]>

  init() {
    threads = Mutex([])
    let count = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
    let started = (0..<count).compactMap { _ in try? SystemThread { self.watch() } }
    threads.withLock { $0 = started }
  }

  /// Enables or disables spinning.
  func watch(_ isNeeded: Bool) { self.isNeeded.store(isNeeded, ordering: .relaxed) }

  /// Stops and joins the threads.
  func dismiss() {
    isOver.store(true, ordering: .relaxed)
    threads.withLock { threads in
      for thread in threads { thread.join() }
      threads = []
    }
  }

  private func watch() {
    // Outside the idle scheduling class, spinning would take CPU time from other threads.
    guard thread_yields_to_all() == 0 else { return }
    while !isOver.load(ordering: .relaxed) {
      if isNeeded.load(ordering: .relaxed) { processor_rests() } else { wait_for_either(-1, -1, Self.nap) }
    }
  }
}
