import Raft
import RaftSimulation

/// Configuration changes, and checks that losing a machine leaves recovery possible.
extension FuzzRun {
  /// Proposes a random change to the leader and returns its description, or nil if there is none to propose.
  mutating func changeMembership(_ random: inout RandomSource) -> String? {
    guard let leader else { return nil }
    let configuration = simulation.configuration(of: leader)
    if configuration.isJoint {
      guard !configuration.leavesAutomatically, propose(.leaveJoint, to: leader) else { return nil }
      coverage.count(.jointLeftByProposal)
      return "\(leader) proposes to leave the joint configuration"
    }
    var steps: [ConfigurationChange.Step] = []
    let candidates = machines(of: simulation.group(of: leader))
    for _ in 0...random.next(below: 3) {
      let node = candidates[Int(random.next(below: UInt64(candidates.count)))]
      guard !steps.contains(where: { $0.node == node }) else { continue }
      let isKept = random.nextBool(probability: 0.5)
      if configuration.isVoter(node) {
        steps.append(isKept ? .addLearner(node) : .remove(node))
      } else if !isDoomed[node.slot] {
        steps.append(isKept || configuration.isLearner(node) ? .addVoter(node) : .addLearner(node))
      }
    }
    let transitions: [ConfigurationChange.Transition] = [.automatic, .jointThenLeave, .jointUntilTold]
    let transition = transitions[Int(random.next(below: UInt64(transitions.count)))]
    var change = ConfigurationChange(steps, transition: transition)
    change.witnesses = steps.map(\.node).filter { !configuration.members.contains($0) && joinsAsWitness($0) }
    if plan.changesCommitQuorum, random.nextBool(probability: 0.3) { change.commitQuorum = drawCommitQuorum(&random) }
    guard !steps.isEmpty, leavesHealthyMajority(configuration, change), propose(change, to: leader) else { return nil }
    let words = steps.map(\.words) + (change.commitQuorum.map { ["a commit quorum of \($0)"] } ?? [])
    return "\(leader) proposes \(words.joined(separator: ", ")), \(transition.words)"
  }

  func drawCommitQuorum(_ random: inout RandomSource) -> CommitQuorum {
    CommitQuorum(voters: Int(random.next(below: 5))) ?? .majority
  }

  /// A machine keeps its kind when it is removed and added again.
  func joinsAsWitness(_ node: NodeID) -> Bool {
    let first = plan.setup.configuration
    return first.members.contains(node) ? first.isWitness(node) : plan.addsWitnesses && node.slot.isMultiple(of: 3)
  }

  /// Replaces a member that lost its disk with a new one, retrying until the change is done.
  mutating func replace(_ old: NodeID, by new: NodeID) {
    let again = simulation.now + plan.setup.raft.electionTimeout.upperBound
    guard let leader = leader(of: simulation.group(of: old)) else {
      return schedule.add(.replace(old, by: new), at: again)
    }
    let configuration = simulation.configuration(of: leader)
    let isGone = !configuration.members.contains(old)
    if isGone, configuration.members.contains(new) {
      coverage.count(.membersReplaced)
      return
    }
    schedule.add(.replace(old, by: new), at: again)
    if configuration.isJoint {
      if !configuration.leavesAutomatically { _ = propose(.leaveJoint, to: leader) }
      return
    }
    var steps: [ConfigurationChange.Step] = []
    if !isGone { steps.append(.remove(old)) }
    if !configuration.members.contains(new) {
      steps.append(isGone || configuration.isLearner(old) ? .addLearner(new) : .addVoter(new))
    }
    var change = ConfigurationChange(steps)
    if !configuration.members.contains(new), joinsAsWitness(new) { change.witnesses = [new] }
    if leavesHealthyMajority(configuration, change) { _ = propose(change, to: leader) }
  }

  /// Proposes a change, and returns whether the leader accepted it.
  mutating func propose(_ change: ConfigurationChange, to leader: NodeID, requiresSuccessor: Bool = false) -> Bool {
    do throws(ConfigurationRefusal) {
      _ = try simulation.propose(change, to: leader, requiresSuccessor: requiresSuccessor)
    } catch {
      coverage.count(.changesRefused)
      return false
    }
    coverage.count(.changesProposed)
    return true
  }

  /// Whether the machines that survive the run are a majority after the change. A change that is rejected is harmless.
  private func leavesHealthyMajority(_ configuration: Configuration, _ change: ConfigurationChange) -> Bool {
    guard let next = try? configuration.applying(change) else { return true }
    return hasHealthyMajority(next) && keepsState(in: next, since: configuration)
  }

  /// Whether a node survives the run; false for a (corrupted) node ID that belongs to no machine.
  private func isThereToStay(_ node: NodeID) -> Bool { node.slot < isDoomed.count && !isDoomed[node.slot] }

  /// Whether the machines that will still run at the end, excluding `lost`, are a majority of each half.
  private func hasHealthyMajority(_ configuration: Configuration, without lost: NodeID? = nil) -> Bool {
    configuration.isQuorum { isThereToStay($0) && $0 != lost }
  }

  /// Whether a full voter survives that the witnesses can bring up to date. They keep nothing for one that is newer than their log.
  ///
  /// It does not look at their logs, so that one that drops too much stops the group.
  func keepsState(in configuration: Configuration, since earlier: Configuration, without lost: NodeID? = nil) -> Bool {
    guard plan.addsWitnesses else { return true }
    // Beyond a small limit they keep a second copy at most. Only a leader that has not been deposed is sure to have every write.
    let survivesOneLoss =
      plan.setup.raft.witnessOverflow == .rejectWrites && lost != nil
      && configuration.members.allSatisfy { configuration.isWitness($0) || isThereToStay($0) }
    let isLimited = plan.setup.raft.witnessLogBytes < Settings().witnessLogBytes && !survivesOneLoss
    func isCurrentLeader(_ node: NodeID) -> Bool {
      node == leader && configuration.members.allSatisfy { simulation.term(of: $0) <= simulation.term(of: node) }
    }
    return configuration.voters.filter { !isLimited || isCurrentLeader($0) }.contains { node in
      configuration.isFullVoter(node) && earlier.isVoter(node) && isThereToStay(node) && node != lost
        && (!configuration.isJoint || configuration.outgoing.contains(node))
        && !simulation.configuration(of: node).voters.isEmpty
        && simulation.appliedIndex(of: node) >= lastConfigurationIndex
    }
  }

  /// Whether the group survives the permanent loss of this machine: every configuration that any node uses keeps a
  /// majority, and no change is in progress that might require a different one.
  func mayLose(_ node: NodeID) -> Bool {
    guard !isDoomed[node.slot] else { return false }
    for slot in 0..<simulation.machineCount {
      let id = NodeID(UInt32(slot))
      let configuration = simulation.configuration(of: id)
      if !configuration.voters.isEmpty, !hasHealthyMajority(configuration, without: node) { return false }
      if simulation.hasPendingConfiguration(id) { return false }
    }
    let current = simulation.configuration(of: GroupID.first)
    return keepsState(in: current, since: current, without: node)
  }
}

extension ConfigurationChange.Step {
  /// The step's text in the timeline.
  fileprivate var words: String {
    switch self {
    case .addVoter(let node): "\(node) as a voter"
    case .addLearner(let node): "\(node) as a learner"
    case .remove(let node): "no \(node)"
    }
  }
}

extension ConfigurationChange.Transition {
  /// The transition's text in the timeline.
  fileprivate var words: String {
    switch self {
    case .automatic: "jointly if need be"
    case .jointThenLeave: "jointly"
    case .jointUntilTold: "jointly until told"
    }
  }
}
