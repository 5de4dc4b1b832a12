import TestSupport
import Testing

@testable import Raft

/// Idle nodes whose timers the host suspends.
@Suite("Quiescence") struct QuiescenceTests {
  /// A group whose host quiesces its members, as a process with many groups does.
  private struct Host {
    var group = TestGroup(voters: 3) { $0.readConfirmation = .lease(clockDriftPartsPerMillion: 0) }
    var isQuiescent = [false, false, false]

    /// Quiesces the leader, and every follower that is up to date with it.
    mutating func quiesce() -> Bool {
      guard let leader = group.leaders.first, group[leader].canQuiesce else { return false }
      let (term, last) = (group[leader].term, group[leader].lastPosition.index)
      isQuiescent[leader] = true
      for slot in 0..<3 where slot != leader && group.members[slot].isUp {
        isQuiescent[slot] = group[slot].canQuiesce(under: n(leader), in: term, with: last)
      }
      return true
    }

    mutating func wake(_ slot: Int, hearsLeader: Bool = true) {
      guard isQuiescent[slot] else { return }
      isQuiescent[slot] = false
      group.with(slot) { $0.wake(at: $1, hearsLeader: hearsLeader) }
    }

    /// Advances time for the nodes that are awake; a message wakes its receiver.
    mutating func run(for span: TimeSpan) {
      let end = group.now + span
      while true {
        while !group.mailbox.isEmpty {
          let envelope = group.mailbox.removeFirst()
          let slot = envelope.to.slot
          if isQuiescent[slot], case .heartbeatResponse = envelope.message { continue }
          if group.members[slot].isUp { wake(slot) }
          group.deliver(envelope)
        }
        let awake = (0..<3).filter { group.members[$0].isUp && !isQuiescent[$0] }
        guard let next = awake.map({ group[$0].nextDeadline }).min(), next <= end else { break }
        group.now = max(group.now, next)
        for slot in awake where group[slot].nextDeadline <= group.now { group.with(slot) { $0.advance(to: $1) } }
      }
      group.now = end
    }
  }

  @Test("A leader that was quiescent for a day stays leader, and serves no read under its old lease")
  func longRest() throws {
    var host = Host()
    host.group.elect(0)
    host.run(for: .seconds(1))
    let canQuiesce = host.quiesce()
    #expect(canQuiesce)
    #expect(host.isQuiescent == [true, true, true])
    host.run(for: .seconds(86_400))
    #expect(host.group.delivered < 100)
    host.wake(0)
    host.group.with(0) { $0.requestReadIndex(ReadID(1), at: $1) }
    #expect(host.group.members[0].reads.isEmpty, "the lease ended while the leader rested")
    _ = try host.group.propose(0, bytes("after the rest"))
    host.run(for: .seconds(2))
    #expect(host.group.members[0].reads.count == 1)
    #expect(host.group[0].role == .leader && host.group[0].term == Term(1))
    for slot in 0..<3 { #expect(host.group.commands(slot) == [bytes("after the rest")]) }
  }

  @Test("A follower that missed the commit index stays awake, and catches up without an election")
  func laggard() throws {
    var host = Host()
    host.group.elect(0)
    host.run(for: .seconds(1))
    // The last heartbeat, which said that the entry is committed, is lost.
    host.group.isLost = { if case .heartbeat = $0.message { $0.to == n(2) } else { false } }
    _ = try host.group.propose(0, bytes("one"))
    host.run(for: .milliseconds(300))
    let knows = host.group[2].commitIndex == host.group[0].lastPosition.index
    host.group.isLost = { _ in false }
    let canQuiesce = host.quiesce()
    #expect(canQuiesce)
    #expect(host.isQuiescent == [true, true, knows])
    host.run(for: .seconds(10))
    for slot in 0..<3 { #expect(host.group.commands(slot) == [bytes("one")]) }
    #expect(host.group[0].term == Term(1), "nobody was elected anew")
  }

  @Test(
    "Under any faults and quiescence: one leader per term, one log, and progress",
    arguments: TestEffort.sample(1...40, every: 4))
  func schedules(seed: Int) throws {
    var random = RandomSource(seed: UInt64(seed))
    var host = Host()
    var leaders: [Term: Int] = [:]
    for step in 0..<150 {
      for slot in host.group.leaders {
        #expect(leaders.updateValue(slot, forKey: host.group[slot].term) ?? slot == slot)
      }
      switch random.next(below: 8) {
      case 0...2:
        guard let leader = host.group.leaders.max(by: { host.group[$0].term < host.group[$1].term }) else {
          break
        }
        host.wake(leader)
        // A partitioned leader may reject the proposal.
        _ = try? host.group.propose(leader, bytes("\(step)"))
      case 3...4: _ = host.quiesce()
      case 5:
        // A process exits: nodes whose leader it hosted notice when their connections close.
        let slot = Int(random.next(below: 3))
        guard host.group.members.allSatisfy(\.isUp) else { break }
        host.group.crash(slot)
        host.isQuiescent[slot] = false
        for other in 0..<3 where host.group[other].leader == n(slot) { host.wake(other, hearsLeader: false) }
      case 6:
        for slot in 0..<3 where !host.group.members[slot].isUp { host.group.restart(slot, seed: UInt64(step)) }
      default: break
      }
      host.run(for: .milliseconds(Int64(random.next(below: 4_000))))
    }
    for slot in 0..<3 where !host.group.members[slot].isUp { host.group.restart(slot) }
    host.run(for: .seconds(20))
    let leader = try #require(host.group.leaders.first)
    host.wake(leader)
    _ = try host.group.propose(leader, bytes("last"))
    host.run(for: .seconds(20))
    #expect(host.group.violations.isEmpty)
    let log = host.group.commands(leader)
    #expect(log.last == bytes("last"))
    for slot in 0..<3 {
      let own = host.group.commands(slot)
      #expect(own.last == bytes("last") && own == Array(log.suffix(own.count)))
    }
  }
}
