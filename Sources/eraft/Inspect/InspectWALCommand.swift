import ArgumentParser
import Foundation
import RaftStorage

/// `eraft inspect wal DIR`: shows a member's write-ahead log.
struct InspectWALCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "wal",
    abstract: "Show a member's write-ahead log: segments, term and vote, first and last index, damage.",
    discussion: """
      DIR is a node's storage directory, or the `data` directory from its configuration. The command is read-only \
      and takes no lock, so it works on a running node, whose last batch may then appear torn.

      Exit codes: 0 the node could start from this storage; 1 the storage is corrupt (file and offset are \
      reported); 2 DIR cannot be read (one line on standard error gives the reason).
      """
  )

  @Argument(help: "The storage directory.", completion: .directory)
  var directory: String

  @Flag(help: "List every batch and its records.")
  var records = false

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do throws(StorageError) {
      // A node's `data` directory keeps the storage in a subdirectory.
      let inner = directory + "/log"
      let isData = FileManager.default.fileExists(atPath: inner + "/IDENTITY")
      let log = try LogInspection(try DiskFiles(existing: isData ? inner : directory))
      return CommandOutcome(
        output: [StorageRendering.text(of: log, withRecords: records)],
        errors: log.damage.map(\.description), code: log.damage.isEmpty ? .success : .violation)
    } catch {
      return CommandOutcome(errors: [error.description], code: .unusable)
    }
  }
}
