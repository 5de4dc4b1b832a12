import Raft
import RaftNodeConfig
import RaftRuntime
import Testing

@testable import RaftService

@Suite(.serialized, .timeLimit(.minutes(2))) struct FollowerRelayTests {
  @Test func theRelaySettingsReachTheCore() throws {
    var configuration = ReplicaConfiguration(group: "g", node: 1, members: [1: "127.0.0.1:7001"], directory: "d")
    (configuration.settings.relayReach, configuration.settings.relayTimeout) = (.group, .milliseconds(333))
    configuration.settings.acknowledgements = .carried
    #expect(try configuration.nodeConfiguration().group.settings == configuration.settings)
  }

  @Test func theOtherLocalityGetsEntriesThroughOneOfItsMembers() async throws {
    let group = try TestReplicas(4) {
      ($0.settings.followersRelay, $0.settings.relayTimeout) = (true, .milliseconds(140))
      $0.locality = Locality($0.node <= 2 ? 0 : 7)
      if $0.node != 1 { $0.settings.electionTimeout = .seconds(200)...(.seconds(300)) }
      // Without check quorum, the other nodes may vote right after they start.
      $0.settings.checksQuorum = false
    }
    var attempt = Attempt(.seconds(60))
    let node = try await group[1].calls.running(&attempt)
    var leader: RaftNode?
    while leader?.counters.batchesRelayed ?? 0 < 50 || ![[3], [4]].contains(leader?.followerRelays) {
      let count = try await group[1].submit("note", within: .seconds(60))
      for reader: NodeID in [3, 4] { #expect(try await group[reader].read(count - 1, within: .seconds(60)) == "note") }
      leader = await withCheckedContinuation { continuation in
        _ = node.onLoop { continuation.resume(returning: node.host.replica.member) }
      }
    }
    await group.stopAll()
  }
}
