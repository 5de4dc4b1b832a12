import Raft
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Member health and fault tolerance, from periodic probes of the leaders. A class, since real nodes reply asynchronously.
final class HealthMonitor {
  /// The time between two probes, and so the resolution of ``MemberHealth/lastContact``.
  static let interval = TimeSpan.milliseconds(250)
  /// A leader that takes longer to reply counts as absent.
  private static let replyTimeout = TimeSpan.seconds(1)

  private let run: RunContext
  private var nextProbe = Instant.zero
  /// The last leader that was reported.
  private var leaders: [GroupID: NodeID] = [:]
  private var probes: [GroupID: LeaderProbe] = [:]
  private(set) var stateBytes: [GroupID: Int] = [:]
  /// When each probe in flight was sent.
  private var inFlight: [GroupID: Instant] = [:]
  private var groups: [GroupID: GroupHealth] = [:]
  private var voters: [GroupID: VoterMonitor] = [:]
  /// Of the only group that real machines can have.
  private var queue = ToleranceQueue()
  /// When a group was first seen to reject writes for a full witness.
  private var witnessFullAt: Instant?

  var remarks: [Remark] { witnessFullAt.map { [Remark(.witnessLogFull, ["at_s": $0.seconds])] } ?? [] }

  init(_ run: RunContext) { self.run = run }

  /// Called after every step. Records each group's fault tolerance, and reports new leaders and voters that have fallen silent.
  func review(report: (PolicyEvent.Kind, NodeID) -> Void) {
    guard run.now < run.loadEnd else { return }
    let isProbeDue = run.now >= nextProbe
    if isProbeDue { nextProbe = run.now + Self.interval }
    for (group, configuration) in run.world.groups {
      if isProbeDue { probe(group, configuration, report) }
      let figure = tolerance(of: group, configuration)
      guard voters[group]?.hasVerdict == true else { continue }
      for node in figure.ineffective where run.status(of: node) != .running { voters[group]?.recordAbsence(of: node) }
      let delay = voters[group]?.abandonedFor ?? .zero
      if run.world.machines != nil, let monitor = voters[group] {
        let standings = Dictionary(uniqueKeysWithValues: figure.voters.map { ($0, knownStanding(of: $0)) })
        queue.add(
          ToleranceQueue.Change(
            at: run.now, noticedAfter: delay, configuration: configuration, monitor: monitor, standings: standings))
      } else {
        run.traces.recorder.recordTolerance(figure, group: group.place, at: run.now, noticedAfter: delay)
      }
    }
    if let machines = run.world.machines { recordTolerance(through: machines.heardThrough) }
  }

  /// A node's real machine has been found to be lost since a time.
  func recordLoss(of node: NodeID, at time: Instant) { if time < run.loadEnd { queue.recordLoss(of: node, at: time) } }

  /// Records the changes that were held back.
  func recordTolerance(through time: Instant) {
    for change in queue.take(through: time) {
      run.traces.recorder.recordTolerance(change.figure, group: 0, at: change.at, noticedAfter: change.noticedAfter)
    }
  }

  func tolerance(of group: GroupID, _ configuration: Configuration) -> FaultTolerance {
    voters[group]?.tolerance(of: configuration, atBest: knownStanding)
      ?? FaultTolerance(configuration, standing: knownStanding)
  }

  /// What follows from the faults that the run has injected. A group that writes nothing would never notice a bad disk.
  private func knownStanding(of node: NodeID) -> FaultTolerance.Standing {
    guard run.status(of: node) == .running else { return .absent }
    let allowance = FaultTolerance.allowance(run.spec.group.raft)
    return run.faults.active.reduce(.effective) { standing, fault in
      guard case .node(node, .endDiskFault(let disk)) = fault.undo, run.now - fault.since > allowance else {
        return standing
      }
      return max(standing, disk.problem == .stall ? .absent : disk.delay > allowance ? .slow : .effective)
    }
  }

  func groupRemoved(_ group: GroupID) {
    guard voters.removeValue(forKey: group)?.hasVerdict == true, run.now < run.loadEnd else { return }
    run.traces.recorder.recordTolerance(
      tolerance(of: group, Configuration(voters: [])), group: group.place, at: run.now)
  }

  private func probe(_ group: GroupID, _ configuration: Configuration, _ report: (PolicyEvent.Kind, NodeID) -> Void) {
    let (leader, raft) = (run.leader(of: group), run.spec.group.raft)
    if let leader, leaders.updateValue(leader, forKey: group) != leader { report(.leaderChange, leader) }
    probeLeader(of: group, in: run.world)
    // With real nodes, the last reply may be that of the previous leader.
    let view = probes[group].flatMap { $0.view.leader == leader ? $0.view : nil }
    if view?.isWitnessFull == true { witnessFullAt = witnessFullAt ?? run.now }
    for node in groups[group, default: GroupHealth()].update(
      view, timeout: raft.electionTimeout.upperBound, at: run.now)
    where configuration.isVoter(node) { report(.voterUnhealthy, node) }
    // No voter can catch up in the time that a sampled run skips.
    let now = run.traces.clock.simulated(run.now)
    voters[group, default: VoterMonitor(settings: raft, at: now)].record(view, at: now)
  }

  private func probeLeader(of group: GroupID, in world: any WorldBackend) {
    if let sent = inFlight[group] {
      if world.now - sent > Self.replyTimeout { probes[group] = nil }
      return
    }
    inFlight[group] = world.now
    world.probeLeader(of: group) { [weak self] probe in
      guard let self else { return }
      (inFlight[group], probes[group]) = (nil, probe)
      if let probe, !probe.view.configuration.isWitness(probe.view.leader) { stateBytes[group] = probe.stateBytes }
    }
  }

  /// For a node that has just started or won an election.
  func markHealthy(_ node: NodeID) {
    for group in groups.keys { groups[group]?.markHealthy(node) }
  }

  func health(of node: NodeID, in group: GroupID, at now: Instant) -> MemberHealth {
    groups[group, default: GroupHealth()].health(of: node, at: now) {
      run.world.skippedEntries(missedBy: node, match: $0, until: now)
    }
  }
}
