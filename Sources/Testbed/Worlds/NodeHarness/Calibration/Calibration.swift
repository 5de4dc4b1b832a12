import Logging
import NIOPosix
import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftNodeConfig
import RaftRuntime
import RaftStorage
import RaftWire
import RaftWorkload
import Synchronization

/// Benchmarks the real server on this machine, for the simulator's resource model.
///
/// Three voters in this process, each on its own thread, with real sockets and a real log, serve loads with different
/// costs: many small writes, large writes, and linearizable reads. The costs are fitted from each event loop's CPU time
/// and the turns, messages, bytes and operations that it handled. The disk is measured with the log alone.
package struct Calibration: Sendable {
  /// The machine model, named `measured`; the NIC is not measured and stays unlimited.
  package private(set) var machine: MachineModel
  /// The median round trip of a frame over a loopback connection.
  package private(set) var roundTrip: TimeSpan
  /// The largest relative error of the fitted costs against a node's measured CPU time.
  package private(set) var largestError: Double
  /// Operations per second of each load.
  package private(set) var rates: [(load: String, perSecond: Double)]

  /// The parameters of one benchmark load.
  private struct Load {
    var name: String
    var mix: OperationMix
    var clients: Int
    var bytes: Int
  }

  private static let loads = [
    Load(name: "small writes, 16 clients", mix: .writeOnly, clients: 16, bytes: 16),
    Load(name: "small writes, 128 clients", mix: .writeOnly, clients: 128, bytes: 16),
    Load(name: "writes of 8 KiB, 16 clients", mix: .writeOnly, clients: 16, bytes: 8 << 10),
    Load(name: "linearizable reads, 16 clients", mix: .readOnly, clients: 16, bytes: 16),
    Load(name: "linearizable reads, 128 clients", mix: .readOnly, clients: 128, bytes: 16),
  ]

  /// Measures, with files in a directory that exists and that the caller removes; each load lasts for `span`.
  ///
  /// Throws ``NodeStartError`` when the nodes cannot be started, and ``StorageError`` when the disk fails.
  package static func run(
    in directory: String, each span: TimeSpan, progress: @Sendable (String) -> Void
  ) async throws -> Calibration {
    progress("the log on \(directory)")
    let disk = try DiskCalibration(in: directory + "/disk")
    let group = try await CalibrationGroup.start(in: directory)
    var works: [NodeWork] = []
    var rates: [(load: String, perSecond: Double)] = []
    var roundTrip = TimeSpan.zero
    do {
      roundTrip = try await group.roundTrip()
      for load in loads {
        progress(load.name)
        let result = try await group.drive(load.mix, clients: load.clients, bytes: load.bytes, for: span)
        works += result.works
        rates.append((load.name, result.perSecond))
      }
    } catch {
      await group.stop()
      throw error
    }
    await group.stop()
    let fit = CostFit(works)
    func cost(_ column: Int) -> TimeSpan { TimeSpan(nanoseconds: Int64((fit.costs[column] * 1e9).rounded())) }
    return Calibration(
      machine: MachineModel(
        name: "measured", cpuPerTurn: cost(0), cpuPerMessage: cost(1), cpuPerKibibyte: cost(2),
        cpuPerOperation: cost(3), egress: nil, diskSync: disk.sync,
        diskThroughput: Bandwidth(bitsPerSecond: UInt64(disk.bytesPerSecond * 8))),
      roundTrip: roundTrip, largestError: fit.largestError, rates: rates)
  }
}
