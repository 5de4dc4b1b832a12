import ArgumentParser

/// `eraft inspect`: shows the contents of a file.
struct InspectCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inspect",
    abstract: "Read a node's log, a snapshot or a backup.",
    subcommands: [
      InspectQuorumCommand.self, InspectWALCommand.self, InspectSnapshotCommand.self,
      InspectBackupCommand.self,
    ]
  )
}
