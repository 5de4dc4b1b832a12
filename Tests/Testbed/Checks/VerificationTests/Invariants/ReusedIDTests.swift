import Raft
import Testing

@testable import RaftVerification

@Suite struct ReusedIDTests {
  @Test(arguments: [false, true]) func onlyANewMemberIsFreeOfThePromisesOfItsID(isNew: Bool) {
    var (watch, _, _) = Watch.settled()
    watch.hear(2, 1, .appendAccepted(AppendAccepted(term: Term(1), round: .zero, match: LogIndex(3))))
    if isNew { watch.checker.forget(NodeID(2)) }
    watch.see(ForgedNode(2), incarnation: 1)
    #expect((watch.violation == nil) == isNew)
  }

  @Test(arguments: [1, 2] as [UInt64]) func aNewMemberMustNotLeadTheTermOfItsPredecessor(term: UInt64) {
    var (watch, leader, _) = Watch.settled()
    watch.checker.forget(leader.id)
    leader.term = Term(term)
    watch.see(leader, incarnation: 1)
    #expect((watch.violation == nil) == (term == 2))
  }
}
