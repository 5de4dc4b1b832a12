import Logging
import RaftNodeConfig
import RaftRuntime
import RaftStorage
import UnixSignals

/// A node that runs until a signal or an administrator stops it, or it fails.
///
/// SIGTERM and SIGINT stop it gracefully; SIGUSR1 is the termination notice for its machine.
package struct NodeService: Sendable {
  private let configuration: NodeConfiguration
  private let creates: Bool
  private let log: Logger
  /// The storage mutant to run, if the trait `Mutants` is enabled.
  package var mutant: StorageMutant?
  private let makeShaper: ShaperFactory
  private let started: @Sendable (RunningNode) -> Void

  /// Creates a service; `started` is called once the node listens. A member's first start `creates` its directory.
  package init(
    _ configuration: NodeConfiguration, creates: Bool, log: Logger, makeShaper: @escaping ShaperFactory,
    started: @escaping @Sendable (RunningNode) -> Void
  ) {
    self.configuration = configuration
    self.creates = creates
    self.log = log
    self.makeShaper = makeShaper
    self.started = started
  }

  /// Runs the node; throws ``NodeStartError`` when it cannot start or its directory is rejected,
  /// ``AddressUnavailable`` when it cannot start yet, and ``NodeFailure`` when it stopped by itself.
  package func run() async throws {
    // Trapped before the node listens: a notice may come while the log is still being read.
    let signals = await UnixSignalsSequence(trapping: .sigusr1, .sigterm, .sigint)
    // Before the directory is opened: a start that is retried every second need not read the log each time.
    try configuration.checkListenAddresses()
    let startup = try NodeStartup(KeyValueService(), configuration, creates: creates, mutant: mutant)
    startup.makeShaper = makeShaper
    let node = try await RunningNode.start(startup, log: log)
    started(node)
    let listener = Task {
      for await signal in signals {
        if signal == .sigusr1 {
          node.interrupt()
        } else {
          log.notice("stopping", metadata: ["signal": "\(signal)"])
          node.askToStop()
        }
      }
    }
    let end = await node.waitForEnd()
    listener.cancel()
    await node.stop()
    switch end {
    case .asked: break
    case .failed(let reason): throw NodeFailure(reason: reason)
    case .rejected(let reason):
      throw NodeStartError.configuration("the data directory is permanently rejected: \(reason)")
    }
  }
}

/// A node stopped to protect committed data, or because its disk failed.
package struct NodeFailure: Error, Sendable, CustomStringConvertible {
  /// Why it stopped.
  package var reason: String

  package var description: String { "the node stopped: \(reason)" }
}
