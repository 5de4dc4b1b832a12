import ArgumentParser
import RaftProcessWorlds

/// `eraft host DIRECTORY`: supervises a run's processes on a remote machine. The driver starts it over ssh.
struct HostCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "host", abstract: "Supervise processes on behalf of a driver on another machine.", shouldDisplay: false
  )

  @Argument(help: "The run's directory, which must not exist.")
  var directory: String

  func run() throws {
    do {
      try HostAgent.run(in: directory)
    } catch {
      try CommandOutcome(errors: ["eraft: \(error)"], code: .violation).deliver()
    }
  }
}
