import Foundation
import Raft
import RaftNodeFiles
import Testing

@testable import RaftRecovery

/// The service's format, without added keys.
private enum NodeFile: NodeFileFormat {
  static let extraFields: [Field<NodeConfiguration>] = []
  static var extraPaths: [WritableKeyPath<NodeConfiguration, String?>] { [] }
}

@Suite("Node files for a recovery")
struct NodeFilesTests {
  /// Writes a node file for each member, with its cluster, and calls `body` with the paths.
  private func withFiles(
    _ members: [(node: UInt32, cluster: UInt64)], _ body: ([String]) throws -> Void
  ) throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-recovery-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let files = try members.enumerated().map { place, member in
      var configuration = NodeConfiguration()
      configuration.cluster = ClusterID(high: 1, low: member.cluster)
      configuration.node = NodeID(member.node)
      configuration.data = "data"
      configuration.nodes = [KnownNode(node: configuration.node)]
      let file = folder.appendingPathComponent("\(place).yaml")
      try NodeFile.yaml(configuration).write(to: file, atomically: true, encoding: .utf8)
      return file.path
    }
    try body(files)
  }

  @Test("Files of one group are read, in their order")
  func oneGroup() throws {
    try withFiles([(2, 7), (1, 7)]) { files in
      let read = try GroupRecovery.oneGroup(files, format: NodeFile.self)
      #expect(read.map(\.node) == [NodeID(2), NodeID(1)])
    }
  }

  @Test("Files of two groups, duplicate files of a node, and an empty list are rejected")
  func refused() throws {
    try withFiles([(1, 7), (2, 8)]) { files in
      #expect(throws: GroupRecoveryError.self) { try GroupRecovery.oneGroup(files, format: NodeFile.self) }
    }
    try withFiles([(1, 7), (1, 7)]) { files in
      #expect(throws: GroupRecoveryError.self) { try GroupRecovery.oneGroup(files, format: NodeFile.self) }
    }
    #expect(throws: GroupRecoveryError.self) { try GroupRecovery.oneGroup([], format: NodeFile.self) }
  }
}
