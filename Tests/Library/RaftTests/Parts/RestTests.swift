import Testing

@testable import Raft

/// Nodes that a host leaves alone while they have nothing to do.
@Suite("Rest") struct RestTests {
  /// A group whose host lets members rest as a process with many groups does.
  private struct RestingGroup {
    var group = TestGroup(voters: 3) { $0.readConfirmation = .lease(clockDriftPartsPerMillion: 0) }
    var isResting = [false, false, false]

    /// The leader says that it rests, and those who have what it has rest, too.
    mutating func rest() -> Bool {
      guard let leader = group.leaders.first, group[leader].isAtRest else { return false }
      let (term, last) = (group[leader].term, group[leader].lastPosition.index)
      isResting[leader] = true
      for slot in 0..<3 where slot != leader && group.members[slot].isUp {
        isResting[slot] = group[slot].rests(under: n(leader), in: term, with: last)
      }
      return true
    }

    mutating func wake(_ slot: Int, hearsLeader: Bool = true) {
      guard isResting[slot] else { return }
      isResting[slot] = false
      group.with(slot) { $0.wake(at: $1, hearsLeader: hearsLeader) }
    }

    /// Lets time pass for those who are awake; whoever gets a message wakes.
    mutating func run(for span: TimeSpan) {
      let end = group.now + span
      while true {
        while !group.mailbox.isEmpty {
          let envelope = group.mailbox.removeFirst()
          let slot = envelope.to.slot
          if isResting[slot], case .heartbeatResponse = envelope.message { continue }
          if group.members[slot].isUp { wake(slot) }
          group.deliver(envelope)
        }
        let awake = (0..<3).filter { group.members[$0].isUp && !isResting[$0] }
        guard let next = awake.map({ group[$0].nextDeadline }).min(), next <= end else { break }
        group.now = max(group.now, next)
        for slot in awake where group[slot].nextDeadline <= group.now { group.with(slot) { $0.advance(to: $1) } }
      }
      group.now = end
    }
  }

  @Test("A leader that rested for a day leads on, and serves no read by what it was promised before")
  func longRest() throws {
    var resting = RestingGroup()
    resting.group.elect(0)
    resting.run(for: .seconds(1))
    let isAtRest = resting.rest()
    #expect(isAtRest)
    #expect(resting.isResting == [true, true, true])
    resting.run(for: .seconds(86_400))
    #expect(resting.group.delivered < 100)
    resting.wake(0)
    resting.group.with(0) { $0.requestReadIndex(ReadID(1), at: $1) }
    #expect(resting.group.members[0].reads.isEmpty, "the lease ended while the leader rested")
    _ = try resting.group.propose(0, bytes("after the rest"))
    resting.run(for: .seconds(2))
    #expect(resting.group.members[0].reads.count == 1)
    #expect(resting.group[0].role == .leader && resting.group[0].term == Term(1))
    for slot in 0..<3 { #expect(resting.group.commands(slot) == [bytes("after the rest")]) }
  }

  @Test("A follower that lacks something does not rest, and has the leader go on")
  func laggard() throws {
    var resting = RestingGroup()
    resting.group.elect(0)
    resting.run(for: .seconds(1))
    // The last heartbeat, which said that the entry is committed, is lost.
    resting.group.isLost = { if case .heartbeat = $0.message { $0.to == n(2) } else { false } }
    _ = try resting.group.propose(0, bytes("one"))
    resting.run(for: .milliseconds(300))
    let knows = resting.group[2].commitIndex == resting.group[0].lastPosition.index
    resting.group.isLost = { _ in false }
    let isAtRest = resting.rest()
    #expect(isAtRest)
    #expect(resting.isResting == [true, true, knows])
    resting.run(for: .seconds(10))
    for slot in 0..<3 { #expect(resting.group.commands(slot) == [bytes("one")]) }
    #expect(resting.group[0].term == Term(1), "nobody was elected anew")
  }

  @Test(
    "Whatever fails and whoever rests meanwhile: one leader a term, one log, and a group that goes on",
    arguments: 1...40)
  func schedules(seed: Int) throws {
    var random = RandomSource(seed: UInt64(seed))
    var resting = RestingGroup()
    var leaders: [Term: Int] = [:]
    for step in 0..<150 {
      for slot in resting.group.leaders {
        #expect(leaders.updateValue(slot, forKey: resting.group[slot].term) ?? slot == slot)
      }
      switch random.next(below: 8) {
      case 0...2:
        guard let leader = resting.group.leaders.max(by: { resting.group[$0].term < resting.group[$1].term }) else {
          break
        }
        resting.wake(leader)
        // A leader that was cut off may refuse.
        _ = try? resting.group.propose(leader, bytes("\(step)"))
      case 3...4: _ = resting.rest()
      case 5:
        // A process ends: those whose leader it ran learn of that by the end of their connections.
        let slot = Int(random.next(below: 3))
        guard resting.group.members.allSatisfy(\.isUp) else { break }
        resting.group.crash(slot)
        resting.isResting[slot] = false
        for other in 0..<3 where resting.group[other].leader == n(slot) { resting.wake(other, hearsLeader: false) }
      case 6:
        for slot in 0..<3 where !resting.group.members[slot].isUp { resting.group.restart(slot, seed: UInt64(step)) }
      default: break
      }
      resting.run(for: .milliseconds(Int64(random.next(below: 4_000))))
    }
    for slot in 0..<3 where !resting.group.members[slot].isUp { resting.group.restart(slot) }
    resting.run(for: .seconds(20))
    let leader = try #require(resting.group.leaders.first)
    resting.wake(leader)
    _ = try resting.group.propose(leader, bytes("last"))
    resting.run(for: .seconds(20))
    #expect(resting.group.violations.isEmpty)
    let log = resting.group.commands(leader)
    #expect(log.last == bytes("last"))
    for slot in 0..<3 {
      let own = resting.group.commands(slot)
      #expect(own.last == bytes("last") && own == Array(log.suffix(own.count)))
    }
  }
}
