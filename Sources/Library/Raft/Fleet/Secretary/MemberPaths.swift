/// A secretary's failure detector and round-trip times for members.
///
/// An unanswered probe is retried once, to tolerate one lost message. After a second timeout the member is unreachable
/// until it has responded several times.
struct MemberPaths: Sendable {
  /// The state of the path to one member.
  private struct Path: Sendable {
    /// The minimum round trip of the latest responses, their count, and the previous minimum. The minimum excludes
    /// queueing delay.
    var latest: TimeSpan?
    var answers = 0
    var earlier: TimeSpan?
    /// When the member was last probed, which also tells it of this secretary.
    var probed: Instant?
    /// Since when enlistments with it have gone unanswered.
    var ignoredSince: Instant?
    /// Whether something was sent to it since it was last heard from.
    var owesResponse = false
    /// When the unanswered probe was sent, and whether it was the retry.
    var asked: Instant?
    var wasAskedAgain = false
    /// How many more responses are needed before the member counts as reachable again.
    var answersMissing = 0

    var roundTrip: TimeSpan? { latest.map { min($0, earlier ?? $0) } ?? earlier }
  }

  /// The number of samples in one window of the minimum round trip.
  private static let window = 8
  /// The number of responses after which an unreachable member counts as reachable again.
  private static let answersForReturn = 3

  /// Indexed by slot; nil for non-members.
  private var paths: ContiguousArray<Path?> = []
  /// The probe timeout on top of the round trip. `firstTimeout` is the whole timeout while the round trip is unknown.
  private let timeout: TimeSpan
  private let firstTimeout: TimeSpan
  /// When the earliest outstanding probe times out.
  private(set) var deadline = Instant.distantFuture

  init(timeout: TimeSpan, firstTimeout: TimeSpan) {
    self.timeout = timeout
    self.firstTimeout = firstTimeout
  }

  /// Keeps the paths to these members, and drops the others.
  mutating func setMembers(_ members: [NodeID]) {
    let known = paths
    paths = ContiguousArray(repeating: nil, count: (members.map(\.slot).max() ?? -1) + 1)
    for member in members { paths[member.slot] = (member.slot < known.count ? known[member.slot] : nil) ?? Path() }
    rearm()
  }

  /// The paths to report to the leader: all that were measured, and those that are lost.
  var known: [Enlistment.Path] {
    var known: [Enlistment.Path] = []
    for (slot, path) in paths.enumerated() {
      guard let path, path.answersMissing > 0 || path.roundTrip != nil else { continue }
      known.append(
        Enlistment.Path(member: NodeID(UInt32(slot)), roundTrip: path.answersMissing > 0 ? nil : path.roundTrip))
    }
    return known
  }

  // MARK: Traffic

  /// Records that a member was sent a message that it will answer, possibly to the leader.
  @inline(__always)
  mutating func recordSent(to member: NodeID) {
    guard member.slot < paths.count else { return }
    paths[member.slot]?.owesResponse = true
  }

  /// Records an enlistment, and returns the paths to report in it. A leader that cannot reach this secretary learns that from
  /// a long round trip.
  mutating func recordEnlistment(with member: NodeID, at now: Instant) -> [Enlistment.Path] {
    guard member.slot < paths.count, let path = paths[member.slot] else { return known }
    let since = path.ignoredSince ?? now
    paths[member.slot]?.ignoredSince = since
    paths[member.slot]?.probed = now
    guard now - since > firstTimeout * 2 else { return known }
    return known.filter { $0.member != member } + [.init(member: member, roundTrip: min(now - since, .seconds(60)))]
  }

  /// Records that the member is alive.
  mutating func recordContact(from member: NodeID) {
    guard member.slot < paths.count, var path = paths[member.slot] else { return }
    let wasAsked = path.asked != nil
    path.ignoredSince = nil
    path.owesResponse = false
    path.asked = nil
    path.wasAskedAgain = false
    if path.answersMissing > 0 { path.answersMissing -= 1 }
    paths[member.slot] = path
    if wasAsked { rearm() }
  }

  /// Records a round-trip time sample.
  mutating func recordRoundTrip(_ span: TimeSpan, to member: NodeID) {
    guard member.slot < paths.count, var path = paths[member.slot] else { return }
    path.latest = min(path.latest ?? span, span)
    path.answers += 1
    if path.answers == MemberPaths.window { (path.earlier, path.latest, path.answers) = (path.latest, nil, 0) }
    paths[member.slot] = path
  }

  /// Marks a member unreachable. Returns false if it already was.
  mutating func lose(_ member: NodeID) -> Bool {
    guard member.slot < paths.count, var path = paths[member.slot] else { return false }
    let isNews = path.answersMissing == 0
    path.answersMissing = MemberPaths.answersForReturn
    path.asked = nil
    path.wasAskedAgain = false
    paths[member.slot] = path
    rearm()
    return isNews
  }

  // MARK: Probes

  /// Why a member needs a probe.
  enum ProbeReason {
    /// It has not responded since it was last sent a message, or is unreachable.
    case doubt
    /// It has not been probed for a while.
    case survey
  }

  /// Why a member needs a probe now; nil if it needs none. `interval` is the probe interval for idle paths.
  func occasion(toAsk member: NodeID, at now: Instant, interval: TimeSpan) -> ProbeReason? {
    guard member.slot < paths.count, let path = paths[member.slot], path.asked == nil else { return nil }
    if path.owesResponse || path.answersMissing > 0 { return .doubt }
    return path.probed.map { $0 + interval <= now } ?? true ? .survey : nil
  }

  /// Records that a probe was sent.
  mutating func recordProbe(_ member: NodeID, at now: Instant) {
    guard member.slot < paths.count, var path = paths[member.slot] else { return }
    path.wasAskedAgain = path.asked != nil
    (path.asked, path.probed) = (now, now)
    paths[member.slot] = path
    if path.wasAskedAgain { rearm() } else { deadline = min(deadline, now + answerTimeout(with: path)) }
  }

  /// Whether a member's probe has timed out, and whether it was the first attempt.
  func isOverdue(_ member: NodeID, at now: Instant) -> (isOverdue: Bool, wasAskedOnce: Bool) {
    guard member.slot < paths.count, let path = paths[member.slot], let asked = path.asked else {
      return (false, false)
    }
    return (asked + answerTimeout(with: path) <= now, !path.wasAskedAgain)
  }

  private func answerTimeout(with path: Path) -> TimeSpan { path.roundTrip.map { $0 + timeout } ?? firstTimeout }

  private mutating func rearm() {
    deadline = .distantFuture
    for path in paths {
      guard let path, let asked = path.asked else { continue }
      deadline = min(deadline, asked + answerTimeout(with: path))
    }
  }
}
