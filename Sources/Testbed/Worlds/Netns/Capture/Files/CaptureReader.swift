import RaftBase

/// Reads a capture file packet by packet, treating it as untrusted input.
///
/// For any input it returns packets or throws, and buffers one block of the file at a time. It reads both byte orders,
/// and microsecond and nanosecond timestamps. A truncated last record is not an error: the writer was killed.
final class CaptureReader {
  /// Whether the file ends within a record, or within its header; known once ``next()`` has returned nil.
  private(set) var isCutOff = false

  private let file: OpenFile<CaptureError>
  private let name: String
  private let buffer = UnsafeMutableRawBufferPointer.allocate(
    byteCount: 2 * (CaptureFormat.longestPacket + CaptureFormat.recordHeaderSize), alignment: 16)
  /// The range of the buffer that is filled but not consumed yet.
  private var unread = 0..<0
  /// Where `unread` begins in the file.
  private var offset: UInt64 = 0
  private var isSwapped = false
  private var isInNanoseconds = true

  /// Opens a file and checks its header.
  init(path: String) throws(CaptureError) {
    file = try .open(path)
    name = path.split(separator: "/").suffix(2).joined(separator: "/")
    guard try fill(CaptureFormat.headerSize) else {
      isCutOff = true
      return
    }
    try readHeader()
  }

  deinit { buffer.deallocate() }

  private func readHeader() throws(CaptureError) {
    let magic = number(at: 0)
    switch magic {
    case CaptureFormat.nanoseconds: break
    case CaptureFormat.microseconds: isInNanoseconds = false
    case CaptureFormat.nanoseconds.byteSwapped: isSwapped = true
    case CaptureFormat.microseconds.byteSwapped: (isSwapped, isInNanoseconds) = (true, false)
    default: throw malformed(at: 0, found: "0x\(String(magic, radix: 16))", expected: "the beginning of a pcap file")
    }
    let versions = number(at: 4)
    let major = isSwapped ? versions >> 16 : versions & 0xFFFF
    guard major == 2 else { throw malformed(at: 4, found: "version \(major)", expected: "version 2") }
    // The upper bits may hold the length of the frame check sequence.
    let kind = number(at: 20) & 0x03FF_FFFF
    guard kind == CaptureFormat.linuxCooked2 else {
      throw malformed(
        at: 20, found: "packets of type \(kind)", expected: "\(CaptureFormat.linuxCooked2), Linux cooked version 2")
    }
    consume(CaptureFormat.headerSize)
  }

  /// The next packet; nil at the end of the file.
  func next() throws(CaptureError) -> CapturedPacket? {
    guard !isCutOff, try fill(CaptureFormat.recordHeaderSize) else {
      isCutOff = isCutOff || !unread.isEmpty
      return nil
    }
    let (seconds, fraction, kept, length) = (number(at: 0), number(at: 4), number(at: 8), number(at: 12))
    guard fraction < (isInNanoseconds ? 1_000_000_000 : 1_000_000) else {
      throw malformed(at: 4, found: "\(fraction) as a part of a second", expected: "less than one second")
    }
    guard kept <= CaptureFormat.longestPacket else {
      throw malformed(at: 8, found: "a packet of \(kept) bytes", expected: "at most \(CaptureFormat.longestPacket)")
    }
    guard length >= kept, length <= Int32.max else {
      throw malformed(at: 12, found: "\(length) bytes on the wire", expected: "at least the \(kept) that were kept")
    }
    let size = CaptureFormat.recordHeaderSize + Int(kept)
    guard try fill(size) else {
      isCutOff = true
      return nil
    }
    let start = unread.lowerBound + CaptureFormat.recordHeaderSize
    let packet = CapturedPacket(
      time: Int64(seconds) * 1_000_000_000 + Int64(fraction) * (isInNanoseconds ? 1 : 1_000), length: Int(length),
      bytes: UnsafeRawBufferPointer(rebasing: buffer[start..<start + Int(kept)]))
    consume(size)
    return packet
  }

  /// Reads a 32-bit integer in the file's byte order.
  private func number(at place: Int) -> UInt32 {
    let value = buffer.loadUnaligned(fromByteOffset: unread.lowerBound + place, as: UInt32.self)
    return isSwapped ? value.byteSwapped : value
  }

  private func consume(_ count: Int) {
    unread = unread.lowerBound + count..<unread.upperBound
    offset += UInt64(count)
  }

  /// Reads until `count` bytes are buffered; false if the file ends first.
  private func fill(_ count: Int) throws(CaptureError) -> Bool {
    while unread.count < count {
      if buffer.count - unread.lowerBound < count {
        buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: buffer[unread]))
        unread = 0..<unread.count
      }
      let read = try file.readSome(into: UnsafeMutableRawBufferPointer(rebasing: buffer[unread.upperBound...]))
      guard read > 0 else { return false }
      unread = unread.lowerBound..<unread.upperBound + read
    }
    return true
  }

  private func malformed(at place: Int, found: String, expected: String) -> CaptureError {
    .malformed(file: name, offset: offset + UInt64(place), found: found, expected: expected)
  }
}
