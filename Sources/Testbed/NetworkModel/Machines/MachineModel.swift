import Raft

/// What a machine can do: three resources, each a queue with stated service times. Work is done in the order in which it comes;
/// the NIC has a queue of its own, ``InterfaceQueue``.
package struct MachineModel: Hashable, Sendable {
  /// The name that people use, such as `m5.large`.
  package var name: String
  /// CPU time of one turn of the server's loop, however much it takes in and sends.
  package var cpuPerTurn: TimeSpan
  /// CPU time to take in or send one message.
  package var cpuPerMessage: TimeSpan
  /// CPU time per KiB of a message.
  package var cpuPerKibibyte: TimeSpan
  /// CPU time to execute one client operation.
  package var cpuPerOperation: TimeSpan
  /// Egress capacity; nil means unlimited.
  package var egress: Bandwidth?
  /// The time of one durable write, whatever its size.
  package var diskSync: TimeSpan
  /// The disk's throughput; nil means unlimited.
  package var diskThroughput: Bandwidth?

  /// Creates a model.
  package init(
    name: String, cpuPerTurn: TimeSpan = .zero, cpuPerMessage: TimeSpan, cpuPerKibibyte: TimeSpan,
    cpuPerOperation: TimeSpan, egress: Bandwidth?, diskSync: TimeSpan, diskThroughput: Bandwidth?
  ) {
    self.name = name
    self.cpuPerTurn = cpuPerTurn
    self.cpuPerMessage = cpuPerMessage
    self.cpuPerKibibyte = cpuPerKibibyte
    self.cpuPerOperation = cpuPerOperation
    self.egress = egress
    self.diskSync = diskSync
    self.diskThroughput = diskThroughput
  }

  /// A machine that takes no time for anything: what is left is the network and the protocol.
  package static let ideal = MachineModel(
    name: "ideal", cpuPerMessage: .zero, cpuPerKibibyte: .zero, cpuPerOperation: .zero, egress: nil, diskSync: .zero,
    diskThroughput: nil)
}
