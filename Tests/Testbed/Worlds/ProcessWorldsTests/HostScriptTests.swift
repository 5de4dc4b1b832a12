import Foundation
import Glibc
import Raft
import RaftBase
import Testing

@testable import RaftProcessWorlds

/// The shell script that runs on a host, tested without `ssh` and with a stub script as the program.
@Suite struct HostScriptTests {
  private let folder = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-host-\(UUID())").path

  private func arrive(_ program: RemoteProgram) throws -> PipedProcess {
    let line = HostScript.line(HostScript.arrival, ["\(folder)/it's cached", program.name, "run-1"])
    return try PipedProcess(
      ["env", "SSH_CONNECTION=10.0.0.1 4000 10.0.0.7 22", "/bin/sh", "-c", line], errors: .file("\(folder)/errors"))
  }

  /// Reads up to `count` lines from a shell.
  private func lines(_ count: Int, of shell: PipedProcess) -> [String] {
    var lines: [String] = []
    for _ in 0..<10_000 where lines.count < count && shell.output != nil {
      lines += shell.takeLines()
      usleep(1_000)
    }
    return lines
  }

  @Test func theProgramIsUploadedOnceAndThenReused() throws {
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let source = "\(folder)/program"
    try "#!/bin/sh\necho \"$1 $2\"\n".write(toFile: source, atomically: true, encoding: .utf8)
    let program = try RemoteProgram(source)
    #expect(program.files.map(\.name) == ["eraft"] && program.name.count == 64)

    let first = try arrive(program)
    let facts = lines(2, of: first).last?.split(separator: " ").map(String.init) ?? []
    #expect(facts.first == "host" && facts.count > 5 && facts[4] == "10.0.0.7", "\(facts)")
    first.send("go")
    #expect(lines(1, of: first) == ["lacks"])
    let text = try String(contentsOfFile: source, encoding: .utf8)
    first.send("\(text.utf8.count) eraft\n\(text)\(program.checksums.utf8.count) files\n\(program.checksums)end 0")
    #expect(lines(2, of: first) == ["libc own", "host \(folder)/it's cached/run-1"])

    let second = try arrive(program)
    _ = lines(2, of: second)
    second.send("go")
    #expect(lines(3, of: second) == ["has", "libc own", "host \(folder)/it's cached/run-1"])
  }

  @Test func anIncompleteUploadIsDiscarded() throws {
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let source = "\(folder)/program"
    try "#!/bin/sh\n".write(toFile: source, atomically: true, encoding: .utf8)
    let program = try RemoteProgram(source)
    let shell = try arrive(program)
    _ = lines(2, of: shell)
    shell.send("go")
    #expect(lines(1, of: shell) == ["lacks"])
    shell.send("5 eraft\nother\(program.checksums.utf8.count) files\n\(program.checksums)end 0")
    #expect(lines(1, of: shell).isEmpty)
    #expect(shell.finish(within: .seconds(10)) == .exit(code: 1))
    #expect(try FileManager.default.contentsOfDirectory(atPath: "\(folder)/it's cached").isEmpty)
  }
}
