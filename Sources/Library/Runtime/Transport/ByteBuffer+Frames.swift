import NIOCore
import Raft
import RaftReplica
import RaftWire

extension ByteBuffer {
  /// Appends a message's frame of precomputed size, with one capacity reservation and plain stores.
  @inline(__always)
  mutating func writeMessage(
    _ envelope: Envelope, in group: GroupID = .first, size: Int, by encoder: inout BatchEncoder
  ) {
    writeWithUnsafeMutableBytes(minimumWritableBytes: size) { encoder.write(envelope, group: group, to: $0) }
  }

  /// Appends a frame that is neither from nor for a client.
  package mutating func writeFrame(_ frame: ControlFrame, in group: GroupID = .first) { write(frame, in: group) }

  /// Appends a frame of any kind.
  @inline(__always)
  package mutating func write(_ frame: WireFrame<some WireState>, in group: GroupID = .first) {
    writeWithUnsafeMutableBytes(minimumWritableBytes: FrameEncoder.size(of: frame)) {
      FrameEncoder.write(frame, group: group, to: $0)
    }
  }
}
