import ArgumentParser

/// `eraft capture`: records what a run among network namespaces says on the wire, and reads it back.
struct CaptureCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "capture",
    abstract: "Capture the packets of a netns run, verify its links and decode its messages.",
    subcommands: [CaptureRecordCommand.self, CaptureVerifyCommand.self, CaptureMessagesCommand.self]
  )
}
