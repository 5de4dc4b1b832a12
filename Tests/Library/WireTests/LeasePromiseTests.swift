import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

@Suite struct LeasePromiseTests {
  private func frame(_ promise: TimeSpan, isLeaving: Bool = false) -> Frame {
    var response = HeartbeatResponse(term: Term(3), round: Round(4))
    (response.leasePromise, response.isLeaving) = (promise, isLeaving)
    return .message(Envelope(from: NodeID(1), to: NodeID(2), message: .heartbeatResponse(response)))
  }

  private func encode(_ frame: Frame) -> [UInt8] { FrameEncoder.bytes(of: frame, group: .first) }

  /// Readers skip what follows the fields that they know, so earlier versions see a response without a promise.
  @Test(arguments: [false, true]) func thePromiseFollowsTheFlags(isLeaving: Bool) throws {
    let promised = frame(TimeSpan(nanoseconds: 0x01_0203_0405), isLeaving: isLeaving)
    let bytes = encode(promised)
    #expect(bytes == (encode(frame(.zero)) + [isLeaving ? 6 : 4, 5, 4, 3, 2, 1, 0, 0, 0]).resized)
    #expect(FrameEncoder.size(of: promised) == bytes.count)
    #expect(try decode(bytes) == promised)
  }

  @Test func aResponseOfAnEarlierVersionPromisesNothing() throws {
    let plain = encode(frame(.zero))
    #expect(try decode(Array(plain.dropLast()).resized) == frame(.zero))
    #expect(try decode((plain + [2]).resized) == frame(.zero, isLeaving: true))
  }

  @Test func bytesAfterTheFlagsAreNoPromiseWithoutItsFlag() throws {
    let bytes = encode(frame(.zero)) + [2] + [UInt8](repeating: 1, count: 8)
    #expect(try decode(bytes.resized) == frame(.zero, isLeaving: true))
  }

  @Test(arguments: 1...8) func aTruncatedPromiseIsRejected(missing: Int) {
    let bytes = Array(encode(frame(.seconds(1))).dropLast(missing)).resized
    #expect(throws: WireError.self) { try decode(bytes) }
  }

  @Test func aPromiseBeyondTheRangeIsClamped() throws {
    let bytes = encode(frame(.zero)) + [4] + [UInt8](repeating: 0xFF, count: 8)
    #expect(try decode(bytes.resized) == frame(TimeSpan(nanoseconds: .max)))
  }
}
