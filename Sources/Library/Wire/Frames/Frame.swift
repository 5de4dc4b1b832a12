import Raft
import RaftReplica

/// The eight bytes before every body.
package struct FrameHeader: Hashable, Sendable {
  /// The header size in bytes.
  package static let size = 8
  /// The version of the frame format that this code writes and reads; the byte at offset 5 of every frame.
  package static let formatVersion: UInt8 = 1

  /// The body size in bytes.
  package var bodySize: Int
  /// The body's type.
  package var kind: FrameKind
  /// The group that the body concerns; zero in frames that concern the connection.
  package var group: GroupID

  package init(bodySize: Int, kind: FrameKind, group: GroupID) {
    self.bodySize = bodySize
    self.kind = kind
    self.group = group
  }
}

/// A complete, undecoded frame that borrows its memory.
///
/// The body is valid until its buffer changes: for a frame from a ``FrameSplitter``, until the next frame is requested.
package struct RawFrame {
  package var header: FrameHeader
  /// The bytes after the header, of the length that the header specifies.
  package var body: UnsafeRawBufferPointer

  /// Creates a frame; the body must have the size that the header specifies.
  package init(header: FrameHeader, body: UnsafeRawBufferPointer) {
    precondition(body.count == header.bodySize, "a body has \(body.count) bytes, its header says \(header.bodySize)")
    self.header = header
    self.body = body
  }
}

/// A decoded frame, whichever kind it is.
package enum WireFrame<State: WireState>: Hashable, Sendable {
  /// The opener's first frame.
  case hello(Hello)
  /// The other end's first frame.
  case helloReply(HelloReply)
  /// A keepalive.
  case ping(Ping)
  /// The reply to a keepalive.
  case pong(Pong)
  /// The announcement that a group has quiesced.
  case rest(QuiescenceNotice)
  /// A Raft message.
  case message(Envelope)
  /// A client's request.
  case clientRequest(ReplicaRequest<State>)
  /// A request that moves shards.
  case shardRequest(State.ShardInput)
  /// A reply to a client, or to a request that moves shards.
  case clientReply(ReplicaReply<State>)
  /// An administrator's request.
  case adminRequest(AdminRequest)
  /// A reply to an administrator.
  case adminReply(AdminReply)
}

/// A frame that is neither from nor for a client, and so is the same for every state.
package typealias ControlFrame = WireFrame<MachineState>
