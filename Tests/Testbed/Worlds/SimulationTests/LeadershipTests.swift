import Raft
import RaftNetworkModel
import Testing

@testable import RaftSimulation

@Suite("Leadership: why a group lost its working leader") struct LeadershipTests {
  @Test("A leadership transfer is recorded as one loss with that cause, followed by the successor's election")
  func transfer() throws {
    var simulation = try makeGroup()
    let elected = simulation.electLeader()
    let old = try #require(elected)
    let new = NodeID((old.rawValue + 1) % 3)
    simulation.observations.removeAll()
    try simulation.transferLeadership(from: old, to: new)
    simulation.run(until: simulation.now + .milliseconds(500))
    let changes = simulation.observations.leadership
    try #require(changes.count == 2, "\(changes)")
    guard case .lost(old, cause: .transfer, _) = changes[0], case .elected(new, _, _) = changes[1] else {
      Issue.record("\(changes)")
      return
    }
  }

  @Test("Stepping down in a term that was won by a transfer does not count as a transfer")
  func afterTransfer() {
    var tracker = LeadershipTracker()
    _ = tracker.elected(NodeID(0), Term(1), at: .zero)
    tracker.campaignsAsTold(in: Term(2))
    _ = tracker.elected(NodeID(1), Term(2), at: .zero)
    #expect(tracker.causeOfStepDown(in: Term(2)) == .stepDown)
  }

  @Test("Stepping down in a different term from the transfer's does not count as a transfer")
  func otherTerm() {
    for (term, cause) in [(Term(2), LeaderLoss.transfer), (Term(3), .stepDown)] {
      var tracker = LeadershipTracker()
      #expect(tracker.elected(NodeID(0), Term(1), at: .zero) == [.elected(NodeID(0), term: Term(1), at: .zero)])
      tracker.campaignsAsTold(in: Term(2))
      #expect(tracker.causeOfStepDown(in: term) == cause)
      #expect(
        tracker.elected(NodeID(1), term, at: .zero) == [
          .lost(NodeID(0), cause: cause, at: .zero), .elected(NodeID(1), term: term, at: .zero),
        ])
    }
  }
}
