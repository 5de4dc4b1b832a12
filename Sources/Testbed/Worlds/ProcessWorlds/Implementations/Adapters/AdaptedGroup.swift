import Raft
import RaftNodeHarness

/// Derives from the statuses of another system's members what eraft's nodes report themselves: campaigns, numbered
/// configurations, catch-up, and the leader's view. Sans-I/O; times are on the machine's clock.
struct AdaptedGroup {
  /// What has been reported of a member's current life.
  private struct Reported {
    var role = Role.follower
    var term = Term.zero
    var version = LogIndex.zero
    /// The leader's index when the member first followed it.
    var catchUpTarget: LogIndex?
    var hasCaughtUp = false
    /// The index that shows further contact with the leader.
    var expectedIndex = LogIndex.zero
  }

  private(set) var configuration: Configuration
  private(set) var statuses: [NodeID: MemberStatus] = [:]
  /// Stands for the configuration's log index: the leader's index when it first reported it.
  private var version = LogIndex.zero
  /// The steps that may yet take effect. Only these change ``configuration``, since a new leader may report an old one.
  private var proposed: [ConfigurationChange.Step] = []
  private var removalsProposedAt: [NodeID: Instant] = [:]
  private var transfer: (target: NodeID, until: Instant)?
  private var reported: [NodeID: Reported] = [:]
  /// When each member last led or followed, and in which term.
  private var contacts: [NodeID: (term: Term, at: Instant)] = [:]
  /// How long a member counts as active after that.
  private let timeout: TimeSpan

  init(_ configuration: Configuration, timeout: TimeSpan) {
    (self.configuration, self.timeout) = (configuration, timeout)
  }

  /// The member that claims the highest term.
  var leader: NodeID? { statuses.filter { $1.role == .leader }.max { $0.value.term < $1.value.term }?.key }

  /// A member can apply its removal before the leader reports it.
  func isLeaving(_ node: NodeID, at now: Instant) -> Bool {
    !configuration.members.contains(node) || removalsProposedAt[node].map { now - $0 < AdapterFault.patience } == true
  }

  mutating func recordProposal(_ step: ConfigurationChange.Step, at now: Instant) {
    if case .remove(let node) = step { removalsProposedAt[node] = now }
    proposed = proposed.filter { $0 != step } + [step]
  }

  mutating func recordTransfer(to node: NodeID, until deadline: Instant) { transfer = (node, deadline) }

  mutating func recordStart(of node: NodeID) { (statuses[node], reported[node]) = (nil, nil) }

  /// The reports that describe the present, as if there had been none so far.
  mutating func restate(at now: Instant) -> [(NodeID, [NodeReport])] {
    (reported, transfer) = ([:], nil)
    return statuses.sorted { $0.key < $1.key }.map { node, status in
      var status = status
      status.at = now
      return (node, record(status, of: node))
    }
  }

  mutating func record(_ status: MemberStatus, of node: NodeID) -> [NodeReport] {
    statuses[node] = status
    var last = reported[node] ?? Reported()
    defer { reported[node] = last }
    var reports = roleReports(status, of: node, &last)
    if node == leader { reports += applyProposals(shownBy: status) }
    if last.version < version, status.hasApplied(configuration) {
      last.version = version
      reports.append(.configuration(configuration, index: version, at: status.at))
    }
    guard status.role == .leader || status.role == .follower else { return reports }
    let leadersIndex = leader.flatMap { statuses[$0]?.index }
    // A learner never campaigns, so it still claims to follow when it is cut off.
    if status.index >= min(last.expectedIndex, leadersIndex ?? .zero) {
      contacts[node] = (status.term, status.at)
      last.expectedIndex = LogIndex(status.index.rawValue + 1)
    }
    last.catchUpTarget = last.catchUpTarget ?? leadersIndex
    if !last.hasCaughtUp, let target = last.catchUpTarget, status.index >= target {
      last.hasCaughtUp = true
      reports.append(.caughtUp(bytesReceived: 0, at: status.at))
    }
    return reports
  }

  private func roleReports(_ status: MemberStatus, of node: NodeID, _ last: inout Reported) -> [NodeReport] {
    let role = status.role ?? .follower
    guard (role, status.term) != (last.role, last.term) else { return [] }
    defer { (last.role, last.term) = (role, status.term) }
    let change = NodeReport.role(role, term: status.term, at: status.at)
    // An adapter that polls may miss the candidacy.
    if role == .follower || role == .leader && (last.role, last.term) == (.candidate, status.term) { return [change] }
    let isTransfer = transfer.map { $0.target == node && status.at <= $0.until } ?? false
    let campaign: Campaign = role == .preCandidate ? .preVote : isTransfer ? .transfer : .election
    return [.campaign(campaign, term: status.term, at: status.at), change]
  }

  private mutating func applyProposals(shownBy status: MemberStatus) -> [NodeReport] {
    defer { proposed.removeAll(where: status.shows) }
    return proposed.filter(status.shows).compactMap { step in
      guard let next = try? configuration.applying(ConfigurationChange([step])), next != configuration else {
        return nil
      }
      (configuration, version) = (next, max(status.index, LogIndex(version.rawValue + 1)))
      return .configuration(next, index: version, at: status.at)
    }
  }

  /// A member is active if it has recently followed in the leader's term. Only those that `isRunning` have a report.
  func view(from leader: NodeID, at now: Instant, isRunning: (NodeID) -> Bool) -> GroupView? {
    guard let own = statuses[leader], own.role == .leader else { return nil }
    let members = configuration.members.map { node in
      let isActive = contacts[node].map { $0.term == own.term && now - $0.at <= timeout } ?? false
      return GroupView.Member(node: node, match: statuses[node]?.index ?? .zero, isActive: isActive)
    }
    var view = GroupView(
      leader: leader, term: own.term, configuration: configuration, lastIndex: own.index, members: members)
    for (node, status) in statuses where isRunning(node) && status.hasApplied(configuration) {
      view.reports[node] = GroupView.Report(configuration: configuration, appliedIndex: status.index, isFitToLead: true)
    }
    return view
  }
}
