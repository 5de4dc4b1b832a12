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
    let change = ConfigurationChange(steps, transition: transition)
    guard !steps.isEmpty, leavesHealthyMajority(configuration, change), propose(change, to: leader) else { return nil }
    return "\(leader) proposes \(steps.map(\.words).joined(separator: ", ")), \(transition.words)"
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
    let change = ConfigurationChange(steps)
    if leavesHealthyMajority(configuration, change) { _ = propose(change, to: leader) }
  }

  /// Proposes a change, and returns whether the leader accepted it.
  mutating func propose(_ change: ConfigurationChange, to leader: NodeID) -> Bool {
    do throws(ConfigurationRefusal) {
      _ = try simulation.propose(change, to: leader)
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
    return hasHealthyMajority(next)
  }

  /// Whether a node survives the run; false for a (corrupted) node ID that belongs to no machine.
  private func isThereToStay(_ node: NodeID) -> Bool { node.slot < isDoomed.count && !isDoomed[node.slot] }

  /// Whether the machines that will still run at the end, excluding `lost`, are a majority of each half.
  private func hasHealthyMajority(_ configuration: Configuration, without lost: NodeID? = nil) -> Bool {
    configuration.isQuorum { isThereToStay($0) && $0 != lost }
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
    return true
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
