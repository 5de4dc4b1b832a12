import Foundation
import Raft
import RaftBase
import RaftNetworkModel
import RaftPolicies
import Testing

@testable import RaftPolicyKit

/// The library reads what the engine writes, and the engine reads what the library writes.
struct PolicyKitTests {
  struct Everything: Policy {
    func decide(_ observation: RaftPolicyKit.Observation) throws -> [RaftPolicyKit.Action] {
      let offer = try #require(observation.cheapestOffer(at: "a"))
      #expect(observation.params["max_nodes"] == .list([.bool(true), .string("x")]))
      #expect(observation.events.map(\.kind) == [.leaderChange] && observation.staying(.voter, at: "a").count == 1)
      #expect(observation.outcomes.map(\.action) == [.promote(1, reason: "r")])
      #expect(observation.nodes[0].capacityUsedRatio == 0 && observation.observersServeReads == true)
      return [
        .hire(.observer, from: offer, reason: ""), .dismiss(1, reason: ""), .addVoter(from: offer, reason: ""),
        .removeVoter(1, reason: ""), .transferLeadership(to: 1, reason: ""),
        .addGroup(instance: "c5.large", reason: ""),
        .removeGroup(0, reason: ""), .addLearner(from: offer, reason: ""), .removeLearner(1, reason: ""),
        .promote(1, reason: ""), .demote(1, reason: ""), .replaceVoter(1, from: offer, reason: ""),
        .setLeaseSites(["a"], reason: ""), .start(1, reason: ""), .setPriority(2, of: 1, reason: ""),
        .addWitness(from: offer, reason: ""),
      ]
    }
  }

  struct Counting: Policy {
    var calls = 0

    mutating func decide(_ observation: RaftPolicyKit.Observation) -> [RaftPolicyKit.Action] {
      calls += 1
      return [.dismiss(calls, reason: "")]
    }
  }

  private static var observation: RaftPolicies.Observation {
    let pool = Placement(site: SiteID(0), zone: "z", instance: "c5.large", market: .spot)
    let load = OperationObservation(
      offeredPerSecond: 1, okPerSecond: 1, failedPerSecond: 0, goodputPerSecond: 1, median: nil, p95: .seconds(1))
    let node = NodeObservation(
      id: NodeID(1), group: GroupID(0), role: .voter, state: .running, placement: pool, price: .microUSD(5))
    var observation = RaftPolicies.Observation(
      epoch: 0, at: .zero, epochLength: .seconds(1), system: .geoRaft,
      sites: [SiteObservation(id: SiteID(0), name: "a", reads: load, writes: load)], nodes: [node],
      groups: [GroupObservation(id: GroupID(0), voters: [node.id], leader: nil)],
      offers: [RaftPolicies.Offer(placement: pool, price: .microUSD(5))], budget: RaftPolicies.Budget(epochsLeft: 1),
      serviceLevel: RaftPolicies.ServiceLevel(read: .seconds(1), write: .seconds(1)),
      limits: RaftPolicies.Limits(
        instancesPerSite: 1, instances: 1, votersPerGroup: 1, mostVotersPerGroup: 1, newGroupSites: [], groups: 1,
        fleetRoles: [.observer]))
    observation.forecasts = [observation.persistence]
    observation.parameters = [JSONValue.Member(key: "max_nodes", value: .array([.bool(true), .string("x")]))]
    observation.events = [PolicyEvent(.leaderChange, at: .zero)]
    let proposal = ProposedAction(.promote(node.id), because: "r")
    observation.outcomes = [ActionOutcome(proposal, requestedAt: .zero, status: .done, refusal: nil)]
    return observation
  }

  private static func line(_ trigger: PolicyEvent.Kind? = nil) -> String {
    var observation = observation
    observation.trigger = trigger
    return String(decoding: ObservationJSON.encode(observation), as: UTF8.self)
  }

  @Test func everyActionReachesTheEngine() throws {
    var policy = Everything()
    let actions = try ActionJSON.decode(Array(try policy.reply(to: Self.line()).utf8), in: Self.observation)
    #expect(actions.map(\.action.kind) == RaftPolicies.Action.Kind.allCases)
    #expect(try policy.reply(to: Self.line(.notice)) == "[]")
  }

  @Test func replayOptionsAreNeverIgnored() throws {
    #expect(try ReplayRequest(arguments: ["policy", "--own"]) == nil)
    #expect(try ReplayRequest(arguments: ["--replay=run", "--decision=3"])?.decision == 3)
    #expect(try ReplayRequest(arguments: ["--decision", "3", "--replay", "run"])?.directory == "run")
    #expect(throws: (any Error).self) { try ReplayRequest(arguments: ["--decision", "3", "--replay"]) }
  }

  @Test func aReplayRebuildsThePolicysState() throws {
    let directory = NSTemporaryDirectory() + "eraft-kit-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    try [Self.line(), Self.line(.notice), Self.line(), ""].joined(separator: "\n")
      .write(toFile: directory + "/observations.jsonl", atomically: false, encoding: .utf8)
    #expect(try Counting.replay(decision: 2, inRun: directory) == #"[{"action":"dismiss","node":2,"reason":""}]"#)
    #expect(throws: (any Error).self) { try Counting.replay(decision: 3, inRun: directory) }
  }
}
