import Raft
import RaftNetworkModel

/// A machine model unpacked into service times for the hot path.
struct ServiceTimes: Sendable {
  /// CPU time of one turn.
  let perTurn: Int64
  private let perMessage: Int64
  private let perKibibyte: Int64
  /// CPU time of one executed operation.
  let perOperation: Int64
  /// How many operations take 25 ms, which is about what a real node's longest turn executes.
  let operationsPerTurn: Int
  /// The most inputs that one turn takes for a replica.
  let fullBatch: Int
  /// One input's share of ``perTurn`` in a full batch.
  let perBatchSlot: Int64
  /// Whether the CPU takes no time for turns and messages.
  let hasInstantCPU: Bool
  private let egress: Bandwidth?
  let fsync: FsyncTime
  private let throughput: Bandwidth?
  /// The share of a second that one disk operation may take, by the limit on their number.
  private let perDiskOperation: TimeSpan

  init(_ model: MachineModel) {
    perTurn = max(0, model.cpuPerTurn.nanoseconds)
    perMessage = max(0, model.cpuPerMessage.nanoseconds)
    perKibibyte = max(0, model.cpuPerKibibyte.nanoseconds)
    perOperation = max(0, model.cpuPerOperation.nanoseconds)
    operationsPerTurn = max(1, Int(25_000_000 / max(1, perOperation)))
    fullBatch = min(MachineModel.batchLimit, operationsPerTurn)
    perBatchSlot = perTurn / Int64(fullBatch)
    hasInstantCPU = perTurn == 0 && perMessage == 0 && perKibibyte == 0
    egress = model.egress
    fsync = model.fsync
    perDiskOperation = model.diskIOPS.map { .seconds(1) / Int64($0) } ?? .zero
    throughput = model.diskThroughput
  }

  /// CPU time to receive or send one message of `bytes`.
  @inline(__always)
  func cpu(bytes: Int) -> Int64 { hasInstantCPU ? 0 : perMessage + (perKibibyte * Int64(bytes)) >> 10 }

  /// The part of ``perTurn`` that further inputs could have shared.
  @inline(__always)
  func slack(inputs: Int) -> TimeSpan { TimeSpan(nanoseconds: perBatchSlot * Int64(max(0, fullBatch - inputs))) }

  /// How long a message of `bytes` occupies the NIC.
  @inline(__always)
  func nic(bytes: Int) -> Int64 {
    guard let egress else { return 0 }
    return egress.time(forBytes: bytes).nanoseconds
  }

  /// How long the disk takes to read or write `bytes`, apart from the fsync.
  func transfer(bytes: Int) -> TimeSpan { throughput?.time(forBytes: bytes) ?? .zero }

  /// How long a write of `bytes` uses up the disk's IOPS. EBS counts one operation for each 256 KiB.
  func quota(bytes: Int) -> TimeSpan { perDiskOperation * Int64(1 + max(0, bytes - 1) >> 18) }

  /// How long the disk takes on average to make `bytes` durable together.
  func disk(bytes: Int) -> TimeSpan { max(fsync.mean + transfer(bytes: bytes), quota(bytes: bytes)) }

  /// The mean time from one small durable write to the next, on a busy disk.
  var syncInterval: TimeSpan { disk(bytes: 0) }
}
