import ArgumentParser
import Foundation
import RaftNetns
import RaftTraces

/// `eraft capture record DIR`: records the packets of this network namespace until it is told to end.
struct CaptureRecordCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "record",
    abstract: "Record all packets of this network namespace, on every interface and in both directions.",
    discussion: """
      Writes DIR/packets-1.pcap, packets-2.pcap and so on, for tcpdump, tshark or Wireshark, and moves an \
      earlier capture to DIR/.previous/N/. Prints `ready` once capturing has started. Stops at the end of standard input, on \
      SIGTERM or on Ctrl-C, and prints the numbers of captured and missed packets.

      Exit codes: 0 success; 2 no permission to capture, or the files cannot be written.
      """
  )

  @Argument(help: "The directory of the capture.", completion: .directory)
  var directory: String

  @Option(help: "The size limit of the capture, such as 500MB or 2GB; beyond it the oldest packets are deleted.")
  var limit = ByteCount(bytes: 1_000_000_000)

  func run() throws {
    let interruption = Interruption()
    do {
      try setEarlierCaptureAside()
      let recorder = try PacketRecorder(directory: directory, limit: limit.bytes)
      try? CommandOutcome(output: ["ready"]).deliver()
      let report = try recorder.record { Self.pollForStop(interruption) }
      try? CommandOutcome(output: [report.line]).deliver()
    } catch {
      try CommandOutcome(errors: ["eraft: \(error)"], code: .unusable).deliver()
    }
  }

  private func setEarlierCaptureAside() throws {
    guard FileManager.default.fileExists(atPath: directory) else { return }
    let folder = try ResultFolder(directory)
    defer { folder.close() }
    let names = try FileManager.default.contentsOfDirectory(atPath: directory)
    let earlier = names.filter { $0.wholeMatch(of: /packets-\d+\.pcap|report\.txt/) != nil }
    guard let kept = try folder.setAside(earlier) else { return }
    try CommandOutcome(errors: ["eraft: note: the earlier capture is kept in \(kept)"]).deliver()
  }

  /// Waits a few milliseconds, and returns whether the recorder should stop.
  ///
  /// The kernel's ring buffers packets meanwhile, which leaves the CPU to the nodes.
  private static func pollForStop(_ interruption: Interruption) -> Bool {
    var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
    if poll(&input, 1, 5) > 0 {
      var bytes = [UInt8](repeating: 0, count: 256)
      // Input is ignored; EOF stops the recording.
      if read(STDIN_FILENO, &bytes, bytes.count) == 0 { return true }
    }
    return interruption.wasAsked
  }
}
