import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftNodeHarness
import RaftRuntime

/// `eraft calibrate`: measures the real server on this machine, to calibrate the simulation.
struct CalibrateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "calibrate",
    abstract: "Measure this machine, for a spec's resources.",
    discussion: """
      Three in-process nodes serve writes and linearizable reads over real sockets and a real log. Their CPU time \
      gives the cost per turn, message, KiB and operation; the disk is measured with the log alone. The load times \
      of a restart are those of the built-in machines. Standard output \
      can be pasted under `resources:` in a spec, and the quality of the fit goes to standard error. Use an idle \
      machine: other load inflates the results.
      """
  )

  @Option(help: ArgumentHelp("A directory for the log, on the disk to be measured.", valueName: "dir"))
  var data = NSTemporaryDirectory()

  @Option(help: "The duration of each of the five loads, in seconds.")
  var seconds = 3

  func run() async throws {
    guard (1...600).contains(seconds) else {
      try CommandOutcome(errors: ["--seconds: found \(seconds), expected 1 to 600"], code: .unusable).deliver()
      return
    }
    let directory = data + "/eraft-calibrate-\(UUID().uuidString)"
    do {
      try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: false)
    } catch {
      try CommandOutcome(errors: ["--data: \(data): cannot create a directory there"], code: .unusable).deliver()
      return
    }
    let result: Calibration
    do {
      result = try await Calibration.run(in: directory, each: .seconds(Int64(seconds))) { step in
        StandardError.write("measuring \(step)\n")
      }
    } catch {
      try? FileManager.default.removeItem(atPath: directory)
      try CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: .violation).deliver()
      return
    }
    try? FileManager.default.removeItem(atPath: directory)
    try CommandOutcome(output: [result.machine.withStockLoadTimes.specText], errors: Self.remarks(result)).deliver()
  }

  private static func remarks(_ result: Calibration) -> [String] {
    var lines = result.rates.map { "\($0.load): \(Render.number($0.perSecond, decimals: 0)) operations/s" }
    lines.append("round trip over loopback: \(Render.number(result.roundTrip.milliseconds * 1_000, decimals: 1)) us")
    lines.append(
      "the fitted costs predict each node's CPU time within \(Render.number(result.largestError * 100, decimals: 0)) %")
    return lines
  }
}
