import Raft
import RaftNetworkModel
import RaftSimulation
import RaftVerification

/// The last phase of a run: a leader that works is asked to give up leadership, while its followers have lasting faults.
///
/// The faults may cost the group its election quorum, which no other phase allows. The leader must then stay.
struct HandoverTrial {
  private var cuts: [Set<NodeID>] = []
  private var stopping: NodeID?
  /// Transfers that began before the faults are over by then.
  private let start: Instant

  /// Crashes some followers, cuts some links between them, and tells one to stop.
  init(followers: [NodeID], judgingFrom start: Instant, _ simulation: inout Simulation, _ random: inout RandomSource) {
    self.start = start
    let cutShare = [0, 0.3, 0.8][Int(random.next(below: 3))]
    for (place, node) in followers.enumerated() {
      if random.nextBool(probability: 0.15) { simulation.crash(node) }
      for other in followers[..<place] where random.nextBool(probability: cutShare) {
        let ends = [node, other].map { [NetworkLocation.endpoint(simulation.endpoint(of: $0))] }
        if (try? simulation.begin(.groups(ends))) != nil { cuts.append([node, other]) }
      }
    }
    if random.nextBool(probability: 0.3), let first = followers.first {
      simulation.beginShutdown(first)
      stopping = first
    }
  }

  /// Why a node must not have been told to campaign; nil if it may.
  func objection(to target: NodeID, at now: Instant, _ simulation: borrowing Simulation) -> String? {
    guard now >= start else { return nil }
    if target == stopping { return "\(target) was told to campaign, although it is stopping" }
    let configuration = simulation.configuration(of: target)
    var electors: [NodeID] = []
    for voter in configuration.members where simulation.status(voter) == .running && !cuts.contains([target, voter]) {
      electors.append(voter)
    }
    return configuration.canElect(with: electors) ? nil : "\(target) was told to campaign, but reaches only \(electors)"
  }
}

extension FuzzRun {
  mutating func tryHandover() {
    var random = RandomSource(seed: plan.seed, stream: 0x4A_2D0F)
    guard random.nextBool(probability: 0.4), let leader = leader(of: .first) else { return }
    let followers = simulation.configuration(of: leader).voters.filter { $0 != leader }
    guard !followers.isEmpty else { return }
    let timeout = plan.setup.raft.electionTimeout.upperBound
    let start = simulation.now + timeout * 3
    handover = HandoverTrial(followers: followers, judgingFrom: start, &simulation, &random)
    timeline?.log("followers of \(leader) get lasting faults", simulation)
    advance(to: start)
    let target = followers[Int(random.next(below: UInt64(followers.count)))]
    switch random.next(below: 3) {
    case 0: try? simulation.transferLeadership(from: leader, to: target)
    case 1: simulation.setPriority(.max, of: target)
    default: simulation.beginShutdown(leader)
    }
    timeline?.log("\(leader) has a reason to give up leadership", simulation)
    advance(to: start + timeout * 4)
  }
}
