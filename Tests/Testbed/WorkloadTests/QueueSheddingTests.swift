import Raft
import Testing

@testable import RaftWorkload

@Suite struct QueueSheddingTests {
  private func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(Int64(milliseconds)) }

  @Test("After a lull a new queue is shed immediately, unless the overload is long over", arguments: [3_000, 12_000])
  func resumes(queueFormsAt: Int) {
    var shedding = QueueShedding()
    for step in 1...11 { shedding.recordCompletion(queueLength: step, at: at(step * 100)) }
    #expect(shedding.isActive)
    shedding.recordShed(at: at(1_100))
    shedding.recordCompletion(queueLength: 0, at: at(2_000))
    #expect(!shedding.isActive)
    shedding.recordCompletion(queueLength: 1, at: at(queueFormsAt))
    #expect(shedding.isActive == (queueFormsAt == 3_000))
  }

  @Test("The backlog of an outage is kept, although some arrivals reached their deadline")
  func outage() {
    var shedding = QueueShedding()
    shedding.recordShed(at: at(5_000))
    for step in 1...30 {
      shedding.recordCompletion(queueLength: 30 - step, at: at(5_000 + step * 100))
      #expect(!shedding.isActive)
    }
  }

  @Test("A queue that shrinks only because arrivals reach their deadline is shed")
  func expiring() {
    var shedding = QueueShedding()
    for step in 1...11 {
      shedding.recordShed(at: at(step * 100))
      shedding.recordCompletion(queueLength: 100 - step, at: at(step * 100))
    }
    #expect(shedding.isActive)
  }
}
