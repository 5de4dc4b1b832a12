import Testing

@testable import Raft

/// A new member is ready exactly when it has caught up.
@Suite struct JoiningTests {
  /// A group that has added a learner, which has received nothing yet.
  private func joining() throws -> TestGroup {
    var group = TestGroup(voters: 3, spare: 1)
    group.elect(0)
    group.isLost = { $0.to == n(3) }
    _ = try group.with(0) { node, _ in try node.propose(ConfigurationChange([.addLearner(n(3))])) }
    group.run(for: .milliseconds(200))
    return group
  }

  /// Drops the appends that follow the learner's snapshot.
  private func installOnlyTheSnapshot(_ group: inout TestGroup) {
    var isInstalled = false
    group.isLost = { envelope in
      if case .installSnapshot = envelope.message { isInstalled = true }
      if case .appendEntries = envelope.message { return isInstalled && envelope.to == n(3) }
      return false
    }
    group.run(for: .seconds(1))
    #expect(isInstalled && group[3].isJoining)
    group.isLost = { _ in false }
  }

  @Test func inAnIdleGroupTheAppendAfterTheSnapshotIsRepeated() throws {
    var group = try joining()
    group.snapshot(0)
    installOnlyTheSnapshot(&group)
    group.run(for: .seconds(1))
    #expect(!group[3].isJoining)
  }

  @Test func aRestartNeitherEndsNorRepeatsTheJoin() throws {
    var group = try joining()
    installOnlyTheSnapshot(&group)
    group.restart(3)
    #expect(group[3].isJoining)
    group.run(for: .seconds(1))
    #expect(!group[3].isJoining)
    group.restart(3)
    #expect(!group[3].isJoining)
  }
}
