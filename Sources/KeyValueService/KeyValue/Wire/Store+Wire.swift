import Raft
import RaftWire

/// A frame of the key-value service.
package typealias Frame = WireFrame<Store>

// Specialised here for the simulator, which asks for every message. It passes a reply with its address, because passing a field
// to a function would copy that field first.
extension FrameEncoder {
  package static func size(ofRequest request: ClientRequest) -> Int { size(of: request) }
  package static func size(ofReply routed: RoutedReply<Store>) -> Int { size(of: routed.reply) }
}

extension Store: WireState {
  package typealias ShardInput = ShardRequest
}

extension FrameDecoder {
  /// Decodes a frame of any kind.
  package func frame(_ frame: RawFrame) throws(WireError) -> Frame { try self.frame(frame, of: Store.self) }
}

extension FrameEncoder {
  /// Encodes a frame into a new array, for tools and tests.
  package static func bytes(of frame: Frame, group: GroupID) -> [UInt8] {
    Array(unsafeUninitializedCapacity: size(of: frame)) { buffer, count in
      count = write(frame, group: group, to: UnsafeMutableRawBufferPointer(buffer))
    }
  }
}
