import ProcessIntrinsics
import RaftRuntime

/// Tunes `malloc` for a process that runs only a node. Applications that embed the library decide this themselves.
package enum ProcessHeap {
  /// Makes the heap grow and shrink in large steps.
  ///
  /// A log grows with each write and is freed in bulk at compaction. By default a thread's heap grows with one system
  /// call for every few pages, and returned pages must be zeroed when they are reused.
  package static func growInLargeSteps() {
    mallopt(M_TOP_PAD, 64 << 20)
    // The first setting disables glibc's dynamic adjustment of this threshold, so it is set to that adjustment's
    // maximum.
    mallopt(M_MMAP_THRESHOLD, 32 << 20)
  }
}
