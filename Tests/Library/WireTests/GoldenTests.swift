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

  @Test("An earlier version's heartbeat response, without the storage condition, is decoded")
  func earlierAnswer() throws {
    let sound = GoldenFrames.frame(.heartbeatResponse)
    guard case .message(var envelope) = sound, case .heartbeatResponse(var answer) = envelope.message else {
      Issue.record("the frame is no answer to a heartbeat")
      return
    }
    for condition in StorageCondition.allCases {
      answer.storage = condition
      envelope.message = .heartbeatResponse(answer)
      let bytes = FrameEncoder.bytes(of: .message(envelope), group: GroupID(3))
      #expect(try decode(bytes) == .message(envelope))
      #expect(try decode(Array(bytes.dropLast()).resized) == sound)
    }
  }

  @Test("Handshakes and enlistments of earlier versions are decoded")
  func earlierGreetings() throws {
    for (kind, added) in [(FrameKind.hello, 17), (.helloReply, 17), (.enlistment, 37), (.enlistmentAnswer, 9)] {
      let bytes = [UInt8](hexadecimal: try #require(GoldenFrames.bytes[kind]))
      let earlier = Array(bytes.dropLast(added)).resized
      switch (try decode(earlier), GoldenFrames.frame(kind)) {
      case (.hello(let found), .hello(var expected)):
        expected.run = nil
        #expect(found == expected)
      case (.helloReply(.accepted(let found)), .helloReply(.accepted(var expected))):
        expected.run = nil
        #expect(found == expected)
      case (.message(let found), .message(let expected)):
        switch (found.message, expected.message) {
        case (.enlistment(let found), .enlistment(var expected)):
          expected.survey = nil
          #expect(found == expected)
        case (.enlistmentAnswer(let found), .enlistmentAnswer(var expected)):
          expected.asked = nil
          #expect(found == expected)
        default: Issue.record("\(kind) became another message")
        }
      default: Issue.record("\(kind) became another frame")
      }
    }
  }

  @Test("An earlier version's shorter status is decoded")
  func earlierStatus() throws {
    var bytes = [UInt8](hexadecimal: try #require(GoldenFrames.bytes[.adminReply]))
    guard case .adminReply(var reply) = GoldenFrames.frame(.adminReply), case .status(var status) = reply.answer else {
      Issue.record("the frame has no status")
      return
    }
    bytes.removeLast(status.addresses.encodedSize)
    status.addresses = []
    reply.answer = .status(status)
    #expect(try decode(bytes.resized) == .adminReply(reply))
    bytes.removeLast(5)
    status.diskTrouble = nil
    reply.answer = .status(status)
    #expect(try decode(bytes.resized) == .adminReply(reply))
    bytes.removeLast(17 * status.members.count)
    for place in status.members.indices { status.members[place].sending = nil }
    reply.answer = .status(status)
    #expect(try decode(bytes.resized) == .adminReply(reply))
  }
}
