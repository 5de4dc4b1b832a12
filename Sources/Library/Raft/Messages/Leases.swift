// Times are on the holder's clock, and identify its requests.

/// Asks the leader for a read lease, or for its renewal.
public struct LeaseRequest: Sendable, Hashable {
  package var term: Term
  /// The holder's process.
  package var incarnation: Incarnation
  package var sent: Instant
}

extension LeaseRequest: Announcement {
  static var kind: FrameKind { .leaseRequest }
  var wrapped: Message { .leaseRequest(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.incarnation(incarnation)
    writer.instant(sent)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    incarnation = reader.incarnation()
    sent = reader.instant()
  }
}

/// Grants or renews a read lease.
public struct LeaseGrant: Sendable, Hashable {
  package var term: Term
  /// The holder's process.
  package var incarnation: Incarnation
  /// When the request was sent.
  package var requested: Instant
  /// How long the lease lasts from then.
  package var span: TimeSpan
  /// Entries up to this one may commit without another ack.
  package var floor: LogIndex
}

extension LeaseGrant: Announcement {
  static var kind: FrameKind { .leaseGrant }
  var wrapped: Message { .leaseGrant(self) }
  var isPlausible: Bool { term.isInRange && floor.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.incarnation(incarnation)
    writer.instant(requested)
    writer.span(span)
    writer.index(floor)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    incarnation = reader.incarnation()
    requested = reader.instant()
    span = reader.span()
    floor = reader.index()
  }
}

/// Gives a read lease back.
public struct LeaseRelease: Sendable, Hashable {
  package var term: Term
  /// The holder's process.
  package var incarnation: Incarnation
  /// The holder uses no grant for a request that it has sent up to this time.
  package var through: Instant
}

extension LeaseRelease: Announcement {
  static var kind: FrameKind { .leaseRelease }
  var wrapped: Message { .leaseRelease(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.incarnation(incarnation)
    writer.instant(through)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    incarnation = reader.incarnation()
    through = reader.instant()
  }
}

/// Asks a holder to release its lease.
public struct LeaseRecall: Sendable, Hashable {
  package var term: Term
}

extension LeaseRecall: Announcement {
  static var kind: FrameKind { .leaseRecall }
  var wrapped: Message { .leaseRecall(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
  }
}

/// Tells a holder which keys the entries after `previous` up to `last` may change.
public struct Invalidation: Sendable, Hashable {
  package var term: Term
  package var previous: LogIndex
  package var last: LogIndex
  package var footprint: Footprint
}

extension Invalidation: Announcement {
  static var kind: FrameKind { .invalidation }
  var wrapped: Message { .invalidation(self) }
  var isPlausible: Bool { term.isInRange && previous <= last && last.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.index(previous)
    writer.index(last)
    writer.flag(footprint.isEverything)
    writer.number(UInt32(footprint.keys.count))
    for key in footprint.keys { writer.number(key) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    previous = reader.index()
    last = reader.index()
    footprint = Footprint()
    if try reader.flag() { footprint.insertEverything() }
    for _ in 0..<(try reader.count(.keys, limit: Footprint.capacity, minimumSize: 2)) {
      footprint.insert(reader.number(UInt16.self))
    }
  }
}

/// The response to an invalidation.
public struct InvalidationAck: Sendable, Hashable {
  package var term: Term
  /// The holder's process.
  package var incarnation: Incarnation
  /// The holder knows the footprints of all entries up to this one.
  package var covered: LogIndex
}

extension InvalidationAck: Announcement {
  static var kind: FrameKind { .invalidationAck }
  var wrapped: Message { .invalidationAck(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.incarnation(incarnation)
    writer.index(covered)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    incarnation = reader.incarnation()
    covered = reader.index()
  }
}
