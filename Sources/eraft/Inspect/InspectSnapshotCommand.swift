import ArgumentParser
import Foundation
import RaftStorage

/// `eraft inspect snapshot FILE`: shows a snapshot's metadata and verifies the whole file.
struct InspectSnapshotCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot",
    abstract: "Show a snapshot's metadata and verify the whole file.",
    discussion: """
      Exit codes: 0 the file is intact; 1 it is corrupt (the offset is reported); 2 FILE cannot be read (one line \
      on standard error gives the reason).
      """
  )

  @Argument(help: "The snapshot file.", completion: .file())
  var file: String

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    let path = URL(fileURLWithPath: file)
    do throws(StorageError) {
      let files = try DiskFiles(existing: path.deletingLastPathComponent().path)
      let snapshot = try SnapshotInspection(path.lastPathComponent, in: files)
      return CommandOutcome(output: [StorageRendering.text(of: snapshot)])
    } catch {
      if case .refused = error { return CommandOutcome(errors: [error.description], code: .violation) }
      return CommandOutcome(errors: [error.description], code: .unusable)
    }
  }
}
