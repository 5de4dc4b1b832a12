import Raft
import RaftExperiment
import RaftPolicies
import RaftTraces

/// The reported fault tolerance is exact: writes go on if that many effective voters crash, and stop if one more does.
///
/// Where voters differ, the figure is for the worst case, so the crashes that must stop the group begin with the leader and the full voters.
struct ToleranceCheck {
  /// The spec's own faults up to this second stay. They are over when the voters crash.
  private static let lastFault = 10
  private static let crash = 22

  let trial: Trial

  func check() throws -> Bool {
    guard let spec = trial.load()?.spec, spec.system != .multiRaft else { return false }
    var random = RandomSource(seed: spec.seed, stream: 0x701E)
    var faults = spec.faults.indices.filter { !spec.faults[$0].times(within: .seconds(Int64(Self.lastFault))).isEmpty }
      .compactMap { trial.draft["faults[\($0)]"] }
    // A voter that replies without keeping up is the hard case.
    let lasting = ["disk: any, problem: stall", "disk: any, problem: full", "pause: any, for: 1min", "partition: any"]
    faults += (0..<random.pick([0, 1, 1, 2])).map { _ in "{at: 12s, \(random.pick(lasting + ["stop: any"]))}" }
    let isIdle = random.pick([false, false, true])
    let before = Self.changes(faults, isIdle: isIdle)
    guard trial.load(before) != nil, let (figure, effective) = try Self.report(of: trial.run(before))
    else { return false }
    // A sole voter that is cut off can still commit, but no client can ask it to.
    if effective.count == 1, faults.contains(where: { $0.contains("partition: any}") }) { return false }
    let count = figure + random.pick([0, 0, 1])
    let votersDiffer = spec.group.commitQuorum != .majority || !spec.group.witnesses.isEmpty
    let victims = (votersDiffer && count > figure ? Array(effective.prefix(count)) : random.pick(count, of: effective))
      .joined(separator: ", ")
    let changes = Self.changes(
      faults + (count == 0 ? [] : ["{at: \(Self.crash)s, crash: [\(victims)]}"]), isIdle: isIdle)
    // A policy's voters have no names in the spec.
    guard trial.load(changes) != nil else { return false }
    let hasWritten = try trial.run(changes).rows(AvailabilityRow.self).contains {
      $0.start > .zero + .seconds(Int64(Self.crash)) && $0.ok > 0
    }
    if hasWritten == (count == figure) { return true }
    throw Violation(
      hasWritten ? "the group survives more crashes than reported" : "the group does not survive the reported crashes",
      "\(figure) were reported with \(changes.options)")
  }

  /// A light load of writes, and no revocation that could add to the crashes. An idle group writes only after them.
  private static func changes(_ faults: [String], isIdle: Bool) -> SpecDraft {
    let pause = isIdle ? ", {from: \(lastFault)s, rate: 0/s}, {from: \(crash)s, rate: 10/s}" : ""
    return [
      "duration": "\(crash + 16)s", "faults": "[\(faults.joined(separator: ", "))]", "sampling": "none",
      "spot": "{start_up: 1s}", "workload": "[{mix: write-only, rate: 10/s, keys: {count: 20}}\(pause)]",
      "record": "{history: false, latency: none}",
    ]
  }

  /// The figure just before the crash, and the voters that count, the most needed first; nil without a quorum, or while the voters change.
  private static func report(of run: FinishedRun) throws -> (figure: Int, effective: [String])? {
    let (time, membership) = (Instant.zero + .seconds(Int64(crash)), try run.rows(MembershipRow.self))
    guard !membership.contains(where: { abs(($0.at - time).seconds) < 2 }),
      let row = try run.rows(ToleranceRow.self).last(where: { $0.at < time }), let figure = row.tolerance
    else { return nil }
    let ineffective = row.ineffective?.split(separator: " ").map(String.init) ?? []
    let leader = try run.rows(ElectionRow.self).last { $0.won < time }?.newLeader
    let witnesses = Set(membership.filter { $0.role == .witness }.map(\.node))
    func rank(_ node: String) -> (Int, String) { (witnesses.contains(node) ? 2 : node == leader ? 0 : 1, node) }
    return (figure, membership.voters(at: time).subtracting(ineffective).sorted { rank($0) < rank($1) })
  }
}
