import Raft

/// A membership change that a spec or a policy asked for, while it is in progress.
struct MembershipTask {
  /// The time between two steps of the procedure.
  static let pollInterval = TimeSpan.milliseconds(100)
  /// How long a change is retried without progress.
  static let timeout = TimeSpan.seconds(30)

  static let calledOff = "it has become a voter"

  let group: GroupID
  /// What is seen when the change is done.
  let effect: ActionLog.Effect
  let origin: Origin
  /// Whether it removes a node only while that is a learner.
  let sparesVoter: Bool
  var procedure: MembershipProcedure

  var goal: MembershipGoal { procedure.goal }

  func isCalledOff(in configuration: Configuration) -> Bool {
    sparesVoter && goal.removed.map(configuration.isVoter) == true
  }
}
