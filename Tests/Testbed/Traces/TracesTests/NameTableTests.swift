import Raft
import RaftBase
import RaftNetworkModel
import RaftTraces
import Testing

@Suite struct NameTableTests {
  @Test("Nodes with sparse IDs have names, and the IDs between them have none")
  func farApart() {
    var names = NameTable(sites: ["a", "b"])
    let numbers: [UInt32] = [32_768, 0, 255, 256, 33_100]
    for number in numbers { names.add(NodeID(number), site: SiteID(1), number: Int(number)) }
    let before = names
    names.add(NodeID(256), name: "other", site: SiteID(0))
    #expect(numbers.map { before.node(NodeID($0)) } == numbers.map { "b.\($0)" })
    #expect(names.node(NodeID(256)) == "other" && names.site(of: NodeID(256)) == "a")
    for number: UInt32 in [1, 257, 1_000, 32_769, 40_000] {
      #expect(names.node(NodeID(number)) == "n\(number)" && names.site(of: NodeID(number)) == "unknown")
    }
  }
}
