/// A secretary's failure detector and round-trip times for members.
///
/// An unanswered probe is retried once, to tolerate one lost message. After a second timeout the member is unreachable
/// until it has responded several times.
struct MemberPaths: Sendable {
  /// What is known of one path.
  private struct Path: Sendable {
    /// The minimum round trip of the latest responses, their count, and the previous minimum. The minimum excludes
    /// queueing delay.
    var latest: TimeSpan?
    var answers = 0
    var earlier: TimeSpan?
    /// When the member was heard from last.
    var heard: Instant?
    /// Whether something was sent to it since.
    var owesResponse = false
    /// When the unanswered probe was sent, and whether it was the retry.
    var asked: Instant?
    var wasAskedAgain = false
    /// How many answers are to come before a lost path counts again.
    var answersMissing = 0

    var roundTrip: TimeSpan? { latest.map { min($0, earlier ?? $0) } ?? earlier }
  }

  /// How many round trips the shortest is taken of.
  private static let window = 8
  /// How many answers bring a lost path back.
  private static let answersForReturn = 3

  /// By slot; nil for nodes that are no members.
  private var paths: ContiguousArray<Path?> = []
  /// How long an answer may take beyond the round trip, and altogether where that is unknown.
  private let timeout: TimeSpan
  private let firstTimeout: TimeSpan
  /// When the first question will have been unanswered for too long.
  private(set) var deadline = Instant.distantFuture

  init(timeout: TimeSpan, firstTimeout: TimeSpan) {
    self.timeout = timeout
    self.firstTimeout = firstTimeout
  }

  /// Keeps what is known of these members, and forgets others.
  mutating func setMembers(_ members: [NodeID]) {
    let known = paths
    paths = ContiguousArray(repeating: nil, count: (members.map(\.slot).max() ?? -1) + 1)
    for member in members { paths[member.slot] = (member.slot < known.count ? known[member.slot] : nil) ?? Path() }
    rearm()
  }

  /// What the leader is to know: all paths that were measured, and those that are lost.
  var known: [Enlistment.Path] {
    var known: [Enlistment.Path] = []
    for (slot, path) in paths.enumerated() {
      guard let path, path.answersMissing > 0 || path.roundTrip != nil else { continue }
      known.append(
        Enlistment.Path(member: NodeID(UInt32(slot)), roundTrip: path.answersMissing > 0 ? nil : path.roundTrip))
    }
    return known
  }

  // MARK: What is said

  /// Records that a member was sent a message that it will answer, possibly to the leader.
  @inline(__always)
  mutating func recordSent(to member: NodeID) {
    guard member.slot < paths.count else { return }
    paths[member.slot]?.owesResponse = true
  }

  /// Records that the member is alive.
  mutating func recordContact(from member: NodeID, at now: Instant) {
    guard member.slot < paths.count, var path = paths[member.slot] else { return }
    let wasAsked = path.asked != nil
    path.heard = now
    path.owesResponse = false
    path.asked = nil
    path.wasAskedAgain = false
    if path.answersMissing > 0 { path.answersMissing -= 1 }
    paths[member.slot] = path
    if wasAsked { rearm() }
  }

  /// Takes the time that an answer took.
  mutating func recordRoundTrip(_ span: TimeSpan, to member: NodeID) {
    guard member.slot < paths.count, var path = paths[member.slot] else { return }
    path.latest = min(path.latest ?? span, span)
    path.answers += 1
    if path.answers == MemberPaths.window { (path.earlier, path.latest, path.answers) = (path.latest, nil, 0) }
    paths[member.slot] = path
  }

  /// Takes note that a member cannot be reached; whether that is news.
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

  // MARK: Questions

  /// Why a member is to be asked.
  enum ProbeReason {
    /// It was sent something and not heard from since, or is lost.
    case doubt
    /// Nothing was heard of it for a while.
    case survey
  }

  /// Whether a member is to be asked now, and why; `interval` is the time between two looks at paths that are not used.
  func occasion(toAsk member: NodeID, at now: Instant, interval: TimeSpan) -> ProbeReason? {
    guard member.slot < paths.count, let path = paths[member.slot], path.asked == nil else { return nil }
    if path.owesResponse || path.answersMissing > 0 { return .doubt }
    return path.heard.map { $0 + interval <= now } ?? true ? .survey : nil
  }

  /// Notes a question.
  mutating func recordProbe(_ member: NodeID, at now: Instant) {
    guard member.slot < paths.count, var path = paths[member.slot] else { return }
    path.wasAskedAgain = path.asked != nil
    path.asked = now
    paths[member.slot] = path
    if path.wasAskedAgain { rearm() } else { deadline = min(deadline, now + answerTimeout(with: path)) }
  }

  /// Whether a member has left a question unanswered for too long, and whether it was asked once only.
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
