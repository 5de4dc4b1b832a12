import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValueNode
import RaftNetworkModel
import RaftRuntime

/// Where the processes of a run stand, and what lies between them.
protocol Testbed: AnyObject {
  /// Whether senders emulate the spec's link delays; otherwise the testbed does.
  var sendersDelay: Bool { get }

  /// Whether all processes see the files of the run, and the loopback of the first.
  var sharesFiles: Bool { get }

  /// The TCP congestion control that the testbed set; nil if it sets none.
  var congestion: CongestionControl? { get }

  /// Allocates an address for a new endpoint; nodes listen on it.
  func allocateAddress(_ endpoint: NewEndpoint) throws -> NetworkAddress

  /// Makes the way between those who are there, with the links as they are now; `directory` is that of the run, and
  /// `executable` this program.
  func open(_ network: Network, in directory: ProcessDirectory, executable: String) throws

  /// Says in a node's file how it is to use the network.
  func adapt(_ configuration: inout NodeConfiguration, to links: LinkPlan)

  /// Starts a program on an endpoint's host.
  func start(_ command: [String], errors: String, for end: NetworkEndpoint) throws -> PipedProcess

  /// Sends a signal to an endpoint's process.
  func signal(_ number: Int32, to process: PipedProcess, of end: NetworkEndpoint)

  /// The current estimate of the clock on an endpoint's host.
  func clock(of end: NetworkEndpoint) -> HostClock

  /// Whether an endpoint's host is lost, in which case the exit of its process is not a failure.
  func isLost(_ end: NetworkEndpoint) -> Bool

  /// The round trip between the hosts of two sites, to which emulated delays add.
  func physicalRoundTrip(between one: String, and other: String) -> TimeSpan

  /// The admin client for a node.
  func administrator(of node: NodeID) throws -> Administrator

  /// Where that one reaches it.
  func administeredAddress(of node: NodeID, listeningAt address: NetworkAddress) -> NetworkAddress

  /// The links are others, or some are cut.
  func adopt(_ network: Network)

  /// The run counts from now.
  func begin()

  /// What the switch between the processes was told, by the run's time; nothing where there is none.
  var switchCommands: [(at: Instant, order: String)] { get }

  /// What went wrong since the last call.
  func drainFailures() -> [String]

  /// Caveats about the links, a sentence each; complete after closing.
  var remarks: [String] { get }

  /// Gives back all that was made, once those who stood there have ended.
  func close()
}

/// On one machine.
extension Testbed {
  var sharesFiles: Bool { true }

  var congestion: CongestionControl? { nil }

  func signal(_ number: Int32, to process: PipedProcess, of end: NetworkEndpoint) { process.signal(number) }

  func clock(of end: NetworkEndpoint) -> HostClock { HostClock() }

  func isLost(_ end: NetworkEndpoint) -> Bool { false }

  func physicalRoundTrip(between one: String, and other: String) -> TimeSpan { .zero }

  func administeredAddress(of node: NodeID, listeningAt address: NetworkAddress) -> NetworkAddress { address }
}
