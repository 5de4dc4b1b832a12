/// Asks whether an election would succeed, without raising anyone's term (Raft thesis, 9.6).
public struct PreVoteRequest: Sendable, Hashable {
  /// The term that the sender would campaign in.
  public var term: Term
  /// The end of the sender's log.
  public var last: LogPosition
  /// A committed entry that covers the sender's configuration. The receiver may not know yet that it votes in it.
  package var committed = LogPosition.zero

  /// Creates a request.
  public init(term: Term, last: LogPosition) {
    self.term = term
    self.last = last
  }
}

extension PreVoteRequest: Announcement {
  static var kind: FrameKind { .preVoteRequest }
  var wrapped: Message { .preVoteRequest(self) }
  var isPlausible: Bool { term.isInRange && committed.index.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.position(last)
    writer.position(committed)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    last = reader.position()
    committed = reader.position()
  }
}

/// The response to a pre-vote request.
public struct PreVoteResponse: Sendable, Hashable {
  /// The requested term if granted; otherwise the responder's own term.
  public var term: Term
  /// Whether the responder would vote for the sender.
  public var isGranted: Bool
  /// An entry that the responder knows to be committed.
  public var committed: LogPosition
  /// Whether the responder's storage is a copy, so that its vote counts only if all voters agree.
  package var isProvisional = false

  /// Creates a response.
  public init(term: Term, isGranted: Bool, committed: LogPosition = .zero) {
    self.term = term
    self.isGranted = isGranted
    self.committed = committed
  }
}

extension PreVoteResponse: Announcement {
  static var kind: FrameKind { .preVoteResponse }
  var wrapped: Message { .preVoteResponse(self) }
  var isPlausible: Bool { term.isInRange && committed.index.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.position(committed)
    writer.flag(isGranted)
    writer.flag(isProvisional)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    committed = reader.position()
    isGranted = try reader.flag()
    isProvisional = try reader.flag()
  }
}

/// Asks for a vote (Raft thesis, 3.4).
public struct VoteRequest: Sendable, Hashable {
  /// The candidate's term.
  public var term: Term
  /// The end of the candidate's durable log.
  public var last: LogPosition
  /// Whether the leader asked for this campaign, which lifts leader stickiness (thesis, 3.10).
  public var isTransfer: Bool
  /// A committed entry that covers the sender's configuration. The receiver may not know yet that it votes in it.
  package var committed = LogPosition.zero

  /// Creates a request.
  public init(term: Term, last: LogPosition, isTransfer: Bool) {
    self.term = term
    self.last = last
    self.isTransfer = isTransfer
  }
}

extension VoteRequest: DurablePromise {
  static var kind: FrameKind { .voteRequest }
  var wrapped: Message { .voteRequest(self) }
  var isPlausible: Bool { term.isInRange && committed.index.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.position(last)
    writer.flag(isTransfer)
    writer.position(committed)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    last = reader.position()
    isTransfer = try reader.flag()
    committed = reader.position()
  }
}

/// The response to a vote request.
public struct VoteResponse: Sendable, Hashable {
  /// The responder's term.
  public var term: Term
  /// Whether the candidate has the responder's vote in that term.
  public var isGranted: Bool
  /// An entry that the responder knows to be committed.
  public var committed: LogPosition
  /// Whether the responder's storage is a copy, so that its vote counts only if all voters agree.
  package var isProvisional = false

  /// Creates a response.
  public init(term: Term, isGranted: Bool, committed: LogPosition = .zero) {
    self.term = term
    self.isGranted = isGranted
    self.committed = committed
  }
}

extension VoteResponse: DurablePromise {
  static var kind: FrameKind { .voteResponse }
  var wrapped: Message { .voteResponse(self) }
  var isPlausible: Bool { term.isInRange && committed.index.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.position(committed)
    writer.flag(isGranted)
    writer.flag(isProvisional)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    committed = reader.position()
    isGranted = try reader.flag()
    isProvisional = try reader.flag()
  }
}

/// Tells the target of a leadership transfer to campaign immediately (Raft thesis, 3.10).
///
/// The term and the log position fence the message, so a late one has no effect.
public struct TimeoutNow: Sendable, Hashable {
  /// The sender's term.
  public var term: Term
  /// The end of the sender's log, which the target must have.
  public var last: LogPosition

  /// Creates the message.
  public init(term: Term, last: LogPosition) {
    self.term = term
    self.last = last
  }
}

extension TimeoutNow: Announcement {
  static var kind: FrameKind { .timeoutNow }
  var wrapped: Message { .timeoutNow(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.position(last)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    last = reader.position()
  }
}
