import Raft
import RaftRuntime
import RaftWire
import Testing

@testable import RaftService

/// The timeout of calls that should succeed. Creating the files of several logs is slow on a busy disk.
private let patient = Duration.seconds(60)

@Suite("A replicated state machine", .serialized, .timeLimit(.minutes(5)))
struct ReplicaTests {
  @Test("Any node accepts commands and queries, each command takes effect once, and a restart keeps the state")
  func restart() async throws {
    let group = try TestReplicas()
    let counts = try await withThrowingTaskGroup(of: Int.self) { tasks in
      for number in 0..<60 {
        let replica = group[NodeID(UInt32(number % 3 + 1))]
        tasks.addTask { try await replica.submit("note \(number)", within: patient) }
      }
      return try await tasks.reduce(into: []) { $0.append($1) }
    }
    #expect(counts.sorted() == Array(1...60))
    for node in [1, 2, 3] as [NodeID] { #expect(try await group[node].read(59, within: patient) != nil) }
    await group.stopAll()
    for node in [1, 2, 3] as [NodeID] { group.start(node) }
    #expect(try await group[2].submit("after the restart", within: patient) == 61)
    #expect(try await group[3].read(60, within: patient) == "after the restart")
    await group.stopAll()
  }

  @Test("A lagging member receives a snapshot and reaches the same state")
  func snapshot() async throws {
    let group = try TestReplicas {
      $0.snapshotEvery = 20
      $0.keepEntries = 1
    }
    _ = try await group[1].submit("first", within: patient)
    await group.stop(3)
    // The log is retained for a member until it has been silent for a while, so keep submitting until then.
    var count = 0
    repeat {
      for _ in 0..<200 {
        _ = try await group[1].submit("note \(count)", within: patient)
        count += 1
      }
    } while try await group.firstIndex() <= LogIndex(20)
    let leader = try await group[1].status()
    let lagging = group.start(3)
    let events = lagging.events
    try await group.wait(for: 3) { $0.appliedIndex >= leader.appliedIndex }
    #expect(try await lagging.read(count, .local, within: patient) == "note \(count - 1)")
    await group.stopAll()
    var wasGivenSnapshot = false
    for await case .snapshotInstalled in events { wasGivenSnapshot = true }
    #expect(wasGivenSnapshot)
  }

  @Test("Nodes are added, lead and are removed, whichever node is asked")
  func members() async throws {
    let group = try TestReplicas()
    _ = try await group[1].submit("first", within: patient)
    let address = "127.0.0.1:\(try TestReplicas.freePort())"
    let newcomer = group.start(4, isFirstStart: true, listen: address)
    try await group[2].add(4, at: address, within: patient)
    #expect(try await newcomer.read(0, within: patient) == "first")
    try await group[3].transferLeadership(to: 4, within: patient)
    try await group.wait(for: 1) { $0.leader == 4 }
    try await group[1].remove(4, within: patient)
    #expect(try await group[1].submit("without the fourth", within: patient) == 2)
    try await group.wait(for: 2) { $0.configuration.voters == [1, 2, 3] }
    await group.stopAll()
  }

  @Test("The only member whose priority is not zero leads")
  func priorities() async throws {
    let group = try TestReplicas()
    _ = try await group[1].submit("first", within: patient)
    for preferred in [3, 1] as [NodeID] {
      for node in [1, 2, 3] as [NodeID] {
        try await group[node].setPriority(node == preferred ? 1 : 0, within: patient)
      }
      try await group.wait(for: 2) { $0.leader == preferred }
    }
    await group.stopAll()
  }

  @Test("A witness does not lead, and the commit quorum can change")
  func witness() async throws {
    let group = try TestReplicas(4) { $0.witnesses = [4] }
    _ = try await group[1].submit("first", within: patient)
    try await group[1].setCommitQuorum(CommitQuorum(voters: 2)!, within: patient)
    try await group.wait(for: 4) { $0.configuration.commitQuorum.voters == 2 && $0.configuration.isWitness(4) }
    await #expect(throws: ReplicaError.self) { try await group[1].transferLeadership(to: 4, within: patient) }
    await group.stopAll()
  }

  @Test("An unreachable new node stays a learner, and does not affect the group")
  func unreachable() async throws {
    let group = try TestReplicas(1)
    _ = try await group[1].submit("first", within: patient)
    let address = "127.0.0.1:\(try TestReplicas.freePort())"
    let adding = Task { [replica = group[1]] in try await replica.add(2, at: address, within: patient) }
    try await group.wait(for: 1) { $0.configuration.learners == [2] }
    // As a voter, it would be needed to commit each of these.
    for count in 2...30 { #expect(try await group[1].submit("more", within: patient) == count) }
    adding.cancel()
    let error = await #expect(throws: ReplicaError.self) { try await adding.value }
    #expect(error == ReplicaError(.cancelled, mayHaveHappened: true))
    #expect(try await group[1].status().configuration == Configuration(voters: [1], learners: [2]))
    await group.stopAll()
  }

  @Test("An undecodable reply means that the command took effect, an empty one that it did not")
  func otherVersions() throws {
    #expect(try Replica<Notebook>.reply(in: Array("7".utf8)) == 7)
    #expect(throws: ReplicaError(.notUnderstood, mayHaveHappened: true)) {
      try Replica<Notebook>.reply(in: Array("{}".utf8))
    }
    #expect(throws: ReplicaError(.notUnderstood)) { try Replica<Notebook>.reply(in: []) }
  }

  @Test("A command without a reply is retried until the deadline")
  func lostAnswers() throws {
    var attempt = Attempt(.seconds(3_600))
    let first = try attempt.replyTimeout()
    #expect(try attempt.result(of: .late) == nil)
    #expect(attempt.mayHaveHappened)
    #expect(try first < .seconds(60) && attempt.replyTimeout() == first * 2)
    var last = Attempt(.zero)
    #expect(try last.result(of: .late) == nil)
    #expect(throws: ReplicaError(.deadline, mayHaveHappened: true)) { try last.replyTimeout() }
  }

  @Test("Very long timeouts saturate")
  func limits() {
    #expect(TimeSpan(.seconds(1) + .nanoseconds(1)) == .nanoseconds(1_000_000_001))
    #expect(TimeSpan(.seconds(9_223_372_036) + .milliseconds(900)) == .nanoseconds(.max))
    #expect(TimeSpan(.seconds(Int64.max)) == .nanoseconds(.max))
  }

  @Test("Errors say what went wrong, and whether the command may have taken effect")
  func errors() async throws {
    let group = try TestReplicas()
    _ = try await group[1].submit("first", within: patient)
    let tooLarge = await #expect(throws: ReplicaError.self) {
      try await group[1].submit([UInt8](repeating: 0, count: 17 << 20))
    }
    #expect(tooLarge == ReplicaError(.tooLarge(bytes: 17 << 20, limit: 16 << 20)))
    let nonsense: [UInt8] = try await group[1].submit([1, 2, 3], within: patient)
    #expect(nonsense.isEmpty)

    // Without a majority there is no leader and nothing commits; what the last leader accepted has an unknown outcome.
    await group.stop(2)
    await group.stop(3)
    let late = await #expect(throws: ReplicaError.self) {
      try await group[1].submit("too late", within: .milliseconds(300))
    }
    #expect(late?.reason == .deadline)
    let waiting = Task { [replica = group[1]] in try await replica.submit("given up", within: patient) }
    try await Task.sleep(for: .milliseconds(50))
    waiting.cancel()
    let cancelled = await #expect(throws: ReplicaError.self) { try await waiting.value }
    #expect(cancelled?.reason == .cancelled)
    #expect(try await group[1].read(0, .local, within: patient) == "first")

    await group.stop(1)
    let stopped = await #expect(throws: ReplicaError.self) {
      try await group[1].submit("nobody hears", within: patient)
    }
    #expect(stopped == ReplicaError(.stopped))
  }

  @Test("An invalid configuration is rejected with a reason")
  func configurations() async throws {
    func refusal(_ change: (inout ReplicaConfiguration) -> Void) async -> String {
      var configuration = ReplicaConfiguration(
        group: "none", node: 1, members: [1: "127.0.0.1:0"], directory: "/nonexistent/eraft")
      change(&configuration)
      let replica = Replica(Notebook(), configuration)
      let error = await #expect(throws: ReplicaError.self) { try await replica.run() }
      return error?.description ?? ""
    }
    #expect(await refusal { $0.members = [:] }.hasPrefix("members: found none"))
    #expect(await refusal { $0.members = [1: "here"] }.hasPrefix("members[n1]: found here"))
    #expect(await refusal { $0.members = [1: "node-1.invalid:7001"] }.contains("without `certificates`"))
    #expect(await refusal { $0.node = 2 }.hasPrefix("listen: found none"))
    #expect(await refusal { $0.settings.heartbeatInterval = .seconds(9) }.hasPrefix("settings: found heartbeats"))
    #expect(await refusal { $0.keepEntries = -1 }.hasPrefix("keepEntries: found -1"))
    #expect(await refusal { $0.busyPoll = .seconds(1) }.hasPrefix("busyPoll: found 1"))
    #expect(await refusal { $0.busyPoll = .milliseconds(-1) }.hasPrefix("busyPoll: found -1"))
    #expect(await refusal { _ in }.hasPrefix("directory: found no log in /nonexistent/eraft"))
    #expect(await refusal { $0.isFirstStart = true }.hasPrefix("the node cannot start: "))
  }
}
