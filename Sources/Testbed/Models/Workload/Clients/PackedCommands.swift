import ProcessIntrinsics
import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

/// Command records with copies of their keys and values, for another thread.
///
/// The original records share these with stores and clients. ARC from two threads on the same objects causes cache line
/// contention, which costs more than the copy.
package struct PackedCommands: Sendable {
  /// A record without its operation and result.
  private struct Header: Sendable {
    var client: ClientID
    var sequence: SequenceNumber
    var started: Instant
    var ended: Instant
    var attempts: Int
    var server: NodeID?
    var site: SiteID
    var consistency: ReadConsistency
    var role: Responder?
    var outcome: OperationRecord.Outcome
  }

  private var headers: ContiguousArray<Header> = []
  private var operations = PackedOperations(capacity: 0)

  package init() {}

  /// Creates an empty buffer with slightly more capacity than `others` uses.
  package init(roomFor others: PackedCommands) {
    headers.reserveCapacity(others.headers.count + others.headers.count / 8)
    operations = PackedOperations(capacity: others.operations.size + others.operations.size / 8)
  }

  /// The size in bytes.
  package var size: Int { headers.count * MemoryLayout<Header>.stride + operations.size }

  /// Adds records.
  package mutating func append(contentsOf records: ContiguousArray<CommandRecord>) {
    // Reads field by field through a pointer, because reading a whole record copies it.
    records.withUnsafeBufferPointer { records in
      // The values that were read are not in the cache yet, so prefetch them all.
      for place in records.indices {
        guard case .ok(.value(let value?)) = records[place].outcome else { continue }
        value.withUnsafeBytes { memory_prefetch($0.baseAddress, 128) }
      }
      for place in records.indices {
        headers.append(
          Header(
            client: records[place].client, sequence: records[place].sequence, started: records[place].started,
            ended: records[place].ended, attempts: records[place].attempts, server: records[place].server,
            site: records[place].site, consistency: records[place].consistency, role: records[place].role,
            outcome: OperationRecord.Outcome(records[place].outcome)))
        operations.append(records[place].operation)
        if case .ok(let result) = records[place].outcome { operations.append(result) }
      }
    }
  }
}

extension PackedCommands: Sequence {
  /// Unpacks the records in their order.
  package struct Iterator: IteratorProtocol {
    private var headers: ContiguousArray<Header>.Iterator
    private var reader: PackedOperations.Reader

    fileprivate init(_ commands: PackedCommands) {
      headers = commands.headers.makeIterator()
      reader = PackedOperations.Reader(commands.operations)
    }

    /// The next record.
    package mutating func next() -> CommandRecord? {
      guard let header = headers.next() else { return nil }
      do {
        let operation = try reader.operation()
        let outcome: CommandRecord.Outcome =
          switch header.outcome {
          case .ok: .ok(try reader.result())
          case .failed: .failed
          case .unknown: .unknown
          }
        return CommandRecord(
          client: header.client, sequence: header.sequence, site: header.site, operation: operation,
          consistency: header.consistency, started: header.started, ended: header.ended, server: header.server,
          role: header.role, attempts: header.attempts, outcome: outcome)
      } catch {
        preconditionFailure("cannot decode a packed command: \(error)")
      }
    }
  }

  /// An iterator at the first record.
  package func makeIterator() -> Iterator { Iterator(self) }
}
