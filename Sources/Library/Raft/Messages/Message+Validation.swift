/// Range checks: a message with a value that no correct member sends is dropped before it is processed.
///
/// This is no defence against a Byzantine member. It prevents arithmetic overflow and misordered logs when a frame is
/// corrupt or comes from another program.
extension Message {
  /// The largest valid term, round or index, so that incrementing one cannot overflow.
  private static var largestNumber: UInt64 { .max >> 1 }

  /// Whether all numbers in the message are in the range that a correct member sends.
  @inline(__always)
  var isPlausible: Bool {
    switch self {
    case .heartbeat(let message): message.isPlausible
    case .heartbeatResponse(let message): message.isPlausible
    case .appendEntries(let message): message.isPlausible
    case .appendAccepted(let message): message.isPlausible
    case .appendRejected(let message):
      Message.isPlausible(message.term, message.previous) && Message.isPlausible(message.hint.term, message.hint.index)
    case .preVoteRequest(let message): Message.isPlausible(message.term)
    case .preVoteResponse(let message): Message.isPlausible(message.term, message.committed.index)
    case .voteRequest(let message): Message.isPlausible(message.term)
    case .voteResponse(let message): Message.isPlausible(message.term, message.committed.index)
    case .installSnapshot(let message): message.isPlausible
    case .snapshotReceived(let message): Message.isPlausible(message.term, message.last) && message.isPlausible
    case .timeoutNow(let message): Message.isPlausible(message.term)
    case .readIndexRequest(let message): Message.isPlausible(message.term)
    case .readIndexResponse(let message):
      Message.isPlausible(message.term, message.index ?? .zero) && message.lease?.isPlausible ?? true
    case .relayAppend(let message):
      message.append.isPlausible && message.targets.allSatisfy { Message.isPlausible(.zero, $0.next) }
    case .relayNotice(let message): Message.isPlausible(message.term)
    case .carriedResponses(let message): message.isPlausible
    case .enlistment(let message): message.survey?.isPlausible ?? true
    case .feedRefusal, .quorumReadRequest: true
    case .quorumReadResponse(let message):
      Message.isPlausible(message.term, message.last) && message.configuration?.isPlausible ?? true
    case .enlistmentAnswer(let message): Message.isPlausible(message.term)
    case .feedRequest(let message): message.want.isPlausible
    case .feedEntries(let message): message.isPlausible
    case .feedSnapshot(let message): message.snapshot.value.isPlausible && Message.isPlausible(offset: message.offset)
    }
  }

  fileprivate static func isPlausible(_ term: Term, _ index: LogIndex = .zero) -> Bool {
    term.rawValue < largestNumber && index.rawValue < largestNumber
  }

  /// Whether a chunk at this snapshot offset cannot overflow.
  fileprivate static func isPlausible(offset: Int) -> Bool { (0...Int.max >> 1).contains(offset) }
}

extension AppendEntries {
  /// Whether the numbers are small enough and the terms never decrease nor exceed the message's.
  var isPlausible: Bool { scan != nil }

  /// A summary of the entries; nil when the message is not plausible.
  @inline(__always)
  var scan: EntryScan? {
    Message.isPlausible(term, previous.index) ? entries.scan(from: previous.term, to: term) : nil
  }
}

extension AppendAccepted {
  /// Whether the numbers are small enough.
  var isPlausible: Bool { Message.isPlausible(term, match) }
}

extension Heartbeat {
  /// Whether the numbers are small enough.
  var isPlausible: Bool { Message.isPlausible(term, commit) && backlogSource ?? NodeID.largest <= NodeID.largest }
}

extension HeartbeatResponse {
  /// Whether the numbers are small enough. No disk stalls for 36 years.
  var isPlausible: Bool { Message.isPlausible(term) && storageDelay.nanoseconds < 1 << 60 }
}

extension GrantorMessage {
  fileprivate var isPlausible: Bool {
    switch self {
    case .grant(_, _, _, let floor): Message.isPlausible(.zero, floor)
    case .invalidation(let previous, let last, _): previous <= last && Message.isPlausible(.zero, last)
    case .recall: true
    }
  }
}

extension CarriedResponses {
  /// A secretary carries only followers' responses to appends.
  fileprivate var isPlausible: Bool {
    envelopes.allSatisfy { envelope in
      switch envelope.message {
      case .appendAccepted, .appendRejected: envelope.message.isPlausible
      default: false
      }
    }
  }
}

extension Enlistment.Survey {
  /// The longest valid round trip, so that the sum of two cannot overflow.
  private static let longestRoundTrip = TimeSpan.seconds(3_600)

  fileprivate var isPlausible: Bool {
    paths.allSatisfy { path in
      path.member <= NodeID.largest
        && path.roundTrip.map { (.zero...Self.longestRoundTrip).contains($0) } ?? true
    }
  }
}

extension FeedRequest.Want {
  fileprivate var isPlausible: Bool {
    switch self {
    case .entries(let position, _): Message.isPlausible(position.term, position.index)
    case .snapshot(let last, let offset): Message.isPlausible(.zero, last) && Message.isPlausible(offset: offset)
    }
  }
}

extension FeedEntries {
  fileprivate var isPlausible: Bool {
    Message.isPlausible(term, previous.index) && entries.scan(from: previous.term, to: term) != nil
  }
}

extension InstallSnapshot {
  fileprivate var isPlausible: Bool {
    snapshot.value.last.term <= term && Message.isPlausible(term) && Message.isPlausible(offset: offset)
      && snapshot.value.isPlausible
  }
}

extension SnapshotDescription {
  fileprivate var isPlausible: Bool {
    Message.isPlausible(last.term, last.index) && configuration.isPlausible
  }
}

extension Configuration {
  fileprivate var isPlausible: Bool {
    // The lists are sorted, so that the last member is the largest.
    !voters.isEmpty
      && [voters, outgoing, learners, learnersNext, witnesses].allSatisfy { list in
        (list.last ?? NodeID(0)) <= NodeID.largest && zip(list, list.dropFirst()).allSatisfy(<)
      }
  }
}

extension SnapshotReceived {
  fileprivate var isPlausible: Bool {
    if case .wanted(let offset) = progress { Message.isPlausible(offset: offset) } else { true }
  }
}
