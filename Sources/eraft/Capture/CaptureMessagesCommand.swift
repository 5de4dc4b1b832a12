import ArgumentParser
import RaftBase
import RaftExperiment
import RaftNetns
import RaftTraces

/// `eraft capture messages RUN_DIR`: decodes the messages between nodes and clients from a packet capture.
struct CaptureMessagesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "messages",
    abstract: "Decode a run's messages from its packet capture.",
    discussion: """
      Writes wire.csv, with one row per frame, to the run directory, and prints the bytes sent by role and frame \
      type. Byte counts exclude packet headers and retransmissions.

      Exit codes: 0 messages were found; 2 there were none, or there is no readable capture.
      """
  )

  @Argument(help: "The run directory.", completion: .directory)
  var directory: String

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do {
      let tally = try MessageTrace.write(to: try RunDirectory(ended: directory))
      return CommandOutcome(
        output: [CaptureRendering.text(of: tally)], errors: CaptureRendering.remarks(on: tally),
        code: tally.lines.isEmpty ? .unusable : .success)
    } catch {
      return CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: .unusable)
    }
  }
}
