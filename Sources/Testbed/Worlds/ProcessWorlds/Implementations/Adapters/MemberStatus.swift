import Raft
import RaftNodeHarness

/// What a member's adapter reports of its server.
struct MemberStatus {
  /// Nil while it neither has a leader nor campaigns.
  var role: Role?
  var term = Term.zero
  var index = LogIndex.zero
  var members: (voters: Set<NodeID>, learners: Set<NodeID>)?
  /// On the machine's clock.
  var at: Instant
  var stateBytes = 0
  var syncs = 0
  var syncTime = TimeSpan.zero

  func hasApplied(_ configuration: Configuration) -> Bool {
    members?.voters == Set(configuration.voters) && members?.learners == Set(configuration.learners)
  }

  func shows(_ step: ConfigurationChange.Step) -> Bool {
    guard let members else { return false }
    return switch step {
    case .addVoter(let node): members.voters.contains(node)
    case .addLearner(let node): members.learners.contains(node)
    case .remove(let node): !members.voters.contains(node) && !members.learners.contains(node)
    }
  }
}

extension MemberStatus {
  private static let roles: [String: Role?] = [
    "leader": .leader, "follower": .follower, "candidate": .candidate, "pre-candidate": .preCandidate, "waiting": nil,
  ]

  /// `hosts` has the node at each address. Counters that the message omits stay as in `previous`.
  init(_ message: AdapterMessage, hosts: [String: NodeID], after previous: MemberStatus?, at now: Instant)
    throws(AdapterFault)
  {
    self = previous ?? MemberStatus(at: now)
    role = try message.required("role", .choice(Self.roles))
    at = try message.optional("at_ns", .count).map { Instant(nanoseconds: Int64($0)) } ?? now
    guard at <= now else { throw AdapterFault("gave an at_ns in the future, expected a time on CLOCK_MONOTONIC") }
    if role != nil { term = Term(UInt64(try message.required("term", .count))) }
    if role == .leader || role == .follower { index = LogIndex(UInt64(try message.required("index", .count))) }
    let learners = try message.optional("learners", .list(of: .choice(hosts))) ?? []
    members = try message.optional("voters", .list(of: .choice(hosts))).map { (Set($0), Set(learners)) }
    stateBytes = try message.optional("state_bytes", .count) ?? stateBytes
    syncs = try message.optional("syncs", .count) ?? syncs
    syncTime = try message.optional("sync_seconds", .seconds) ?? syncTime
  }
}
