/// Entries for a follower's log (Raft thesis, 3.5); with no entries, a probe for where the logs agree.
public struct AppendEntries: Sendable, Hashable {
  /// The leader's term.
  public var term: Term
  /// The round that this message belongs to.
  public var round: Round
  /// The entry before the first one carried.
  public var previous: LogPosition
  /// The leader's commit index at send time. A follower accepts a configuration entry only together with the commit of
  /// the previous one.
  public var commit: LogIndex
  /// Consecutive entries that follow `previous`; shared between all followers that get the same ones.
  public var entries: [Entry]

  /// Creates the message.
  @inlinable
  public init(term: Term, round: Round, previous: LogPosition, commit: LogIndex, entries: [Entry]) {
    self.term = term
    self.round = round
    self.previous = previous
    self.commit = commit
    self.entries = entries
  }

  /// The index of the last entry described by this message.
  @inlinable
  public var lastIndex: LogIndex { previous.index + entries.count }

  /// Whether each configuration from `offset` on follows one that is known to be committed. Otherwise the follower could later
  /// campaign under a configuration that is two changes old.
  func coversConfigurations(from offset: Int, after pending: LogIndex?, commit known: LogIndex) -> Bool {
    let indices = entries.indices[offset...].filter { entries[$0].isConfiguration }.map { previous.index + $0 + 1 }
    return ([pending ?? .zero] + indices).dropLast().allSatisfy { $0 <= max(commit, known) }
  }
}

extension AppendEntries: Announcement {
  static var kind: FrameKind { .appendEntries }
  static var isUrgent: Bool { false }
  var wrapped: Message { .appendEntries(self) }
  var carriedEntries: [Entry]? { entries }
  var isPlausible: Bool { scan != nil }

  /// A summary of the entries; nil if a number is out of range, or the terms decrease or exceed the message's.
  @inline(__always)
  var scan: EntryScan? {
    term.isInRange && previous.index.isInRange ? entries.scan(from: previous.term, to: term) : nil
  }

  @inline(__always)
  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.position(previous)
    writer.index(commit)
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    previous = reader.position()
    commit = reader.index()
    entries = try EntriesSection.read(from: &reader)
  }
}

/// The sender's durable log agrees with the leader's up to `match`.
public struct AppendAccepted: Sendable, Hashable {
  /// The follower's term.
  public var term: Term
  /// The round of the request.
  public var round: Round
  /// The last entry of the request. Never the end of the follower's log, which may hold entries of an older leader.
  public var match: LogIndex

  /// Creates the message.
  @inlinable
  public init(term: Term, round: Round, match: LogIndex) {
    self.term = term
    self.round = round
    self.match = match
  }
}

extension AppendAccepted: DurablePromise {
  static var kind: FrameKind { .appendAccepted }
  var wrapped: Message { .appendAccepted(self) }
  var isPlausible: Bool { term.isInRange && match.isInRange }

  @inline(__always)
  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.index(match)
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    match = reader.index()
  }
}

/// The sender's log has no entry at `previous`, or one with a different term.
public struct AppendRejected: Sendable, Hashable {
  /// The follower's term.
  public var term: Term
  /// The round of the request.
  public var round: Round
  /// The position that did not match.
  public var previous: LogIndex
  /// The latest position of the follower's log that can still match.
  public var hint: LogPosition

  /// Creates the message.
  public init(term: Term, round: Round, previous: LogIndex, hint: LogPosition) {
    self.term = term
    self.round = round
    self.previous = previous
    self.hint = hint
  }
}

extension AppendRejected: Announcement {
  static var kind: FrameKind { .appendRejected }
  var wrapped: Message { .appendRejected(self) }
  var isPlausible: Bool { term.isInRange && previous.isInRange && hint.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.index(previous)
    writer.position(hint)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    previous = reader.index()
    hint = reader.position()
  }
}

/// The leader's heartbeat, with the commit index capped at what the follower is known to hold.
public struct Heartbeat: Sendable, Hashable {
  /// The leader's term.
  public var term: Term
  /// The round that this message belongs to.
  public var round: Round
  /// The smaller of the leader's commit index and the follower's match index.
  public var commit: LogIndex
  /// The first entry needed by members that lag, which a delegate or the next leader must still have; zero if there
  /// are none. To a witness it is the first entry that a full voter may lack.
  public var firstNeeded = LogIndex.zero
  /// To a witness, the first entry that it must keep even beyond its limit, since too few full voters have it.
  package var firstUncopied = LogIndex.zero
  /// The member from which the follower is to fetch the committed entries that it is missing.
  package var backlogSource: NodeID?

  /// Creates the message.
  @inlinable
  public init(term: Term, round: Round, commit: LogIndex) {
    self.term = term
    self.round = round
    self.commit = commit
  }
}

extension Heartbeat: Announcement {
  static var kind: FrameKind { .heartbeat }
  var wrapped: Message { .heartbeat(self) }
  var isPlausible: Bool { term.isInRange && commit.isInRange && backlogSource ?? .largest <= .largest }

  @inline(__always)
  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.index(commit)
    let concernsCatchUp = firstNeeded != .zero || backlogSource != nil
    writer.flag(concernsCatchUp)
    guard concernsCatchUp else { return }
    writer.index(firstNeeded)
    writer.index(firstUncopied)
    writer.optionalNode(backlogSource)
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    commit = reader.index()
    guard try reader.flag() else { return }
    firstNeeded = reader.index()
    firstUncopied = reader.index()
    backlogSource = reader.optionalNode()
  }
}

/// The response to a heartbeat. It acknowledges leadership for its round, but no log entries.
///
/// It also reports the member's health, so that a less healthy leader can transfer leadership.
public struct HeartbeatResponse: Sendable, Hashable {
  /// The follower's term.
  public var term: Term
  /// The round of the heartbeat.
  public var round: Round
  /// The condition of the follower's storage.
  public var storage: StorageCondition
  /// Whether the follower's last write, or the one in flight, took longer than an election timeout.
  public var isStorageSlow = false
  /// Whether the follower's machine is about to be shut down.
  public var isLeaving = false
  /// Whether the follower was recently too slow as leader.
  public var isEjected = false
  /// Whether the follower's process is about to exit.
  package var isStopping = false
  /// Whether the follower is a witness that can keep no more entries.
  package var isLogFull = false
  /// For how long after this round the follower neither votes nor campaigns, even if it restarts. Zero unless it is
  /// configured for leases, and then it does not count towards the leader's lease.
  public var leasePromise = TimeSpan.zero
  /// How long the follower's last write, or the one in flight, took; zero if that is at most 10 ms.
  public var storageDelay = TimeSpan.zero
  /// With a ``storageDelay``, the leader's last entry that has arrived and waits for the disk; otherwise zero. It is no ack.
  public var received = LogIndex.zero
  /// With a ``storageDelay``, the part of it that is due to the amount of data.
  package var diskDelay = TimeSpan.zero
  /// The follower's ``RaftNode/priority``.
  public var priority = RaftNode.defaultPriority
  package var fetch = Fetch.idle
  /// A voter whose campaign the follower has ignored since its last response.
  package var ignoredCandidate: NodeID?

  /// The state of the follower's fetch from the heartbeat's `backlogSource`.
  @usableFromInline
  package enum Fetch: UInt8, Sendable, Hashable {
    /// It fetches nothing, or was rejected.
    case idle
    case catchingUp
    /// The source has sent all that it has.
    case live
  }

  /// Creates the response of a follower with healthy storage.
  @inlinable
  public init(term: Term, round: Round) { self.init(term: term, round: round, storage: .sound) }

  /// Creates the message.
  @inlinable
  public init(term: Term, round: Round, storage: StorageCondition) {
    self.term = term
    self.round = round
    self.storage = storage
  }
}

extension HeartbeatResponse: Announcement {
  static var kind: FrameKind { .heartbeatResponse }
  var wrapped: Message { .heartbeatResponse(self) }

  var isPlausible: Bool {
    // No disk stalls for 36 years.
    term.isInRange && storageDelay.nanoseconds < 1 << 60 && ignoredCandidate ?? .largest <= .largest
  }

  @inline(__always)
  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.byte(storage.rawValue)
    writer.byte(fetch.rawValue)
    writer.byte(priority)
    writer.flag(isStorageSlow)
    writer.flag(isLeaving)
    writer.byte((isEjected ? 1 : 0) | (isStopping ? 2 : 0) | (isLogFull ? 4 : 0) | (ignoredCandidate != nil ? 8 : 0))
    if let ignoredCandidate { writer.node(ignoredCandidate) }
    writer.flag(leasePromise > .zero)
    if leasePromise > .zero { writer.span(leasePromise) }
    writer.flag(storageDelay > .zero)
    guard storageDelay > .zero else { return }
    writer.span(storageDelay)
    writer.index(received)
    writer.span(diskDelay)
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    storage = try reader.tag(.condition)
    fetch = try reader.tag(.progress)
    priority = reader.byte()
    isStorageSlow = try reader.flag()
    isLeaving = try reader.flag()
    let bits = reader.byte()
    guard bits < 16 else { throw reader.error(.unknownValue(.flag, found: UInt64(bits)), back: 1) }
    isEjected = bits & 1 != 0
    isStopping = bits & 2 != 0
    isLogFull = bits & 4 != 0
    if bits & 8 != 0 { ignoredCandidate = reader.node() }
    if try reader.flag() { leasePromise = max(.zero, reader.span()) }
    guard try reader.flag() else { return }
    storageDelay = max(.zero, reader.span())
    received = reader.index()
    diskDelay = max(.zero, reader.span())
  }
}
