import Raft

/// Tracks one group's leader, and derives elections from the group's events.
struct ElectionTracker: Sendable {
  /// An interval without a leader; `end` is nil while it lasts.
  struct Leaderless: Hashable, Sendable {
    var start: Instant
    var end: Instant?
    var trigger: ElectionTrigger
    var old: NodeID?
  }

  /// A won election.
  struct Election: Hashable, Sendable {
    var term: Term
    var trigger: ElectionTrigger
    var old: NodeID?
    var new: NodeID
    var lost: Instant
    var started: Instant
    var won: Instant
    var rounds: Int
  }

  /// The latest leader, even if it was lost; nil before the first one.
  private var leader: NodeID?
  private var term = Term.zero
  /// The current leaderless interval, if any.
  private(set) var loss: Leaderless? = Leaderless(start: .zero, end: nil, trigger: .initial, old: nil)
  /// The first campaign since the loss, pre-votes included.
  private var firstAttempt: Instant?
  /// The first campaign for votes in a term above the leader's.
  private var firstCampaign: Instant?
  private var terms = TermSet()
  private var transferTerm: Term?

  /// Pass `isThere: false` for a group that is created later: it does not count as leaderless until then.
  init(isThere: Bool = true) { if !isThere { loss = nil } }

  /// Records that the group was created, without a leader yet.
  mutating func begin(at: Instant) { loss = Leaderless(start: at, end: nil, trigger: .initial, old: nil) }

  /// The group was removed; returns the leaderless interval that was open.
  mutating func end(at: Instant) -> Leaderless? {
    defer { loss = nil }
    loss?.end = at
    return loss
  }

  mutating func lost(_ node: NodeID, at: Instant, trigger: ElectionTrigger) {
    guard loss == nil, leader == node else { return }
    loss = Leaderless(start: at, end: nil, trigger: trigger, old: node)
    firstAttempt = nil
  }

  /// Records that the lost leader returned before it was replaced; returns the leaderless interval.
  mutating func resumed(_ node: NodeID, at: Instant) -> Leaderless? {
    guard var past = loss, leader == node else { return nil }
    past.end = at
    loss = nil
    firstAttempt = nil
    return past
  }

  mutating func campaignStarted(_ campaign: Campaign, term: Term, at: Instant) {
    if campaign == .preVote {
      if loss != nil { firstAttempt = firstAttempt ?? at }
      return
    }
    guard term > self.term else { return }
    terms.insert(term)
    firstAttempt = firstAttempt ?? at
    firstCampaign = firstCampaign ?? at
    if campaign == .transfer { transferTerm = term }
  }

  /// Records a won election. Returns nil if its term is not above the latest leader's: such a winner has no followers.
  mutating func elected(_ node: NodeID, term: Term, at: Instant) -> Election? {
    guard term > self.term else { return nil }
    let isTransfer = transferTerm == term
    var trigger = loss?.trigger ?? .timeout
    if isTransfer, loss == nil || trigger == .stepDown { trigger = .transfer }
    let attempts = [firstAttempt, firstCampaign].compactMap { $0 }
    let election = Election(
      term: term, trigger: trigger, old: leader, new: node, lost: loss?.start ?? firstCampaign ?? at,
      started: attempts.min() ?? at, won: at, rounds: max(1, terms.count))
    leader = node
    self.term = term
    loss = nil
    firstAttempt = nil
    firstCampaign = nil
    terms = TermSet()
    transferTerm = nil
    return election
  }
}

/// A set of terms stored as ranges, since campaigns use consecutive terms.
struct TermSet: Hashable, Sendable {
  private(set) var count = 0
  private var ranges: [ClosedRange<UInt64>] = []

  mutating func insert(_ term: Term) {
    let value = term.rawValue
    let next = ranges.firstIndex { $0.upperBound >= value } ?? ranges.count
    if next < ranges.count, ranges[next].contains(value) { return }
    count += 1
    var merged = value...value
    var replaced = next..<next
    if next > 0, ranges[next - 1].upperBound + 1 == value {
      merged = ranges[next - 1].lowerBound...value
      replaced = next - 1..<next
    }
    if next < ranges.count, value < .max, ranges[next].lowerBound == value + 1 {
      merged = merged.lowerBound...ranges[next].upperBound
      replaced = replaced.lowerBound..<next + 1
    }
    ranges.replaceSubrange(replaced, with: CollectionOfOne(merged))
  }
}
