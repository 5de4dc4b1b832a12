import Testing

@testable import Raft

@Suite struct RelayTableTests {
  private typealias Paths = (toLeader: Int64, toFollowers: [Int64?])

  /// A table whose secretaries, 100 and up, have these delays in milliseconds to the leader and to followers 1 and up.
  private func table(_ paths: [Paths], localities: [UInt16]? = nil) -> RelayTable {
    var table = RelayTable()
    for (place, path) in paths.enumerated() {
      table.add(Relay(n(100 + place), Incarnation(1), at: Locality(localities?[place] ?? 0), capacity: 8, .leading()))
      table[place].recordPaths(known(path), .leading(voters: 9))
    }
    return table
  }

  private func known(_ path: Paths) -> [Enlistment.Path] {
    [Enlistment.Path(member: n(0), roundTrip: .milliseconds(path.toLeader))]
      + path.toFollowers.enumerated().map {
        Enlistment.Path(member: n($0.offset + 1), roundTrip: $0.element.map { .milliseconds($0) })
      }
  }

  /// Assigns the followers of a group with these localities, and returns their relays.
  private func assign(
    _ table: inout RelayTable, _ localities: [UInt16] = [0, 0, 0, 0, 0], reach: Settings.RelayReach = .locality
  ) -> [Int?] {
    let state = ReplicationState.leading(voters: localities.count, localities: localities) { $0.relayReach = reach }
    table.assignMembers(RouteSupervisor(), state)
    #expect(table.violation(state) == nil)
    return state.peers.map { slot in table.place(serving: slot).map { table[$0].node.slot } }
  }

  @Test("Several secretaries share the followers in their locality evenly, within their capacity")
  func spread() {
    var table = table([(0, []), (0, []), (0, [])], localities: [0, 0, 1])
    table[0].capacity = 1
    #expect(assign(&table, [0, 0, 0, 0, 0, 2, 1]) == [100, 101, 101, 101, nil, 102])
    #expect(
      assign(&table, [0, 0, 0, 0, 0, 2, 1], reach: .group)[4] == 102,
      "the one with the least to do has room for a stranger")
    #expect(table.assignment == 2)
    table[1].capacity = 1
    #expect(table.violation(.leading(voters: 7)) != nil)
  }

  @Test("A follower is served over the shortest path from the leader")
  func shortest() {
    var table = table([(80, [1, 1, 1, 90]), (10, [20, 40, 80, 20]), (10, [60, nil, 10, nil])])
    #expect(assign(&table) == [101, 101, 102, 101])
  }

  @Test("Paths of similar length share followers evenly, and small changes do not reassign a follower")
  func hysteresis() {
    var table = table([(10, [10, 10, 10, 10]), (10, [11, 11, 11, 11])])
    let shared = assign(&table)
    #expect(shared == [100, 101, 100, 101])
    let assignment = table.assignment
    for length in [14, 16, 12, 17, 10, 19] as [Int64] {
      table[1].recordPaths(known((10, [length, length, length, length])), .leading(voters: 9))
      #expect(assign(&table) == shared, "\(length) ms")
    }
    #expect(table.assignment == assignment, "what is in flight stays valid")
    table[1].recordPaths(known((10, [40, 40, 40, 40])), .leading(voters: 9))
    #expect(assign(&table) == [100, 100, 100, 100])
    #expect(table.assignment == assignment + 1)
  }

  @Test("A secretary in the follower's locality is preferred unless another one's path is clearly shorter")
  func reachingFar() {
    var table = table([(80, [1, 1]), (1, [80, 10])], localities: [1, 0])
    #expect(assign(&table, [0, 1, 1], reach: .group) == [100, 101])
    #expect(assign(&table, [0, 1, 1]) == [100, 100])
  }
}
