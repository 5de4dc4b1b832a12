import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

/// Readers skip what follows the fields that they know, so earlier versions see no priority.
@Suite struct PriorityFieldTests {
  private func encode(_ frame: Frame) -> [UInt8] { FrameEncoder.bytes(of: frame, group: .first) }

  private func response(priority: UInt8, delay: TimeSpan = .zero) -> Frame {
    var response = HeartbeatResponse(term: Term(3), round: Round(4))
    (response.priority, response.storageDelay) = (priority, delay)
    return .message(Envelope(from: NodeID(1), to: NodeID(2), message: .heartbeatResponse(response)))
  }

  @Test(arguments: [0, 2, 255] as [UInt8]) func itEndsAHeartbeatResponse(priority: UInt8) throws {
    #expect(encode(response(priority: priority)) == (encode(response(priority: 1)) + [128, priority]).resized)
    for frame in [response(priority: priority), response(priority: priority, delay: .seconds(1))] {
      let bytes = encode(frame)
      #expect(try decode(bytes) == frame && FrameEncoder.size(of: frame) == bytes.count)
      #expect(throws: WireError.self) { try decode(Array(bytes.dropLast()).resized) }
    }
  }

  @Test func theCommandRoundTrips() throws {
    let frame = Frame.adminRequest(AdminRequest(id: 1, order: .setPriority(7)))
    #expect(try decode(encode(frame)) == frame && FrameEncoder.size(of: frame) == encode(frame).count)
  }
}
