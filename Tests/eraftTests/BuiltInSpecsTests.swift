import ArgumentParser
import Foundation
import RaftExperimentEngine
import TestSupport
import Testing

@testable import eraft

@Suite("Built-in specs")
struct BuiltInSpecsTests {
  private let scratch: Scratch

  /// An installation with four specs.
  init() throws {
    scratch = try Scratch()
    for name in ["quickstart", "local/steady", "local/elastic", "netns/elastic"] {
      try add("usr/share/eraft/experiments/\(name).yaml")
    }
  }

  private func add(_ name: String) throws {
    let directory = URL(fileURLWithPath: "\(scratch.path)/\(name)").deletingLastPathComponent()
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    _ = try scratch.file(name, "name: tiny\n")
  }

  private var experiments: String { "\(scratch.path)/usr/share/eraft/experiments" }

  private func path(of text: String) throws -> String { try BuiltInSpecs(directory: experiments).path(of: text) }

  private func refusal(of text: String) -> String? {
    do {
      _ = try path(of: text)
      return nil
    } catch {
      return (error as? ValidationError)?.message
    }
  }

  @Test("They are found under share when installed and at the root of a checkout; a standalone binary has none")
  func places() throws {
    func directory(_ program: String) -> String? {
      BuiltInSpecs.beside(program: "\(scratch.path)/\(program)").directory
    }
    #expect(directory("usr/lib/eraft/eraft") == experiments)
    try add("checkout/experiments/quickstart.yaml")
    #expect(directory("checkout/.build/release/eraft") == "\(scratch.path)/checkout/experiments")
    try add("other/experiments/own.yaml")
    #expect(directory("other/bin/eraft") == nil)
  }

  @Test("An installation records its commit, and the analysis package has the program's version")
  func version() throws {
    _ = try scratch.file("usr/share/eraft/version", "0.1.0+20261224.133728.a7b4353\n")
    #expect(BuiltInSpecs.beside(program: "\(scratch.path)/usr/bin/eraft").version == "0.1.0+20261224.133728.a7b4353")
    #expect(BuiltInSpecs.beside(program: "\(scratch.path)/bin/eraft").version == nil)
    let checkout = Checkout.root.path
    let project = try String(contentsOfFile: "\(checkout)/analysis/pyproject.toml", encoding: .utf8)
    #expect(project.contains("\nversion = \"\(Version.current)\"\n"))
  }

  @Test("They are found through a symlink to the program")
  func links() throws {
    try add("usr/lib/eraft/eraft")
    let link = "\(scratch.path)/eraft"
    try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: "\(scratch.path)/usr/lib/eraft/eraft")
    #expect(BuiltInSpecs.beside(program: link).directory == experiments)
  }

  @Test("A spec is found by its name, or by the name's last component if that is unique")
  func names() throws {
    #expect(try path(of: "quickstart") == "\(experiments)/quickstart.yaml")
    #expect(try path(of: "local/steady") == "\(experiments)/local/steady.yaml")
    #expect(try path(of: "steady") == "\(experiments)/local/steady.yaml")
    #expect(refusal(of: "elastic") == "that is local/elastic or netns/elastic")
  }

  @Test("Paths are used unchanged", arguments: ["own.yaml", "./quickstart", "../quickstart", "/quickstart"])
  func paths(text: String) throws {
    #expect(try path(of: text) == text)
  }

  @Test("A user's file takes precedence over a built-in spec, but a directory does not")
  func files() throws {
    try add("usr/share/eraft/experiments/Makefile.yaml")
    try add("usr/share/eraft/experiments/Sources.yaml")
    // The tests' working directory is the package's, which has both.
    #expect(try path(of: "Makefile") == "Makefile")
    #expect(try path(of: "Sources") == "\(experiments)/Sources.yaml")
  }

  @Test("An unknown name gets the nearest one as a suggestion")
  func nearest() {
    #expect(refusal(of: "quikstart") == "no such file or built-in spec; did you mean quickstart?")
    #expect(refusal(of: "stedy") == "no such file or built-in spec; did you mean steady?")
    #expect(refusal(of: "something") == "no such file or built-in spec")
  }

  @Test("The program finds its own checkout's quickstart, and suggests it for a misspelled name")
  func commandLine() throws {
    let command = try #require(EraftCommand.parseAsRoot(["validate", "quickstart"]) as? ValidateCommand)
    #expect(command.options.spec.hasSuffix("/experiments/quickstart.yaml"))
    #expect(command.outcome().code == .success)
    #expect {
      try EraftCommand.parseAsRoot(["run", "quickstrat"])
    } throws: {
      let end = EraftCommand.end(of: $0)
      return end.code == .unusable && end.errors.joined().contains("did you mean quickstart?")
    }
  }
}
