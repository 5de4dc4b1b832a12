/// One batch for all followers that a secretary serves, so that an entry crosses the leader's network interface once
/// per secretary instead of once per follower (elastic Raft, 4.2).
///
/// All of its content comes from the leader. The secretary slices it into one ordinary ``AppendEntries`` per target.
public struct RelayAppend: Sendable, Hashable {
  /// The batch as the leader would send it to the target that lags most. The secretary only slices it.
  public var append: AppendEntries
  /// The incarnation of the addressed secretary, or nil if a member is to relay. Any other receiver drops the batch.
  public var incarnation: Incarnation?
  /// The sequence number of the leader's assignment. A batch with a lower number than one already seen has outdated
  /// targets.
  public var assignment: UInt32
  /// The followers to relay to, each with its first index.
  public var targets: [RelayTarget]
  /// The batch's origin, if the sender is a member that passes it down a relay tree.
  package var leader: NodeID?

  /// Creates the message.
  public init(append: AppendEntries, incarnation: Incarnation?, assignment: UInt32, targets: [RelayTarget]) {
    self.append = append
    self.incarnation = incarnation
    self.assignment = assignment
    self.targets = targets
  }
}

extension RelayAppend: Announcement {
  static var kind: FrameKind { .relayAppend }
  static var isUrgent: Bool { false }
  var wrapped: Message { .relayAppend(self) }
  var carriedEntries: [Entry]? { append.entries }
  var isPlausible: Bool { append.isPlausible && targets.allSatisfy(\.next.isInRange) }

  func write(to writer: inout some FieldWriter) {
    writer.flag(incarnation != nil)
    if let incarnation { writer.incarnation(incarnation) }
    writer.number(assignment)
    writer.optionalNode(leader)
    writer.number(UInt32(targets.count))
    for target in targets {
      writer.node(target.node)
      writer.index(target.next)
      writer.number(target.descendants)
    }
    append.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    incarnation = try reader.flag() ? reader.incarnation() : nil
    assignment = reader.number(UInt32.self)
    leader = reader.optionalNode()
    targets = (0..<(try reader.count(.targets, limit: reader.limits.listLength, minimumSize: 14))).map { _ in
      var target = RelayTarget(node: reader.node(), next: reader.index())
      target.descendants = reader.number(UInt16.self)
      return target
    }
    append = try AppendEntries(from: &reader)
  }
}

/// A follower and the first entry of a batch that it is missing.
public struct RelayTarget: Sendable, Hashable {
  /// The follower.
  public var node: NodeID
  /// The first entry that it is to be sent.
  public var next: LogIndex
  /// In a relay tree, how many of the following targets get the batch through this one.
  package var descendants: UInt16 = 0

  /// Creates a target.
  public init(node: NodeID, next: LogIndex) {
    self.node = node
    self.next = next
  }
}

/// Tells the leader why a batch will not reach followers. Advisory: correctness does not depend on it.
public struct RelayNotice: Sendable, Hashable {
  /// The term of the batch.
  public var term: Term
  /// The incarnation of the secretary.
  public var incarnation: Incarnation
  /// What happened.
  public var reason: Reason

  /// Why a batch will not reach followers.
  public enum Reason: Sendable, Hashable {
    /// A target's next entry is not in the batch.
    case gap(NodeID)
    /// Batches arrived faster than they could be relayed, and the oldest were dropped.
    case overloaded
  }

  /// Creates the message.
  public init(term: Term, incarnation: Incarnation, reason: Reason) {
    self.term = term
    self.incarnation = incarnation
    self.reason = reason
  }
}

extension RelayNotice: Announcement {
  static var kind: FrameKind { .relayNotice }
  var wrapped: Message { .relayNotice(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.incarnation(incarnation)
    writer.flag(reason == .overloaded)
    if case .gap(let node) = reason { writer.node(node) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    incarnation = reader.incarnation()
    reason = try reader.flag() ? .overloaded : .gap(reader.node())
  }
}

/// Followers' responses that a secretary relays to the leader in one message, unmodified and never aggregated.
public struct CarriedResponses: Sendable, Hashable {
  /// The responses as their senders addressed them.
  public var envelopes: [Envelope]

  /// Creates the message.
  public init(envelopes: [Envelope]) { self.envelopes = envelopes }
}

extension CarriedResponses: Announcement {
  static var kind: FrameKind { .carriedResponses }
  var wrapped: Message { .carriedResponses(self) }
  var isPlausible: Bool { envelopes.allSatisfy { Self.mayCarry($0.message.kind) && $0.message.isPlausible } }

  /// Only responses to appends, so that nothing nests further.
  private static func mayCarry(_ kind: FrameKind) -> Bool { kind == .appendAccepted || kind == .appendRejected }

  func write(to writer: inout some FieldWriter) {
    writer.number(UInt32(envelopes.count))
    for envelope in envelopes {
      writer.byte(envelope.message.kind.rawValue)
      envelope.writeHead(to: &writer)
      switch envelope.message {
      case .appendAccepted(let response): response.write(to: &writer)
      case .appendRejected(let response): response.write(to: &writer)
      default: preconditionFailure("a secretary carries only append responses")
      }
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    let count = try reader.count(.responses, limit: reader.limits.listLength, minimumSize: 37)
    envelopes = []
    envelopes.reserveCapacity(count)
    for _ in 0..<count {
      let kind: FrameKind = try reader.tag(.responseKind)
      guard Self.mayCarry(kind) else {
        throw reader.error(.unknownValue(.responseKind, found: UInt64(kind.rawValue)), back: 1)
      }
      envelopes.append(try Envelope(kind, from: &reader))
    }
  }
}

extension AppendEntries {
  /// The entries from `next` on, with the same term, round and commit index; nil unless `next` is in the batch or
  /// directly follows it.
  @inline(__always)
  func suffix(from next: LogIndex) -> AppendEntries? {
    guard next > previous.index, next <= lastIndex.next else { return nil }
    var append = self
    let skipped = next - previous.index - 1
    if skipped > 0 {
      append.previous = LogPosition(index: next.previous, term: entries[skipped - 1].term)
      append.entries = Array(entries[skipped...])
    }
    return append
  }
}

/// A member's periodic offer to relay entries within its locality.
public struct RelayOffer: Sendable, Hashable {
  /// Whether it withdraws the offer. It still forwards what arrives.
  package var isRetiring: Bool
}

extension RelayOffer: Announcement {
  static var kind: FrameKind { .relayOffer }
  var wrapped: Message { .relayOffer(self) }
  var isPlausible: Bool { true }

  func write(to writer: inout some FieldWriter) {
    writer.flag(isRetiring)
  }

  init(from reader: inout WireReader) throws(WireError) {
    isRetiring = try reader.flag()
  }
}
