import Raft

extension AppendEntries {
  /// The bytes before the section of entries.
  static let headSize = 40

  @inline(__always)
  func writeHead(to writer: inout WireWriter) {
    writer.term(term)
    writer.round(round)
    writer.position(previous)
    writer.index(commit)
  }

  /// Reads everything but the entries.
  @inline(__always)
  init(headFrom reader: inout WireReader) throws(WireError) {
    try reader.need(AppendEntries.headSize, .fields)
    let term = reader.term()
    let round = reader.round()
    let previous = reader.position()
    self.init(term: term, round: round, previous: previous, commit: reader.index(), entries: [])
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    try self.init(headFrom: &reader)
    entries = try EntriesSection.read(from: &reader)
  }
}

extension AppendAccepted {
  static let encodedSize = 24

  @inline(__always)
  func write(to writer: inout WireWriter) {
    writer.term(term)
    writer.round(round)
    writer.index(match)
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(AppendAccepted.encodedSize, .fields)
    let term = reader.term()
    let round = reader.round()
    self.init(term: term, round: round, match: reader.index())
  }
}

extension AppendRejected {
  static let encodedSize = 40

  func write(to writer: inout WireWriter) {
    writer.term(term)
    writer.round(round)
    writer.index(previous)
    writer.position(hint)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(AppendRejected.encodedSize, .fields)
    let term = reader.term()
    let round = reader.round()
    let previous = reader.index()
    self.init(term: term, round: round, previous: previous, hint: reader.position())
  }
}

extension Heartbeat {
  private static let numbersSize = 24

  /// Includes the optional fields up to the last one that is set. Earlier versions neither write nor read them.
  var encodedSize: Int { Heartbeat.numbersSize + (backlogSource != nil ? 12 : firstNeeded == .zero ? 0 : 8) }

  @inline(__always)
  func write(to writer: inout WireWriter) {
    writer.term(term)
    writer.round(round)
    writer.index(commit)
    if firstNeeded != .zero || backlogSource != nil { writer.index(firstNeeded) }
    if let backlogSource { writer.node(backlogSource) }
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(Heartbeat.numbersSize, .fields)
    let term = reader.term()
    let round = reader.round()
    self.init(term: term, round: round, commit: reader.index())
    guard reader.remaining >= 8 else { return }
    firstNeeded = reader.index()
    if reader.remaining >= 4 { backlogSource = reader.optionalNode() }
  }
}

extension HeartbeatResponse {
  private static let numbersSize = 16
  private static let slowStorageBit: UInt8 = 1
  private static let leavingBit: UInt8 = 2
  private static let promiseBit: UInt8 = 4
  private static let delayBit: UInt8 = 8
  private static let ejectedBit: UInt8 = 16
  private static let fetchingBit: UInt8 = 32
  private static let liveFeedBit: UInt8 = 64
  private static let priorityBit: UInt8 = 128

  /// Includes the storage condition byte and, unless it is zero, a flags byte. Earlier versions neither write nor read
  /// them.
  var encodedSize: Int {
    HeartbeatResponse.numbersSize + (flags == 0 ? 1 : 2) + (leasePromise > .zero ? 8 : 0)
      + (storageDelay > .zero ? 16 : 0) + (priority != RaftNode.defaultPriority ? 1 : 0)
  }

  private var flags: UInt8 {
    var flags: UInt8 = 0
    if isStorageSlow { flags |= Self.slowStorageBit }
    if isLeaving { flags |= Self.leavingBit }
    if leasePromise > .zero { flags |= Self.promiseBit }
    if storageDelay > .zero { flags |= Self.delayBit }
    if isEjected { flags |= Self.ejectedBit }
    if fetch != .idle { flags |= fetch == .live ? Self.liveFeedBit : Self.fetchingBit }
    if priority != RaftNode.defaultPriority { flags |= Self.priorityBit }
    return flags
  }

  @inline(__always)
  func write(to writer: inout WireWriter) {
    writer.term(term)
    writer.round(round)
    writer.byte(storage.rawValue)
    if flags != 0 { writer.byte(flags) }
    if leasePromise > .zero { writer.number(UInt64(leasePromise.nanoseconds)) }
    if storageDelay > .zero {
      writer.number(UInt64(storageDelay.nanoseconds))
      writer.index(received)
    }
    if priority != RaftNode.defaultPriority { writer.byte(priority) }
  }

  @inline(__always)
  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(HeartbeatResponse.numbersSize, .fields)
    let term = reader.term()
    self.init(term: term, round: reader.round())
    guard reader.remaining > 0 else { return }
    let code = reader.byte()
    guard let condition = StorageCondition(rawValue: code) else {
      throw reader.error(.unknownValue(.condition, found: UInt64(code)), back: 1)
    }
    storage = condition
    guard reader.remaining > 0 else { return }
    let flags = reader.byte()
    isStorageSlow = flags & HeartbeatResponse.slowStorageBit != 0
    isLeaving = flags & HeartbeatResponse.leavingBit != 0
    isEjected = flags & HeartbeatResponse.ejectedBit != 0
    if flags & HeartbeatResponse.fetchingBit != 0 { fetch = .catchingUp }
    if flags & HeartbeatResponse.liveFeedBit != 0 { fetch = .live }
    if flags & HeartbeatResponse.promiseBit != 0 {
      try reader.need(8, .fields)
      leasePromise = TimeSpan(nanoseconds: Int64(clamping: reader.number(UInt64.self)))
    }
    if flags & HeartbeatResponse.delayBit != 0 {
      try reader.need(16, .fields)
      storageDelay = TimeSpan(nanoseconds: Int64(clamping: reader.number(UInt64.self)))
      received = reader.index()
    }
    guard flags & HeartbeatResponse.priorityBit != 0 else { return }
    try reader.need(1, .fields)
    priority = reader.byte()
  }
}
