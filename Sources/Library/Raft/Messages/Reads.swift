/// The ID of a batch of reads that share one read index. The requester never reuses one, not even after a restart.
@frozen
public struct ReadID: Hashable, Sendable {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates an ID from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Asks the leader for an index that reads at the sender must wait for (Raft thesis, 6.4).
public struct ReadIndexRequest: Sendable, Hashable {
  /// The sender's term.
  public var term: Term
  /// The batch of reads.
  public var id: ReadID

  /// Creates the message.
  public init(term: Term, id: ReadID) {
    self.term = term
    self.id = id
  }
}

extension ReadIndexRequest: Announcement {
  static var kind: FrameKind { .readIndexRequest }
  var wrapped: Message { .readIndexRequest(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.number(id.rawValue)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    id = ReadID(reader.number(UInt64.self))
  }
}

/// The response with the read index. A node that has applied up to that index may serve the batch.
public struct ReadIndexResponse: Sendable, Hashable {
  /// The leader's term.
  public var term: Term
  /// The batch of reads.
  public var id: ReadID
  /// The index to wait for; nil if the leader cannot confirm it and the request must be retried.
  public var index: LogIndex?

  /// Creates the message.
  public init(term: Term, id: ReadID, index: LogIndex?) {
    self.term = term
    self.id = id
    self.index = index
  }
}

extension ReadIndexResponse: Announcement {
  static var kind: FrameKind { .readIndexResponse }
  var wrapped: Message { .readIndexResponse(self) }
  var isPlausible: Bool { term.isInRange && index?.isInRange != false }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.number(id.rawValue)
    writer.flag(index != nil)
    if let index { writer.index(index) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    id = ReadID(reader.number(UInt64.self))
    index = try reader.flag() ? reader.index() : nil
  }
}

/// Requests a voter's log position. The responses of a quorum determine a read index (Charapko et al., "Linearizable
/// quorum reads in Paxos", 2019).
public struct QuorumReadRequest: Sendable, Hashable {
  /// The batch of reads.
  public var id: ReadID

  /// Creates the message.
  public init(id: ReadID) { self.id = id }
}

extension QuorumReadRequest: Announcement {
  static var kind: FrameKind { .quorumReadRequest }
  var wrapped: Message { .quorumReadRequest(self) }
  var isPlausible: Bool { true }

  func write(to writer: inout some FieldWriter) {
    writer.number(id.rawValue)
  }

  init(from reader: inout WireReader) throws(WireError) {
    id = ReadID(reader.number(UInt64.self))
  }
}

/// A voter's response to a quorum read.
public struct QuorumReadResponse: Sendable, Hashable {
  /// The batch of reads.
  public var id: ReadID
  /// The voter's term, an upper bound on the term of any entry that it acknowledged.
  public var term: Term
  /// The end of the voter's log, which includes every entry that it acknowledged.
  public var last: LogIndex
  /// The sender's current configuration, provided that the sender is a voter in it, it is not joint, and the log holds
  /// no other. Otherwise nil, and the response does not count.
  public var configuration: Configuration?

  /// Creates the message.
  public init(id: ReadID, term: Term, last: LogIndex, configuration: Configuration?) {
    self.id = id
    self.term = term
    self.last = last
    self.configuration = configuration
  }
}

extension QuorumReadResponse: Announcement {
  static var kind: FrameKind { .quorumReadResponse }
  var wrapped: Message { .quorumReadResponse(self) }
  var isPlausible: Bool { term.isInRange && last.isInRange && configuration?.isPlausible != false }

  func write(to writer: inout some FieldWriter) {
    writer.number(id.rawValue)
    writer.term(term)
    writer.index(last)
    writer.flag(configuration != nil)
    configuration?.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    id = ReadID(reader.number(UInt64.self))
    term = reader.term()
    last = reader.index()
    configuration = try reader.flag() ? Configuration(from: &reader) : nil
  }
}
