import ArgumentParser
import Foundation
import RaftStorage

/// `eraft inspect backup FILE`: shows a backup's metadata, and verifies the whole file.
struct InspectBackupCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Show a backup's metadata and verify the whole file.",
    discussion: """
      Exit codes: 0 the file is intact; 1 it is corrupt or truncated (the offset is reported); 2 FILE cannot be \
      read (one line on standard error gives the reason).
      """
  )

  @Argument(help: "The backup file.", completion: .file())
  var file: String

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do throws(StorageError) {
      let backup = try BackupReader(at: file)
      return CommandOutcome(output: [
        "backup of cluster \(backup.description.cluster) up to \(backup.description.last), \(backup.count) bytes of state"
      ])
    } catch {
      if case .refused = error { return CommandOutcome(errors: [error.description], code: .violation) }
      return CommandOutcome(errors: [error.description], code: .unusable)
    }
  }
}

extension BackupReader<DiskFiles> {
  /// Reads and checks the backup at a path.
  init(at path: String) throws(StorageError) {
    let url = URL(fileURLWithPath: path)
    try self.init(url.lastPathComponent, in: try DiskFiles(existing: url.deletingLastPathComponent().path))
  }
}
