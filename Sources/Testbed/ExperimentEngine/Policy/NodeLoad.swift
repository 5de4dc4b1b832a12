import Raft
import RaftPolicies
import RaftSimulation

/// How busy a node was in one epoch.
struct NodeLoad {
  private var cpuBusyRatio = 0.0
  private var cpuSlackRatio = 0.0
  private var egressBusyRatio = 0.0
  private var egressBytesPerSecond = 0.0
  private let readsPerSecond: Double

  init(from before: MachineCounters, to after: MachineCounters, readsPerSecond: Double) {
    self.readsPerSecond = readsPerSecond
    // The counters of a real process are as old as its last report.
    let span = (after.until - before.until).seconds
    guard span > 0 else { return }
    let change = after - before
    cpuBusyRatio = change.cpuBusy.seconds / span
    cpuSlackRatio = change.cpuSlack.seconds / span
    egressBusyRatio = change.egressBusy.seconds / span
    egressBytesPerSecond = Double(change.bytesOut) / span
  }

  func report(in node: inout NodeObservation) {
    (node.cpuBusyRatio, node.cpuSlackRatio, node.egressBusyRatio) = (cpuBusyRatio, cpuSlackRatio, egressBusyRatio)
    (node.egressBytesPerSecond, node.readsPerSecond) = (egressBytesPerSecond, readsPerSecond)
  }
}
