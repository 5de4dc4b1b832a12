import Testing

@testable import Raft

@Suite("The membership procedure") struct MembershipProcedureTests {
  private static let timeout = TimeSpan.seconds(30)

  private func group(voters: Int, learners: Int = 0, spare: Int = 0) -> TestGroup {
    var group = TestGroup(voters: voters, learners: learners, spare: spare)
    group.elect(0)
    group.run(for: group.settings.heartbeatInterval * 2)
    return group
  }

  /// Runs a procedure to its end, and returns its steps other than waiting.
  private func run(_ goal: MembershipGoal, isForced: Bool = false, in group: inout TestGroup)
    -> [MembershipProcedure.Step]
  {
    var procedure = MembershipProcedure(
      goal, settings: group.settings, timeout: Self.timeout, isForced: isForced, at: group.now)
    var steps: [MembershipProcedure.Step] = []
    for _ in 0..<10_000 {
      let leader = group.leaders.max { group[$0].term < group[$1].term }
      var view = leader.map { GroupView(leader: group[$0]) }
      for slot in group.members.indices where group.members[slot].isUp {
        view?.reports[n(slot)] = GroupView.Report(of: group[slot])
      }
      let step = procedure.nextStep(view, at: group.now)
      if step != .wait { steps.append(step) }
      switch step {
      case .wait: break
      case .propose(let change):
        group.with(leader!) { node, _ in
          if (try? node.requireSuccessor(for: change)) != nil { _ = try? node.propose(change) }
        }
      case .transferLeadership(let target):
        group.with(leader!) { node, now in _ = try? node.transferLeadership(to: target, isRetiring: true, at: now) }
      case .done, .failed: return steps
      }
      group.run(for: .milliseconds(100))
    }
    Issue.record("the procedure does not end")
    return steps
  }

  private func propose(_ steps: ConfigurationChange.Step...) -> MembershipProcedure.Step {
    .propose(ConfigurationChange(steps))
  }

  private let done = MembershipProcedure.Step.done(isConfirmed: true)

  @Test("A voter joins as a learner, can be demoted, and a goal that is reached needs no step")
  func addAndDemote() {
    var group = group(voters: 2, spare: 1)
    #expect(run(.addVoter(n(2)), in: &group) == [propose(.addLearner(n(2))), propose(.addVoter(n(2))), done])
    #expect(run(.addVoter(n(2)), in: &group) == [done])
    #expect(run(.addLearner(n(2)), in: &group) == [done])
    #expect(run(.demote(n(0)), in: &group) == [.transferLeadership(to: n(1)), propose(.addLearner(n(0))), done])
    #expect(group[1].configuration == Configuration(voters: [n(1), n(2)], learners: [n(0)]))
  }

  @Test("A live voter keeps its vote while another is dead, even one that died just now")
  func quorum() {
    var group = group(voters: 3)
    group.crash(2)
    let failure = MembershipFailure.wouldLoseQuorum(n(1), unreachable: [n(2)])
    #expect(run(.remove(n(1)), in: &group) == [.failed(failure)])
    #expect(run(.demote(n(1)), in: &group) == [.failed(failure)])
    #expect("\(failure)".contains("first restart, replace or remove node 2"))
    #expect(run(.remove(n(1)), isForced: true, in: &group) == [propose(.remove(n(1))), .done(isConfirmed: false)])
  }

  @Test("A live voter keeps its vote while another replies, but makes nothing durable")
  func stalledVoter() throws {
    var group = group(voters: 3)
    group.members[2].autoPersist = false
    _ = try group.propose(0, bytes("a"))
    #expect(run(.remove(n(1)), in: &group) == [.failed(.wouldLoseQuorum(n(1), unreachable: [n(2)]))])
    #expect(run(.remove(n(2)), in: &group) == [propose(.remove(n(2))), done])
  }

  @Test("A removal waits for voters that lag by many seconds, as long as they advance")
  func laggingVoters() {
    let group = group(voters: 3)
    var procedure = MembershipProcedure(.remove(n(1)), settings: Settings(), timeout: nil, at: .zero)
    var view = GroupView(leader: group[0])
    for slot in 0...2 { view.reports[n(slot)] = GroupView.Report(of: group[slot]) }
    let steps = (10...15 as ClosedRange<UInt64>).map { second in
      (view.lastIndex, view.members[0].match) = (LogIndex(second), LogIndex(second))
      view.members[2].match = LogIndex(second - 5)
      return procedure.nextStep(view, at: .zero + .seconds(Int64(second)))
    }
    #expect(steps == Array(repeating: .wait, count: 5) + [propose(.remove(n(1)))])
  }

  @Test("A learner that the leader does not hear from is not promoted, however short the log")
  func unheardLearner() {
    var group = group(voters: 1, spare: 1)
    group.isLost = { $0.to == n(1) || $0.from == n(1) }
    #expect(run(.addVoter(n(1)), in: &group) == [propose(.addLearner(n(1))), .failed(.unreachable(n(1)))])
    #expect(run(.promote(n(1)), in: &group) == [.failed(.unreachable(n(1)))])
    #expect(group.leaders == [0])
  }

  @Test("A learner that replies to heartbeats and gets no entries is not promoted")
  func learnerWithoutLog() throws {
    var group = group(voters: 1, learners: 1)
    group.members[1].autoPersist = false
    _ = try group.propose(0, bytes("a"))
    #expect(run(.promote(n(1)), in: &group) == [.failed(.stalled(n(1), lag: 1))])
  }

  @Test("A learner that lags by few entries but many seconds is not promoted", arguments: [1, 5] as [UInt64])
  func laggingLearner(seconds: UInt64) {
    let group = group(voters: 1, learners: 1)
    var procedure = MembershipProcedure(.promote(n(1)), settings: Settings(), timeout: nil, at: .zero)
    var view = GroupView(leader: group[0])
    for slot in 0...1 { view.reports[n(slot)] = GroupView.Report(of: group[slot]) }
    // One entry per second.
    let steps = (10..<40 as Range<UInt64>).map { second in
      (view.lastIndex, view.members[1].match) = (LogIndex(second), LogIndex(second - seconds))
      return procedure.nextStep(view, at: .zero + .seconds(Int64(second)))
    }
    #expect(steps.contains(propose(.addVoter(n(1)))) == (seconds == 1))
  }

  @Test("A leader transfers leadership before it is removed, to a voter that stays")
  func removeLeader() {
    var group = group(voters: 4)
    group.with(1) { node, now in node.prepareToLeave(at: now) }
    #expect(run(.remove(n(0)), in: &group) == [.transferLeadership(to: n(2)), propose(.remove(n(0))), done])
  }

  @Test("A leader removes itself when two transfers have failed")
  func transfersFail() {
    var group = group(voters: 2)
    group.isLost = { if case .timeoutNow = $0.message { true } else { false } }
    let transfer = MembershipProcedure.Step.transferLeadership(to: n(1))
    #expect(run(.remove(n(0)), in: &group) == [transfer, transfer, propose(.remove(n(0))), done])
    #expect(group.leaders == [1])
  }

  @Test("A leader stays if its successors hand leadership back, and could not elect each other")
  func noSuccessor() {
    var group = group(voters: 3)
    group.isLost = { $0.from != n(0) && $0.to != n(0) }
    for slot in [1, 2] { group[slot].priority = 0 }
    #expect(run(.remove(n(0)), in: &group).last == .failed(.invalid(.noSuccessor)))
    #expect(group[0].configuration.voters.count == 3)
  }

  @Test("A leader is replaced while the other full voter is away, since the witness keeps what that one lacks")
  func replaceBesideWitness() throws {
    var group = TestGroup(voters: 3, spare: 1, witnesses: [2])
    group.elect(0)
    _ = try group.propose(0, bytes("a"))
    group.run(for: .seconds(1))
    group.snapshot(2)
    group.crash(1)
    _ = try group.propose(0, bytes("b"))
    #expect(run(.replace(n(0), with: n(3)), in: &group).last == done)
  }

  @Test("A voter stays while the quorum would need one that has a notice", arguments: [[], [2]])
  func notice(witnesses: [Int]) {
    var group = TestGroup(voters: 3, witnesses: witnesses)
    group.elect(0)
    group.with(1) { node, now in node.prepareToLeave(at: now) }
    group.run(for: .seconds(1))
    #expect(run(.remove(n(0)), in: &group) == [.failed(.stillNeeded(n(0)))])
  }

  @Test("The only voter that accepts writes stays")
  func fullDisks() {
    var group = group(voters: 3)
    for slot in [1, 2] { group.with(slot) { node, now in node.setStorageNearlyFull(true, at: now) } }
    #expect(run(.remove(n(0)), in: &group) == [.failed(.stillNeeded(n(0)))])
    #expect(run(.remove(n(1)), in: &group).last == done)
  }

  @Test("A change is not done while only the leader knows that it is committed")
  func unconfirmed() {
    var group = group(voters: 2, learners: 1)
    let index = group[0].lastPosition.index.next
    group.isLost = { envelope in
      switch envelope.message {
      case .appendEntries(let message): message.commit >= index
      case .heartbeat(let message): message.commit >= index
      default: false
      }
    }
    #expect(run(.promote(n(2)), in: &group) == [propose(.addVoter(n(2))), .failed(.unconfirmed)])
  }

  @Test("A voter is replaced in one change", arguments: [false, true])
  func replace(isDead: Bool) {
    var group = group(voters: 3, spare: 1)
    if isDead { group.crash(2) }
    let steps = run(.replace(n(2), with: n(3)), in: &group)
    #expect(steps == [propose(.addLearner(n(3))), propose(.addVoter(n(3)), .remove(n(2))), done])
    #expect(group[3].configuration == Configuration(voters: [n(0), n(1), n(3)]) && group.violations.isEmpty)
  }

  @Test("The only voter is replaced, and is not removed")
  func onlyVoter() {
    var group = group(voters: 1, spare: 1)
    #expect(run(.remove(n(0)), in: &group) == [.failed(.invalid(.noVotersLeft))])
    #expect(run(.replace(n(5), with: n(1)), in: &group) == [.failed(.notVoter(n(5)))])
    let steps = run(.replace(n(0), with: n(1)), in: &group)
    #expect(steps.suffix(4) == [propose(.addVoter(n(1))), .transferLeadership(to: n(1)), propose(.remove(n(0))), done])
  }

  @Test func aLearnerHasTimeToWriteItsSnapshot() {
    let (leader, learner) = (NodeID(0), NodeID(1))
    var view = GroupView(
      leader: leader, term: Term(1), configuration: Configuration(voters: [leader], learners: [learner]),
      lastIndex: LogIndex(9),
      members: [
        .init(node: leader, match: LogIndex(9), isActive: true),
        .init(node: learner, match: .zero, isActive: true, snapshotBytes: 5_000_000_000),
      ])
    view.reports[learner] = .init(configuration: view.configuration, appliedIndex: .zero, isFitToLead: true)
    var procedure = MembershipProcedure(.addVoter(learner), settings: Settings(), timeout: .seconds(30), at: .zero)
    var silent = view
    silent.members[1].isActive = false
    #expect(procedure.nextStep(view, at: .zero) == .wait)
    #expect(procedure.nextStep(nil, at: .zero + .seconds(60)) == .wait)
    #expect(procedure.nextStep(silent, at: .zero + .seconds(61)) == .wait)
    var abandoned = procedure
    #expect(abandoned.nextStep(silent, at: .zero + .seconds(91)) == .failed(.unreachable(learner)))
    #expect(procedure.nextStep(view, at: .zero + .seconds(1_029)) == .wait)
    #expect(procedure.nextStep(view, at: .zero + .seconds(1_030)) == .failed(.stalled(learner, lag: 9)))
  }
}
