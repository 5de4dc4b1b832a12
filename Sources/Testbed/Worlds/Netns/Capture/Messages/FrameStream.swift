import Raft
import RaftKeyValue
import RaftWire

/// Finds eraft frames in one direction of a TCP connection.
///
/// After a gap, the next frame boundary is unknown. Nodes write whole frames to the socket, so eventually a segment
/// starts with one. Parsing resumes at the first segment that starts with a complete, decodable frame.
struct FrameStream: ~Copyable {
  /// The state of the parser.
  enum Condition: Hashable {
    /// Its first byte is next.
    case beginning
    /// The next byte belongs to a known frame.
    case following
    /// The next frame boundary is unknown.
    case lost
    /// The stream is encrypted.
    case encrypted
    /// The stream carries another protocol.
    case foreign
  }

  private(set) var condition: Condition
  /// Whether a frame was read.
  private(set) var wasRead = false
  /// The bytes of the stream that could not be parsed, including missing ones.
  private(set) var skippedBytes: Int64 = 0
  /// The number of times that the parser resynchronised on a frame boundary.
  private(set) var recoveries = 0

  /// The protocol version of its handshake, if that is not this program's.
  private(set) var otherVersion: UInt16?

  private var splitter = FrameSplitter(limits: FrameLimits())
  private let decoder = FrameDecoder()

  /// Starts at the beginning of the connection, or mid-stream.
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

  /// Consumes the next bytes of the stream, which start at a segment boundary. `take` receives each completed frame
  /// (nil if it cannot be decoded) and the number of bytes that follow it in `bytes`.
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
        take(header, decode(frame), bytes.count - cursor)
      }
    } catch {
      skippedBytes += Int64(bytes.count - cursor)
      if condition == .beginning { condition = .foreign } else { lose() }
    }
  }

  private mutating func decode(_ frame: RawFrame) -> Frame? {
    do {
      return try decoder.frame(frame)
    } catch {
      if case .otherVersion(let version, _) = error.problem { otherVersion = version }
      return nil
    }
  }

  private func beginsWithFrame(_ bytes: UnsafeRawBufferPointer) -> Bool {
    var trial = FrameSplitter(limits: FrameLimits())
    var cursor = 0
    guard let frame = try? trial.next(in: bytes, from: &cursor) else { return false }
    return (try? decoder.frame(frame)) != nil
  }
}
