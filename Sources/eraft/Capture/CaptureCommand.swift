import ArgumentParser

/// `eraft capture`: captures the packets of a netns run, and analyses them.
struct CaptureCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "capture",
    abstract: "Capture, verify and decode a netns run's packets.",
    subcommands: [CaptureRecordCommand.self, CaptureVerifyCommand.self, CaptureMessagesCommand.self]
  )
}
