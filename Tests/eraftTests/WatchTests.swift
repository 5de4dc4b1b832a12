import Foundation
import RaftExperiment
import Testing

@testable import eraft

/// The analysis of this checkout; nil before `make python`.
private let analysis = Analysis.find(
  programDirectory: URL(fileURLWithPath: #filePath).deletingLastPathComponent().path, workingDirectory: "/", path: "")

@Suite("Runs that are watched", .enabled(if: analysis != nil, "make python installs the analysis"))
struct WatchTests {
  /// Fetches a page from the address that the program printed; nil while no server is listening.
  private func ask(_ program: RealProgram, for path: String) async throws -> String? {
    guard let (_, place, secret) = program.text.firstMatch(of: /http:\/\/(127\.0\.0\.1:[0-9]+)(\/[\w-]{22})\//)?.output
    else { return nil }
    let script = """
      import http.client, re, sys
      browser = http.client.HTTPConnection(sys.argv[1])
      browser.request("GET", sys.argv[2])
      print(*re.findall(r'running</strong>|"is_final": true', browser.getresponse().read().decode()))
      """
    let browser = Process()
    let output = Pipe()
    browser.executableURL = URL(fileURLWithPath: analysis!.command[0])
    browser.arguments = ["-c", script, String(place), secret + path]
    (browser.standardOutput, browser.standardError) = (output, FileHandle.nullDevice)
    try browser.run()
    while browser.isRunning { try await Task.sleep(for: .milliseconds(20)) }
    return browser.terminationStatus == 0
      ? String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self) : nil
  }

  @Test("Watching a real run reports its end, and leaves nothing behind")
  func real() async throws {
    let program = try RealProgram("duration: 6s", options: "--watch")
    try await program.wait { program.text.contains("http://127.0.0.1:") }
    #expect(try await ask(program, for: "/news?after=0")?.hasSuffix("\"is_final\": true\n") == true)
    #expect(try await program.finish() == 0)
    #expect(program.text.contains("verdict: pass"))
    #expect(try program.leftovers().isEmpty)
  }

  @Test("Watching a run changes nothing in its directory")
  func same() async throws {
    let plain = try RealProgram("duration: 6s", world: "simulated")
    let watched = try RealProgram("duration: 6s", world: "simulated", options: "--watch")
    #expect(try await plain.finish() == 0)
    #expect(try await watched.finish() == 0)
    let files = try FileManager.default.contentsOfDirectory(atPath: plain.directory).sorted()
    #expect(try FileManager.default.contentsOfDirectory(atPath: watched.directory).sorted() == files)
    for file in files {
      let contents = [plain, watched].map { FileManager.default.contents(atPath: "\($0.directory)/\(file)") }
      #expect(contents[0] == contents[1], "\(file)")
    }
  }

  @Test("Ctrl-C stops both the run and the web server")
  func interrupted() async throws {
    let program = try RealProgram("duration: 600s", options: "--watch")
    try await program.wait { program.text.contains("http://127.0.0.1:") }
    #expect(try await ask(program, for: "/") == "running</strong>\n")
    // The run does not start until there is a leader.
    let elections = "\(program.directory)/elections.csv"
    try await program.wait { FileManager.default.contents(atPath: elections)?.split(separator: 10).count ?? 0 > 1 }
    kill(program.pid, SIGINT)
    #expect(try await program.finish() == 1)
    #expect(program.text.contains("interrupted: the traces cover"))
    #expect(try await ask(program, for: "/") == nil)
  }
}
