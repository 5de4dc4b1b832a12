/// The ID of one stream of a feed. The observer chooses it, and increases it for every new stream.
@frozen
public struct FeedStream: Hashable, Comparable, Sendable {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates a stream ID from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// Orders by number.
  @inlinable
  public static func < (left: FeedStream, right: FeedStream) -> Bool { left.rawValue < right.rawValue }
}

/// An observer's request for committed entries, repeated to keep the feed active (elastic Raft, 4.3).
public struct FeedRequest: Sendable, Hashable {
  /// The stream. A request with a new stream ID restarts the feed at the requested position.
  public var stream: FeedStream
  /// What the observer wants.
  public var want: Want

  /// What an observer wants of a source.
  public enum Want: Sendable, Hashable {
    /// The entries after a position, at most `window` of them before the next request.
    case entries(after: LogPosition, window: UInt32)
    /// The rest of the snapshot that ends with the entry, from an offset in bytes on.
    case snapshot(last: LogIndex, offset: Int)
  }

  /// Creates the message.
  public init(stream: FeedStream, want: Want) {
    self.stream = stream
    self.want = want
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

  /// Creates the message.
  public init(stream: FeedStream) { self.stream = stream }
}

extension FeedEntries: Announcement { var wrapped: Message { .feedEntries(self) } }
extension FeedSnapshot: Announcement { var wrapped: Message { .feedSnapshot(self) } }
extension FeedRefusal: Announcement { var wrapped: Message { .feedRefusal(self) } }
