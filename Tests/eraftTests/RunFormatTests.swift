import ArgumentParser
import Foundation
import RaftExperiment
import RaftExperimentEngine
import RaftRecomputation
import RaftSimulatedWorld
import TestSupport
import Testing

@testable import RaftTraces
@testable import eraft

@Suite("Run directories of format 2 and later")
struct RunFormatTests {
  private static let fixtures = Checkout.path("Tests/Testbed/Traces/TracesTests/Format2")

  @Test("Runs of 0.2.0 open whole", arguments: ["full", "sampled"])
  func released(name: String) throws {
    let directory = "\(Self.fixtures)/\(name)"
    let outcome = try CheckCommand.parse([directory]).outcome()
    #expect(outcome.code == .success, "\(outcome)")
    #expect(
      outcome.output.contains("files: \(try Manifest(directory: directory).files.count) matching the manifest"),
      "\(outcome)")
    let manifest = try Manifest(directory: directory)
    #expect(manifest.format == .second && manifest.summary != nil && manifest.summary?.sampling == nil)
    let operations = try CSVReader<LatencyRow>.readAll(path: "\(directory)/latency.csv").rows
    #expect(operations.count == manifest.files[0].rows && operations.allSatisfy { $0.weight == 1 })
  }

  @Test(
    "Runs of 0.3.0 to 0.6.0 open whole, and their histories are checked", arguments: [3, 4, 5, 6], ["full", "sampled"])
  func laterFormats(format: Int, name: String) throws {
    let directory = Checkout.path("Tests/Testbed/Traces/TracesTests/Format\(format)/\(name)")
    let outcome = try CheckCommand.parse([directory]).outcome()
    #expect(outcome.code == .success, "\(outcome)")
    #expect(outcome.output.contains { $0.hasPrefix("derived files: not recomputed") }, "\(outcome)")
    #expect(outcome.output.contains { $0.hasPrefix("linearizability  pass") }, "\(outcome)")
    let manifest = try Manifest(directory: directory)
    #expect(manifest.format.rawValue == format && (manifest.summary?.sampling != nil) == (name == "sampled"))
    let operations = try CSVReader<LatencyRow>.readAll(path: "\(directory)/latency.csv").rows
    #expect(operations.reduce(0) { $0 + $1.weight } >= manifest.summary?.total?.offered ?? .max)
  }

  @Test("A sampled run is recomputed with its weights, and a wrong weight in any file is found")
  func weights() throws {
    let directory = NSTemporaryDirectory() + "eraft-format-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let spec = try SpecLoader.parse(
      """
      name: weights
      duration: 2h
      warmup: 10min
      system: geo-raft
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 2, us-west-2: 1}}
      fleet: {observers: {us-west-2: 1}}
      spot: {revocation: {model: exponential, mean: 40min}}
      policy: {name: static, epoch: 20min}
      sampling: {epoch: 1h, window: 2s}
      workload: [{mix: ycsb-a, rate: 10/s, keys: {count: 20}}]
      faults: [{at: 30min, crash: us-east-1, restart_after: 15min}]
      record: {windows: 7s}
      """
    ).spec
    _ = try ExperimentRun(spec, directory: directory).run()
    let manifest = try Manifest(directory: directory)
    #expect(manifest.summary?.sampling?.standardErrors[.goodput] ?? 0 > 0)
    func findings() -> [DerivedFilesReport.Item] {
      DerivedFilesCheck(directory: directory, manifest: manifest).run().items.filter { $0.finding != .follows }
    }
    #expect(findings() == [])
    for file in ["latency", "latency_windows", "availability", "traffic", "elections", "segments"] {
      let path = "\(directory)/\(file).csv"
      let text = try String(contentsOfFile: path, encoding: .utf8)
      // The last columns of `traffic.csv` name nodes, and are empty here.
      let end = file == "traffic" ? ",,,\n" : "\n"
      try (text.dropLast(end.count) + "7" + end).write(toFile: path, atomically: true, encoding: .utf8)
      #expect(findings().contains { $0.file == "\(file).csv" }, "\(file)")
      try text.write(toFile: path, atomically: true, encoding: .utf8)
    }
  }
}
