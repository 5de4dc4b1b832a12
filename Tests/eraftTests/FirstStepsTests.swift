import ArgumentParser
import Foundation
import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftPolicies
import RaftSimulatedWorld
import RaftTraces
import RaftWorkload
import Testing

@testable import eraft

@Suite("First steps: init, the schema, diurnal load and estimates")
struct FirstStepsTests {
  private static let spec = """
    name: day
    duration: 8s
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 3}, leader: us-east-1}
    workload: [{mix: ycsb-a, rate: 200/s}]
    """

  @Test("init writes a study that loads, also with its examples uncommented, and overwrites none")
  func initialStudy() throws {
    let scratch = try Scratch()
    let path = "\(scratch.path)/study.yaml"
    #expect(try InitCommand.parse([path]).outcome().code == .success)
    #expect(try SpecLoader.loadSweep(path: path)?.runs.count == 27)
    #expect(try ValidateCommand.parse([path]).outcome().errors == [])
    #expect(FileManager.default.fileExists(atPath: "\(scratch.path)/\(InitCommand.schemaFile)"))
    let whole = InitCommand.study.replacing(/# (diurnal:|faults:|  - \{)/) { $0.1 }
    #expect(try SpecLoader.parseSweep(whole)?.runs[0].spec.faults.count == 1)
    #expect(try SpecLoader.parseSweep(whole)?.warnings == [])
    #expect(try SpecLoader.parse(String(whole.split(separator: "\nsweep:")[0])).warnings == [])
    _ = try scratch.file("study.yaml", "mine")
    #expect(try InitCommand.parse([path]).outcome().code == .unusable)
    #expect(try String(contentsOfFile: path, encoding: .utf8) == "mine")
  }

  @Test("At the study's highest load, Raft is beyond its capacity and the others are not")
  func systemsDiffer() throws {
    let scratch = try Scratch()
    let sweep = try #require(try SpecLoader.parseSweep(InitCommand.study, overrides: ["sweep.seed=[1]"]))
    let good = try [2, 5, 8].map {
      try ExperimentRun(sweep.runs[$0].spec, directory: "\(scratch.path)/\($0)").run().summary.total?.good ?? 0
    }
    #expect(good[0] < min(good[1], good[2]) * 4 / 5, "\(good)")
    #expect(good[2] > good[1] * 98 / 100, "the observers must catch up within the warm-up")
  }

  @Test("No two sections of the spec reference have the same title")
  func referenceSections() {
    let titles = SpecReference.markdown.split(separator: "\n").filter { $0.hasPrefix("## ") }
    #expect(Set(titles).count == titles.count)
  }

  @Test("The JSON Schema has every key of the reference")
  func schema() throws {
    let root = try #require(try JSONSerialization.jsonObject(with: Data(SpecSchema.json.utf8)) as? [String: Any])
    func schema(at path: String) -> [String: Any]? {
      let steps = path.split(separator: ".").flatMap { name in
        name.hasSuffix("[]") ? ["properties", String(name.dropLast(2)), "items"] : ["properties", String(name)]
      }
      return steps.reduce(root) { $0?[$1] as? [String: Any] }
    }
    for key in SpecReference.keys { #expect(schema(at: key.path)?["description"] != nil, "\(key.path)") }
    #expect(schema(at: "system")?["enum"] as? [String] == SystemKind.allCases.map(\.rawValue))
    #expect(schema(at: "links.bandwidth")?["enum"] == nil)
    #expect(schema(at: "group")?["additionalProperties"] as? Bool == false)
  }

  @Test("Diurnal load keeps its mean, peaks at each site's time, and is stored as a trace")
  func diurnal() throws {
    let shape = "{amplitude: 50%, period: 4s, steps: 4, peak: {us-east-1: 500ms, us-west-2: 2500ms}}"
    let spec = try SpecLoader.parse(Self.spec, overrides: ["workload[0].diurnal=\(shape)"]).spec
    let rates = spec.sites.map { site in
      if case .trace(let points) = spec.workload[0].arrival(at: site) { points.map(\.rate) } else { [Double]() }
    }
    #expect(rates == [[150, 100, 50, 100, 150, 100, 50, 100], [50, 100, 150, 100, 50, 100, 150, 100]])
    #expect(try SpecLoader.parse(spec.canonicalYAML).spec == spec)
    #expect(RunEstimate(spec).operations == 1_600)
  }

  @Test(
    "Diurnal load that cannot be generated is an error",
    arguments: [
      ("{clients: 3, diurnal: {}}", "expected it with rate"),
      ("{rate: 9/s, diurnal: {peak: {us-east-1: 1s}}}", "one for each"),
      ("{rate: 9/s, diurnal: {period: 1ms}}", "lower diurnal.steps"),
    ])
  func badDiurnal(phase: String, message: String) {
    let refusal = #expect(throws: SpecError.self) {
      try SpecLoader.parse(Self.spec, overrides: ["workload=[\(phase)]"])
    }
    #expect(refusal?.problems.first?.description.contains(message) == true)
  }

  @Test(
    "Estimates of operations and disk are near those of the run",
    arguments: ["rate: 200/s", "rate: 100/s, value: 4KiB", "clients: 5, think: 20ms"])
  func estimates(load: String) throws {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(Self.spec, overrides: ["workload=[{mix: ycsb-a, \(load)}]"]).spec
    let outcome = try ExperimentRun(spec, directory: "\(scratch.path)/run").run()
    let bytes = try Manifest(directory: outcome.directory).files.reduce(0) { $0 + $1.bytes }
    let (estimate, operations) = (RunEstimate(spec), try #require(outcome.summary.total?.offered))
    #expect((0.8...1.25).contains(estimate.operations / Double(operations)))
    #expect((0.5...2).contains(estimate.disk / Double(bytes)))
  }

  @Test("The estimate of a sampled run counts a segment for each step of the load", arguments: [1, 24])
  func sampledEstimate(steps: Int) throws {
    let scratch = try Scratch()
    let trace = (0..<steps).map { "[\(5 * $0)min, \($0.isMultiple(of: 2) ? 40 : 60)/s]" }.joined(separator: ", ")
    let overrides = ["duration=2h", "sampling={epoch: 2h}", "workload=[{mix: ycsb-a, trace: [\(trace)]}]"]
    let spec = try SpecLoader.parse(Self.spec, overrides: overrides).spec
    let outcome = try ExperimentRun(spec, directory: "\(scratch.path)/run").run()
    let simulated = try #require(Manifest(directory: outcome.directory).files.first { $0.name == "latency.csv" }).rows
    #expect((0.4...2.5).contains(RunEstimate(spec).operations / Double(simulated)))
  }

  @Test("plot forwards all its arguments")
  func plot() throws {
    let arguments = ["runs/a", "--style", "acm", "--help"]
    #expect(try PlotCommand.parse(arguments).arguments == arguments)
  }
}
