import ArgumentParser
import Foundation

/// `eraft manual`.
struct ManualCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "manual", abstract: "Print the path of the manual's table of contents.")

  func run() throws {
    let folder = BuiltInSpecs.installed.directory.map { URL(fileURLWithPath: $0).deletingLastPathComponent() }
    guard let page = folder?.appendingPathComponent("docs/README.md").path, FileManager.default.fileExists(atPath: page)
    else { throw ValidationError("this executable was installed without the manual") }
    try CommandOutcome(output: [page]).deliver()
  }
}
