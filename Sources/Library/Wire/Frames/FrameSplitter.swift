import Raft

/// Splits a byte stream into frames, without I/O. The stream may arrive in chunks of any size.
///
/// ```swift
/// var cursor = 0
/// while let frame = try splitter.next(in: chunk, from: &cursor) { handle(frame) }
/// ```
///
/// A frame within one chunk is returned without copying. A frame that spans chunks is reassembled in an internal
/// buffer, which grows with the bytes actually received, never with the size that a header claims.
package struct FrameSplitter: ~Copyable {
  /// The limits; a host raises them after the handshake.
  package var limits: FrameLimits
  /// The start of an incomplete frame.
  private var pending: UnsafeMutableRawBufferPointer
  private var pendingCount = 0
  /// Whether `pending` holds a frame that was returned, to be cleared by the next call.
  private var isSpent = false
  private var failure: WireError?

  /// The maximum buffer capacity retained between frames.
  private static let keptCapacity = 1 << 20

  /// Starts at the beginning of a stream.
  package init(limits: FrameLimits) {
    self.limits = limits
    pending = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  }

  deinit { pending.deallocate() }

  /// The buffered bytes of an incomplete frame.
  package var heldBytes: Int { isSpent ? 0 : pendingCount }

  /// The allocated size of the reassembly buffer in bytes.
  package var capacity: Int { pending.count }

  /// The next complete frame, valid until the next call; nil when all of `chunk` is consumed.
  ///
  /// Throws at the first invalid header, and repeats that error on every later call.
  package mutating func next(
    in chunk: UnsafeRawBufferPointer, from cursor: inout Int
  ) throws(WireError) -> RawFrame? {
    if let failure { throw failure }
    if isSpent {
      isSpent = false
      pendingCount = 0
      // A rare large frame must not hold its memory for the connection's lifetime.
      if pending.count > FrameSplitter.keptCapacity { release() }
    }
    do {
      return pendingCount == 0 ? try takeWhole(in: chunk, from: &cursor) : try complete(in: chunk, from: &cursor)
    } catch {
      failure = error
      throw error
    }
  }

  /// Reads a frame that begins in the chunk.
  @inline(__always)
  private mutating func takeWhole(
    in chunk: UnsafeRawBufferPointer, from cursor: inout Int
  ) throws(WireError) -> RawFrame? {
    let rest = UnsafeRawBufferPointer(rebasing: chunk[cursor...])
    if rest.count >= FrameHeader.size {
      let header = try FrameHeader(reading: rest, limits: limits)
      let size = FrameHeader.size + header.bodySize
      if rest.count >= size {
        cursor += size
        return RawFrame(header: header, body: UnsafeRawBufferPointer(rebasing: rest[FrameHeader.size..<size]))
      }
    }
    hold(rest.count, of: chunk, from: &cursor)
    return nil
  }

  /// Continues a frame that began in an earlier chunk.
  private mutating func complete(
    in chunk: UnsafeRawBufferPointer, from cursor: inout Int
  ) throws(WireError) -> RawFrame? {
    if pendingCount < FrameHeader.size {
      hold(min(FrameHeader.size - pendingCount, chunk.count - cursor), of: chunk, from: &cursor)
      guard pendingCount >= FrameHeader.size else { return nil }
    }
    let header = try FrameHeader(reading: UnsafeRawBufferPointer(pending), limits: limits)
    let size = FrameHeader.size + header.bodySize
    hold(min(size - pendingCount, chunk.count - cursor), of: chunk, from: &cursor)
    guard pendingCount == size else { return nil }
    isSpent = true
    return RawFrame(header: header, body: UnsafeRawBufferPointer(rebasing: pending[FrameHeader.size..<size]))
  }

  private mutating func hold(_ count: Int, of chunk: UnsafeRawBufferPointer, from cursor: inout Int) {
    guard count > 0 else { return }
    if pendingCount + count > pending.count { grow(to: pendingCount + count) }
    (pending.baseAddress! + pendingCount).copyMemory(from: chunk.baseAddress! + cursor, byteCount: count)
    pendingCount += count
    cursor += count
  }

  private mutating func release() {
    pending.deallocate()
    pending = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  }

  private mutating func grow(to count: Int) {
    let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: max(256, 2 * pending.count, count), alignment: 16)
    if pendingCount > 0 { larger.copyMemory(from: UnsafeRawBufferPointer(rebasing: pending[..<pendingCount])) }
    pending.deallocate()
    pending = larger
  }
}
