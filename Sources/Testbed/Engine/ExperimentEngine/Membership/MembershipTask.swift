import Raft

/// A membership change that a spec or a policy asked for, while it is in progress.
struct MembershipTask {
  /// The time between two steps of the procedure.
  static let pollInterval = TimeSpan.milliseconds(100)
  /// How long a step that the leader rejected leaves the turn to others.
  static let backoff = TimeSpan.milliseconds(350)
  /// How long a change is retried without progress.
  static let timeout = TimeSpan.seconds(30)

  let group: GroupID
  /// The effect that signals completion.
  let effect: ActionLog.Effect
  let origin: Origin
  var procedure: MembershipProcedure
  /// Why the leader last rejected one of its steps, if it said so.
  var rejection: (reason: String, at: Instant)?

  var goal: MembershipGoal { procedure.goal }
}
