import RaftBase
import Synchronization
import Testing

@Suite("System threads")
struct SystemThreadTests {
  @Test("a thread that is joined has done its work")
  func joining() throws {
    let work = Work()
    let threads = try (0..<4).map { _ in
      try SystemThread(stackBytes: 1 << 20) { for _ in 0..<1_000 { work.done.add(1, ordering: .relaxed) } }
    }
    for thread in threads { thread.join() }
    #expect(work.done.load(ordering: .relaxed) == 4_000)
  }

  private final class Work: Sendable {
    let done = Atomic(0)
  }
}
