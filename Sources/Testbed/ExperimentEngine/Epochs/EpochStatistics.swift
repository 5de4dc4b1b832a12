import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftNetworkModel
import RaftPolicies
import RaftTraces
import RaftWorkload

/// What clients asked and got since the last epoch, by site.
package struct EpochStatistics {
  /// One kind of operation of one site.
  package struct Cell {
    package var offered = 0
    package var ok = 0
    package var good = 0
    package var latencies = LatencyHistogram()

    package mutating func removeAll() {
      (offered, ok, good) = (0, 0, 0)
      latencies.removeAll()
    }

    package func observation(over span: TimeSpan) -> OperationObservation {
      let seconds = max(span.seconds, 1e-9)
      return OperationObservation(
        offeredPerSecond: Double(offered) / seconds, okPerSecond: Double(ok) / seconds,
        failedPerSecond: Double(offered - ok) / seconds, goodputPerSecond: Double(good) / seconds,
        median: latencies.percentile(perMille: 500), p95: latencies.percentile(perMille: 950))
    }
  }

  private let objectives: Objectives
  package private(set) var reads: [Cell]
  package private(set) var writes: [Cell]
  /// All sites together.
  private var allReads = Cell()
  private var allWrites = Cell()
  /// Reads answered by each node: commands, since each costs the node as much, whatever operation it is a step of.
  package private(set) var readsServed: [NodeID: Int] = [:]

  package init(sites: Int, objectives: Objectives) {
    self.objectives = objectives
    reads = Array(repeating: Cell(), count: sites)
    writes = reads
  }

  package mutating func record(_ record: OperationRecord, weight: Int) {
    let isRead = record.kind.isRead
    let objective = isRead ? objectives.read : objectives.write
    let latency = record.ended.inMicroseconds - record.intended.inMicroseconds
    let isOK = record.outcome == .ok
    let isGood = isOK && objective.map { latency <= $0 } ?? true
    func accumulate(_ cell: inout Cell) {
      cell.offered += weight
      guard isOK else { return }
      cell.ok += weight
      if isGood { cell.good += weight }
      cell.latencies.add(latency, weight: weight)
    }
    if isRead {
      accumulate(&reads[record.site.slot])
      accumulate(&allReads)
    } else {
      accumulate(&writes[record.site.slot])
      accumulate(&allWrites)
    }
  }

  package mutating func record(_ command: CommandRecord, weight: Int) {
    guard command.operation.isRead, case .ok = command.outcome, let server = command.server else { return }
    readsServed[server, default: 0] += weight
  }

  /// A new node has the ID of an earlier one.
  mutating func forget(_ node: NodeID) { readsServed[node] = nil }

  /// The totals of the epoch for its row.
  package var operations: EpochRow.Operations {
    var sum = EpochRow.Operations()
    sum.offered = allReads.offered + allWrites.offered
    sum.ok = allReads.ok + allWrites.ok
    sum.good = allReads.good + allWrites.good
    sum.readP50 = allReads.latencies.percentile(perMille: 500)
    sum.readP95 = allReads.latencies.percentile(perMille: 950)
    sum.writeP50 = allWrites.latencies.percentile(perMille: 500)
    sum.writeP95 = allWrites.latencies.percentile(perMille: 950)
    return sum
  }

  package mutating func removeAll() {
    for site in reads.indices {
      reads[site].removeAll()
      writes[site].removeAll()
    }
    allReads.removeAll()
    allWrites.removeAll()
    readsServed.removeAll(keepingCapacity: true)
  }
}
