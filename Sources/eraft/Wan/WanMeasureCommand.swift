import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftNetns

/// `eraft wan measure`: measures the accuracy of emulated links on this machine.
struct WanMeasureCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "measure",
    abstract: "Measure the accuracy of emulated links between network namespaces on this machine.",
    discussion: """
      Creates network namespaces, starts a switch between them, and sends datagrams between all pairs of hosts. The \
      error is a datagram's time from the sender's system call to the receiving kernel, minus the configured delay. \
      The median error must not exceed 40 us, the 99th percentile must not exceed 400 us, and no datagram may be \
      lost; the targets are 15 and 80 us. A delay that fails is measured once more.

      Three more checks follow: the loss on a 1 % link must be within its 99.9 % interval, a 100 Mbit/s link must \
      deliver that rate within 7 %, and a cut link must drop everything until it is joined again.

      Requires root, or: unshare -Urnm sh -c 'mount -t tmpfs tmpfs /run && eraft wan measure'. Exit codes: 0 all \
      bounds were met; 1 they were not; 2 the measurement cannot run here.
      """
  )

  @Option(help: "The number of hosts, each at its own site.")
  var hosts = 9

  @Option(help: "The total number of datagrams per second, over all hosts.")
  var rate = 3_000

  @Option(help: "The measurement time for each delay, in seconds.")
  var seconds = 2

  @Option(help: ArgumentHelp("The one-way delays, such as 500us,1ms,10ms.", valueName: "list"))
  var delays = "1ms,10ms,50ms,110ms"

  @Flag(inversion: .prefixedNo, help: "Also measure a link that loses packets.")
  var loss = true

  @Option(help: ArgumentHelp("Also write the results as JSON.", valueName: "file"))
  var json: String?

  func run() throws {
    guard let delays = WanMeasureRendering.delays(delays) else {
      return try refuse("--delays: found \(delays), expected times up to 60s such as 1ms,10ms")
    }
    guard (2...500).contains(hosts) else { return try refuse("--hosts: found \(hosts), expected 2 to 500") }
    guard (1...100_000).contains(rate) else { return try refuse("--rate: found \(rate), expected 1 to 100000") }
    guard (1...600).contains(seconds) else { return try refuse("--seconds: found \(seconds), expected 1 to 600") }
    if let problem = JSONFile.problem(writing: json) { return try refuse(problem) }
    var measurement = WANMeasurement()
    measurement.hosts = hosts
    measurement.rate = rate
    measurement.length = .seconds(Int64(seconds))
    measurement.delays = delays
    measurement.measuresLoss = loss
    do {
      let report = try measurement.run(command: [CurrentExecutable.path, "wan"]) { step in
        try? FileHandle.standardError.write(contentsOf: Data("\(step)\n".utf8))
      }
      var errors: [String] = []
      if let json, let problem = JSONFile.write(WanMeasureRendering.json(report), to: json) { errors.append(problem) }
      try CommandOutcome(
        output: [WanMeasureRendering.text(report)], errors: errors, code: report.isGood ? .success : .violation
      ).deliver()
    } catch let failure as MeasurementFailure {
      try refuse("eraft wan measure: \(failure)")
    }
  }

  private func refuse(_ reason: String) throws { try CommandOutcome(errors: [reason], code: .unusable).deliver() }
}
