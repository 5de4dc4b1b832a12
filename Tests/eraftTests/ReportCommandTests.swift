import ArgumentParser
import Foundation
import RaftExperiment
import Testing

@testable import eraft

@Suite("Reports on the command line")
struct ReportCommandTests {
  @Test("The analysis is found in the checkout above the program or the working directory")
  func finds() throws {
    let scratch = try Scratch()
    try FileManager.default.createDirectory(
      atPath: "\(scratch.path)/analysis/eraft_analysis", withIntermediateDirectories: true)
    _ = try scratch.file("analysis/eraft_analysis/__main__.py", "")
    let python = "\(scratch.path)/.venv/bin/python"
    let found = Analysis.find(programDirectory: "\(scratch.path)/.build/release", workingDirectory: "/", path: "") {
      $0 == python
    }
    #expect(found == Analysis(command: [python, "-m", "eraft_analysis"]))

    // An installation ignores the checkout that it is called in.
    for (interpreter, command) in [(nil, ["/lib/eraft-analysis"]), ("/py", ["/py", "-P", "-m", "eraft_analysis"])] {
      let own = Analysis.find(
        interpreter: interpreter, programDirectory: "/lib", workingDirectory: scratch.path, path: ""
      ) { _ in true }
      #expect(own?.command == command)
    }
  }

  @Test("A virtual environment without the analysis package is skipped in favour of the installed one")
  func passesOver() throws {
    let scratch = try Scratch()
    let found = Analysis.find(programDirectory: "/", workingDirectory: scratch.path, path: "/a:/b") {
      $0 == "\(scratch.path)/.venv/bin/python" || $0 == "/b/eraft-analysis"
    }
    #expect(found == Analysis(command: ["/b/eraft-analysis"]))
    #expect(Analysis.find(programDirectory: "/", workingDirectory: scratch.path, path: "/a") { _ in false } == nil)
  }

  @Test("Names that begin with a dash are treated as directories")
  func dashes() throws {
    let command = try ReportCommand.parse(["--out", "page.html", "--", "-run", "other"])
    #expect(command.arguments == ["report", "--out=page.html", "--", "-run", "other"])
  }
}
