import Raft
import RaftReplica
import Testing

@testable import RaftService

@Suite struct LocalRequestsTests {
  @Test("Completed requests leave no state behind, however long their timeouts")
  func deadlinesOfAnsweredRequests() {
    var requests = LocalRequests()
    let waiting = requests.begin(LocalRequest(due: .zero + .seconds(1)), until: .zero + .seconds(1))
    let hours = Instant.zero + .seconds(36_000)
    for _ in 0..<10_000 { requests.end(requests.begin(LocalRequest(due: hours), until: hours), .late) }
    #expect(requests.deadlineCount < 2_000)
    #expect(requests.expire(at: .zero) == .zero + .seconds(1))
    requests.end(waiting, .late)
    #expect(requests.expire(at: .zero) == .distantFuture)
  }
}
