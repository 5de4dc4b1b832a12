import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

@Suite struct RetryHintTests {
  private func frame(_ outcome: ClientReply.Outcome) -> Frame {
    .clientReply(ClientReply(client: ClientID(1), sequence: SequenceNumber(2), outcome: outcome, role: .leader))
  }

  /// Readers skip what follows the fields that they know, so older ones see `busy`.
  @Test func anOverloadedReplyIsABusyOneWithAHintAppended() throws {
    let overloaded = frame(.overloaded(retryAfter: .microseconds(0x0003_D090)))
    let bytes = FrameEncoder.bytes(of: overloaded, group: .first)
    #expect(bytes == (FrameEncoder.bytes(of: frame(.busy), group: .first) + [0x90, 0xD0, 0x03, 0x00]).resized)
    #expect(try decode(bytes) == overloaded)
  }
}
