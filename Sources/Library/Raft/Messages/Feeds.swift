/// The ID of one stream of a feed. The observer chooses it, and increases it for every new stream.
@frozen
public struct FeedStream: Hashable, Comparable, Sendable {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates a stream ID from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// A member's stream. The clock makes it newer than those of an earlier process.
  init(startedAt now: Instant) { self.init(UInt64(max(0, now.nanoseconds))) }

  /// Orders by number.
  @inlinable
  public static func < (left: FeedStream, right: FeedStream) -> Bool { left.rawValue < right.rawValue }

  /// The upper half, which is the same in all streams of one process.
  var incarnation: UInt64 { rawValue >> 32 }
}

/// An observer's request for committed entries, repeated to keep the feed active (elastic Raft, 4.3).
public struct FeedRequest: Sendable, Hashable {
  /// The stream. A request with a new stream ID restarts the feed at the requested position.
  public var stream: FeedStream
  /// The entries or snapshot data requested.
  public var want: Want
  /// What the source must meet to accept a new subscription.
  public var conditions: FeedConditions

  /// The data that an observer requests from a source.
  public enum Want: Sendable, Hashable {
    /// The entries after a position, at most `window` of them before the next request.
    case entries(after: LogPosition, window: UInt32)
    /// The rest of the snapshot that ends with the entry, from an offset in bytes on.
    case snapshot(last: LogIndex, offset: Int)
  }

  /// Creates the message.
  public init(stream: FeedStream, want: Want, conditions: FeedConditions) {
    self.stream = stream
    self.want = want
    self.conditions = conditions
  }
}

extension FeedRequest: Announcement {
  static var kind: FrameKind { .feedRequest }
  var wrapped: Message { .feedRequest(self) }

  var isPlausible: Bool {
    switch want {
    case .entries(let position, _): position.isInRange
    case .snapshot(let last, let offset): last.isInRange && offset.isSnapshotOffset
    }
  }

  func write(to writer: inout some FieldWriter) {
    writer.number(stream.rawValue)
    switch want {
    case .entries(let position, let window):
      writer.byte(1)
      writer.position(position)
      writer.number(window)
    case .snapshot(let last, let offset):
      writer.byte(2)
      writer.index(last)
      writer.number(UInt64(offset))
    }
    writer.number(conditions.mostFeeds)
    writer.byte(conditions.depth)
    writer.flag(conditions.acceptsLeader)
    writer.flag(conditions.needsSnapshot)
    writer.flag(conditions.needsEntries)
  }

  init(from reader: inout WireReader) throws(WireError) {
    stream = FeedStream(reader.number(UInt64.self))
    switch reader.byte() {
    case 1: want = .entries(after: reader.position(), window: reader.number(UInt32.self))
    case 2: want = .snapshot(last: reader.index(), offset: try reader.byteOffset())
    case let tag: throw reader.error(.unknownValue(.want, found: UInt64(tag)), back: 1)
    }
    conditions = try FeedConditions(
      mostFeeds: reader.number(UInt16.self), depth: reader.byte(), acceptsLeader: reader.flag(),
      needsSnapshot: reader.flag())
    conditions.needsEntries = try reader.flag()
  }
}

/// What a subscriber can use to catch up. A member fetches only the part that its leader has delegated.
enum FeedContent: Sendable {
  case any, snapshot, entries
}

extension FeedConditions {
  /// Those of a member's request to its delegate, which has to accept it under any load.
  init(fetching content: FeedContent) {
    self.init(mostFeeds: .max, depth: .max, acceptsLeader: true, needsSnapshot: content == .snapshot)
    needsEntries = content == .entries
  }
}

extension FeedRequest {
  var content: FeedContent {
    conditions.needsEntries ? .entries : conditions.needsSnapshot ? .snapshot : .any
  }
}

/// What a subscriber expects of a new source. A source that does not meet it replies with its ``SourceLoad``.
public struct FeedConditions: Sendable, Hashable {
  /// The most other feeds that the source may have. With `UInt16.max` it may also be saturated.
  public var mostFeeds: UInt16
  /// The subscriber's own depth. An observer feeds only deeper ones, so that feeds form no cycle.
  public var depth: UInt8
  /// Whether the source may be the leader.
  public var acceptsLeader: Bool
  /// Whether the subscriber is a member that wants only a snapshot beyond its position.
  public var needsSnapshot: Bool
  /// Whether the subscriber is a member that wants only entries.
  package var needsEntries = false

  /// Creates the conditions.
  public init(mostFeeds: UInt16, depth: UInt8, acceptsLeader: Bool, needsSnapshot: Bool = false) {
    self.mostFeeds = mostFeeds
    self.depth = depth
    self.acceptsLeader = acceptsLeader
    self.needsSnapshot = needsSnapshot
  }
}

/// The state of a feed, as its source sees it.
public struct FeedProgress: Sendable, Hashable {
  /// How many hops the source is from the leader.
  public var depth: UInt8
  /// Whether the source has a backlog for the observer, which is then to acknowledge every message.
  public var isCatchingUp: Bool
  /// Whether the source takes the observer's read index requests, and merges them with its own.
  package var mergesReads = false
  /// Another subscriber that the observer should move to, because the source has too many.
  package var sibling: NodeID?

  /// Creates the state.
  public init(depth: UInt8, isCatchingUp: Bool) {
    self.depth = depth
    self.isCatchingUp = isCatchingUp
  }

  fileprivate func write(to writer: inout some FieldWriter) {
    writer.byte(depth)
    writer.flag(isCatchingUp)
    writer.flag(mergesReads)
    writer.optionalNode(sibling)
  }

  fileprivate init(from reader: inout WireReader) throws(WireError) {
    depth = reader.byte()
    isCatchingUp = try reader.flag()
    mergesReads = try reader.flag()
    sibling = reader.optionalNode()
  }
}

/// The load of a source that rejects a feed although it could serve it, now or soon.
public struct SourceLoad: Sendable, Hashable {
  /// How many observers it feeds.
  public var feeds: UInt16
  /// How many hops it is from the leader.
  public var depth: UInt8
  /// Whether it cannot start another transfer at present, or is still receiving its own state.
  public var isBusy: Bool
  /// Whether its network interface has too little spare capacity for a transfer.
  public var isSaturated: Bool

  /// Creates the load.
  public init(feeds: UInt16, depth: UInt8, isBusy: Bool, isSaturated: Bool = false) {
    self.feeds = feeds
    self.depth = depth
    self.isBusy = isBusy
    self.isSaturated = isSaturated
  }
}

/// Committed entries for an observer. Without entries, it says that the source has nothing newer.
public struct FeedEntries: Sendable, Hashable {
  /// The stream that the entries belong to.
  public var stream: FeedStream
  /// The source's term.
  public var term: Term
  /// The entry before the first one carried.
  public var previous: LogPosition
  /// Consecutive entries that follow `previous`, all of them committed.
  public var entries: [Entry]
  /// The leader of the source's term as far as the source knows.
  public var leader: NodeID?
  /// The state of the feed.
  public var progress: FeedProgress

  /// Creates the message.
  public init(
    stream: FeedStream, term: Term, previous: LogPosition, entries: [Entry], leader: NodeID?,
    progress: FeedProgress = FeedProgress(depth: 1, isCatchingUp: false)
  ) {
    self.stream = stream
    self.term = term
    self.previous = previous
    self.entries = entries
    self.leader = leader
    self.progress = progress
  }

  /// The index of the last entry carried.
  var lastIndex: LogIndex { previous.index + entries.count }
}

extension FeedEntries: Announcement {
  static var kind: FrameKind { .feedEntries }
  static var isUrgent: Bool { false }
  var wrapped: Message { .feedEntries(self) }
  var carriedEntries: [Entry]? { entries }

  var isPlausible: Bool {
    term.isInRange && previous.index.isInRange && entries.scan(from: previous.term, to: term) != nil
  }

  func write(to writer: inout some FieldWriter) {
    writer.number(stream.rawValue)
    writer.term(term)
    writer.position(previous)
    writer.optionalNode(leader)
    progress.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    stream = FeedStream(reader.number(UInt64.self))
    term = reader.term()
    previous = reader.position()
    leader = reader.optionalNode()
    progress = try FeedProgress(from: &reader)
    entries = try EntriesSection.read(from: &reader)
  }
}

/// Tells a subscriber that its snapshot is still being prepared or sent, so that it does not take a slow source for a dead one.
public struct FeedKeepAlive: Sendable, Hashable {
  package var stream: FeedStream
  /// The source's term, and its leader as far as the source knows.
  package var term: Term
  package var leader: NodeID?
  package var progress: FeedProgress
}

extension FeedKeepAlive: Announcement {
  static var kind: FrameKind { .feedKeepAlive }
  static var isUrgent: Bool { false }
  var wrapped: Message { .feedKeepAlive(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.number(stream.rawValue)
    writer.term(term)
    writer.optionalNode(leader)
    progress.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    stream = FeedStream(reader.number(UInt64.self))
    term = reader.term()
    leader = reader.optionalNode()
    progress = try FeedProgress(from: &reader)
  }
}

/// A chunk of a snapshot for an observer that is too far behind.
public struct FeedSnapshot: Sendable, Hashable {
  /// The stream that the chunk belongs to.
  public var stream: FeedStream
  /// The snapshot that the chunk belongs to.
  public var snapshot: SnapshotBox
  /// The offset of the chunk in bytes.
  public var offset: Int
  /// The bytes of the chunk.
  public var bytes: [UInt8]
  /// Whether this is the last chunk.
  public var isLast: Bool

  /// Creates the message.
  public init(stream: FeedStream, snapshot: SnapshotDescription, offset: Int, bytes: [UInt8], isLast: Bool) {
    self.stream = stream
    self.snapshot = .description(snapshot)
    self.offset = offset
    self.bytes = bytes
    self.isLast = isLast
  }
}

extension FeedSnapshot: Announcement {
  static var kind: FrameKind { .feedSnapshot }
  static var isUrgent: Bool { false }
  var wrapped: Message { .feedSnapshot(self) }
  var isPlausible: Bool { snapshot.value.isPlausible && offset.isSnapshotOffset }

  func write(to writer: inout some FieldWriter) {
    writer.number(stream.rawValue)
    writer.number(UInt64(offset))
    writer.flag(isLast)
    snapshot.value.write(to: &writer)
    writer.bytes(bytes)
  }

  init(from reader: inout WireReader) throws(WireError) {
    stream = FeedStream(reader.number(UInt64.self))
    offset = try reader.byteOffset()
    isLast = try reader.flag()
    snapshot = .description(try SnapshotDescription(from: &reader))
    bytes = try reader.bytes(.chunk, limit: reader.limits.snapshotChunkBytes)
  }
}

/// Tells an observer that the sender cannot feed it, so it should try another source.
public struct FeedRefusal: Sendable, Hashable {
  /// The rejected stream.
  public var stream: FeedStream
  /// Nil if the sender cannot serve the feed at all.
  public var load: SourceLoad?

  /// Creates the message.
  public init(stream: FeedStream) { self.stream = stream }
}

extension FeedRefusal: Announcement {
  static var kind: FrameKind { .feedRefusal }
  static var isUrgent: Bool { false }
  var wrapped: Message { .feedRefusal(self) }
  var isPlausible: Bool { true }

  func write(to writer: inout some FieldWriter) {
    writer.number(stream.rawValue)
    writer.flag(load != nil)
    guard let load else { return }
    writer.number(load.feeds)
    writer.byte(load.depth)
    writer.flag(load.isBusy)
    writer.flag(load.isSaturated)
  }

  init(from reader: inout WireReader) throws(WireError) {
    stream = FeedStream(reader.number(UInt64.self))
    guard try reader.flag() else { return }
    load = try SourceLoad(
      feeds: reader.number(UInt16.self), depth: reader.byte(), isBusy: reader.flag(), isSaturated: reader.flag())
  }
}

/// Ends a subscription.
public struct FeedCancel: Sendable, Hashable {
  /// The last stream of the subscription. A later one is not affected.
  package var stream: FeedStream
}

extension FeedCancel: Announcement {
  static var kind: FrameKind { .feedCancel }
  var wrapped: Message { .feedCancel(self) }
  var isPlausible: Bool { true }

  func write(to writer: inout some FieldWriter) {
    writer.number(stream.rawValue)
  }

  init(from reader: inout WireReader) throws(WireError) {
    stream = FeedStream(reader.number(UInt64.self))
  }
}
