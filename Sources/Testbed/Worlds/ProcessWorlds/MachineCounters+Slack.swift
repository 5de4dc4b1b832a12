import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftRecords

extension MachineCounters {
  /// Estimates the CPU time that full batches would have saved a real process.
  ///
  /// The kernel reports only the total. It is split in the proportions of the calibrated costs, so the speed of the host
  /// cancels out, and a node with full batches has no slack on any host.
  mutating func estimateSlack(turns: Int, operations: Int) {
    let costs = MachinePresets.measured.model
    let messages = costs.cpuPerMessage.seconds * Double(messagesIn + messagesOut)
    let bytes = costs.cpuPerKibibyte.seconds * Double(bytesIn + bytesOut) / 1_024
    let execution = costs.cpuPerOperation.seconds * Double(operations)
    let total = costs.cpuPerTurn.seconds * Double(turns) + messages + bytes + execution
    let spareTurns = Double(turns) - Double(messagesIn) / Double(MachineModel.batchLimit)
    guard spareTurns > 0, total > 0 else { return }
    cpuSlack = TimeSpan(seconds: cpuBusy.seconds * costs.cpuPerTurn.seconds * spareTurns / total)
  }
}
