import Foundation
import Logging
import NIOCore
import Raft
import RaftExperiment
import RaftKeyValue
import RaftRecovery
import RaftStorage
import RaftWire
import Testing

@testable import RaftNodeHarness
@testable import RaftRuntime

/// Groups that have permanently lost their majority.
@Suite(.serialized) struct GroupRecoveryTests {
  private static let all = [1, 2, 3].map { NodeID($0) }

  /// Writes k0, k1 and so on until the connection closes, and counts the acknowledged writes.
  private func write(to address: NetworkAddress) -> (acknowledged: Shared<Int>, work: Task<Void, Never>) {
    let acknowledged = Shared(0)
    let work = Task {
      try? await onThread {
        let client = try RESPClient(address)
        while (try? client.ask("SET", "k\(acknowledged.value)", "v\(acknowledged.value)")) == .status("OK") {
          acknowledged.change { $0 += 1 }
        }
      }
      return
    }
    return (acknowledged, work)
  }

  @Test func aLogThatIsLongerThanOneTurnIsReplayed() throws {
    let entries = [Entry](repeating: Entry(term: Term(1), payload: .empty), count: 20_000)
    var state = DurableState(bootstrap: Configuration(voters: Self.all))
    (state.entries, state.hardState.term) = (entries, Term(1))
    let frozen = try FrozenState.replaying(RecoveredStorage(state: state, snapshot: nil), of: NodeID(1))
    #expect(frozen?.description.last.index == LogIndex(20_000))
  }

  @Test func aSurvivorKeepsAllItsDataAndAReturningMemberIsRejected() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let survivor = NodeID(leader.rawValue % 3 + 1)
    let (acknowledged, work) = write(to: group.clients(of: leader))
    try await eventually("no writes are acknowledged") { acknowledged.value >= 200 }
    // A successful read shows that the survivor has the entry.
    let known = try RESPClient(group.clients(of: survivor))
    try await eventually("the follower does not serve") { try known.ask("GET", "k199") == .bulk("v199") }
    for node in Self.all { await group.stopAtOnce(node) }
    await work.value
    let file = try group.writeFile(of: survivor)
    let returning = Self.all.first { $0 != survivor }!
    let old = try group.writeFile(of: returning)
    try FileManager.default.moveItem(atPath: old, toPath: group.directory + "/old")
    let data = "\(group.directory)/n\(returning.rawValue)"
    try FileManager.default.moveItem(atPath: data, toPath: data + ".kept")
    for node in Self.all where node != survivor && node != returning { try group.removeData(of: node) }

    let recovery = try GroupRecovery(files: [file], answers: [], format: NodeFile.self)
    #expect(recovery.best.node == survivor && recovery.former.voters == Self.all)
    #expect(recovery.lost == Self.all.filter { $0 != survivor })
    #expect(recovery.cluster != group.cluster)
    let before = try String(contentsOfFile: file, encoding: .utf8)
    try recovery.carryOut()
    #expect(try String(contentsOfFile: "\(file).before-\(recovery.mark)", encoding: .utf8) == before)
    try await group.start(from: file)
    #expect(try await group.leader() == survivor)
    let client = try RESPClient(group.clients(of: survivor))
    for number in 0..<200 { #expect(try client.ask("GET", "k\(number)") == .bulk("v\(number)")) }
    #expect(try client.ask("SET", "new", "1") == .status("OK"))
    #expect(try await group.status(of: survivor).configuration == Configuration(voters: [survivor]))

    // The old member returns with its directory and its file.
    try FileManager.default.moveItem(atPath: data + ".kept", toPath: data)
    let lost = try await group.start(returning, .voter)
    let handshake = try await lost.host.loop.submit { lost.host.peers.hello(for: survivor) }.get()
    let host = group.nodes[survivor]!.host
    let answer = try await host.loop.submit { host.peers.answer(to: handshake, certificate: nil) }.get()
    #expect(answer == .refused(.otherCluster(recovery.cluster)))
    #expect(try await group.status(of: returning).leader == nil)
    #expect(try client.ask("GET", "new") == .bulk("1"))
    await group.stop(returning)
    // If its file names the new cluster, its storage still identifies the old one.
    var forged = try NodeFile.load(path: group.directory + "/old")
    forged.cluster = recovery.cluster
    await #expect {
      try await RunningNode.start(forged, log: Logger(label: "forged"))
    } throws: { error in
      guard case NodeStartError.storage(.refused(.identityMismatch)) = error else { return false }
      return true
    }
    await group.stopAll()
  }

  @Test func theLongestLogMustBeIncludedAndIsAdoptedByAll() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let (behind, lost) = (NodeID(leader.rawValue % 3 + 1), NodeID((leader.rawValue + 1) % 3 + 1))
    await group.stop(behind)
    let client = try RESPClient(group.clients(of: leader))
    for number in 0..<20 { #expect(try client.ask("SET", "k\(number)", "v") == .status("OK")) }
    for node in [leader, lost] { await group.stopAtOnce(node) }
    try group.removeData(of: lost)
    let files = try [behind, leader].map { try group.writeFile(of: $0) }
    #expect(
      throws: GroupRecoveryError.self, "a member with a longer log is left out",
      performing: { try GroupRecovery(files: [files[0]], answers: [], format: NodeFile.self) })
    let recovery = try GroupRecovery(files: files, answers: [], format: NodeFile.self)
    #expect(recovery.best.node == leader && recovery.lost == [lost])
    // While the plan exists, the nodes cannot start.
    await #expect(throws: NodeStartError.self) { try await group.start(behind, .voter) }
    try recovery.carryOut()
    #expect(try InterruptedRecovery(at: files, format: NodeFile.self) == nil)
    for file in files { try await group.start(from: file) }
    let next = try await group.leader()
    #expect(try await group.status(of: next).configuration?.voters == [behind, leader].sorted())
    for node in [behind, leader] {
      let reader = try RESPClient(group.clients(of: node))
      try await eventually("node \(node) does not serve") { try reader.ask("GET", "k0") == .bulk("v") }
      for number in 0..<20 { #expect(try reader.ask("GET", "k\(number)") == .bulk("v")) }
    }
    await group.stopAll()
  }

  @Test func aGroupThatIsAliveIsNotRecovered() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let client = try RESPClient(group.clients(of: leader))
    #expect(try client.ask("SET", "a", "1") == .status("OK"))
    let file = try group.writeFile(of: leader)
    func refusal(_ answers: [NodeStatus]) -> String {
      do throws(GroupRecoveryError) {
        _ = try GroupRecovery(files: [file], answers: answers, format: NodeFile.self)
        return ""
      } catch {
        return "\(error)"
      }
    }
    var answers: [NodeStatus] = []
    for node in Self.all { answers.append(try await group.status(of: node)) }
    #expect(refusal(answers).contains("a quorum of the group responds, nodes 1 2 3 of 1 2 3"))
    #expect(refusal([]) == "node \(leader.rawValue) is running: stop it first")
    await group.stop(leader)
    let others = answers.filter { $0.node.node != leader }
    #expect(refusal(others).contains("a quorum of the group responds"))
    #expect(
      refusal([others[0]]).contains("node \(others[0].node.node.rawValue) responds and is not among the survivors"))
    await group.stopAll()
  }

  @Test func aRecoveryThatWasInterruptedBetweenTwoNodesIsFinished() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    #expect(try RESPClient(group.clients(of: leader)).ask("SET", "a", "1") == .status("OK"))
    try await eventually("the followers do not have the write") {
      let end = try await group.status(of: leader).lastIndex
      for node in Self.all {
        guard try await group.status(of: node).commitIndex >= end else { return false }
      }
      return true
    }
    for node in Self.all { await group.stopAtOnce(node) }
    try group.removeData(of: NodeID(3))
    let files = try [NodeID(1), NodeID(2)].map { try group.writeFile(of: $0) }
    let recovery = try GroupRecovery(files: files, answers: [], format: NodeFile.self)
    try recovery.carryOut()
    // As if the power had failed before the second file was renamed.
    let (new, old) = ("\(files[1]).new-\(recovery.mark)", "\(files[1]).before-\(recovery.mark)")
    try FileManager.default.moveItem(atPath: files[1], toPath: new)
    try FileManager.default.copyItem(atPath: old, toPath: files[1])
    for named in [files, [files[1]]] {
      #expect(try InterruptedRecovery(at: named, format: NodeFile.self)?.files == [files[1]])
    }
    let found = try InterruptedRecovery(at: files, format: NodeFile.self)
    let interrupted = try #require(found)
    #expect(interrupted.cluster == recovery.cluster)
    try interrupted.finish()
    for file in files { try await group.start(from: file) }
    let client = try RESPClient(group.clients(of: try await group.leader()))
    #expect(try client.ask("GET", "a") == .bulk("1"))
    await group.stopAll()
  }
}
