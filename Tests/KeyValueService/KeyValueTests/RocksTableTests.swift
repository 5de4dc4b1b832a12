#if RocksDB
  import Foundation
  import Raft
  import Testing

  @testable import RaftKeyValue
  @testable import RaftReplica

  @Suite("Keys in RocksDB") struct RocksTableTests {
    let directory = NSTemporaryDirectory() + "eraft-rocks-\(UUID().uuidString)"

    @Test("A database is deleted with its last store, and an earlier process's leftovers are removed")
    func cleaning() throws {
      defer { try? FileManager.default.removeItem(atPath: directory) }
      func databases() throws -> [String] { try FileManager.default.contentsOfDirectory(atPath: directory) }
      let source = try TableSource(.rocksDB, in: directory)
      var store: Store? = Store(in: source)
      let copy = store
      #expect(try databases().count == 1)
      store = nil
      #expect(try databases().count == 1 && copy?.keyCount == 0)
      _ = consume copy
      #expect(try databases() == [])
      let left = "\(directory)/keys-left"
      try FileManager.default.createDirectory(atPath: left, withIntermediateDirectories: true)
      try Data([1]).write(to: URL(fileURLWithPath: "\(left)/000001.sst"))
      try Data([1]).write(to: URL(fileURLWithPath: "\(directory)/other"))
      _ = try TableSource(.rocksDB, in: directory)
      #expect(try databases() == ["other"])
    }

    @Test("Closing a database does not flush data that is about to be deleted")
    func closing() throws {
      defer { try? FileManager.default.removeItem(atPath: directory) }
      var test = TestStore()
      test.store = Store(in: try TableSource(.rocksDB, in: directory))
      for number in 0..<8 { _ = test.run(.put(Key("k\(number)"), [UInt8](repeating: 7, count: 1 << 20))) }
      let name = try #require(try FileManager.default.contentsOfDirectory(atPath: directory).first)
      let watch = inotify_init1(Int32(IN_NONBLOCK))
      defer { close(watch) }
      #expect(inotify_add_watch(watch, "\(directory)/\(name)", UInt32(IN_CREATE)) >= 0)
      test = TestStore()
      #expect(!FileManager.default.fileExists(atPath: "\(directory)/\(name)"))
      var created = [UInt8](repeating: 0, count: 4_096)
      let count = read(watch, &created, created.count)
      #expect(!String(decoding: created[..<max(0, count)], as: UTF8.self).contains(".sst"))
    }

    @Test("A directory that cannot be created is rejected, and a deleted one fails the store immediately")
    func opening() throws {
      #expect { try TableSource(.rocksDB, in: "\(directory)/none/store") } throws: {
        "\($0)" == "\(directory)/none/store: no such file or directory"
      }
      let source = try TableSource(.rocksDB, in: directory)
      try FileManager.default.removeItem(atPath: directory)
      let store = Store(in: source)
      #expect(store.failure?.description.hasPrefix("RocksDB in \(directory)/keys-") == true)
    }

    /// RocksDB flushes to a file after every 64 MiB of writes. Here the flush fails.
    @Test("A write failure is permanent, and nothing is read after it")
    func failure() throws {
      var test = TestStore()
      test.store = Store(in: try TableSource(.rocksDB, in: directory))
      let value = [UInt8](repeating: 7, count: 1 << 20)
      _ = test.run(.put(Key("k"), [1]))
      let copy = test.store
      try FileManager.default.removeItem(atPath: directory)
      for number in 0..<400 where test.store.failure == nil { _ = test.run(.put(Key("k\(number)"), value)) }
      let failure = try #require(test.store.failure)
      #expect(failure.description.hasPrefix("RocksDB in \(directory)/keys-"))
      _ = test.run(.put(Key("k"), [2]))
      #expect(test.store.failure == failure && copy.failure == failure)
      #expect(test.store.read(Key("k")) == nil && copy.read(Key("k")) == nil)
    }
  }
#endif
