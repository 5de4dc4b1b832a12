import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

@Suite struct ExtendedConfigurationTests {
  @Test func changesAndConfigurationsRoundTrip() throws {
    var change = ConfigurationChange([.addVoter(NodeID(9))])
    (change.witnesses, change.commitQuorum) = ([NodeID(9)], CommitQuorum(voters: 2))
    let first = Configuration(voters: (1...4).map { NodeID($0) }, witnesses: [], commitQuorum: CommitQuorum(voters: 3)!)
    let frame = Frame.adminRequest(AdminRequest(id: 1, order: .change(change, expecting: try first.applying(change))))
    let bytes = FrameEncoder.bytes(of: frame, group: .first)
    #expect(try decode(bytes) == frame && FrameEncoder.size(of: frame) == bytes.count)
    #expect(throws: WireError.self) { try decode(Array(bytes.dropLast()).resized) }
  }
}
