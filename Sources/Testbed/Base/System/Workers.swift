/// Runs a function on a fixed number of threads.
///
/// Dispatch chooses its own degree of parallelism, possibly one thread on a busy machine, which would ignore `--jobs`.
package enum Workers {
  /// Calls `work` on `count` threads, each with its number, and returns when all have ended.
  package static func run(_ count: Int, _ work: @escaping @Sendable (Int) -> Void) {
    // If a thread cannot be created, the others do its share.
    let threads = (1..<max(1, count)).compactMap { number in try? SystemThread(stackBytes: 8 << 20) { work(number) } }
    work(0)
    for thread in threads { thread.join() }
  }
}
