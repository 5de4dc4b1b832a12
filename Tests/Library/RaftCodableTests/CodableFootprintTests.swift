import Raft
import RaftCodable
import Testing

@Suite struct CodableFootprintTests {
  private struct Tags: CodableStateMachine {
    var tags: [String] = []

    mutating func apply(_ new: [String]) -> Int {
      tags += new
      return tags.count
    }
    func answer(_ tag: String) -> Bool { tags.contains(tag) }

    static func footprint(of access: StateAccess<[String], String>) -> [String]? {
      switch access {
      case .command(let tags): tags
      case .query(let tag): [tag]
      }
    }
  }

  private let machine: any StateMachine.Type = Tags.self

  @Test func equalStringsAreOneKey() {
    #expect(machine.footprint(of: .command(Tags.encode(["a", "e\u{301}"]))) == [[0x61], [0xC3, 0xA9]])
    #expect(machine.footprint(of: .query(Tags.encodeQuery("\u{E9}"))) == [[0xC3, 0xA9]])
  }

  @Test func anUndecodableCommandHasNoFootprint() { #expect(machine.footprint(of: .command([0xFF])) == nil) }
}
