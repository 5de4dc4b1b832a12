import RaftTraces

/// `membership.csv`: the counts of a row are those of its group after the change.
///
/// One configuration may change several members at once. Its rows are consecutive, and all show the resulting numbers
/// of voters and learners.
enum MembershipCheck {
  /// A row's time, group and counts.
  private struct Step {
    var at: Int64
    var group: String
    /// Names the configuration: two can be confirmed at the same instant.
    var reason: String
    var isFleet: Bool
    var counts: MembershipHistory.Counts

    /// Whether another row belongs to the same configuration.
    func isOne(with other: Step) -> Bool {
      !isFleet && !other.isFleet && at == other.at && group == other.group && reason == other.reason
    }
  }

  static func check(path: String) throws {
    let steps = try steps(path: path)
    let rows = try FieldReader(path: path)
    var order = TimeOrderCheck("at_s")
    for step in steps {
      guard try rows.next() else { return }
      try order.check(rows)
      for column in step.counts.columns { try rows.expect(column.name, column.count, by: "the rows up to here") }
    }
  }

  private static func steps(path: String) throws -> [Step] {
    let rows = try FieldReader(path: path)
    var membership = MembershipHistory()
    var steps: [Step] = []
    while try rows.next() {
      try membership.applyChange(rows)
      let (group, change) = (try rows.text("group"), try rows.text("change"))
      steps.append(
        Step(
          at: try rows.number("at_s"), group: group, reason: try rows.text("reason"),
          isFleet: ["hire", "dismiss", "revoke"].contains(change),
          counts: membership.counts(in: group)))
    }
    for place in steps.indices.dropLast().reversed() where steps[place].isOne(with: steps[place + 1]) {
      steps[place].counts.voters = steps[place + 1].counts.voters
      steps[place].counts.learners = steps[place + 1].counts.learners
    }
    return steps
  }
}
