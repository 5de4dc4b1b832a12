import Foundation
import Raft
import RaftExperiment
import RaftWire
import Testing

@testable import RaftRuntime

/// Voters that released versions ran, alone in their groups, until they were killed: a node file, and a directory with a
/// snapshot, clients' sessions and the log after them.
@Suite(.serialized) struct ReleasedMemberTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Released").path

  /// Copies the member and gives it free ports; its file.
  private func copy(_ commit: String, to directory: String) throws -> String {
    let folder = "\(Self.folder)/\(commit)"
    for name in try FileManager.default.contentsOfDirectory(atPath: folder) {
      try FileManager.default.copyItem(atPath: "\(folder)/\(name)", toPath: "\(directory)/\(name)")
    }
    // The room that a segment has set aside is left out here.
    let segment = try #require(FileHandle(forUpdatingAtPath: "\(directory)/data-1/log/wal-0000000000000001"))
    try segment.truncate(atOffset: 64 << 20)
    try segment.close()
    let file = "\(directory)/node-1.yaml"
    var text = try String(contentsOfFile: file, encoding: .utf8)
    for port in 21_010...21_012 {
      let free = try FreePort.next()
      text = text.replacing("\(port)", with: "\(free)")
    }
    try text.write(toFile: file, atomically: true, encoding: .utf8)
    return file
  }

  @Test(arguments: ["d637354", "302e971a", "0872fda2", "eb27b380"])
  func itStartsWithAllItsKeysAndGoesOn(commit: String) async throws {
    let group = TestGroup()
    try await group.start(from: try copy(commit, to: group.directory))
    let node = try await group.leader()
    var client = try RESPClient(group.clients(of: node))
    let keys = (2..<20).map { ("key\($0)", "value \($0 + 20)") } + (0..<5).map { ("late\($0)", "\($0 * $0)") }
    let others = [
      ("a", "123"), ("b", "three"), ("empty", ""), ("sum", "42"), ("only", "once"),
      ("long", String(repeating: "x", count: 2_000)), ("user0", "Tian5fBsDPUBnVCM"), ("user1", "mR8ydjYT-uHeDeU7"),
      ("user2", "Tu1pagrEOyWx-1yS"),
    ]
    for (key, value) in keys + others { #expect(try client.ask("GET", key) == .bulk(value), "\(key)") }
    #expect(try client.ask("DBSIZE") == .integer(34))
    #expect(try client.ask("INCR", "sum") == .integer(43))

    await group.stop(node)
    try await group.start(node, .voter)
    _ = try await group.leader()
    client = try RESPClient(group.clients(of: node))
    #expect(try client.ask("GET", "sum") == .bulk("43"))
    #expect(try client.ask("DBSIZE") == .integer(34))
    await group.stopAll()
  }
}
