@testable import Raft

/// An observation made outside the machines, or an event that may still happen to them.
enum Sight: Hashable {
  /// A message was sent. The network keeps it, so it may arrive at any time, repeatedly, or never.
  case message(Envelope)
  /// A node announced its vote. A vote request announces a vote for the sender.
  case vote(NodeID, Term, candidate: NodeID)
  /// A node led a term.
  case leader(NodeID, Term)
  /// A machine may crash once more; numbered, since there may be several.
  case crashLeft(Int)
  /// A leader's heartbeat timer may fire once more.
  case heartbeatLeft(Int)
  /// The configuration change with this number may be proposed.
  case changeLeft(Int)

  /// The vote that a message announces, if any.
  init?(voteIn envelope: Envelope) {
    switch envelope.message {
    case .voteRequest(let message): self = .vote(envelope.from, message.term, candidate: envelope.from)
    case .voteResponse(let message) where message.isGranted:
      self = .vote(envelope.from, message.term, candidate: envelope.to)
    default: return nil
    }
  }

  var message: Envelope? { if case .message(let envelope) = self { envelope } else { nil } }

  func renamed(_ renaming: Renaming) -> Sight {
    switch self {
    case .message(let envelope):
      .message(Envelope(from: renaming(envelope.from), to: renaming(envelope.to), message: envelope.message))
    case .vote(let voter, let term, let candidate): .vote(renaming(voter), term, candidate: renaming(candidate))
    case .leader(let node, let term): .leader(renaming(node), term)
    case .crashLeft, .heartbeatLeft, .changeLeft: self
    }
  }

  /// The property that the two observations violate together, if any.
  func contradiction(to other: Sight) -> String? {
    switch (self, other) {
    case (.vote(let voter, let term, let candidate), .vote(let same, let again, let rival))
    where voter == same && term == again && candidate != rival:
      "one vote per term: \(voter) votes for \(candidate) and \(rival) in term \(term)"
    case (.leader(let node, let term), .leader(let rival, let again)) where term == again && node != rival:
      "one leader per term: \(node) and \(rival) lead term \(term)"
    default: nil
    }
  }
}

/// Precomputed properties of a sight, for fast access during the search.
struct SightFacts {
  /// The recipient of a message, or the voter of a vote.
  var slot: Int?
  var isMessage: Bool
  /// The term of a vote.
  var voteTerm = 0
  /// Whether it can contradict others.
  var isClaim = false
  var crashes = false
  var beats = false
  var change: Int?

  init(_ sight: Sight) {
    isMessage = sight.message != nil
    switch sight {
    case .message(let envelope): slot = envelope.to.slot
    case .vote(let voter, let term, _):
      slot = voter.slot
      voteTerm = Int(term.rawValue)
      isClaim = true
    case .leader: isClaim = true
    case .crashLeft: crashes = true
    case .heartbeatLeft: beats = true
    case .changeLeft(let number): change = number
    }
  }
}

extension Envelope {
  /// The message with irrelevant rounds set to zero.
  func keepingRounds(_ use: Bounds.RoundUse) -> Envelope {
    var result = self
    switch message {
    case .appendEntries(var message) where use != .all:
      message.round = .zero
      result.message = .appendEntries(message)
    case .appendAccepted(var message) where use != .all:
      message.round = .zero
      result.message = .appendAccepted(message)
    case .appendRejected(var message) where use != .all:
      message.round = .zero
      result.message = .appendRejected(message)
    case .heartbeat(var message) where use == .none:
      message.round = .zero
      result.message = .heartbeat(message)
    case .heartbeatResponse(var message) where use == .none:
      message.round = .zero
      result.message = .heartbeatResponse(message)
    default: break
    }
    return result
  }
}
