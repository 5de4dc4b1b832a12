import Testing

@testable import Raft

@Suite struct RelayTreeTests {
  private func tree(members: Range<Int> = 1..<12, fitness: (Int) -> RelayTree.Fitness = { _ in .fit }) -> RelayTree {
    var tree = RelayTree()
    tree.update(relay: 1, members: Array(members), fanOut: 4, fitness: fitness)
    return tree
  }

  @Test func noFitMemberIsBehindADoubtfulOneAlthoughTheOnlyLeafIsDown() {
    var chain = RelayTree()
    chain.update(relay: 1, members: Array(1...5), fanOut: 1) { $0 == 5 ? .unable : $0 == 2 ? .doubtful : .fit }
    #expect(!chain.isEmpty && [3, 4].allSatisfy { !chain.path(to: $0).contains(2) })
  }

  @Test func aSmallLocalityOrOneWithTooFewAbleMembersHasNoTree() {
    #expect(tree(members: 1..<6).isEmpty && !tree(members: 1..<7).isEmpty)
    #expect(tree { $0 == 1 ? .unable : .fit }.isEmpty && tree { $0 > 2 ? .unable : .fit }.isEmpty)
  }

  @Test func aBranchThatFailsChangesPlacesWithALeaf() {
    var tree = tree()
    #expect(tree.family(of: 2) == [2, 6, 7, 8, 9] && tree.family(of: 3) == [3, 10, 11])
    tree.update(relay: 1, members: Array(1..<12), fanOut: 4) { $0 == 2 ? .doubtful : .fit }
    #expect(tree.family(of: 2) == [2, 6, 7, 8, 9], "a doubt is no failure")
    tree.update(relay: 1, members: Array(1..<12), fanOut: 4) { $0 == 2 ? .unfit : .fit }
    #expect(tree.family(of: 11) == [11, 6, 7, 8, 9] && tree.family(of: 3) == [3, 10, 2])
  }

  @Test func aBatchReachesItsTargetsThroughMembersThatDoNotNeedIt() {
    let targets = tree().arranged([11, 5, 7, 6].map { RelayTarget(node: NodeID($0), next: LogIndex(9)) })
    #expect(targets.map(\.node.slot) == [1, 2, 6, 7, 3, 11, 5])
    #expect(targets.map(\.descendants) == [6, 2, 0, 0, 1, 0, 0])
    #expect(targets.map(\.next.rawValue) == [0, 0, 9, 9, 0, 9, 9])
  }
}
