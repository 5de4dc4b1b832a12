import RaftKeyValue
import RaftWire

/// Finds the project's frames in one direction of a TCP connection.
///
/// Where bytes are missing, the beginning of the next frame is not known. A node hands whole frames to its kernel, so
/// that sooner or later a segment begins with one: the first that begins with a whole frame that can be decoded is where
/// reading goes on.
struct FrameStream: ~Copyable {
  /// What is known of the stream.
  enum Condition: Hashable {
    /// Its first byte is next.
    case beginning
    /// The next byte belongs to a known frame.
    case following
    /// Where frames begin is not known.
    case lost
    /// The stream is encrypted.
    case encrypted
    /// It is not the project's.
    case foreign
  }

  /// What is known now.
  private(set) var condition: Condition
  /// Whether a frame was read.
  private(set) var wasRead = false
  /// Bytes of the stream that could not be read, those that are missing included.
  private(set) var skippedBytes: Int64 = 0
  /// How often the beginning of a frame was found again.
  private(set) var recoveries = 0

  private var splitter = FrameSplitter(limits: FrameLimits())
  private let decoder = FrameDecoder()

  /// Begins with the connection, or somewhere in it.
  init(fromBeginning: Bool) { condition = fromBeginning ? .beginning : .lost }

  /// Records that bytes are missing.
  mutating func skip(_ count: Int64) {
    skippedBytes += count
    if condition == .following || condition == .beginning { lose() }
  }

  private mutating func lose() {
    skippedBytes += Int64(splitter.heldBytes)
    splitter = FrameSplitter(limits: FrameLimits())
    condition = .lost
  }

  /// Takes the next bytes of the stream, which began a segment; `take` gets each frame that is whole now, with how many
  /// of the bytes lie behind it. What it gets as a frame is nil when the frame cannot be decoded.
  mutating func add(_ bytes: UnsafeRawBufferPointer, _ take: (FrameHeader, Frame?, _ behind: Int) -> Void) {
    switch condition {
    case .beginning:
      // TLS begins with a handshake record of version 3.
      if bytes.count >= 2, bytes[0] == 0x16, bytes[1] == 0x03 { condition = .encrypted }
    case .lost:
      if beginsWithFrame(bytes) {
        condition = .following
        recoveries += 1
      }
    case .following, .encrypted, .foreign: break
    }
    guard condition == .beginning || condition == .following else {
      skippedBytes += Int64(bytes.count)
      return
    }
    var cursor = 0
    do throws(WireError) {
      while let frame = try splitter.next(in: bytes, from: &cursor) {
        let header = frame.header
        if condition == .beginning {
          guard header.kind == .hello || header.kind == .helloReply else {
            condition = .foreign
            skippedBytes += Int64(bytes.count)
            return
          }
          condition = .following
        }
        wasRead = true
        take(header, try? decoder.frame(frame), bytes.count - cursor)
      }
    } catch {
      skippedBytes += Int64(bytes.count - cursor)
      if condition == .beginning { condition = .foreign } else { lose() }
    }
  }

  private func beginsWithFrame(_ bytes: UnsafeRawBufferPointer) -> Bool {
    var trial = FrameSplitter(limits: FrameLimits())
    var cursor = 0
    guard let frame = try? trial.next(in: bytes, from: &cursor) else { return false }
    return (try? decoder.frame(frame)) != nil
  }
}
