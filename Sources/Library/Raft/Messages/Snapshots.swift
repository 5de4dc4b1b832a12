/// A snapshot's metadata: the last entry that it covers and the configuration at that entry.
public struct SnapshotDescription: Sendable, Hashable {
  /// The last entry whose effect the snapshot contains.
  public var last: LogPosition
  /// The configuration after that entry.
  public var configuration: Configuration

  /// Creates a description.
  public init(last: LogPosition, configuration: Configuration) {
    self.last = last
    self.configuration = configuration
  }
}

/// A chunk of a snapshot for a follower that needs entries the leader no longer has (Raft thesis, 5.3).
public struct InstallSnapshot: Sendable, Hashable {
  /// The leader's term.
  public var term: Term
  /// The round that this message belongs to.
  public var round: Round
  /// The snapshot that the chunk belongs to.
  public var snapshot: SnapshotBox
  /// The offset of the chunk in bytes.
  public var offset: Int
  /// The bytes of the chunk.
  public var bytes: [UInt8]
  /// Whether this is the last chunk.
  public var isLast: Bool
  /// Whether the follower is to end its fetch from a delegate, and take these chunks.
  package var recallsDelegate = false
  /// How many entries up to the snapshot's last one the leader still has. A delegate's snapshot may be that much older.
  public var retainedEntries: UInt16 = 0
  /// The delegate's ID, or a sentinel: an optional would enlarge every message.
  private var delegateID = UInt32.max

  /// A member that the follower may fetch a snapshot from instead, which offloads the leader.
  public var delegate: NodeID? {
    get { delegateID == .max ? nil : NodeID(delegateID) }
    set { delegateID = newValue?.rawValue ?? .max }
  }

  /// Creates the message.
  public init(
    term: Term, round: Round, snapshot: SnapshotDescription, offset: Int, bytes: [UInt8], isLast: Bool
  ) {
    self.term = term
    self.round = round
    self.snapshot = .description(snapshot)
    self.offset = offset
    self.bytes = bytes
    self.isLast = isLast
  }
}

extension InstallSnapshot: Announcement {
  static var kind: FrameKind { .installSnapshot }
  static var isUrgent: Bool { false }
  var wrapped: Message { .installSnapshot(self) }

  var isPlausible: Bool {
    snapshot.value.last.term <= term && term.isInRange && offset.isSnapshotOffset && snapshot.value.isPlausible
  }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.number(UInt64(offset))
    writer.flag(isLast)
    snapshot.value.write(to: &writer)
    writer.bytes(bytes)
    writer.optionalNode(delegate)
    writer.number(retainedEntries)
    writer.flag(recallsDelegate)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    offset = try reader.byteOffset()
    isLast = try reader.flag()
    snapshot = .description(try SnapshotDescription(from: &reader))
    bytes = try reader.bytes(.chunk, limit: reader.limits.snapshotChunkBytes)
    delegate = reader.optionalNode()
    retainedEntries = reader.number(UInt16.self)
    recallsDelegate = try reader.flag()
  }
}

/// A boxed snapshot description, so that rare snapshot messages do not enlarge the frequent ones.
public indirect enum SnapshotBox: Sendable, Hashable {
  case description(SnapshotDescription)

  /// The description.
  public var value: SnapshotDescription {
    switch self {
    case .description(let value): value
    }
  }
}

/// Tells the leader how much of a snapshot has arrived, and at the end that it is installed and durable.
public struct SnapshotReceived: Sendable, Hashable {
  /// The follower's term.
  public var term: Term
  /// The round of the request.
  public var round: Round
  /// The last entry that the snapshot covers.
  public var last: LogIndex
  /// The state of the transfer.
  public var progress: Progress
  /// Whether the follower is fetching from the leader's delegate. `last` and `progress` then describe that transfer.
  public var isDelegated = false

  /// The state of a snapshot transfer.
  public enum Progress: Sendable, Hashable {
    /// The follower needs the chunk at this offset in bytes.
    case wanted(offset: Int)
    /// The follower's durable state covers the snapshot: everything up to `last` matches.
    case installed
  }

  /// Creates the message.
  public init(term: Term, round: Round, last: LogIndex, progress: Progress) {
    self.term = term
    self.round = round
    self.last = last
    self.progress = progress
  }
}

extension SnapshotReceived: DurablePromise {
  static var kind: FrameKind { .snapshotReceived }
  var wrapped: Message { .snapshotReceived(self) }

  var isPlausible: Bool {
    if case .wanted(let offset) = progress, !offset.isSnapshotOffset { return false }
    return term.isInRange && last.isInRange
  }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.index(last)
    writer.flag(isDelegated)
    writer.flag(progress == .installed)
    if case .wanted(let offset) = progress { writer.number(UInt64(offset)) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    last = reader.index()
    isDelegated = try reader.flag()
    progress = try reader.flag() ? .installed : .wanted(offset: reader.byteOffset())
  }
}

/// Tells the leader that a follower waits for its delegate, which is busy with other transfers.
public struct DelegateBusy: Sendable, Hashable {
  /// The follower's term.
  package var term: Term
}

extension DelegateBusy: Announcement {
  static var kind: FrameKind { .delegateBusy }
  var wrapped: Message { .delegateBusy(self) }
  var isPlausible: Bool { term.isInRange }
  func write(to writer: inout some FieldWriter) { writer.term(term) }
  init(from reader: inout WireReader) throws(WireError) { term = reader.term() }
}
