import Foundation
import RaftExperimentEngine
import Testing

@testable import eraft

@Suite("The interpreter and library of Python policies")
struct PythonPolicyTests {
  @Test("Only a bare python or python3 is replaced")
  func bareNames() {
    for name in ["python", "python3"] {
      #expect(PythonInterpreter.substitute(in: [name, "p.py"], interpreter: "/a b/py") == ["/a b/py", "p.py"])
      #expect(PythonInterpreter.substitute(in: [name, "p.py"], interpreter: nil) == [name, "p.py"])
    }
    for command in [["/usr/bin/python3", "p.py"], ["python3.12", "p.py"], ["env", "python3"], ["/"], []] {
      #expect(PythonInterpreter.substitute(in: command, interpreter: "/py") == command)
    }
  }

  @Test(
    "A shebang line follows the same rule",
    arguments: [("/usr/bin/env python3", true), ("/usr/bin/env python3.12", false), ("/usr/bin/python3", false)])
  func shebang(line: String, isReplaced: Bool) throws {
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    let script = try scratch.file("p.py", "#!\(line)\n")
    chmod(script, 0o755)
    #expect(
      PythonInterpreter.substitute(in: [script], interpreter: "/py") == (isReplaced ? ["/py", script] : [script]))
  }

  @Test("An installation's library is added once, after the user's directories")
  func library() throws {
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    let (specs, library) = (BuiltInSpecs(directory: "\(scratch.path)/experiments"), "\(scratch.path)/python")
    #expect(PolicyLibrary.searchPath(extending: "", specs: specs) == nil)
    try FileManager.default.createDirectory(atPath: "\(library)/eraft_policy", withIntermediateDirectories: true)
    #expect(PolicyLibrary.searchPath(extending: "", specs: specs) == library)
    #expect(PolicyLibrary.searchPath(extending: "/own", specs: specs) == "/own:\(library)")
    #expect(PolicyLibrary.searchPath(extending: "/own:\(library)", specs: specs) == nil)
  }
}
