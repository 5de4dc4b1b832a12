import RaftStorage

/// Tells a member's directory from a copy of it or of its logs, by a file that holds inode numbers and generations: its own, and
/// that of each log's identity.
///
/// A copy may lack entries that the member has acknowledged since. An image of the block device keeps the numbers, and goes
/// unnoticed.
struct DirectoryOrigin {
  private static let fileName = "origin"

  private(set) var isCopy = false
  private var files: DiskFiles
  private let logs: [String]

  /// `logs` are the paths of the logs' directories within the member's.
  init(_ files: DiskFiles, logs: [String]) throws(StorageError) {
    self.files = files
    self.logs = logs
    if let stored = try self.files.lines(in: Self.fileName, count: 2, lines: 1...3) {
      isCopy = try stored != inodes(own: files.open(Self.fileName, .read))
    }
    // A new inode at each start exposes an older copy that is written over these files.
    if !isCopy { try adopt() }
  }

  /// Makes this directory the original.
  mutating func adopt() throws(StorageError) {
    try files.replace(Self.fileName) { [self] file throws(StorageError) in
      try inodes(own: file).map { "\($0[0]) \($0[1])\n" }.joined()
    }
    isCopy = false
  }

  private func inodes(own: OpenFile) throws(StorageError) -> [[UInt64]] {
    var inodes = [try own.inode()]
    for log in logs { inodes.append(try files.open("\(log)/\(FileName.identity)", .read).inode()) }
    return inodes.map { [$0.number, $0.generation] }
  }
}
