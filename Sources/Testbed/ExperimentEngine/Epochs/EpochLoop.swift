import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Divides a run into epochs, and writes `epochs.csv`.
final class EpochLoop {
  private let run: RunContext
  private let fleet: Fleet
  /// The epochs that are over, without what is known only at the end of the run.
  private var rows: [EpochRow] = []
  /// When the current epoch began.
  private(set) var start = Instant.zero

  init(_ run: RunContext, fleet: Fleet) {
    self.run = run
    self.fleet = fleet
  }

  var number: Int { rows.count }
  var end: Instant { start + run.spec.epochLength }

  /// Closes the current epoch. `decide` gets its statistics, and runs before the next epoch begins.
  func close(at moment: Instant, decide: (EpochStatistics) throws -> Void) rethrows {
    guard let statistics = run.world.recording.statistics else { return }
    let row = EpochRow(
      epoch: number, start: start, end: moment, sampledStart: start, sampledEnd: moment,
      operations: statistics.operations, counts: fleet.records.counts(at: moment), revocations: 0, cost: 0,
      actions: .init())
    try decide(statistics)
    run.world.recording.statistics?.removeAll()
    rows.append(row)
    start = moment
  }

  /// Writes the rows, with their revocations, costs and actions.
  func finish(billed: [BilledTime]) {
    var costs = EpochCosts(length: run.spec.epochLength, count: rows.count)
    for time in billed { costs.add(time) }
    var revocations = fleet.records.revocationTimes[...]
    for (row, (cost, actions)) in zip(rows, zip(costs.costs, run.actions.summaries(of: rows.count))) {
      var row = row
      (row.cost, row.isBilled, row.actions) = (cost.nanoUSD, run.spec.costs != nil, actions)
      row.revocations = revocations.prefix { $0.inMicroseconds <= row.end.inMicroseconds }.count
      revocations.removeFirst(row.revocations)
      run.traces.recorder.rows.epochs.append(row)
    }
  }
}

extension ExperimentSpec {
  /// Whether anything happens at the end of an epoch.
  var hasEpochs: Bool { policy.choice != .none || sampling != nil || system.hasFleet || !budget.isUnlimited }
}
