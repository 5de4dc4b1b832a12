/// A number that increases with each start of a stateless node, so that messages for an earlier start can be
/// recognised. It stays below 2^24, so that the stream IDs derived from it differ between starts.
@frozen
public struct Incarnation: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates an incarnation from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// Orders by number.
  @inlinable
  public static func < (left: Incarnation, right: Incarnation) -> Bool { left.rawValue < right.rawValue }

  /// The incarnation in decimal.
  public var description: String { "\(rawValue)" }
}

/// A node's location for the purpose of assigning secretaries: nodes with the same locality are near each other.
@frozen
public struct Locality: Hashable, Sendable, CustomStringConvertible {
  /// The raw value.
  public var rawValue: UInt16

  /// Creates a locality from a raw value.
  @inlinable
  public init(_ rawValue: UInt16) { self.rawValue = rawValue }

  /// The locality as text, such as `locality 1`.
  public var description: String { "locality \(rawValue)" }
}

/// A secretary's periodic registration with the leader, which drops secretaries that fall silent.
///
/// The secretary also sends it to other members to measure the round trip to them.
public struct Enlistment: Sendable, Hashable {
  /// The incarnation of the secretary.
  public var incarnation: Incarnation
  /// The secretary's locality.
  public var locality: Locality
  /// The maximum number of followers that it serves.
  public var capacity: UInt16
  /// Whether the secretary is retiring: it still relays what it receives, but accepts no new targets.
  public var isRetiring: Bool
  /// The entries that it holds for its observers, if it has any. It then needs entries even without targets.
  public var feed: Holdings?
  /// Its measurements of the paths to members.
  public var survey: Survey

  /// A secretary's measurements of its paths to members.
  public struct Survey: Sendable, Hashable {
    /// The send time on the secretary's clock, which the response echoes.
    public var asked: Instant
    /// The known paths; empty if the message is only a probe.
    public var paths: [Path]

    /// Creates a survey.
    public init(asked: Instant, paths: [Path]) {
      self.asked = asked
      self.paths = paths
    }
  }

  /// A secretary's path to a member.
  public struct Path: Sendable, Hashable {
    /// The member.
    public var member: NodeID
    /// The shortest recent round-trip time; nil if the member no longer responds to the secretary.
    public var roundTrip: TimeSpan?

    /// Creates a path.
    public init(member: NodeID, roundTrip: TimeSpan?) {
      self.member = member
      self.roundTrip = roundTrip
    }
  }

  /// What a secretary holds of a leader's log.
  public struct Holdings: Sendable, Hashable {
    /// The leader's term.
    public var term: Term
    /// The last entry.
    public var end: LogIndex
    /// The leader's commit index as far as the secretary was told.
    public var commit: LogIndex

    /// Creates a summary of the entries held.
    public init(term: Term, end: LogIndex, commit: LogIndex) {
      self.term = term
      self.end = end
      self.commit = commit
    }
  }

  /// Creates the message.
  public init(
    incarnation: Incarnation, locality: Locality, capacity: UInt16, isRetiring: Bool, feed: Holdings?,
    survey: Survey = Survey(asked: .zero, paths: [])
  ) {
    self.incarnation = incarnation
    self.locality = locality
    self.capacity = capacity
    self.isRetiring = isRetiring
    self.feed = feed
    self.survey = survey
  }
}

extension Enlistment: Announcement {
  static var kind: FrameKind { .enlistment }
  var wrapped: Message { .enlistment(self) }

  var isPlausible: Bool {
    // The sum of two round trips must not overflow.
    survey.paths.allSatisfy { $0.member <= .largest && (.zero ... .seconds(3_600)).contains($0.roundTrip ?? .zero) }
  }

  func write(to writer: inout some FieldWriter) {
    writer.incarnation(incarnation)
    writer.number(locality.rawValue)
    writer.number(capacity)
    writer.flag(isRetiring)
    writer.flag(feed != nil)
    if let feed {
      writer.term(feed.term)
      writer.index(feed.end)
      writer.index(feed.commit)
    }
    writer.instant(survey.asked)
    writer.number(UInt32(survey.paths.count))
    for path in survey.paths {
      writer.node(path.member)
      writer.number(path.roundTrip?.nanoseconds ?? -1)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    incarnation = reader.incarnation()
    locality = Locality(reader.number(UInt16.self))
    capacity = reader.number(UInt16.self)
    isRetiring = try reader.flag()
    feed = try reader.flag() ? Holdings(term: reader.term(), end: reader.index(), commit: reader.index()) : nil
    survey = Survey(asked: reader.instant(), paths: [])
    for _ in 0..<(try reader.count(.paths, limit: reader.limits.listLength, minimumSize: 12)) {
      let (member, span) = (reader.node(), reader.span())
      survey.paths.append(Path(member: member, roundTrip: span < .zero ? nil : span))
    }
  }
}

/// The response to an enlistment, which names the current leader.
public struct EnlistmentAnswer: Sendable, Hashable {
  /// The sender's term.
  public var term: Term
  /// The leader of that term as far as the sender knows.
  public var leader: NodeID?
  /// The echoed send time of the enlistment, on the secretary's clock.
  public var asked: Instant

  /// Creates the message.
  public init(term: Term, leader: NodeID?, asked: Instant) {
    self.term = term
    self.leader = leader
    self.asked = asked
  }
}

extension EnlistmentAnswer: Announcement {
  static var kind: FrameKind { .enlistmentAnswer }
  var wrapped: Message { .enlistmentAnswer(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.optionalNode(leader)
    writer.instant(asked)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    leader = reader.optionalNode()
    asked = reader.instant()
  }
}
