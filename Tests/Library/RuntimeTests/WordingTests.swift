import NIOCore
import NIOPosix
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// Error messages are human-readable: none shows a value in Swift's default format.
@Suite struct WordingTests {
  @Test func everyErrorHasASentence() {
    check(ProposalRefusal.self)
    check(ConfigurationRefusal.self)
    check(TransferRefusal.self)
    check(NodeFault.self)
    check(RecoveryRefusal.self)
    check(AdminRejection.self)
    check(HandshakeRejection.self)
    check(CodingError.self)
    check(SnapshotError.self)
    check(GroupProblem.self)
    check(JoinFailure.self)
  }

  private func check<Problem: Enumerated>(_ type: Problem.Type) {
    let texts = type.samples.map { "\($0)" }
    #expect(Set(texts).count == texts.count, "two cases of \(type) say the same")
    for text in texts { #expect(Self.isForPeople(text), "\(type): \(text)") }
  }

  /// Whether a text has several words and no Swift syntax: no argument list, label or camel-case name.
  static func isForPeople(_ text: String) -> Bool {
    text.contains(" ") && !text.contains(/[A-Za-z]\(/) && !text.contains(/[a-z][A-Z]/) && !text.contains(/\w\.[A-Z]/)
      && !text.contains("Optional") && !text.contains("[")
  }

  @Test(arguments: [
    "notVoter(n4)", "noVotersLeft", "invalidStep(Raft.ConfigurationChange.Step.remove(n9))", "it failed: notVoter(n4)",
    "it failed: Raft.Problem", "found [n1, n2]",
  ])
  func swiftIsRecognised(_ text: String) { #expect(!Self.isForPeople(text)) }

  @Test func networkLibraryErrorsAreReadable() async throws {
    let errors: [any Error] = [
      IOError(errnoCode: 111, reason: "connect(descriptor:addr:size:)"), ChannelError.connectTimeout(.seconds(2)),
      ChannelError.eof, ChannelError.ioOnClosedChannel, SocketAddressError.unsupported, TestProblem("unknown"),
    ]
    for error in errors { #expect(Self.isForPeople(TransportErrorText.words(error)), "\(error)") }
    // A port without a listener.
    let address = NetworkAddress(host: "127.0.0.1", port: try FreePort.next())
    let administrator = try Administrator(of: ClusterID(high: 1, low: 2), tls: nil)
    let error = await #expect(throws: AdministrationError.self) { try await administrator.ask(.status, of: address) }
    #expect(error?.description == "\(address) does not respond: connection refused")
  }
}
