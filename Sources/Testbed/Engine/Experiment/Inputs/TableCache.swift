import RaftBase
import Synchronization

/// The tables that the specs of one file have read, so that the runs of a sweep parse each once and share its memory.
///
/// It is task-local because each run has its own `SpecReading`.
final class TableCache: Sendable {
  @TaskLocal static var current: TableCache?

  typealias Table<Value> = (value: Value, warnings: [String])

  private struct Key: Hashable {
    var path: String
    var options: String
    var type: ObjectIdentifier
  }

  private let tables = Mutex<[Key: any Sendable]>([:])

  /// Calls `read` unless the table is cached. Failures are not cached, so every run reports them.
  func table<Value: Sendable>(at path: String, options: String, read: () -> Table<Value>?) -> Table<Value>? {
    let key = Key(path: path, options: options, type: ObjectIdentifier(Value.self))
    if let table = tables.withLock({ $0[key] }) as? Table<Value> { return table }
    guard let table = read() else { return nil }
    tables.withLock { $0[key] = table }
    return table
  }
}
