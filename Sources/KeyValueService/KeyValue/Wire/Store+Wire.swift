import Raft
import RaftWire

/// A frame of the key-value service.
package typealias Frame = WireFrame<Store>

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
