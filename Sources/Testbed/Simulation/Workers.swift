import RaftBase

/// Threads that do the same work side by side.
///
/// Dispatch decides by itself how many threads a parallel loop is worth and may settle for one on a busy machine; a
/// campaign or a sweep was told how many to use.
package enum Workers {
  /// Calls `work` on `count` threads, each with its number, and returns when all have ended.
  package static func run(_ count: Int, _ work: @escaping @Sendable (Int) -> Void) {
    // Where the system has no thread left, the others do its share.
    let threads = (1..<max(1, count)).compactMap { number in try? SystemThread(stackBytes: 8 << 20) { work(number) } }
    work(0)
    for thread in threads { thread.join() }
  }
}
