import Raft
import RaftService
import Testing

@Suite("Concurrent membership calls", .serialized, .timeLimit(.minutes(5)))
struct ConcurrentChangeTests {
  @Test("One node replaces one voter, the same in all groups, and that one stops serving", arguments: [1, 4])
  func replaceTwice(groups: Int) async throws {
    let group = try TestReplicas { $0.groups = groups }
    _ = try await group[1].submit("first", within: .seconds(60))
    let address = "127.0.0.1:\(try TestReplicas.freePort())"
    let calls = [2, 3].map { (old: NodeID) in
      Task { [replica = group[1]] in try await replica.replace(old, with: 4, at: address) }
    }
    try await group.wait(for: 1) { $0.configuration.learners == [4] }
    group.start(4, isFirstStart: true, listen: address)
    var replaced: [NodeID] = []
    for (old, call) in zip([2, 3] as [NodeID], calls) {
      switch await call.result {
      case .success: replaced.append(old)
      case .failure(let error): #expect("\(error)".contains("would leave 2 voters instead of 3"))
      }
    }
    try #require(replaced.count == 1)
    let expected = Configuration(voters: [1, 2, 3, 4].filter { $0 != replaced[0] })
    for id in (0..<groups).map({ GroupID(UInt16($0)) }) {
      // A linearizable read waits until this node has applied the change.
      _ = try await group[1].read(0, in: id, within: .seconds(60))
      #expect(try await group[1].status(in: id).configuration == expected)
    }
    try await group.wait(for: replaced[0]) { $0.isRemoved }
    let error = await #expect(throws: ReplicaError.self) { try await group[replaced[0]].read(0, .local) }
    #expect(error?.reason == .refused("this node was removed from the group"))
    await group.stopAll()
  }
}
