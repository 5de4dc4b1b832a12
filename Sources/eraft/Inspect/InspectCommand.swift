import ArgumentParser

/// `eraft inspect`: shows the contents of a file.
struct InspectCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inspect",
    abstract: "Inspect a file with the library's own readers.",
    subcommands: [
      InspectQuorumCommand.self, InspectWALCommand.self, InspectSnapshotCommand.self,
      InspectBackupCommand.self,
    ]
  )
}
