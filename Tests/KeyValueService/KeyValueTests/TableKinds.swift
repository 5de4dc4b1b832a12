import Foundation

@testable import RaftKeyValue
@testable import RaftReplica

extension TableKind {
  /// Where the tests' databases are: one directory for each process.
  private static let directory = NSTemporaryDirectory() + "eraft-keyvalue-\(getpid())"
  private static let rocksDB = {
    let source = try! TableSource(.rocksDB, in: directory)
    // Databases go with their tables, so that it is empty by then.
    atexit { rmdir(TableKind.directory) }
    return source
  }()

  /// Where tables of the kind come from.
  var source: TableSource {
    switch self {
    case .memory: .memory
    case .rocksDB: TableKind.rocksDB
    }
  }
}
