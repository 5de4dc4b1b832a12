#if RocksDB
  import Foundation
  import Raft
  import Testing

  @testable import RaftKeyValue
  @testable import RaftReplica

  @Suite("A server whose table has failed") struct FailedTableTests {
    let directory = NSTemporaryDirectory() + "eraft-server-\(UUID().uuidString)"

    /// A single-node leader whose database cannot write its next file.
    func makeLeader() throws -> ServerGroup {
      var settings = ServerSettings()
      settings.state.tables = try TableSource(.rocksDB, in: directory)
      settings.snapshotEvery = 0
      var group = try ServerGroup(1, settings: settings, in: nil)
      group.elect(0)
      group.ask(0, .put(Key("k"), [1]), sequence: 1)
      #expect(group.outcomes(1) == [.done(.stored)])
      try FileManager.default.removeItem(atPath: directory)
      return group
    }

    @Test func itStopsBeforeItReplies() throws {
      var group = try makeLeader()
      let value = [UInt8](repeating: 7, count: 1 << 20)
      var sequence: UInt64 = 1
      while group.servers[0].node.fault == nil, sequence < 400 {
        sequence += 1
        group.ask(0, .put(Key("k\(sequence)"), value), sequence: sequence)
      }
      #expect(group.servers[0].node.fault == .stateMachineFailed && group.servers[0].nextDeadline == .distantFuture)
      #expect(group.servers[0].storeFailure?.description.hasPrefix("RocksDB in \(directory)/keys-") == true)
      #expect(group.events[0].contains { if case .stopped(.stateMachineFailed) = $0 { true } else { false } })
      #expect(group.outcomes(sequence).isEmpty)
      // Nor does it report an unreadable key as absent.
      group.ask(0, .get(Key("k")), sequence: sequence + 1, consistency: .local)
      #expect(group.outcomes(sequence + 1).isEmpty)
      #expect(!group.servers[0].takeSnapshot() && group.servers[0].effects.isEmpty)
    }

    @Test func itDoesNotStartWithoutATable() throws {
      var settings = ServerSettings()
      settings.state.tables = try TableSource(.rocksDB, in: directory)
      try FileManager.default.removeItem(atPath: directory)
      #expect {
        try ServerGroup(1, settings: settings, in: nil)
      } throws: { error in
        guard case ServerStartError.storeFailed = error else { return false }
        return "\(error)".hasPrefix("the keys cannot be kept: RocksDB in \(directory)/keys-")
      }
    }
  }
#endif
