import Foundation
import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces
import RaftVerification
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// The shipped election experiments against section 9.5 of Ongaro's thesis.
@Suite struct PublishedElectionTests {
  /// The sorted times without a leader after each crash, in milliseconds.
  private func downtimes(_ name: String, where isWanted: (ExperimentSpec) -> Bool) throws -> [Double] {
    let path = Checkout.root.appendingPathComponent("experiments/elections/\(name).yaml")
    let sweep = try #require(try SpecLoader.loadSweep(path: path.standardized.path))
    let wanted = sweep.runs.map(\.spec).first(where: isWanted)
    let spec = try #require(wanted)
    let scratch = try Scratch()
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    let elections = try rows(ElectionRow.self, outcome).filter { $0.trigger == .crash }
    return elections.map { Double($0.leaderless.nanoseconds) / 1e6 }.sorted()
  }

  /// The result is far from the published median; see docs/results/model.md. But candidates that restart their timers when they
  /// are rejected stay in lock-step, and elect no leader in the whole run.
  @Test("5 ms of randomness are enough to elect leaders")
  func narrowRange() throws {
    let times = try downtimes("lan") {
      $0.group.raft.electionTimeout.upperBound == .milliseconds(155) && $0.resources.diskSync == .milliseconds(14)
    }
    #expect(times.count > 100)
  }

  @Test("The mean election time in a WAN is within 10 % of the published one", arguments: [(1, 475.0), (2, 650.0)])
  func wan(down: Int, published: Double) throws {
    let times = try downtimes("wan") { $0.faults.count == down }
    // The thesis counts from fresh timers, which adds half a heartbeat.
    let mean = times.reduce(0, +) / Double(times.count) + 75
    #expect(times.count > 1_900 && abs(mean / published - 1) < 0.1, "\(mean)")
  }
}
