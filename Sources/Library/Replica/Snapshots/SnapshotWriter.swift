import Raft

/// The sections that a state writes to a snapshot, before and after the sessions.
package struct SnapshotLayout: Sendable {
  var version: UInt8
  var entries: Int
  var records: SnapshotHeader.Records?
  var beforeSessions: [any SnapshotSection]
  var afterSessions: [any SnapshotSection]

  package init(
    version: UInt8, entries: Int = 0, records: SnapshotHeader.Records? = nil,
    beforeSessions: [any SnapshotSection] = [], afterSessions: [any SnapshotSection] = []
  ) {
    (self.version, self.entries, self.records) = (version, entries, records)
    (self.beforeSessions, self.afterSessions) = (beforeSessions, afterSessions)
  }
}

/// Consecutive frames of a snapshot.
package protocol SnapshotSection: Sendable {
  /// Adds at least one frame, and no more once `frames` is full; false when the section has ended.
  mutating func write(to frames: inout SnapshotFrames) -> Bool
}

/// The encoded frames that a ``SnapshotWriter`` has not returned yet: at most one chunk plus one frame.
package struct SnapshotFrames: Sendable {
  fileprivate var pending = ByteWriter(capacity: 0)
  fileprivate var checksum = StableHash(seed: SnapshotFormat.checksumSeed)
  fileprivate let chunkBytes: Int

  /// Whether there are enough bytes for a chunk.
  package var isFull: Bool { pending.result.count >= chunkBytes }

  package mutating func add(_ kind: UInt8, _ write: (inout ByteWriter) -> Void) {
    var body = ByteWriter(capacity: 64)
    write(&body)
    add(kind, size: body.result.count) { $0.raw(body.result) }
  }

  /// Adds a frame without allocating; `write` writes exactly `size` bytes.
  @inline(__always)
  package mutating func add(_ kind: UInt8, size: Int, _ write: (inout ByteWriter) -> Void) {
    let start = begin(kind, size: size)
    write(&pending)
    end(from: start)
  }

  private mutating func begin(_ kind: UInt8, size: Int) -> Int {
    pending.varint(UInt64(1 + size))
    pending.byte(kind)
    return pending.result.count - 1
  }

  private mutating func end(from start: Int) {
    checksum.combine(SnapshotFormat.frameHash(pending.result, in: start..<pending.result.count))
  }
}

/// Encodes a copy of a state chunk by chunk, while the replica's own state keeps changing.
///
/// All chunks but the last have the same size. Replicas at the same index of the log give the same bytes.
package struct SnapshotWriter: Sequence, IteratorProtocol, Sendable {
  /// Nil once the header is written.
  private var state: (any ReplicatedState)?
  /// The remaining sections, in reverse order.
  private var sections: [any SnapshotSection] = []
  private var hasTrailer = false
  private var frames: SnapshotFrames
  /// How many of the pending bytes have been returned.
  private var start = 0

  fileprivate init(_ state: (any ReplicatedState)?, chunkBytes: Int) {
    self.state = state
    frames = SnapshotFrames(chunkBytes: Swift.max(1, chunkBytes))
  }

  /// The snapshot of any state before its first command.
  package static func empty(_ limits: StoreLimits) -> [UInt8] {
    var writer = SnapshotWriter(nil, chunkBytes: 4_096)
    writer.write(SnapshotHeader(limits: limits), version: SnapshotFormat.version)
    return writer.flatMap { $0 }
  }

  /// The next chunk, never empty; nil after the last one.
  package mutating func next() -> [UInt8]? {
    if frames.pending.result.count - start < frames.chunkBytes {
      frames.pending.removeFirst(start)
      start = 0
      fill()
    }
    let end = Swift.min(start + frames.chunkBytes, frames.pending.result.count)
    guard start < end else { return nil }
    defer { start = end }
    return Array(frames.pending.result[start..<end])
  }

  private mutating func fill() {
    if let state = state.take() { begin(state) }
    while !frames.isFull, !sections.isEmpty {
      if !sections[sections.count - 1].write(to: &frames) { sections.removeLast() }
    }
    guard sections.isEmpty, !hasTrailer else { return }
    let checksum = frames.checksum.value
    frames.add(SnapshotFormat.Kind.trailer) { $0.word(checksum) }
    hasTrailer = true
  }

  private mutating func begin(_ state: some ReplicatedState) {
    let layout = state.snapshotLayout
    let header = SnapshotHeader(
      limits: state.limits, appliedIndex: state.appliedIndex, watermark: state.sessions.watermark,
      entries: UInt64(layout.entries), sessions: UInt64(state.sessions.count), records: layout.records)
    write(header, version: layout.version)
    sections = (layout.beforeSessions + [SessionSection(table: state.sessions)] + layout.afterSessions).reversed()
  }

  private mutating func write(_ header: SnapshotHeader, version: UInt8) {
    frames.pending.raw(SnapshotFormat.magic + [version])
    frames.add(SnapshotFormat.Kind.header, header.write)
  }
}

private struct SessionSection<Output: StateOutput>: SnapshotSection {
  let table: SessionTable<Output>
  var slot: Int32?

  mutating func write(to frames: inout SnapshotFrames) -> Bool {
    guard let (next, session) = table.next(after: slot) else { return false }
    slot = next
    frames.add(SnapshotFormat.Kind.session) { writer in
      writer.varint(session.client.rawValue)
      writer.varint(session.sequence.rawValue)
      writer.varint(session.lastUse.rawValue)
      session.result.write(to: &writer)
    }
    return true
  }
}

extension ReplicatedState {
  /// A point-in-time snapshot of the state, in chunks of `chunkBytes`.
  package func snapshot(chunkBytes: Int = 256 << 10) -> SnapshotWriter { SnapshotWriter(self, chunkBytes: chunkBytes) }
}
