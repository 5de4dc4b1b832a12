import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment

/// A family of the bundled benchmark suite, such as `suite-3/region-failure`. Each seed draws another spec from it.
struct ScenarioFamily {
  /// The suite's directory among the bundled specs.
  static let suite = "suite-3"

  let name: String
  private let directory: String

  var fullName: String { "\(Self.suite)/\(name)" }

  func isNamed(_ text: String) -> Bool { text == fullName || text == name }

  /// The keys of the table `scenarios`, which ends `suite.toml`.
  static func all(in experiments: String) -> [ScenarioFamily] {
    let directory = "\(experiments)/\(suite)"
    let manifest = (try? String(contentsOfFile: "\(directory)/suite.toml", encoding: .utf8)) ?? ""
    return manifest.split(whereSeparator: \.isNewline).drop { $0 != "[scenarios]" }.compactMap { line in
      line.prefixMatch(of: /([a-z-]+) =/).map { ScenarioFamily(name: String($0.1), directory: directory) }
    }
  }

  /// Has the analysis write a seed's spec, by default the first training seed's, and returns its path.
  func draw(seed: UInt64?) throws(ValidationError) -> String {
    guard let analysis = Analysis.installed else { throw ValidationError(Analysis.refusal) }
    let (process, output) = (Process(), Pipe())
    let options = ["--eraft=\(CurrentExecutable.path)", "--suite=\(directory)"] + (seed.map { ["--seed=\($0)"] } ?? [])
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = analysis.command + ["draw", name] + options
    process.standardOutput = output
    do { try process.run() } catch { throw ValidationError("cannot draw \(fullName): \(error)") }
    let path = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    guard process.terminationStatus == 0 else { throw ValidationError("cannot draw \(fullName)") }
    return path.trimmingCharacters(in: .newlines)
  }
}
