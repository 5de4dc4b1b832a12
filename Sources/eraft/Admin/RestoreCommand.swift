import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftRecovery
import RaftRuntime
import RaftStorage
import RaftWire

/// `eraft admin restore`: creates a new group from a backup.
struct RestoreCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract: "Create a new group on this machine from a backup.",
    discussion: """
      Takes the same options and writes the same files as `eraft admin new`, plus a data directory with the full \
      state for each member. The group gets a new cluster name and rejects nodes of the original group. DIR appears \
      only once it is complete and durable. Start the nodes without --create.

      Client sessions are part of the state, so a command that was executed before the backup is not executed again \
      when its client retries.

      Exit codes: 0 success; 1 the backup is corrupt (the offset is reported); 2 invalid command line or file.
      """)

  @Argument(help: "The backup.", completion: .file())
  var file: String
  @OptionGroup var group: NewGroupCommand

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do {
      let backup = try BackupReader(at: file)
      let nodes = try group.nodes()
      try make(nodes, from: backup)
      let last = backup.description.last
      return CommandOutcome(
        output: nodes.map(\.line) + [
          "the state up to index \(last.index) of term \(last.term) is in \(group.directory)"
        ])
    } catch let problem as CommandProblem {
      return CommandOutcome(errors: [problem.text], code: problem.code)
    } catch let error as StorageError {
      if case .refused = error { return CommandOutcome(errors: ["\(error)"], code: .violation) }
      return CommandOutcome(errors: ["\(error)"], code: .unusable)
    } catch {
      return CommandOutcome(errors: ["\(group.directory): \(ErrorText.reason(error))"], code: .unusable)
    }
  }

  /// Builds the group in a sibling directory, and renames that last.
  private func make(_ nodes: [NodeConfiguration], from backup: BackupReader<DiskFiles>) throws {
    let target = URL(fileURLWithPath: group.directory).standardizedFileURL
    let (files, parent) = (FileManager.default, target.deletingLastPathComponent().path)
    if files.fileExists(atPath: target.path) {
      guard let found = try? files.contentsOfDirectory(atPath: target.path) else {
        throw CommandProblem(text: "\(group.directory): found a file, expected a new directory", code: .unusable)
      }
      guard found.isEmpty else {
        throw CommandProblem(
          text: "\(group.directory): found \(found.sorted()[0]) in it, expected a new or an empty directory",
          code: .unusable)
      }
    }
    let unfinished = "\(target.path).unfinished-\(String(UInt32.random(in: .min ... .max), radix: 16))"
    try files.createDirectory(atPath: unfinished, withIntermediateDirectories: true)
    // On success the directory has been renamed, so this removes nothing.
    defer { try? files.removeItem(atPath: unfinished) }
    for node in nodes {
      try node.write(to: unfinished)
      guard node.role.isMember, !node.bootstrap.voters.isEmpty, let data = node.data else { continue }
      try MemberCreation.found(
        node.node, of: node.cluster, with: node.bootstrap, from: backup, in: "\(unfinished)/\(data)")
    }
    try DiskFiles(existing: unfinished).synchronizeDirectory()
    guard rename(unfinished, target.path) == 0 else {
      throw CommandProblem(
        text: "\(group.directory): cannot be created: \(SystemError.reason())", code: .unusable)
    }
    try DiskFiles(existing: parent).synchronizeDirectory()
  }
}
