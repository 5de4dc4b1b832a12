import Foundation
import RaftTraces
import Testing

/// `eraft run SPEC` with real processes, on a small spec.
final class RealProgram {
  let directory: String
  private let scratch: Scratch
  private let process = Process()
  private let output: String

  init(_ more: String, command: String = "run", world: String = "local", limits: String = "", options: String = "")
    throws
  {
    scratch = try Scratch()
    directory = scratch.path + "/run"
    output = scratch.path + "/output.txt"
    let spec = try scratch.file(
      "spec.yaml",
      """
      name: tiny
      warmup: 1s
      sites: [us-east-1, us-east-2]
      links: {matrix: aws-2020-06, jitter: {model: gamma, shape: 2, scale: 100us}}
      group:
        voters: {us-east-1: 2, us-east-2: 1}
        heartbeat: 50ms
        election_timeout: [400ms, 800ms]
        relay: {timeout: 150ms}
      workload:
        - {mix: ycsb-a, rate: 80/s, keys: {distribution: uniform, count: 50}, value: 32B}
      clients: {read_from: leader, deadline: 3s}
      \(more)
      """)
    process.executableURL = URL(fileURLWithPath: "/bin/sh")
    process.arguments = [
      "-c", "\(limits)exec \"$0\" \(command) \"$1\" --world \(world) --out \"$2\" \(options) >\"$3\" 2>&1",
      RealProgram.path,
      spec,
      directory,
      output,
    ]
    try process.run()
  }

  /// The program, which is built into the same directory as the tests.
  static var path: String {
    let own = try! FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
    return URL(fileURLWithPath: own).deletingLastPathComponent().appendingPathComponent("eraft").path
  }

  var pid: pid_t { process.processIdentifier }

  /// Waits for it to exit and returns its status, without blocking a thread of the pool that all tests share.
  func finish() async throws -> Int32 {
    while process.isRunning { try await Task.sleep(for: .milliseconds(20)) }
    return process.terminationStatus
  }

  /// What it printed.
  var text: String { (try? String(contentsOfFile: output, encoding: .utf8)) ?? "" }

  /// All rows of a trace.
  func rows<Row: TraceRow>(_ type: Row.Type) throws -> [Row] {
    try CSVReader<Row>.readAll(path: directory + "/" + Row.schema.file.name).rows
  }

  /// All processes of the run: their commands, and whether they are stopped.
  func processes() throws -> [(command: String, stands: Bool)] {
    try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap { entry in
      guard Int(entry) != nil, let command = text(of: "/proc/\(entry)/cmdline"),
        command.contains("\(directory)/processes")
      else { return nil }
      let state = text(of: "/proc/\(entry)/stat")?.split(separator: ")").last?.split(separator: " ").first
      return (command.replacing("\0", with: " "), state == "T")
    }
  }

  private func text(of path: String) -> String? {
    FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) }
  }

  /// What the run left behind, other than its traces.
  func leftovers() throws -> [String] {
    let path = directory + "/processes"
    return try processes().map(\.command) + (FileManager.default.fileExists(atPath: path) ? [path] : [])
  }

  /// Waits until a condition holds, with a timeout that is generous enough for a busy machine.
  func wait(_ holds: () throws -> Bool) async throws {
    for _ in 0..<1_200 {
      if try holds() { return }
      try await Task.sleep(for: .milliseconds(50))
    }
    Issue.record("it does not come about: \(text)")
  }

  deinit { if process.isRunning { process.terminate() } }
}
