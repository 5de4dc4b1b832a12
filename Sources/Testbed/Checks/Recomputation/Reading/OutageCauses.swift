import RaftTraces

/// The possible causes of an outage: the faults and voter revocations at its start, else the reason for the loss of the
/// leader, else `unexplained`.
///
/// An outage starts at the last success, somewhat before or after its cause. So an event counts if it began at most the
/// threshold after that start, and ended at most the threshold before it.
struct OutageCauses {
  /// Something that may have caused an outage, in simulated time.
  private struct Cause {
    var label: String
    var start: Int64
    var end: Int64
    var group: String?
  }

  private var faults: [Cause] = []
  private var losses: [Cause] = []
  private let threshold: Int64

  init(faults: String, revocations: String, elections: String, _ facts: RunFacts) throws {
    threshold = facts.outageThreshold
    var rows = try FieldReader(path: faults)
    while try rows.next() {
      // A failed request was in progress until `until_s`.
      guard try rows.text("outcome") == "injected" || rows.optional("until_s") != nil else { continue }
      let (resolved, target) = (try rows.text("resolved"), try rows.text("target"))
      let object = resolved.isEmpty ? target : resolved
      let start = try rows.number("at_s")
      // A fault without an end is instantaneous.
      let end = try rows.optional("until_s") ?? start
      self.faults.append(
        Cause(
          label: try rows.text("fault") + (object.isEmpty ? "" : " \(object)"), start: facts.time.simulated(start),
          end: facts.time.simulated(end)))
    }
    let revoked = try FieldReader(path: revocations)
    while try revoked.next() {
      guard ["voter", "witness"].contains(try revoked.text("role")), try revoked.text("ended_by") == "provider" else {
        continue
      }
      let time = facts.time.simulated(try revoked.number("at_s"))
      self.faults.append(Cause(label: "revoke \(try revoked.text("node"))", start: time, end: time))
    }
    rows = try FieldReader(path: elections)
    while try rows.next() {
      let (trigger, old) = (try rows.text("trigger"), try rows.text("old_leader"))
      losses.append(
        Cause(
          label: old.isEmpty ? "initial election" : "\(trigger) \(old)",
          start: facts.time.simulated(try rows.number("lost_s")), end: facts.time.simulated(try rows.number("won_s")),
          group: try rows.text("group")))
    }
  }

  /// Compares the current row's `cause` with the files.
  func check(_ rows: FieldReader, start: Int64, group: String) throws {
    func atWork(_ causes: [Cause]) -> Set<String> {
      Set(causes.filter { $0.start <= start + threshold && start <= $0.end + threshold }.map(\.label))
    }
    let found = Set(try rows.text("cause").split(separator: "; ").map(String.init))
    let faults = atWork(self.faults)
    if !faults.isEmpty {
      return try rows.require(
        found == faults, "cause", faults.sorted().joined(separator: "; "), by: "faults.csv")
    }
    let losses = atWork(self.losses.filter { $0.group == group })
    // A leader that was lost and came back before anyone replaced it has no row in elections.csv.
    let others = found.subtracting(losses).filter { !Self.isLoss($0) && !(losses.isEmpty && $0 == "unexplained") }
    try rows.require(
      found.isSuperset(of: losses) && others.isEmpty && !found.isEmpty, "cause",
      losses.isEmpty ? "unexplained" : losses.sorted().joined(separator: "; "), by: "elections.csv")
  }

  private static func isLoss(_ label: String) -> Bool {
    let words = label.split(separator: " ")
    return words.count == 2 && ElectionTrigger(rawValue: String(words[0])) != nil
  }
}
