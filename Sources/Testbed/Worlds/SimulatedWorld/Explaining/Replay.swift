import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftTraces
import RaftWorkload

/// Simulates a run again, traces the spans around some of its operations and elections, and explains them.
package final class Replay {
  /// The maximum number of messages and turns in one trace: about 500 MB.
  static let recordLimit = 2_000_000

  private let run: ExperimentRun
  private let world: SimulatedWorld
  private let trace: SimulationTrace
  private let subjects: [ReplaySubject]
  private var explanations: [Explanation?]
  private let revocations: [RevocationRow]
  private let settings: Obstacles.Settings

  /// Prepares a replay that writes its own traces to `directory`; `revocations` are those of the recorded run.
  package init(
    _ spec: ExperimentSpec, of subjects: [ReplaySubject], revocations: [RevocationRow], directory: String
  ) throws {
    let rows = subjects.compactMap { if case .operation(let row) = $0 { row } else { nil } }
    // A queued operation is explained by the operations ahead of it.
    let queueing = rows.filter { $0.started > $0.intended }.compactMap { spec.siteID(of: $0.site) }
    let trace = SimulationTrace(clients: Set(rows.map(\.client)), sites: Set(queueing))
    // An operation that avoided the leader is explained by the timeouts of others at its site.
    trace.optionalSites = Set(rows.filter { $0.attempts > 1 }.compactMap { spec.siteID(of: $0.site) })
    var world: SimulatedWorld?
    run = try ExperimentRun(spec, directory: directory) { plan, openRecording in
      let made = try SimulatedWorld(plan, trace: trace, openRecording: openRecording)
      world = made
      return made
    }
    (self.world, self.trace, self.subjects) = (world!, trace, subjects)
    explanations = subjects.map { _ in nil }
    self.revocations = revocations
    let (network, sites) = (world!.simulation.network, spec.sites.compactMap { spec.siteID(of: $0) })
    settings = Obstacles.Settings(
      initialDelays: sites.map { from in sites.map { network.link(from: from, to: $0).delay } },
      clientTimeout: spec.clients.attemptTimeout, followersServeReads: spec.clients.linearizableReads.includesMembers,
      commitQuorum: spec.group.commitQuorum)
  }

  /// Runs until all subjects are explained, or with `toEnd` as long as the recorded run.
  ///
  /// Throws if a subject does not recur exactly as recorded.
  package func explain(
    toEnd: Bool = false, isInterrupted: () -> Bool = { false }, progress: (RunProgress) -> Void = { _ in }
  ) throws -> [Explanation] {
    var failure: RunError?
    _ = try run.run(
      isInterrupted: {
        do throws(RunError) {
          if failure == nil { try poll(isOver: false) }
        } catch {
          failure = error
        }
        if isInterrupted() { failure = RunError("interrupted") }
        return failure != nil || (!toEnd && pending.isEmpty)
      }, progress: progress)
    if let failure { throw failure }
    try poll(isOver: true)
    return explanations.compactMap { $0 }
  }

  private var names: ReplayNames {
    ReplayNames(
      revocations: revocations, clock: run.traces.clock, names: run.traces.recorder.names,
      history: world.naming.history ?? [:])
  }

  private var obstacles: Obstacles {
    Obstacles(trace, until: world.simulation.now, names: names, settings: settings)
  }

  private var pending: [Int] { subjects.indices.filter { explanations[$0] == nil } }

  /// Called between two steps of the engine, which are at most a slice apart.
  private func poll(isOver: Bool) throws(RunError) {
    let (now, clock) = (world.simulation.now, run.traces.clock)
    if trace.messages.count > Self.recordLimit / 8 { trace.optionalSites = [] }
    // A transfer takes about a quarter of the memory of the other records.
    let isFull = trace.messages.count + trace.turns.count + trace.traffic.transfers.count / 4 > Self.recordLimit
    for index in pending {
      let end = subjects[index].end(by: clock)
      guard isOver || now > end + (isFull ? .microseconds(1) : subjects[index].margin) else { continue }
      explanations[index] = try explain(subjects[index])
    }
    let isNeeded = pending.contains { index in
      clock.simulated(subjects[index].start) <= now + subjects[index].margin + SimulatedWorld.slice
    }
    if isFull, isNeeded {
      throw RunError(
        "the span has over \(Self.recordLimit) events, which is too many to trace: explain a shorter operation, or a run with less load"
      )
    }
    world.simulation.setTracing(isNeeded)
  }

  private func explain(_ subject: ReplaySubject) throws(RunError) -> Explanation {
    let path =
      switch subject {
      case .operation(let row): try criticalPath(of: row)
      case .election(let row, _): try criticalPath(of: row)
      }
    return Explanation(subject, path)
  }

  private func criticalPath(of row: LatencyRow) throws(RunError) -> CriticalPath {
    let candidates = trace.operations.filter {
      $0.client == row.client && names.clock.run($0.intended.inMicroseconds) == row.intended
    }
    let match = candidates.first {
      $0.kind == row.operation && $0.attempts == row.attempts && OutcomeWord($0.outcome) == row.outcome
        && $0.ended.inMicroseconds - $0.intended.inMicroseconds == row.latency
    }
    guard let match, trace.start <= match.intended else {
      let found = candidates.first.map { "took \($0.ended - $0.intended) and \($0.attempts) attempts" }
      throw Self.mismatch(
        "the recorded \(row.operation.rawValue) took \(row.latency) and \(row.attempts) attempts, and in the replay it "
          + (found ?? "did not occur"))
    }
    var path = CriticalPath(obstacles, from: match.intended, to: match.ended)
    path.explain(match)
    return path
  }

  private func criticalPath(of row: ElectionRow) throws(RunError) -> CriticalPath {
    let won = trace.turns.firstIndex { turn in
      turn.role == .leader && turn.after.term == row.term && names.clock.run(turn.at.inMicroseconds) == row.won
        && names.name(of: .node(turn.node), at: turn.at) == row.newLeader
    }
    guard let won else {
      throw Self.mismatch("in the replay, \(row.newLeader) did not win term \(row.term.rawValue) at the recorded time")
    }
    let (winner, end) = (TracedMessage.Party.node(trace.turns[won].node), trace.turns[won].at)
    var path = CriticalPath(obstacles, from: min(names.clock.simulated(row.lost), end), to: end)
    path.explainCampaign(wonIn: won)
    let started = names.clock.simulated(row.started)
    // The recorded time is rounded, and may be that of the winning campaign.
    if path.cursor > started + .microseconds(1) {
      path.add(.failedCampaigns, since: started, at: winner, "earlier campaigns found no majority")
    }
    path.add(.electionTimeout, since: path.floor, at: winner, "no voter has campaigned yet")
    return path
  }

  private static func mismatch(_ detail: String) -> RunError {
    RunError(
      "the replay does not match the run: \(detail). The spec, the traces or a policy changed, or the policy is not "
        + "deterministic")
  }
}
