import Raft
@_exported public import RaftTransport

/// Tests a custom transport for exactly-once, in-order delivery, backpressure and the detection of closed streams.
///
/// ```swift
/// try await TransportTrial(UnixSockets(), at: "/tmp/trial.socket", nobodyAt: "/tmp/nobody.socket").run(seeds: 1...3)
/// ```
public struct TransportTrial<Transport: NodeTransport>: Sendable {
  private let transport: Transport
  private let address: String
  private let emptyAddress: String
  /// The timeout for a call that is expected to return.
  package var limit = Duration.seconds(20)

  /// Tests a transport by listening on and connecting to `address`. `emptyAddress` must have no listener.
  public init(_ transport: Transport, at address: String, nobodyAt emptyAddress: String) {
    self.transport = transport
    self.address = address
    self.emptyAddress = emptyAddress
  }

  /// Runs all checks for each seed, which determines the data sent. A seed takes a few seconds.
  ///
  /// Throws a ``TrialFailure`` for the first defect found. Transport calls that are still pending then are abandoned.
  public func run(seeds: ClosedRange<UInt64>) async throws {
    for seed in seeds {
      do throws(StreamDefect) {
        try await StreamChecks(transport: transport, address: address, seed: seed, limit: limit).run(
          nobodyAt: emptyAddress)
      } catch {
        throw TrialFailure(
          defect: error.defect, machine: "\(Transport.self)", seed: seed, plan: [error.check],
          reduction: "the first check that shows it", expected: error.expected, found: error.found)
      }
    }
  }
}
