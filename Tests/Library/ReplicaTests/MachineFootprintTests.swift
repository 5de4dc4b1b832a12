import Testing

@testable import Raft
@testable import RaftReplica

/// Which reads of an application's state machine wait under a lease.
@Suite struct MachineFootprintTests {
  /// A command or a query is its own key; an empty one has no footprint.
  private struct Keys: StateMachine {
    mutating func apply(_ command: [UInt8]) -> [UInt8] { [] }
    func answer(_ query: [UInt8]) -> [UInt8] { [] }
    func snapshot() -> [[UInt8]] { [] }
    mutating func restore(_ part: [UInt8]) {}

    static func footprint(of access: StateAccess<[UInt8], [UInt8]>) -> [[UInt8]]? {
      switch access {
      case .command(let key), .query(let key): key.isEmpty ? nil : [key]
      }
    }
  }

  @Test(arguments: [([1], [[2]]), ([3], [[1], [2]]), ([], [])] as [([UInt8], [[UInt8]])])
  func aReadWithoutAConflictOvertakesThoseThatWait(command: [UInt8], served: [[UInt8]]) throws {
    let (state, leader, now) = (MachineState(InitialMachine(Keys())), NodeID(0), Instant.zero + .seconds(1))
    var settings = Settings()
    settings.readLeases = ReadLeaseSettings(clockDriftPartsPerMillion: 0)
    var leased = try #require(
      LeasedReads<MachineState>(id: NodeID(1), incarnation: Incarnation(1), settings, now: .zero))
    var footprint = Footprint()
    footprint.insert(changesOf: MachineOperation(.submit(command)), in: state)
    let grant = LeaseGrant(
      term: Term(1), incarnation: leased.holder.incarnation, requested: now, span: .seconds(1), floor: .zero)
    let invalidation = Invalidation(term: Term(1), previous: .zero, last: LogIndex(1), footprint: footprint)
    for message in [Message.leaseGrant(grant), .invalidation(invalidation)] {
      leased.holder.receive(Envelope(from: leader, to: NodeID(1), message: message), at: now)
    }

    var reads = PendingReads<[UInt8]?>(firstID: 0)
    let address = ClientAddress(connection: 0, ticket: RequestID(0))
    // Nil is the barrier of a backup.
    for query: [UInt8]? in [nil, [], [1], [2]] {
      reads.append(.init(address: address, client: .sessionless, sequence: SequenceNumber(0), query: query))
    }
    leased.recordRead(.linearizable, isLeader: false, at: now)
    leased.route(&reads, of: state, applied: .zero, leader: leader, in: Term(1), at: now)
    #expect(leased.ready.map(\.query) == served && leased.count == 4 - served.count)
  }
}
