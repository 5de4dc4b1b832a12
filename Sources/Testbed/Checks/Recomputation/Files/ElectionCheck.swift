import RaftBase
import RaftTraces

/// Checks the derived fields of `elections.csv`: `leaderless_ms` = (`won_s` − `lost_s`) × 1000, weighted, and the old
/// leader is the winner of the previous election.
enum ElectionCheck {
  /// A group's most recent election.
  private struct Last {
    var term: Int64 = 0
    var leader = ""
    var site = ""
  }

  static func check(path: String, _ facts: RunFacts) throws {
    let rows = try FieldReader(path: path)
    var last: [String: Last] = [:]
    var order = TimeOrderCheck("won_s")
    while try rows.next() {
      try order.check(rows)
      let group = try rows.text("group")
      let before = last[group] ?? Last()
      let term = try rows.number("term")
      try rows.require(term > before.term, "term", "more than \(before.term)", by: "the group's election before")
      try rows.expect("old_leader", text: before.leader, by: "the group's election before")
      try rows.expect("old_site", text: before.site, by: "the group's election before")
      let (lost, won) = (try rows.number("lost_s"), try rows.number("won_s"))
      try rows.require(lost <= won, "lost_s", "at most \(FixedDecimals.text(won, decimals: 6))", by: "won_s")
      let leaderless = facts.time.weighted(from: facts.time.simulated(lost), to: facts.time.simulated(won))
      try rows.expectWeight(at: facts.time.simulated(won), facts)
      try rows.expect("leaderless_ms", leaderless, by: "won_s - lost_s, weighted")
      last[group] = Last(term: term, leader: try rows.text("new_leader"), site: try rows.text("new_site"))
    }
  }
}
