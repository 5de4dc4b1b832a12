import NIOCore
import Raft
import RaftReplica
import RaftWire

extension ByteBuffer {
  /// Appends the frame of a message, whose size was asked for before: one reservation and plain stores.
  @inline(__always)
  mutating func writeMessage(
    _ envelope: Envelope, in group: GroupID = .first, size: Int, by encoder: inout BatchEncoder
  ) {
    writeWithUnsafeMutableBytes(minimumWritableBytes: size) { encoder.write(envelope, group: group, to: $0) }
  }

  /// Appends a frame of any kind.
  @inline(__always)
  mutating func writeFrame(_ frame: Frame, in group: GroupID = .first) {
    writeWithUnsafeMutableBytes(minimumWritableBytes: FrameEncoder.size(of: frame)) {
      FrameEncoder.write(frame, group: group, to: $0)
    }
  }
}
