import Foundation
import Raft
import Testing

@testable import RaftStorage

/// Directories that the storage of d637354 left: a start finds in them what one of that version did, and goes on.
@Suite struct ReleasedDirectoryTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Released").path

  /// Goes on where a directory ends, which a start may have cut off, and says what it holds then.
  private func written(in path: String) throws -> Model {
    var life = try Member.start(DiskFiles(existing: path), RandomSource(seed: 1))
    for _ in 0..<40 { try life.step() }
    return life.model
  }

  /// Several segments; a snapshot and the log after it; a power loss in the middle of a write.
  @Test(arguments: ["segments", "snapshot", "torn"]) func aDirectoryOpensWholeAndGoesOn(name: String) throws {
    let expected = try String(contentsOfFile: "\(Self.folder)/\(name).txt", encoding: .utf8)
    try DirectoryTests.withDirectory { path in
      try FileManager.default.copyItem(atPath: "\(Self.folder)/\(name)", toPath: path)
      #expect(try WriteAheadLog.identity(in: DiskFiles(existing: path)) == Member.identity)
      #expect(try Member.open(DiskFiles(existing: path)).recovered.summary == expected)

      let written = try written(in: path)
      #expect(Model(try Member.open(DiskFiles(existing: path)).recovered) == written)
    }
  }
}
