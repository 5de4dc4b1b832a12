import Foundation
import RaftFiles
import RaftStorage
import Testing

@Suite("Application-provided files")
struct DirectoryFilesTests {
  private func withFiles(_ body: (DirectoryFiles) throws -> Void) throws {
    let path = NSTemporaryDirectory() + "eraft-files-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: path) }
    try body(DirectoryFiles(path))
  }

  @Test("A real directory reports failures as the interface's errors")
  func errors() throws {
    try withFiles { files in
      #expect(throws: LogFilesError.missing) { try files.open("a") }
      _ = try files.create("a")
      #expect(throws: LogFilesError.exists) { try files.create("a") }
      let lock = try files.lock("LOCK")
      #expect(throws: LogFilesError.locked) { try files.lock("LOCK") }
      withExtendedLifetime(lock) {}
      #expect(try files.list() == ["LOCK", "a"])
    }
  }

  @Test("What a log writes through the interface is read back")
  func content() throws {
    try withFiles { files in
      var foreign = CustomFiles(files)
      let file = try foreign.create("a")
      try foreign.allocate(600, for: file)
      try foreign.writeAll([1, 2, 3], to: file, at: 500)
      let bytes = try foreign.bytes(of: try foreign.open("a", .read), limit: .max)
      #expect(bytes == [UInt8](repeating: 0, count: 500) + [1, 2, 3] + [UInt8](repeating: 0, count: 97))
    }
  }
}
