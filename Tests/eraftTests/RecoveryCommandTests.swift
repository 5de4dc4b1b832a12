import Foundation
import RaftBase
import RaftKeyValue
import RaftRuntime
import RaftStorage
import Testing

@testable import eraft

/// Runs nodes as `eraft` processes, and commands against them.
private final class NodeProcesses {
  let scratch: Scratch
  private var processes: [String: Process] = [:]

  init() throws { scratch = try Scratch() }

  deinit { for process in processes.values { kill(process.processIdentifier, SIGKILL) } }

  /// Runs an `eraft` command, and returns its exit code and output.
  func run(_ arguments: [String]) async throws -> (code: Int32, text: String) {
    try await run(RealProgram.path, arguments)
  }

  private func run(_ program: String, _ arguments: [String]) async throws -> (code: Int32, text: String) {
    let path = scratch.path
    return try await onThread {
      let (process, output) = (Process(), Pipe())
      process.executableURL = URL(fileURLWithPath: program)
      process.arguments = arguments
      process.currentDirectoryURL = URL(fileURLWithPath: path)
      process.standardInput = FileHandle.nullDevice
      (process.standardOutput, process.standardError) = (output, output)
      try process.run()
      let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      process.waitUntilExit()
      return (process.terminationStatus, text)
    }
  }

  func start(_ node: String, _ flags: [String] = []) throws {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: RealProgram.path)
    process.arguments = ["node", "--config", "\(scratch.path)/\(node).yaml", "--log-level", "error"] + flags
    process.standardOutput = FileHandle.nullDevice
    try process.run()
    processes[node] = process
  }

  func end(_ node: String) {
    guard let process = processes.removeValue(forKey: node) else { return }
    kill(process.processIdentifier, SIGKILL)
    process.waitUntilExit()
  }

  /// The first line of a node's reply to a Redis command.
  func ask(port: UInt16, _ words: String...) async throws -> String {
    try await exchange(port: port, lines: 1, words)
  }

  /// A multi-line reply, without its length lines.
  func reply(port: UInt16, lines: Int, _ words: String...) async throws -> [String] {
    try await exchange(port: port, lines: lines, words).split(whereSeparator: \.isNewline)
      .filter { !$0.hasPrefix("$") }.map(String.init)
  }

  private func exchange(port: UInt16, lines: Int, _ words: [String]) async throws -> String {
    let command = "*\(words.count)" + words.map { "\\r\\n$\($0.utf8.count)\\r\\n\($0)" }.joined() + "\\r\\n"
    let script = "exec 3<>/dev/tcp/127.0.0.1/\(port) && printf '\(command)' >&3 && timeout 20 head -n \(lines) <&3"
    return try await run("/bin/bash", ["-c", script]).text.trimmingCharacters(in: .whitespacesAndNewlines)
  }

  /// Waits until a condition holds, with a timeout that is generous enough for a busy machine.
  func wait(_ otherwise: String, _ holds: () async throws -> Bool) async throws {
    for _ in 0..<600 {
      if try await holds() { return }
      try await Task.sleep(for: .milliseconds(50))
    }
    Issue.record(Comment(rawValue: otherwise))
  }

  /// A base port for `eraft admin new` whose ports for three nodes are free.
  static func basePort() throws -> UInt16 {
    for base in try FreePorts.choose(200) where (10...32).allSatisfy({ FreePorts.isFree(base + $0) }) { return base }
    throw NodeStartError.network("no row of free ports")
  }

  /// The keys in a backup.
  func keys(in backup: String) throws -> [[[UInt8]]] {
    var reader = try BackupReader(at: "\(scratch.path)/\(backup)")
    var restorer = SnapshotRestorer()
    while let piece = try reader.next() { try restorer.consume(piece) }
    return try restorer.finish().sortedContents.map { [$0.key.bytes, $0.value] }
  }
}

@Suite("admin backup, restore and recover: real nodes", .serialized) struct RecoveryCommandTests {
  @Test func aGroupIsBackedUpRestoredAndRecovered() async throws {
    let nodes = try NodeProcesses()
    let base = try NodeProcesses.basePort()
    #expect(try await nodes.run(["admin", "new", "g", "--base-port", "\(base)"]).code == 0)
    for node in 1...3 { try nodes.start("g/node-\(node)", ["--create"]) }
    try await nodes.wait("the group takes no write") { try await nodes.ask(port: base + 11, "SET", "a", "1") == "+OK" }
    for number in 0..<5 { #expect(try await nodes.ask(port: base + 21, "SET", "k\(number)", "v") == "+OK") }
    let refused = try await nodes.run(["admin", "recover", "g/node-1.yaml", "--yes"])
    #expect(refused.code == 1 && refused.text.contains("a quorum of the group responds"), "\(refused.text)")

    let backup = try await nodes.run(["admin", "backup", "--config", "g/node-1.yaml", "first.eraft"])
    #expect(backup.code == 0, "\(backup.text)")
    #expect(try nodes.keys(in: "first.eraft").count == 6)
    let again = try await nodes.run(["admin", "backup", "--config", "g/node-1.yaml", "first.eraft"])
    #expect(again.code == 2 && again.text.contains("the file already exists"), "\(again.text)")
    for node in 1...3 { nodes.end("g/node-\(node)") }

    try await restore(in: nodes)
    try await recover(in: nodes)
    try nodes.start("g/node-1")
    try await nodes.wait("the survivor does not serve") {
      try await nodes.ask(port: base + 11, "SET", "b", "2") == "+OK"
    }
    #expect(try await nodes.run(["admin", "backup", "--config", "g/node-1.yaml", "third.eraft"]).code == 0)
    let b = [Array("b".utf8), Array("2".utf8)]
    #expect(try nodes.keys(in: "third.eraft").filter { $0 != b } == nodes.keys(in: "first.eraft"))
  }

  /// `Released/backup.eraft` is a backup that 0.2.0 made, with keys of every type and one that expires in 2100.
  @Test func aBackupOfAnEarlierReleaseIsRestoredWhole() async throws {
    let nodes = try NodeProcesses()
    let backup = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/Released/backup.eraft"
    let base = try NodeProcesses.basePort()
    let restored = try await nodes.run(["admin", "restore", backup, "g", "--voters", "1", "--base-port", "\(base)"])
    #expect(restored.code == 0 && restored.text.contains("up to index 31 of term 1"), "\(restored.text)")
    try nodes.start("g/node-1")
    let port = base + 11
    try await nodes.wait("the restored group lacks keys") { try await nodes.ask(port: port, "DBSIZE") == ":27" }
    for number in 1..<20 {
      #expect(try await nodes.reply(port: port, lines: 2, "GET", "key\(number)").last == "value \(number)")
    }
    #expect(try await nodes.reply(port: port, lines: 2, "GET", "long").last == String(repeating: "x", count: 2_000))
    #expect(try await nodes.ask(port: port, "GET", "empty") == "$0")
    #expect(try await nodes.ask(port: port, "EXISTS", "key0") == ":0")
    #expect(try await nodes.ask(port: port, "INCR", "sum") == ":43")
    #expect(try await nodes.ask(port: port, "EXPIRETIME", "lease") == ":4102444800")
    #expect(try await nodes.reply(port: port, lines: 5, "HMGET", "hash", "f", "g") == ["*2", "1", "2"])
    #expect(try await nodes.reply(port: port, lines: 7, "LRANGE", "list", "0", "-1") == ["*3", "a", "b", "c"])
    #expect(try await nodes.reply(port: port, lines: 5, "SMEMBERS", "set").sorted() == ["*2", "m", "n"])
    let scores = try await nodes.reply(port: port, lines: 9, "ZRANGE", "zset", "0", "-1", "WITHSCORES")
    #expect(scores == ["*4", "q", "-2", "p", "1.5"])
  }

  private func restore(in nodes: NodeProcesses) async throws {
    let path = nodes.scratch.path
    let bytes = try Data(contentsOf: URL(fileURLWithPath: path + "/first.eraft"))
    try bytes.dropLast(30).write(to: URL(fileURLWithPath: path + "/cut.eraft"))
    let before = try FileManager.default.contentsOfDirectory(atPath: path).sorted()
    let damaged = try await nodes.run(["admin", "restore", "cut.eraft", "h"])
    #expect(damaged.code == 1 && damaged.text.contains("cut.eraft is damaged at byte"), "\(damaged.text)")
    #expect(try await nodes.run(["inspect", "backup", "cut.eraft"]).code == 1)
    let full = try await nodes.run(["admin", "restore", "first.eraft", "g"])
    #expect(full.code == 2 && full.text.contains("expected a new or an empty directory"), "\(full.text)")
    #expect(try FileManager.default.contentsOfDirectory(atPath: path).sorted() == before)

    let base = try NodeProcesses.basePort()
    let restored = try await nodes.run([
      "admin", "restore", "first.eraft", "h", "--voters", "2", "--base-port", "\(base)",
    ])
    #expect(restored.code == 0, "\(restored.text)")
    for node in 1...2 { try nodes.start("h/node-\(node)") }
    try await nodes.wait("the restored group gives no backup") {
      try await nodes.run(["admin", "backup", "--config", "h/node-1.yaml", "second.eraft"]).code == 0
    }
    #expect(try nodes.keys(in: "second.eraft") == nodes.keys(in: "first.eraft"))
    for node in 1...2 { nodes.end("h/node-\(node)") }
  }

  private func recover(in nodes: NodeProcesses) async throws {
    let path = nodes.scratch.path
    for node in 2...3 { try FileManager.default.removeItem(atPath: "\(path)/g/data-\(node)") }
    let file = URL(fileURLWithPath: path + "/g/node-1.yaml")
    let old = try Data(contentsOf: file)
    let plan = try await nodes.run(["admin", "recover", "g/node-1.yaml"])
    #expect(plan.code == 1 && plan.text.contains("AT RISK") && plan.text.contains("nothing was done"), "\(plan.text)")
    #expect(try Data(contentsOf: file) == old)
    let done = try await nodes.run(["admin", "recover", "g/node-1.yaml", "--yes"])
    #expect(done.code == 0, "\(done.text)")
    #expect(try Data(contentsOf: file) != old)
  }
}
