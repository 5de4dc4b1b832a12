import Raft

/// A won election.
package struct ElectionRow: TraceRow {
  /// The group.
  package var group: String
  /// The term that was won.
  package var term: Term
  /// Why a new leader was needed.
  package var trigger: ElectionTrigger
  /// The leader before; nil for the first election.
  package var oldLeader: String?
  /// Its site.
  package var oldSite: String?
  /// The leader after.
  package var newLeader: String
  /// Its site.
  package var newSite: String
  /// When the group lost its leader; the run's start for the first election.
  package var lost: Instant
  /// When the first campaign began.
  package var started: Instant
  /// When the election was won.
  package var won: Instant
  /// How many terms were tried; more than one means split votes.
  package var rounds: Int
  /// The weighted time from the loss of the leader to the election of the next one, in whole microseconds.
  package var leaderless: TimeSpan
  /// How many such rows this one stands for; more than 1 in the steady windows of a sampled run.
  package var weight = 1

  /// Makes a row; without `leaderless`, all the time between loss and election is simulated.
  package init(
    group: String, term: Term, trigger: ElectionTrigger, oldLeader: String?, oldSite: String?, newLeader: String,
    newSite: String, lost: Instant, started: Instant, won: Instant, rounds: Int, leaderless: TimeSpan? = nil
  ) {
    self.group = group
    self.term = term
    self.trigger = trigger
    self.oldLeader = oldLeader
    self.oldSite = oldSite
    self.newLeader = newLeader
    self.newSite = newSite
    self.lost = lost
    self.started = started
    self.won = won
    self.rounds = rounds
    self.leaderless = leaderless ?? Fixed.span(from: lost, to: won)
  }

  /// The columns of `elections.csv`.
  package static let schema = TraceSchema(
    file: .elections, row: "an election that produced a leader",
    notes: """
      Rows are ordered by `won_s`. A leader that was replaced before its failure was observed counts as lost when \
      the first campaign against it began. Two cases are omitted: a win in a term lower than that of the group's \
      latest leader, because the winner has no followers, and the loss of a leader that returned before it was \
      replaced.
      """,
    columns: [
      Column("group", .text, "the Raft group"),
      Column("term", .count, "the term that was won"),
      Column("trigger", .word(ElectionTrigger.self), "why a new leader was needed"),
      Column("old_leader", .text, optional: true, "the previous leader"),
      Column("old_site", .text, optional: true, "its site"),
      Column("new_leader", .text, "the new leader"),
      Column("new_site", .text, "its site"),
      Column("lost_s", .seconds, "when the old leader was lost; the run's start for the first election"),
      Column("started_s", .seconds, "when the first campaign began"),
      Column("won_s", .seconds, "when the election was won"),
      Column("rounds", .count, "terms tried since the loss; more than one means split votes"),
      Column("leaderless_ms", .milliseconds, "`won_s` - `lost_s`; in a sampled run, weighted"),
      .weight(at: "won_s"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.text(group)
    row.count(term.rawValue)
    row.word(trigger)
    row.text(oldLeader)
    row.text(oldSite)
    row.text(newLeader)
    row.text(newSite)
    row.seconds(lost)
    row.seconds(started)
    row.seconds(won)
    row.count(rounds)
    row.milliseconds(leaderless)
    row.count(weight)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    group = try row.text()
    term = Term(try row.unsigned())
    trigger = try row.word()
    oldLeader = try row.optionalText()
    oldSite = try row.optionalText()
    newLeader = try row.text()
    newSite = try row.text()
    lost = try row.instant()
    started = try row.instant()
    won = try row.instant()
    rounds = try row.count()
    leaderless = try row.milliseconds()
    guard lost <= won else { throw row.mistake("lost_s no later than won_s") }
    guard row.isSampled || leaderless <= Fixed.span(from: lost, to: won) else {
      throw row.mistake("at most won_s - lost_s")
    }
    weight = try row.optionalCount() ?? 1
  }
}
