import Raft
import RaftReplica

/// Decodes frames, which are untrusted input.
///
/// For any input it returns or throws, and allocates no more than ``FrameLimits`` allow. It checks only that a message
/// is well-formed; the node validates the values, and drops an invalid message.
package struct FrameDecoder: Sendable {
  package let limits: FrameLimits

  package init(limits: FrameLimits = FrameLimits()) { self.limits = limits }

  /// Decodes a Raft message; nil for a frame of another kind.
  ///
  /// Each payload is copied once, so that nothing decoded refers to the frame's memory.
  package func envelope(_ frame: RawFrame) throws(WireError) -> Envelope? {
    guard frame.header.kind.isMessage else { return nil }
    var reader = WireReader(frame.body, origin: FrameHeader.size, limits: limits)
    let envelope = try Envelope(frame.header.kind, from: &reader)
    try reader.finish()
    return envelope
  }

  /// Decodes a frame that is neither from nor for a client.
  package func controlFrame(_ frame: RawFrame) throws(WireError) -> ControlFrame {
    try self.frame(frame, of: MachineState.self)
  }

  /// Decodes a frame of any kind.
  package func frame<State: WireState>(_ frame: RawFrame, of state: State.Type) throws(WireError) -> WireFrame<State> {
    var reader = WireReader(frame.body, origin: FrameHeader.size, limits: limits)
    let decoded: WireFrame<State> = try body(frame.header.kind, from: &reader)
    try reader.finish()
    return decoded
  }

  @inline(__always)
  private func body<State: WireState>(_ kind: FrameKind, from reader: inout WireReader) throws(WireError) -> WireFrame<
    State
  > {
    switch kind {
    case .hello: return .hello(try Hello(from: &reader))
    case .helloReply: return .helloReply(try HelloReply(from: &reader))
    case .ping: return .ping(try Ping(from: &reader))
    case .pong: return .pong(try Pong(from: &reader))
    case .rest: return .rest(try QuiescenceNotice(from: &reader))
    case .clientRequest: return .clientRequest(try ReplicaRequest(from: &reader))
    case .shardRequest: return .shardRequest(try State.ShardInput(from: &reader))
    case .clientReply: return .clientReply(try ReplicaReply(from: &reader))
    case .adminRequest: return .adminRequest(try AdminRequest(from: &reader))
    case .adminReply: return .adminReply(try AdminReply(from: &reader))
    default: return .message(try Envelope(kind, from: &reader))
    }
  }
}
