import Foundation
import Raft
import RaftFiles
import Testing

@testable import RaftService

/// Stores the log's files under different names.
private struct RenamedFiles: LogFiles {
  let disk: DirectoryFiles

  var path: String { disk.path }
  func list() throws -> [String] { try disk.list().map { String($0.dropFirst(4)) } }
  func create(_ name: String) throws -> DirectoryFiles.File { try disk.create("own-" + name) }
  func open(_ name: String) throws -> DirectoryFiles.File { try disk.open("own-" + name) }
  func rename(_ name: String, to newName: String) throws { try disk.rename("own-" + name, to: "own-" + newName) }
  func remove(_ name: String) throws { try disk.remove("own-" + name) }
  func lock(_ name: String) throws -> DirectoryFiles.File { try disk.lock("own-" + name) }

  func size(of file: DirectoryFiles.File) throws -> Int { try disk.size(of: file) }
  func read(_ file: DirectoryFiles.File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws -> Int {
    try disk.read(file, at: offset, into: bytes)
  }
  func write(_ bytes: UnsafeRawBufferPointer, to file: DirectoryFiles.File, at offset: Int) throws -> Int {
    try disk.write(bytes, to: file, at: offset)
  }
  func allocate(_ bytes: Int, for file: DirectoryFiles.File) throws { try disk.allocate(bytes, for: file) }
  func synchronize(_ file: DirectoryFiles.File) throws { try disk.synchronize(file) }
  func synchronizeDirectory() throws { try disk.synchronizeDirectory() }
  func availableBytes() throws -> Int { try disk.availableBytes() }
}

@Suite("A replica with custom log files", .serialized, .timeLimit(.minutes(5)))
struct FilesTests {
  @Test("The log is stored only in those files, and a restart recovers it")
  func restart() async throws {
    let group = try TestReplicas(1) { configuration in
      // The parent directory exists.
      configuration.files = try! RenamedFiles(disk: DirectoryFiles(configuration.directory))
    }
    #expect(try await group[1].submit("a note", within: .seconds(60)) == 1)
    await group.stop(1)
    let names = try FileManager.default.contentsOfDirectory(atPath: group[1].configuration.directory)
    #expect(names.contains("own-IDENTITY") && names.allSatisfy { $0.hasPrefix("own-") })
    group.start(1)
    #expect(try await group[1].read(0, within: .seconds(60)) == "a note")
    await group.stop(1)
  }

  @Test("A restart on empty files is rejected")
  func missing() async throws {
    let path = NSTemporaryDirectory() + "eraft-service-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: path) }
    let port = try TestReplicas.freePort()
    let replica = Replica(
      Notebook(),
      ReplicaConfiguration(
        group: "notes", node: 1, members: [1: "127.0.0.1:\(port)"], files: try DirectoryFiles(path)))
    let error = await #expect(throws: ReplicaError.self) { try await replica.run() }
    #expect(error?.description.contains("found no log in \(path)") == true)
  }
}
