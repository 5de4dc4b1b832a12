import Foundation
import Logging
import Raft
import Testing

@testable import RaftService

/// Directories that a `Replica` of 0.2.0 wrote, alone in its group, with a snapshot every 10 commands.
@Suite("Directories of 0.2.0's library", .serialized, .timeLimit(.minutes(5)))
struct ReleasedReplicaTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Released").path
  private static let patient = Duration.seconds(60)

  /// Copies a fixture; its segments are stored without their preallocated zeros.
  private func copy(_ name: String) throws -> String {
    let directory = NSTemporaryDirectory() + "eraft-released-\(UUID().uuidString)"
    try FileManager.default.copyItem(atPath: "\(Self.folder)/\(name)", toPath: directory)
    for path in try FileManager.default.subpathsOfDirectory(atPath: directory) where path.contains("wal-") {
      let segment = try #require(FileHandle(forUpdatingAtPath: "\(directory)/\(path)"))
      try segment.truncate(atOffset: 64 << 20)
      try segment.close()
    }
    return directory
  }

  private func withReplica(
    in directory: String, groups: Int, _ body: (Replica<Notebook>) async throws -> Void
  ) async throws {
    var configuration = ReplicaConfiguration(
      group: "notes", node: 1, members: [1: "127.0.0.1:\(try TestReplicas.freePort())"], directory: directory)
    configuration.groups = groups
    let replica = Replica(Notebook(), configuration, log: Logger(label: "n1") { _ in SwiftLogNoOpLogHandler() })
    let run = Task { try await replica.run() }
    defer { run.cancel() }
    try await body(replica)
    run.cancel()
    try await run.value
  }

  /// `snapshot`: one group, a snapshot of its state machine and the log after it. `groups`: 24 groups, of which group g has g notes.
  /// Their shared log has a snapshot of all groups' states, and after it the second half of the notes and snapshots of single groups.
  @Test("Every command is there, and the replica goes on", arguments: [("snapshot", [25]), ("groups", Array(0..<24))])
  func opens(name: String, notes: [Int]) async throws {
    let directory = try copy(name)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    for start in 0..<2 {
      try await withReplica(in: directory, groups: notes.count) { replica in
        for (number, count) in notes.enumerated() {
          let group = GroupID(UInt16(number))
          for place in 0..<count + start {
            let note = try await replica.read(place, in: group, within: Self.patient)
            #expect(note == "note \(place) of \(number)")
          }
          let next = "note \(count + start) of \(number)"
          let total = try await replica.submit(next, in: group, within: Self.patient)
          #expect(total == count + start + 1)
        }
      }
    }
  }
}
