import Foundation

@testable import RaftKeyValue
@testable import RaftReplica

extension TableKind {
  /// The directory for the tests' databases, one per process.
  private static let directory = NSTemporaryDirectory() + "eraft-server-\(getpid())"
  private static let rocksDB = {
    let source = try! TableSource(.rocksDB, in: directory)
    // Databases are deleted with their tables, so the directory is empty at exit.
    atexit { rmdir(TableKind.directory) }
    return source
  }()

  var source: TableSource {
    switch self {
    case .memory: .memory
    case .rocksDB: TableKind.rocksDB
    }
  }
}
