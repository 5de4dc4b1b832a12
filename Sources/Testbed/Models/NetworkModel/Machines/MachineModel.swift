import Raft

/// A machine's performance model: CPU, NIC and disk, each a queue with given service times. Work is served in FIFO
/// order, except at the NIC, which uses an ``InterfaceQueue``.
package struct MachineModel: Hashable, Sendable {
  /// The most messages that one turn of a server takes from its queue.
  package static let batchLimit = 64

  /// The user-facing name, such as `m5.large`.
  package var name: String
  /// The fixed CPU time of one turn of the server's event loop, regardless of how much it receives and sends.
  package var cpuPerTurn: TimeSpan
  /// CPU time to receive or send one message.
  package var cpuPerMessage: TimeSpan
  /// CPU time per KiB of a message.
  package var cpuPerKibibyte: TimeSpan
  /// CPU time to execute one client operation.
  package var cpuPerOperation: TimeSpan
  /// Egress capacity; nil means unlimited.
  package var egress: Bandwidth?
  /// The time of one durable write, whatever its size.
  package var fsync: FsyncTime
  /// The disk's throughput; nil means unlimited.
  package var diskThroughput: Bandwidth?
  /// The disk's operations per second; nil means unlimited.
  package var diskIOPS: Int?
  /// CPU time to load one key or log entry, and one KiB, when a node restarts.
  package var loadPerKey = TimeSpan.zero
  package var loadPerKibibyte = TimeSpan.zero

  /// The mean of ``fsync``. Setting it makes that a constant.
  package var diskSync: TimeSpan {
    get { fsync.mean }
    set { fsync = FsyncTime(constant: newValue) }
  }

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
    fsync = FsyncTime(constant: diskSync)
    self.diskThroughput = diskThroughput
  }

  /// A machine with zero service times, which isolates the effects of the network and the protocol.
  package static let ideal = MachineModel(
    name: "ideal", cpuPerMessage: .zero, cpuPerKibibyte: .zero, cpuPerOperation: .zero, egress: nil, diskSync: .zero,
    diskThroughput: nil)
}
