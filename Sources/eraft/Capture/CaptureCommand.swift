import ArgumentParser

/// `eraft capture`: captures the packets of a netns run, and analyses them.
struct CaptureCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "capture",
    abstract: "Capture the packets of a netns run, verify its links and decode its messages.",
    subcommands: [CaptureRecordCommand.self, CaptureVerifyCommand.self, CaptureMessagesCommand.self]
  )
}
