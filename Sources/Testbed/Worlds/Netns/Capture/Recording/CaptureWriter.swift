import RaftBase

/// Writes packets to rotating capture files: each has a bounded size, and the oldest is removed when there are too
/// many.
///
/// On egress only a packet's headers are kept, because the packet was already recorded on ingress.
final class CaptureWriter {
  /// How many files a capture has at most.
  static let mostFiles = 8
  /// The smallest limit of a whole capture in bytes.
  static let smallestLimit = 8 << 20

  /// What was written.
  private(set) var report = RecordingReport()

  private let directory: CaptureDirectory
  private let fileLimit: Int
  private var output: OpenFile<CaptureError>
  private var buffer = BlockBuffer()
  /// The byte and packet counts of the existing files, newest last.
  private var files: [(number: Int, bytes: Int, packets: Int)]

  /// Prepares the directory, from which an earlier capture is removed, and creates the first file.
  init(_ directory: CaptureDirectory, limit: Int) throws(CaptureError) {
    self.directory = directory
    fileLimit = max(limit, Self.smallestLimit) / Self.mostFiles
    try directory.prepare()
    output = try .create(directory.file(1))
    files = [(1, 0, 0)]
    begin()
  }

  /// Adds the header of a file to the block.
  private func begin() {
    let header = CaptureFormat.header(packetLimit: PacketSource.packetLimit)
    header.withUnsafeBytes { buffer.append($0) }
    files[files.count - 1].bytes = header.count
    report.bytes += header.count
  }

  /// Adds a packet.
  func write(_ packet: CapturedPacket) throws(CaptureError) {
    var kept = packet.bytes
    if let headers = PacketHeaders(kept), headers.direction == .exit {
      kept = UnsafeRawBufferPointer(rebasing: kept[..<headers.headersSize])
    }
    let size = CaptureFormat.recordHeaderSize + kept.count
    if files[files.count - 1].bytes + size > fileLimit { try rotate() }
    if buffer.free < size { try flush() }
    let (seconds, fraction) = packet.time.quotientAndRemainder(dividingBy: 1_000_000_000)
    buffer.append(UInt32(truncatingIfNeeded: seconds))
    buffer.append(UInt32(truncatingIfNeeded: fraction))
    buffer.append(UInt32(kept.count))
    buffer.append(UInt32(clamping: max(packet.length, kept.count)))
    buffer.append(kept)
    files[files.count - 1].bytes += size
    files[files.count - 1].packets += 1
    report.bytes += size
    report.packets += 1
  }

  private func rotate() throws(CaptureError) {
    try flush()
    if files.count == Self.mostFiles {
      let oldest = files.removeFirst()
      try directory.remove(directory.file(oldest.number))
      report.removed += oldest.packets
      report.bytes -= oldest.bytes
    }
    let number = files[files.count - 1].number + 1
    output = try .create(directory.file(number))
    files.append((number, 0, 0))
    begin()
  }

  /// Writes the buffered bytes to the file.
  func flush() throws(CaptureError) {
    defer { buffer.removeAll() }
    try output.writeAll(buffer.bytes)
  }

  /// Flushes the remaining packets, and writes the report next to the capture files.
  func finish(dropped: Int) throws(CaptureError) -> RecordingReport {
    try flush()
    report.dropped = dropped
    let text = Array("\(report.line)\n".utf8)
    let file = try OpenFile<CaptureError>.create(directory.report)
    try text.withUnsafeBufferPointer { (bytes) throws(CaptureError) in
      try file.writeAll(UnsafeRawBufferPointer(bytes))
    }
    return report
  }
}

/// A write buffer for a file.
struct BlockBuffer: ~Copyable {
  private let memory = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 18, alignment: 16)
  private var count = 0

  deinit { memory.deallocate() }

  /// The free space in bytes.
  var free: Int { memory.count - count }
  /// The buffered bytes.
  var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: memory[..<count]) }

  mutating func append(_ number: UInt32) { withUnsafeBytes(of: number) { append($0) } }

  mutating func append(_ bytes: UnsafeRawBufferPointer) {
    precondition(bytes.count <= free, "a block has no room for \(bytes.count) bytes")
    UnsafeMutableRawBufferPointer(rebasing: memory[count...]).copyMemory(from: bytes)
    count += bytes.count
  }

  mutating func removeAll() { count = 0 }
}
