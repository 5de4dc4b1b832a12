import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel

/// A machine that specs may name.
package struct MachinePreset: Hashable, Sendable {
  /// Its performance model.
  package var model: MachineModel
  /// Nil if it is unlimited or unknown.
  package var memoryBytes: Int?
  /// The source of the values.
  package var source: String
}

/// The machines that specs may name.
///
/// | value of an AWS preset | source |
/// | --- | --- |
/// | egress, disk throughput | published: the baseline network and EBS bandwidth in the EC2 user guide; bursts are not modelled |
/// | CPU costs | measured by `eraft calibrate` on one virtual machine that is not an EC2 instance; assumed to hold for every type |
/// | IOPS | published: the instance's baseline, or the 3,000 of a gp3 volume if that is less |
/// | fsync time | published: see ``gp3`` |
/// | load time | measured by `scripts/validate-restart` on a virtual machine that is not an EC2 instance |
///
/// A node handles all messages on one thread, so more vCPUs do not lower its costs.
package enum MachinePresets {
  static let published =
    "network and disk limits: AWS baselines; CPU: by eraft calibrate on a virtual machine outside EC2; sync time: fio on gp3"

  /// The medians of 100 fio jobs (2,300 B, fdatasync) on gp3 volumes under m5.xlarge instances, 2021
  /// (github.com/mtulio/openshift-cluster-benchmark-lab at 1e1279b4, Apache-2.0).
  package static let gp3 = FsyncTime(
    mean: .microseconds(1_650), p99: .microseconds(3_900), p999: .microseconds(10_200))!

  /// A machine on which all work takes zero time.
  package static let ideal = MachinePreset(model: .ideal, source: "by definition: nothing takes time")
  /// 2 vCPU (burstable), 1 GiB; 0.064 Gbps (burst 5), EBS 87 Mbps.
  package static let t3Micro = instance(InstanceCatalog.t3Micro, memoryGiB: 1, disk: 87, iops: 500)
  /// 2 vCPU (burstable), 4 GiB; 0.256 Gbps (burst 5), EBS 347 Mbps.
  package static let t3Medium = instance(InstanceCatalog.t3Medium, memoryGiB: 4, disk: 347, iops: 2_000)
  /// 2 vCPU, 4 GiB; 0.75 Gbps (burst 10), EBS 650 Mbps.
  package static let c5Large = instance(InstanceCatalog.c5Large, memoryGiB: 4, disk: 650)
  /// 2 vCPU, 8 GiB; 0.75 Gbps (burst 10), EBS 650 Mbps.
  package static let m5Large = instance(InstanceCatalog.m5Large, memoryGiB: 8, disk: 650)
  /// 4 vCPU, 16 GiB; 1.25 Gbps (burst 10), EBS 1150 Mbps.
  package static let m5ExtraLarge = instance(
    "m5.xlarge", egress: Bandwidth(bitsPerSecond: 1_250_000_000), memoryGiB: 16, disk: 1_150)
  /// 2 vCPU, 16 GiB; 0.75 Gbps (burst 10), EBS 650 Mbps.
  package static let r5Large = instance(InstanceCatalog.r5Large, memoryGiB: 16, disk: 650)

  /// Measured by `eraft calibrate` with the real server on another, faster virtual machine with two shared cores
  /// (medians of three runs, 3 s per load, 2026-11-25; the costs explain each node's CPU time within 36 to 59 %). Its
  /// NIC was not measured.
  ///
  /// An event loop turn, with its system calls, costs far more than one message: an idle server spends 18 us per
  /// message, a busy one a fraction of 1 us.
  package static let measured = MachinePreset(
    model: MachineModel(
      name: "measured", cpuPerTurn: .nanoseconds(17_486), cpuPerMessage: .nanoseconds(258),
      cpuPerKibibyte: .nanoseconds(337), cpuPerOperation: .nanoseconds(406), egress: nil,
      diskSync: .nanoseconds(101_662), diskThroughput: Bandwidth(bitsPerSecond: 10_383_000_000)
    ).withStockLoadTimes,
    source: "by eraft calibrate on two shared virtual cores, but for the network and the load times")

  /// All presets, in display order.
  package static let all = [ideal, t3Micro, t3Medium, c5Large, m5Large, m5ExtraLarge, r5Large, measured]

  /// The machine of that name.
  package static func named(_ name: String) -> MachineModel? { preset(named: name)?.model }

  static func preset(named name: String) -> MachinePreset? { all.first { $0.model.name == name } }

  /// The instance type, in pools and traces, of a mapping in `resources`.
  static let customName = "custom"

  /// A preset for a type in the price catalog; `disk` is the throughput in Mbps.
  private static func instance(_ type: InstanceType, memoryGiB: Int, disk: UInt64, iops: Int = 3_000) -> MachinePreset {
    instance(type.name.rawValue, egress: type.network, memoryGiB: memoryGiB, disk: disk, iops: iops)
  }

  /// The CPU costs are the medians of three runs of `eraft calibrate --seconds 2` (0.2.0, 2026-12-26) on two vCPUs of an AMD EPYC
  /// under nested virtualisation.
  private static func instance(_ name: String, egress: Bandwidth, memoryGiB: Int, disk: UInt64, iops: Int = 3_000)
    -> MachinePreset
  {
    var model = MachineModel(
      name: name, cpuPerTurn: .nanoseconds(106_126), cpuPerMessage: .nanoseconds(308),
      cpuPerKibibyte: .nanoseconds(1_022), cpuPerOperation: .nanoseconds(1_448), egress: egress,
      diskSync: gp3.mean, diskThroughput: Bandwidth(bitsPerSecond: disk * 1_000_000))
    (model.fsync, model.diskIOPS) = (gp3, iops)
    return MachinePreset(model: model.withStockLoadTimes, memoryBytes: memoryGiB << 30, source: published)
  }
}

extension MachineModel {
  /// With the load times of the presets, which are fitted to restarts with values of 16 B and of 16 KiB.
  package var withStockLoadTimes: MachineModel {
    var model = self
    (model.loadPerKey, model.loadPerKibibyte) = (.nanoseconds(610), .nanoseconds(1_260))
    return model
  }
}
