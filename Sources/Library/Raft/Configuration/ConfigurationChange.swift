/// A change of the configuration: steps that take effect together when the entry is applied.
public struct ConfigurationChange: Hashable, Sendable {
  /// One member's change.
  public enum Step: Hashable, Sendable {
    /// The node becomes a voter; a learner is promoted.
    case addVoter(NodeID)
    /// The node becomes a learner; a voter is demoted.
    case addLearner(NodeID)
    /// The node leaves the group.
    case remove(NodeID)
  }

  /// How the change passes from the old configuration to the new one.
  public enum Transition: Hashable, Sendable {
    /// Directly when at most one voter changes among majorities, otherwise jointly with automatic leave.
    case automatic
    /// Through a joint configuration that the leader leaves by itself.
    case jointThenLeave
    /// Through a joint configuration that is left by an explicit proposal.
    case jointUntilTold
  }

  /// The steps, in order. A change without steps or a ``commitQuorum`` leaves the joint configuration.
  public var steps: [Step]
  /// How the change passes from the old configuration to the new one.
  public var transition: Transition
  /// Those of the new members that join as witnesses.
  public var witnesses: [NodeID] = []
  /// The new commit quorum; nil keeps the present one.
  public var commitQuorum: CommitQuorum?

  /// Creates a change.
  public init(_ steps: [Step], transition: Transition = .automatic) {
    self.steps = steps
    self.transition = transition
  }

  /// The change that leaves a joint configuration.
  public static let leaveJoint = ConfigurationChange([])

  /// Whether this is the change that leaves a joint configuration.
  public var leavesJoint: Bool { steps.isEmpty && commitQuorum == nil }

  /// Whether it has witnesses or a commit quorum.
  package var isExtended: Bool { !witnesses.isEmpty || commitQuorum != nil }
}

/// All of a change but its transition as a list of numbers, from which logs, messages and checksums are made.
extension ConfigurationChange {
  package enum FieldKind: UInt8 { case addVoter, addLearner, remove, witness, commitQuorum }

  package var fieldCount: Int { steps.count + witnesses.count + (commitQuorum == nil ? 0 : 1) }

  package var fields: [(kind: FieldKind, value: UInt32)] {
    let own: [(FieldKind, UInt32)] = steps.map { step in
      switch step {
      case .addVoter(let node): (.addVoter, node.rawValue)
      case .addLearner(let node): (.addLearner, node.rawValue)
      case .remove(let node): (.remove, node.rawValue)
      }
    }
    return own + witnesses.map { (.witness, $0.rawValue) }
      + (commitQuorum.map { [(.commitQuorum, UInt32($0.rawValue))] } ?? [])
  }

  /// Adds a decoded field; false if its value is invalid.
  package mutating func add(_ kind: FieldKind, _ value: UInt32) -> Bool {
    switch kind {
    case .addVoter: steps.append(.addVoter(NodeID(value)))
    case .addLearner: steps.append(.addLearner(NodeID(value)))
    case .remove: steps.append(.remove(NodeID(value)))
    case .witness: witnesses.append(NodeID(value))
    case .commitQuorum:
      commitQuorum = CommitQuorum(rawValue: value)
      return commitQuorum != nil
    }
    return true
  }
}
