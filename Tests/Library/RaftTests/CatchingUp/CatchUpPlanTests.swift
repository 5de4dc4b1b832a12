import Testing

@testable import Raft

@Suite struct CatchUpPlanTests {
  /// A bulk load writes the state once, so its log is as large as a snapshot.
  @Test(arguments: [(2 << 10, CatchUpPlan.log), (256 << 10, .newSnapshot)])
  func anEmptyReplicaGetsTheLogOnlyIfItCanBePaced(entryBytes: Int, expected: CatchUpPlan) {
    let stateBytes = 1 << 20
    let entry = Entry(term: Term(1), payload: .command([UInt8](repeating: 0, count: entryBytes)))
    var log = RaftLog(after: .zero)
    for _ in 0..<stateBytes / entryBytes { log.append(entry) }
    let plan = CatchUpPlan.cheapest(
      after: .zero, through: log.lastIndex, in: log, sizes: SnapshotSizes(latest: nil, new: stateBytes),
      TransferLimits(Settings()))
    #expect(plan == expected)
  }
}
