import Raft
import RaftKeyValue
import RaftWire

/// The fields that `wire.csv` records for a frame.
struct FrameSummary: Hashable {
  var term: Term?
  var round: Round?
  /// The first entry that it carries.
  var first: LogIndex?
  /// The last entry that it carries or acknowledges; for a vote request, the candidate's last entry.
  var last: LogIndex?
  var commit: LogIndex?

  init() {}

  /// Summarizes a frame; the summary is empty unless it is a protocol message.
  init(_ frame: Frame?) {
    if case .message(let envelope) = frame { set(envelope.message) }
  }

  private mutating func set(_ message: Message) {
    switch message {
    case .preVoteRequest(let message): (term, last) = (message.term, message.last.index)
    case .preVoteResponse(let message): (term, commit) = (message.term, message.committed.index)
    case .voteRequest(let message): (term, last) = (message.term, message.last.index)
    case .voteResponse(let message): (term, commit) = (message.term, message.committed.index)
    case .appendEntries(let message): set(append: message)
    case .appendAccepted(let message): (term, round, last) = (message.term, message.round, message.match)
    case .appendRejected(let message): (term, round) = (message.term, message.round)
    case .heartbeat(let message): (term, round, commit) = (message.term, message.round, message.commit)
    case .heartbeatResponse(let message): (term, round) = (message.term, message.round)
    case .installSnapshot(let message):
      (term, round, last) = (message.term, message.round, message.snapshot.value.last.index)
    case .snapshotReceived(let message): (term, round, last) = (message.term, message.round, message.last)
    case .timeoutNow(let message): (term, last) = (message.term, message.last.index)
    case .readIndexRequest(let message): term = message.term
    case .readIndexResponse(let message): (term, commit) = (message.term, message.index)
    case .leaseRequest(let message): term = message.term
    case .leaseGrant(let message): term = message.term
    case .leaseRelease(let message): term = message.term
    case .leaseRecall(let message): term = message.term
    case .invalidation(let message): (term, last) = (message.term, message.last)
    case .invalidationAck(let message): (term, last) = (message.term, message.covered)
    case .relayAppend(let message): set(append: message.append)
    case .relayNotice(let message): term = message.term
    case .carriedResponses(let message): set(answers: message.envelopes)
    case .enlistment(let message):
      (term, last, commit) = (message.feed?.term, message.feed?.end, message.feed?.commit)
    case .enlistmentAnswer(let message): term = message.term
    case .feedRequest(let message):
      if case .entries(let position, _) = message.want { last = position.index }
    case .feedEntries(let message):
      term = message.term
      set(entries: message.entries.count, after: message.previous.index)
    case .feedSnapshot(let message): last = message.snapshot.value.last.index
    case .feedKeepAlive(let message): term = message.term
    case .delegateBusy(let message): term = message.term
    case .transferProbe(let message): (term, round) = (message.term, message.round)
    case .leaderReply(let message): term = message.term
    case .quorumReadResponse(let message): (term, last) = (message.term, message.last)
    default: break
    }
  }

  private mutating func set(append: AppendEntries) {
    (term, round, commit) = (append.term, append.round, append.commit)
    set(entries: append.entries.count, after: append.previous.index)
  }

  private mutating func set(entries count: Int, after previous: LogIndex) {
    // The values come from the sender, so their sum may overflow.
    let (end, overflows) = previous.rawValue.addingReportingOverflow(UInt64(count))
    guard count > 0, !overflows else { return }
    (first, last) = (LogIndex(previous.rawValue + 1), LogIndex(end))
  }

  /// Summarizes a batch of responses by the maximum of each field.
  private mutating func set(answers: [Envelope]) {
    for answer in answers {
      let one = FrameSummary(.message(answer))
      term = Self.highest(term, one.term)
      round = Self.highest(round, one.round)
      last = Self.highest(last, one.last)
    }
  }

  private static func highest<Value: Comparable>(_ left: Value?, _ right: Value?) -> Value? {
    guard let left, let right else { return left ?? right }
    return max(left, right)
  }
}
