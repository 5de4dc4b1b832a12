import RaftTraces

/// The membership after each row of `membership.csv`.
struct MembershipHistory {
  /// How many nodes there are in each role.
  struct Counts: Equatable {
    var voters: Int64 = 0
    var learners: Int64 = 0
    var secretaries: Int64 = 0
    var observers: Int64 = 0

    /// The counts with their column names.
    var columns: [(name: String, count: Int64)] {
      [("voters", voters), ("learners", learners), ("secretaries", secretaries), ("observers", observers)]
    }
  }

  /// The role of each node, by group and node.
  private var roles: [String: [String: String]] = [:]

  /// Applies the current row's change.
  mutating func applyChange(_ rows: FieldReader) throws {
    let (group, node) = (try rows.text("group"), try rows.text("node"))
    switch try rows.text("change") {
    case "initial": roles[group, default: [:]][node] = try rows.text("role") == "learner" ? "learner" : "voter"
    case "add-voter": roles[group, default: [:]][node] = "voter"
    case "add-learner": roles[group, default: [:]][node] = "learner"
    case "hire": roles[group, default: [:]][node] = try rows.text("role")
    case "remove", "dismiss", "revoke": roles[group]?[node] = nil
    default: throw rows.mistake(try rows.column("change"), expected: "a change of the membership")
    }
  }

  /// All nodes that were ever present, in order of arrival.
  static func names(path: String) throws -> [String] {
    let rows = try FieldReader(path: path)
    var names: [String] = []
    var seen: Set<String> = []
    while try rows.next() {
      let name = try rows.text("node")
      if seen.insert(name).inserted { names.append(name) }
    }
    return names
  }

  /// The node counts of a group, or of all groups.
  func counts(in group: String? = nil) -> Counts {
    var counts = Counts()
    for (name, members) in roles where group == nil || name == group {
      for role in members.values {
        switch role {
        case "voter": counts.voters += 1
        case "learner": counts.learners += 1
        case "secretary": counts.secretaries += 1
        default: counts.observers += 1
        }
      }
    }
    return counts
  }
}
