import Raft
import RaftBase
import RaftExperimentEngine
import RaftNodeHarness

/// The system whose nodes a ``ProcessWorld`` runs: eraft's own, or another through an adapter.
protocol Implementation: AnyObject {
  var limits: MembershipLimits { get }
  var learnersServeClients: Bool { get }
  /// Whether nodes report digests and applied commands, and clients count their own traffic.
  var isInstrumented: Bool { get }

  /// Opens the network, and starts the initial members with the initial keys.
  func prepare(_ isInterrupted: () -> Bool, _ progress: (RunProgress) -> Void) throws
  /// Starts a node's process. With `waits`, the run has yet to begin.
  func spawn(_ node: ProcessNode, waits: Bool) throws -> any HostedProcess
  /// Called once all processes are up. Unless the start is cold, it returns when the system serves or the lead-in is over.
  func runLeadIn(unless isInterrupted: () -> Bool) throws
  /// Called at time zero, after the clients have been started.
  func begin(at origin: Instant)
  /// Called every few milliseconds.
  func poll()
  /// Called before the nodes are killed at the end of the run.
  func finish()
  /// Handles a line of a node's output.
  func read(_ line: String, from node: NodeID)
  /// A node's process has exited, although the driver did not end it.
  func handleExit(of node: ProcessNode)

  /// Has the nodes and the clients report their counters.
  func requestSamples(of nodes: [NodeID])
  /// Tells the other nodes how to reach a new one.
  func introduce(_ node: ProcessNode)
  func warn(_ node: NodeID, ofTerminationIn timeLeft: TimeSpan)
  func send(_ command: LeaderCommand, to leader: NodeID)
  /// `completion` is called once, with nil if the leader does not reply.
  func view(from leader: NodeID, completion: @escaping (GroupView?) -> Void)
}
