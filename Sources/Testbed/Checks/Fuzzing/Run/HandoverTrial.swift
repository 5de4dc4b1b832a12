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
    let electors = electors(of: target, in: configuration, simulation)
    return configuration.canElectAndCommit(with: electors)
      ? nil : "\(target) was told to campaign, but reaches only \(electors)"
  }

  /// The members that run and have a link to a candidate, which is one of them unless it is down.
  func electors(of candidate: NodeID, in configuration: Configuration, _ simulation: borrowing Simulation) -> [NodeID] {
    var electors: [NodeID] = []
    for voter in configuration.members where simulation.status(voter) == .running && !cuts.contains([candidate, voter])
    {
      electors.append(voter)
    }
    return electors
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
    timeline?.log("\(leader) has a reason to give up leadership", simulation)
    switch random.next(below: 4) {
    case 0: try? simulation.transferLeadership(from: leader, to: target)
    case 1: simulation.setPriority(.max, of: target)
    case 2: simulation.beginShutdown(leader)
    default: tryRemoval(of: leader, until: start + timeout * 2)
    }
    advance(to: start + timeout * 4)
  }

  /// Asks a leader to remove itself until it agrees, which it may only if another voter could lead the rest.
  private mutating func tryRemoval(of leader: NodeID, until end: Instant) {
    let configuration = simulation.configuration(of: leader)
    let change = ConfigurationChange([.remove(leader)])
    guard let next = try? configuration.applying(change), let handover else { return }
    while (try? simulation.propose(change, to: leader)) == nil {
      guard failure == nil, simulation.now < end else { return }
      advance(to: simulation.now + plan.setup.raft.heartbeatInterval)
    }
    let remaining = Configuration(voters: next.voters, witnesses: [], commitQuorum: next.commitQuorum)
    for voter in next.voters where simulation.status(voter) == .running {
      if remaining.canElectAndCommit(with: handover.electors(of: voter, in: remaining, simulation)) { return }
    }
    fail(FuzzFailure.Check.handover, ["\(leader) removes itself, but none of \(next.voters) reaches a quorum of them"])
  }
}
