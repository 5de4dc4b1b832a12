/// Coverage statistics of a trial.
public struct TrialSummary: Hashable, Sendable, CustomStringConvertible {
  /// How many seeds ran.
  public var seeds = 0
  /// How many commands and queries simulated groups answered.
  public var answers = 0
  /// How many leaders were elected.
  public var elections = 0
  /// How often a member lost power.
  public var crashes = 0
  /// How often a member caught up by installing a snapshot.
  public var snapshotsInstalled = 0

  /// A one-line summary.
  public var description: String {
    "\(seeds) seeds: \(answers) answers, \(elections) elections, \(crashes) crashes, \(snapshotsInstalled) snapshots installed"
  }

  mutating func add(_ other: TrialSummary) {
    seeds += other.seeds
    answers += other.answers
    elections += other.elections
    crashes += other.crashes
    snapshotsInstalled += other.snapshotsInstalled
  }
}
