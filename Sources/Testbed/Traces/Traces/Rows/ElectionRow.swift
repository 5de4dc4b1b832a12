import Raft

/// A won election.
package struct ElectionRow: TraceRow {
  package var group = ""
  package var term = Term(0)
  package var trigger = ElectionTrigger.initial
  package var oldLeader: String?
  package var oldSite: String?
  package var newLeader = ""
  package var newSite = ""
  package var lost = Instant.zero
  package var started = Instant.zero
  package var won = Instant.zero
  package var rounds = 0
  package var leaderless = TimeSpan.zero
  package var weight = 1

  /// If `leaderless` is nil, the whole time between the loss and the election counts as simulated.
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

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .elections, row: "an election that produced a leader",
    notes: """
      Rows are ordered by `won_s`. A leader that was replaced before its failure was observed counts as lost when \
      the first campaign against it began. Two cases are omitted: a win in a term lower than that of the group's \
      latest leader, because the winner has no followers, and the loss of a leader that returned before it was \
      replaced. A leader that the run starts with has a row whose times are 0, which counts as no election.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("group", &group, "the Raft group")
    column("term", &term, "the term that was won")
    column(
      "trigger", &trigger,
      "why a new leader was needed: what happened to the old one, or to the voters that its quorum needed")
    column("old_leader", &oldLeader, "the previous leader")
    column("old_site", &oldSite, "its site")
    column("new_leader", &newLeader, "the new leader")
    column("new_site", &newSite, "its site")
    column("lost_s", &lost, .simulated, "when the old leader was lost; the run's start for the first election")
    column("started_s", &started, .simulated, "when the first campaign began")
    column("won_s", &won, .simulated, "when the election was won")
    column("rounds", &rounds, "terms tried since the loss; more than one means split votes")
    column("leaderless_ms", &leaderless, .milliseconds, "`won_s` - `lost_s`; in a sampled run, weighted")
    column.require("lost_s no later than won_s") { _ in lost <= won }
    column.require("at most won_s - lost_s") { isSampled in isSampled || leaderless <= Fixed.span(from: lost, to: won) }
    column.weight(&weight, at: "won_s")
  }
}
