import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

/// One frame of each kind, byte for byte as documented, so that the format cannot change by accident.
@Suite("The format") struct GoldenTests {
  @Test("Each kind of frame encodes to its golden bytes", arguments: FrameKind.allCases)
  func bytes(kind: FrameKind) throws {
    let frame = GoldenFrames.frame(kind)
    #expect(frame.kind == kind)
    let expected = try #require(GoldenFrames.bytes[kind], "no bytes are written down for \(kind)")
    let encoded = FrameEncoder.bytes(of: frame, group: GroupID(3))
    #expect(encoded == [UInt8](hexadecimal: expected), "\(kind): \(encoded.hexadecimal)")
    #expect(try decode([UInt8](hexadecimal: expected)) == frame)
  }
}
