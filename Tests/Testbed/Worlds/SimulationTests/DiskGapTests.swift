import Raft
import RaftStorage
import Testing

@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftSimulation

/// A server's writes must be contiguous. One that is not leaves a gap, and the disk reports where.
@Suite("Disks: a write that is not contiguous with the stored log leaves a gap") struct DiskGapTests {
  static func write(first: UInt64, count: Int, term: UInt64 = 2) -> SimulatedDisk.Request {
    let entries = (0..<count).map { _ in Entry(term: Term(term), payload: .empty) }
    return .write(
      Write(
        sequence: WriteSequence(1), hardState: HardState(term: Term(term)), firstIndex: LogIndex(first),
        entries: entries[...]))
  }

  /// The log 1 ... 30, replaced by a leader's snapshot up to 20.
  static func replaced() -> DiskContents {
    let configuration = Configuration(voters: [NodeID(0)])
    var contents = DiskContents(
      DurableState(bootstrap: configuration),
      identity: StorageIdentity(cluster: ClusterID(high: 0, low: 0), node: NodeID(0), incarnation: 1))
    contents.store(write(first: 1, count: 30, term: 1))
    contents.store(
      .snapshot(
        SnapshotSave(
          description: SnapshotDescription(
            last: LogPosition(index: LogIndex(20), term: Term(2)), configuration: configuration),
          bytes: [9], replacesLog: true)))
    return contents
  }

  @Test func aHardStateOnlyWriteBeyondAReplacedLogLeavesNoGap() {
    var contents = Self.replaced()
    contents.store(Self.write(first: 31, count: 0, term: 3))
    #expect(contents.gap == nil)
    #expect(contents.hardState.term == Term(3) && contents.entries.isEmpty)
    // Entries that follow the snapshot are stored as if the other write had not happened.
    contents.store(Self.write(first: 21, count: 2, term: 3))
    #expect(contents.gap == nil && contents.entries.count == 2)
  }

  @Test func entriesBeyondAReplacedLogLeaveAGap() {
    var contents = Self.replaced()
    contents.store(Self.write(first: 31, count: 1, term: 3))
    #expect(contents.gap?.end == LogIndex(20) && contents.gap?.write == LogIndex(31))
    #expect(contents.entries.isEmpty && contents.hardState.term == Term(3))
  }

  @Test func theFirstGapIsTheOneReported() {
    var contents = Self.replaced()
    contents.store(Self.write(first: 21, count: 2))
    for first in [24, 40] as [UInt64] { contents.store(Self.write(first: first, count: 1)) }
    #expect(contents.gap?.end == LogIndex(22) && contents.gap?.write == LogIndex(24))
    #expect(contents.entries.count == 2)
  }

  @Test(arguments: [(21, 3), (20, 0), (1, 0)] as [(UInt64, Int)])
  func writesRightAfterOrBelowTheSnapshotLeaveNoGap(first: UInt64, stored: Int) {
    var contents = Self.replaced()
    contents.store(Self.write(first: first, count: 3))
    #expect(contents.gap == nil && contents.entries.count == stored)
  }

  @Test func gapsAreNotReportedAfterDamageIsTrusted() {
    var contents = Self.replaced()
    var random = RandomSource(seed: 1)
    contents.damage(.hardState, &random)
    contents.believeDamage()
    contents.store(Self.write(first: 31, count: 1))
    #expect(contents.gap == nil && contents.entries.isEmpty)
  }
}
