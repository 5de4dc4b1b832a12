import Raft

/// Restores the sections of a snapshot that a state wrote itself.
package protocol SectionRestorer: Sendable {
  associatedtype State: ReplicatedState

  /// Throws if the state cannot hold a snapshot of this version.
  init(version: UInt8, _ setup: State.Setup) throws(SnapshotError)
  /// The bytes by which a frame may exceed the size of a key plus a value.
  var extraFrameBytes: Int { get }
  mutating func begin(_ header: SnapshotHeader, at offset: Int, in state: inout State) throws(SnapshotError)
  mutating func restore(_ frame: SnapshotFrame, into state: inout State) throws(SnapshotError)
  /// Whether frames that the header announced before the sessions are missing.
  var awaitsFramesBeforeSessions: Bool { get }
  /// Whether the trailer may follow.
  var isComplete: Bool { get }
  /// Called once the checksum is verified.
  mutating func finish(_ state: inout State, at offset: Int) throws(SnapshotError)
}

/// A frame of a snapshot, not decoded yet.
package struct SnapshotFrame {
  package let kind: UInt8
  /// Its byte offset in the snapshot.
  package let offset: Int
  /// Whether all sessions came before it.
  package let followsSessions: Bool
  fileprivate let body: ByteReader

  /// The error for a frame of a kind that the state does not know.
  package var unknownKind: SnapshotError { .malformed(.unknownKind(kind), offset: offset) }

  /// Decodes the body, all of which `read` must consume.
  @inline(__always)
  package func decode<Value>(_ read: (inout ByteReader) throws(CodingError) -> Value) throws(SnapshotError) -> Value {
    var reader = body
    do {
      let value = try read(&reader)
      try reader.expectEnd()
      return value
    } catch {
      throw .malformed(error, offset: offset)
    }
  }
}

/// Builds and fully validates a new state from the chunks of a snapshot, which may be split at any byte.
///
/// After an error the restorer repeats that error. In addition to the new state it holds one chunk and a few frames.
package struct StateRestorer<State: ReplicatedState>: Sendable {
  private let setup: State.Setup
  /// Nil before the version byte.
  private(set) var sections: State.Restorer?
  private var largestFrame: UInt64 = 0
  /// Nil before the header.
  private var state: State?
  private var isFinished = false
  private var sessionsLeft: UInt64 = 0
  private var lastUse = LogIndex.zero
  private var checksum = StableHash(seed: SnapshotFormat.checksumSeed)
  private var failure: SnapshotError?
  private var pending: [UInt8] = []
  /// The number of consumed bytes in `pending`, and the number of snapshot bytes before `pending`.
  private var start = 0
  private var offset = 0

  /// `setup` must be that of the state that produced the snapshot.
  package init(_ setup: State.Setup) { self.setup = setup }

  /// Consumes the next bytes of the snapshot.
  package mutating func consume(_ chunk: [UInt8]) throws(SnapshotError) {
    if let failure { throw failure }
    pending.append(contentsOf: chunk)
    do {
      while try step() {}
    } catch {
      failure = error
      pending = []
      throw error
    }
    pending.removeFirst(start)
    offset += start
    start = 0
  }

  /// The restored state, once the whole snapshot was consumed and found intact.
  package func finish() throws(SnapshotError) -> State {
    if let failure { throw failure }
    guard isFinished, let state else { throw .incomplete(bytes: offset + pending.count) }
    return state
  }

  /// Consumes the next part of the pending bytes; false when more bytes are needed.
  private mutating func step() throws(SnapshotError) -> Bool {
    if sections == nil { return try readPreamble() }
    if isFinished {
      if start < pending.count { throw .trailingBytes(offset: offset + start) }
      return false
    }
    guard let range = try nextFrame() else { return false }
    var body = ByteReader(pending, in: range)
    guard let kind = try? body.byte() else { throw .malformed(.truncated(at: 0), offset: offset + start) }
    try restore(SnapshotFrame(kind: kind, offset: offset + start, followsSessions: sessionsLeft == 0, body: body))
    checksum.combine(SnapshotFormat.frameHash(pending, in: range))
    start = range.upperBound
    return true
  }

  private mutating func readPreamble() throws(SnapshotError) -> Bool {
    let magic = SnapshotFormat.magic
    guard zip(pending, magic).allSatisfy(==) else { throw .notASnapshot }
    guard pending.count > magic.count else { return false }
    let version = pending[magic.count]
    guard (SnapshotFormat.version...SnapshotFormat.versionWithMachine).contains(version) else {
      throw .unknownVersion(version)
    }
    sections = try State.Restorer(version: version, setup)
    largestFrame =
      UInt64(setup.limits.keyBytes) + UInt64(setup.limits.valueBytes) + UInt64(64 + sections!.extraFrameBytes)
    start = magic.count + 1
    return true
  }

  /// The range of the next frame's bytes; nil if the frame is incomplete.
  private func nextFrame() throws(SnapshotError) -> Range<Int>? {
    var reader = ByteReader(pending, in: start..<pending.count)
    let length: UInt64
    do {
      length = try reader.varint()
    } catch .truncated {
      return nil
    } catch {
      throw .malformed(error, offset: offset + start)
    }
    guard length <= largestFrame else {
      throw .frameTooLong(length, offset: offset + start)
    }
    guard UInt64(reader.remaining) >= length else { return nil }
    let first = start + reader.offset
    return first..<first + Int(length)
  }

  private mutating func restore(_ frame: SnapshotFrame) throws(SnapshotError) {
    guard (state == nil) == (frame.kind == SnapshotFormat.Kind.header) else { throw .wrongOrder(offset: frame.offset) }
    switch frame.kind {
    case SnapshotFormat.Kind.header:
      let header = try frame.decode(SnapshotHeader.init(from:))
      guard header.limits == setup.limits else { throw .otherLimits(header.limits) }
      sessionsLeft = header.sessions
      state = State(setup)
      state!.appliedIndex = header.appliedIndex
      state!.sessions = SessionTable(capacity: header.limits.sessions, watermark: header.watermark)
      try sections!.begin(header, at: frame.offset, in: &state!)
    case SnapshotFormat.Kind.session: try restoreSession(frame)
    case SnapshotFormat.Kind.trailer:
      let expected = try frame.decode { (reader) throws(CodingError) in try reader.word() }
      guard sessionsLeft == 0, sections!.isComplete else { throw .wrongCount(offset: frame.offset) }
      guard expected == checksum.value else { throw .checksumMismatch }
      try sections!.finish(&state!, at: frame.offset)
      isFinished = true
    default: try sections!.restore(frame, into: &state!)
    }
  }

  private mutating func restoreSession(_ frame: SnapshotFrame) throws(SnapshotError) {
    let (client, sequence, used, result) = try frame.decode { (reader) throws(CodingError) in
      (
        ClientID(try reader.varint()), SequenceNumber(try reader.varint()), LogIndex(try reader.varint()),
        try State.Output(from: &reader)
      )
    }
    guard !sections!.awaitsFramesBeforeSessions, sessionsLeft > 0, state!.sessionCount < setup.limits.sessions else {
      throw .wrongCount(offset: frame.offset)
    }
    guard used >= lastUse, used <= state!.appliedIndex, client != .sessionless, !state!.sessions.contains(client) else {
      throw .wrongOrder(offset: frame.offset)
    }
    sessionsLeft -= 1
    lastUse = used
    state!.sessions.remember(client, sequence, result, at: used)
  }
}
