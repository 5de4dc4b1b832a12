import Foundation
import Raft
import RaftExperiment
import RaftWire
import Testing

@testable import RaftRuntime

/// Members that released versions ran until they were killed: each has a node file, and a directory with a
/// snapshot, clients' sessions and the log after them.
@Suite(.serialized) struct ReleasedMemberTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Released").path

  /// Copies a group's members and gives them free ports; returns their files.
  private func copy(_ commit: String, members: Int = 1, to directory: String) throws -> [String] {
    let folder = "\(Self.folder)/\(commit)"
    for name in try FileManager.default.contentsOfDirectory(atPath: folder) {
      try FileManager.default.copyItem(atPath: "\(folder)/\(name)", toPath: "\(directory)/\(name)")
    }
    let released = (1...members).flatMap { node in (0...2).map { 21_000 + 10 * node + $0 } }
    let ports = try Dictionary(uniqueKeysWithValues: released.map { ("\($0)", try FreePort.next()) })
    return try (1...members).map { node in
      // The room that a segment has set aside is left out here.
      let segment = try #require(FileHandle(forUpdatingAtPath: "\(directory)/data-\(node)/log/wal-0000000000000001"))
      try segment.truncate(atOffset: 64 << 20)
      try segment.close()
      let file = "\(directory)/node-\(node).yaml"
      let text = try String(contentsOfFile: file, encoding: .utf8)
        .replacing(/:(210\d\d)"/) { ":\(ports[String($0.1)]!)\"" }
      try text.write(toFile: file, atomically: true, encoding: .utf8)
      return file
    }
  }

  @Test(arguments: ["d637354", "302e971a", "0872fda2", "eb27b380"])
  func itStartsWithAllItsKeysAndGoesOn(commit: String) async throws {
    let group = TestGroup()
    try await group.start(from: try copy(commit, to: group.directory)[0])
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

  /// Directories of format 2: two voters and a witness, with a commit quorum of three.
  @Test func aGroupWithAWitnessStartsWithAllItsKeysAndGoesOn() async throws {
    let group = TestGroup()
    for file in try copy("97bf58dc", members: 3, to: group.directory) { try await group.start(from: file) }
    let configuration = try #require(try await group.status(of: group.leader()).configuration)
    #expect(configuration.witnesses == [NodeID(3)])
    #expect(configuration.commitQuorum.size(.commit, of: 3) == 3)
    let client = try RESPClient(group.clients(of: NodeID(1)))
    let keys = (1..<20).map { ("key\($0)", "value \($0)") } + (0..<5).map { ("late\($0)", "\($0 * $0)") }
    for (key, value) in keys { #expect(try client.ask("GET", key) == .bulk(value), "\(key)") }
    #expect(try client.ask("HGET", "hash", "field") == .bulk("value"))
    #expect(try client.ask("DBSIZE") == .integer(26))
    #expect(try client.ask("INCR", "sum") == .integer(43))
    await group.stopAll()
  }
}
