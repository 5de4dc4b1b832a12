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
  /// What the source must meet to accept a new subscription; nil from earlier versions. With conditions, a window of zero
  /// ends the subscription.
  public var conditions: FeedConditions?

  /// The data that an observer requests from a source.
  public enum Want: Sendable, Hashable {
    /// The entries after a position, at most `window` of them before the next request.
    case entries(after: LogPosition, window: UInt32)
    /// The rest of the snapshot that ends with the entry, from an offset in bytes on.
    case snapshot(last: LogIndex, offset: Int)

    /// Ends the subscription, if the request has conditions.
    static var end: Want { .entries(after: .zero, window: 0) }
  }

  /// Creates the message.
  public init(stream: FeedStream, want: Want) {
    self.stream = stream
    self.want = want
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
    conditions?.needsEntries == true ? .entries : conditions?.needsSnapshot == true ? .snapshot : .any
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

/// Committed entries for an observer. Without entries, a keepalive that says the source has nothing newer.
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
  /// The state of the feed; nil from earlier versions.
  public var progress: FeedProgress?

  /// Creates the message.
  public init(stream: FeedStream, term: Term, previous: LogPosition, entries: [Entry], leader: NodeID?) {
    self.stream = stream
    self.term = term
    self.previous = previous
    self.entries = entries
    self.leader = leader
  }

  /// The index of the last entry carried.
  var lastIndex: LogIndex { previous.index + entries.count }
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

/// Tells an observer that the sender cannot feed it, so it should try another source.
public struct FeedRefusal: Sendable, Hashable {
  /// The rejected stream.
  public var stream: FeedStream
  /// Nil if the sender cannot serve the feed at all, and from earlier versions.
  public var load: SourceLoad?

  /// Creates the message.
  public init(stream: FeedStream) { self.stream = stream }
}

extension FeedRequest: Announcement { var wrapped: Message { .feedRequest(self) } }
extension FeedEntries: Announcement { var wrapped: Message { .feedEntries(self) } }
extension FeedSnapshot: Announcement { var wrapped: Message { .feedSnapshot(self) } }
extension FeedRefusal: Announcement { var wrapped: Message { .feedRefusal(self) } }
