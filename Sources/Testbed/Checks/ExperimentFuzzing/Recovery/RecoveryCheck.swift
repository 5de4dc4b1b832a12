import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload

/// After a fault, latency, lag and egress return to those of a reference: a group that started in the resulting state.
struct RecoveryCheck {
  /// The seconds that any recovery may take, besides twice the time for its backlog.
  private static let allowance = 10.0
  /// A fault leaves enough capacity if no NIC of the reference is busier than this.
  private static let highestUtilisation = 0.85
  /// At least this many seconds at the end of the run must be healthy.
  private static let shortestTail = 4.0

  private let run: FinishedRun
  private let reference: FinishedRun
  private let fault: FaultRow
  /// The node that the fault leaves dead or slow, which is dead in the reference.
  private let victim: String?
  private let leader: String

  init(_ trial: Trial, _ kind: RecoveryScenario.Fault) throws {
    run = try trial.run()
    guard let fault = try run.rows(FaultRow.self).first, fault.outcome == .injected else {
      throw Violation("the fault is not injected", trial.draft["faults"] ?? "")
    }
    self.fault = fault
    let victim = kind == .partition || kind == .transfer ? nil : fault.resolved
    let (elections, traffic) = (try run.rows(ElectionRow.self), try run.rows(TrafficRow.self))
    guard let leader = elections.last?.newLeader, leader != victim else {
      throw Violation("the faulty leader is not replaced", victim ?? "")
    }
    (self.victim, self.leader) = (victim, leader)
    // With leases, the first election takes over a second.
    var faults = leader == elections[0].newLeader ? [] : ["{at: 2s, transfer: \(leader)}"]
    if let row = traffic.first(where: { $0.node == victim }) {
      let target = row.role == .secretary || row.role == .observer ? "\(row.role.rawValue)@\(row.site)" : row.node
      faults.append("{at: 2900ms, revoke: \(target)}")
    }
    reference = try trial.run(["faults": "[\(faults.joined(separator: ", "))]"])
    guard try reference.rows(ElectionRow.self).last?.newLeader == leader else {
      throw Violation("the reference has another leader", faults.joined(separator: ", "))
    }
  }

  func measure() throws -> RecoveryTrial.Outcome {
    let utilisation = try reference.busiestNIC(from: fault.at.seconds)
    guard utilisation <= Self.highestUtilisation else { return .lacksCapacity }
    let healed = fault.fault == "partition" ? (fault.until ?? fault.at).seconds : fault.at.seconds
    let leaderless = try run.rows(ElectionRow.self).dropFirst().reduce(0) { $0 + $1.leaderless.seconds }
    let backlog = max(leaderless, healed - fault.at.seconds) * utilisation / (1 - utilisation)
    let deadline = min(healed + Self.allowance + 2 * backlog, run.end.seconds - Self.shortestTail)
    let (latency, lag) = (try endOfHighLatency(), try endOfLag())
    if latency > deadline { return .failed("latency is high until \(Int(latency)) s, due at \(Int(deadline)) s") }
    if lag.end > deadline { return .failed("\(lag.node) lags until \(Int(lag.end)) s, due at \(Int(deadline)) s") }
    return try excessEgress(from: deadline).map { .failed($0) }
      ?? .recovered(after: max(0, max(latency, lag.end) - healed))
  }

  /// The end of the last second in which a tenth of the reads or of the writes failed or were slow.
  private func endOfHighLatency() throws -> Double {
    func kind(_ row: LatencyRow) -> [String] { [row.site, row.operation.rawValue] }
    let usual = try reference.rows(LatencyRow.self).filter { $0.intended >= fault.at && $0.outcome == .ok }
    let bounds = Dictionary(grouping: usual, by: kind).mapValues { rows in
      1.5 * rows.map(\.latency.seconds).sorted()[rows.count * 99 / 100] + 0.05
    }
    let seconds = Dictionary(grouping: try run.rows(LatencyRow.self)) {
      [Int($0.intended.seconds), $0.operation.isRead ? 0 : 1]
    }
    let unhealthy = seconds.filter { _, rows in
      rows.count { $0.outcome != .ok || $0.latency.seconds > bounds[kind($0)] ?? 0 } * 10 > max(10, rows.count)
    }
    return unhealthy.keys.map { Double($0[0] + 1) }.max() ?? 0
  }

  /// The last time that a replica had not applied what was committed a window earlier.
  private func endOfLag() throws -> (end: Double, node: String) {
    let rows = try run.rows(TrafficRow.self).filter { $0.end <= run.end && $0.role != .secretary && $0.node != victim }
    let committed = Dictionary(rows.map { ($0.end, $0.log.commit) }, uniquingKeysWith: max)
    return rows.last { $0.log.applied < committed[$0.start] ?? .zero }.map { ($0.end.seconds, $0.node) } ?? (0, "")
  }

  /// Describes the traffic of the leader or of the WAN that exceeds the reference's by a quarter.
  private func excessEgress(from start: Double) throws -> String? {
    func bytes(in run: FinishedRun, _ count: (TrafficRow) -> Int) throws -> Int {
      try run.rows(TrafficRow.self).filter { $0.start.seconds >= start }.reduce(0) { $0 + count($1) }
    }
    // Unlike a dead member, a slow one still gets its copy.
    let victims = try bytes(in: run) { $0.node == victim ? $0.counters.bytesIn : 0 }
    let counts: [(String, (TrafficRow) -> Int)] = [
      ("the leader", { $0.node == leader ? $0.counters.bytesOut : 0 }), ("the WAN", { $0.counters.wanBytesOut }),
    ]
    for (name, count) in counts {
      let (found, usual) = (try bytes(in: run, count), try bytes(in: reference, count))
      if found > usual + usual / 4 + victims { return "\(name) carries \(found) bytes instead of \(usual)" }
    }
    return nil
  }
}

extension FinishedRun {
  /// The highest mean utilisation of any node's NIC.
  func busiestNIC(from start: Double) throws -> Double {
    let windows = try rows(TrafficRow.self).filter { $0.start.seconds >= start && $0.end <= end }
    let busy = Dictionary(
      windows.map { ($0.node, ($0.nicBusy?.value ?? 0) * ($0.end - $0.start).seconds) }, uniquingKeysWith: +)
    return (busy.values.max() ?? 0) / (end.seconds - start)
  }
}
