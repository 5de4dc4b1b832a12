import ProcessIntrinsics
import RaftRuntime

/// How the C library gets memory for a process that is a node and nothing else. A program of the library's users decides that itself.
package enum ProcessHeap {
  /// Has the heap grow and shrink in large steps.
  ///
  /// A log grows with each write and is freed all at once behind a snapshot. By default a thread's heap grows with a call of the system
  /// for every few pages, and what it gave back has to be cleared when it is used again.
  package static func growInLargeSteps() {
    mallopt(M_TOP_PAD, 64 << 20)
    // With the first setting the library no longer raises this one by itself; it is as far as it would.
    mallopt(M_MMAP_THRESHOLD, 32 << 20)
  }
}
