import Raft

extension HolderMessage {
  package static let encodedSize = 17

  func write(to writer: inout WireWriter) {
    let (tag, incarnation, number): (UInt8, Incarnation, UInt64) =
      switch self {
      case .request(let holder, let sent): (1, holder, UInt64(bitPattern: sent.nanoseconds))
      case .ack(let holder, let covered): (2, holder, covered.rawValue)
      case .release(let holder, let through): (3, holder, UInt64(bitPattern: through.nanoseconds))
      }
    writer.byte(tag)
    writer.number(incarnation.rawValue)
    writer.number(number)
  }

  /// Nil for a tag of a later version.
  init?(from reader: inout WireReader) throws(WireError) {
    let tag = reader.byte()
    guard (1...3).contains(tag) else { return nil }
    try reader.need(Self.encodedSize - 1, .fields)
    let holder = Incarnation(reader.number(UInt64.self))
    switch tag {
    case 1: self = .request(holder, sent: Instant(nanoseconds: reader.number(Int64.self)))
    case 2: self = .ack(holder, covered: reader.index())
    default: self = .release(holder, through: Instant(nanoseconds: reader.number(Int64.self)))
    }
  }
}

extension GrantorMessage {
  package var encodedSize: Int {
    switch self {
    case .grant: 33
    case .invalidation(_, _, let footprint): 19 + 2 * footprint.keys.count
    case .recall: 1
    }
  }

  func write(to writer: inout WireWriter) {
    switch self {
    case .grant(let holder, let requested, let span, let floor):
      writer.byte(1)
      writer.number(holder.rawValue)
      writer.number(requested.nanoseconds)
      writer.number(span.nanoseconds)
      writer.index(floor)
    case .invalidation(let previous, let last, let footprint):
      writer.byte(2)
      writer.index(previous)
      writer.index(last)
      writer.number(footprint.isEverything ? UInt16.max : UInt16(footprint.keys.count))
      for key in footprint.keys { writer.number(key) }
    case .recall: writer.byte(3)
    }
  }

  /// Nil for a tag of a later version.
  init?(from reader: inout WireReader) throws(WireError) {
    switch reader.byte() {
    case 1:
      try reader.need(32, .fields)
      let (holder, requested) = (
        Incarnation(reader.number(UInt64.self)), Instant(nanoseconds: reader.number(Int64.self))
      )
      let span = TimeSpan(nanoseconds: reader.number(Int64.self))
      self = .grant(holder, requested: requested, span: span, floor: reader.index())
    case 2:
      try reader.need(18, .fields)
      let (previous, last, count) = (reader.index(), reader.index(), reader.number(UInt16.self))
      var footprint = Footprint()
      if count == .max {
        footprint.insertEverything()
      } else {
        try reader.need(2 * Int(count), .fields)
        for _ in 0..<count { footprint.insert(reader.number(UInt16.self)) }
      }
      self = .invalidation(after: previous, through: last, footprint)
    case 3: self = .recall
    default: return nil
    }
  }
}
