import Raft
import RaftPolicies
import RaftRecords

/// The work of a node over some time. Times are in seconds.
package struct NodeLoad {
  /// The time that the counters cover. Those of a real process are as old as its last report.
  private(set) var seconds: Double
  private(set) var cpuBusy: Double
  private(set) var cpuSlack: Double
  private(set) var egressBusy: Double
  private var bytesOut: Double
  private var transferBytesOut: Double
  private var syncs: Double
  private var syncSeconds: Double
  /// By the clients' site.
  private(set) var reads: [Double]

  package init(from before: MachineCounters, to after: MachineCounters, reads: [Double]) {
    let change = after - before
    seconds = (after.until - before.until).seconds
    (cpuBusy, cpuSlack, egressBusy) = (change.cpuBusy.seconds, change.cpuSlack.seconds, change.egressBusy.seconds)
    (syncs, syncSeconds) = (Double(change.syncs), change.syncTime.seconds)
    (bytesOut, transferBytesOut, self.reads) = (Double(change.bytesOut), Double(change.transferBytesOut), reads)
  }

  /// The CPU time that this work would take in full batches.
  var cpuDemand: Double { cpuBusy - cpuSlack }
  /// The share of its capacity in use.
  var utilisation: Double { seconds > 0 ? max(cpuDemand, egressBusy) / seconds : 0 }
  /// The same without the bytes of state transfers.
  package var foregroundUtilisation: Double {
    seconds > 0 ? max(cpuDemand, egressBusy * (1 - transferShare)) / seconds : 0
  }

  private var transferShare: Double { bytesOut > 0 ? min(1, transferBytesOut / bytesOut) : 0 }

  static func + (left: NodeLoad, right: NodeLoad) -> NodeLoad {
    var sum = left
    sum.seconds += right.seconds
    sum.cpuBusy += right.cpuBusy
    sum.cpuSlack += right.cpuSlack
    sum.egressBusy += right.egressBusy
    sum.bytesOut += right.bytesOut
    sum.transferBytesOut += right.transferBytesOut
    sum.syncs += right.syncs
    sum.syncSeconds += right.syncSeconds
    sum.reads = zip(left.reads, right.reads).map(+)
    return sum
  }

  /// The work of `span` at `intensity` times this load, as far as the node's capacity allows.
  func extrapolated(over span: Double, intensity: Double) -> NodeLoad {
    let factor = span / seconds * min(intensity, 1 / utilisation)
    var load = self
    load.seconds = span
    load.cpuBusy = min(span, cpuBusy * factor)
    load.cpuSlack = max(0, load.cpuBusy - cpuDemand * factor)
    load.egressBusy *= factor
    load.bytesOut *= factor
    load.transferBytesOut *= factor
    load.syncs *= factor
    load.syncSeconds *= factor
    load.reads = reads.map { $0 * factor }
    return load
  }

  /// `uptime` is the time for which the node ran.
  func report(in node: inout NodeObservation, uptime: TimeSpan) {
    node.readsPerSecond = reads.reduce(0, +) / uptime.seconds
    guard seconds > 0 else { return }
    (node.cpuBusyRatio, node.cpuSlackRatio) = (cpuBusy / seconds, cpuSlack / seconds)
    (node.egressBusyRatio, node.egressBytesPerSecond) = (egressBusy / seconds, bytesOut / seconds)
    node.diskSync = syncs > 0 ? .nanoseconds(Int64((syncSeconds / syncs * 1e9).rounded())) : nil
    node.transferShare = transferShare
  }
}
