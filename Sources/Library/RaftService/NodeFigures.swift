import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftRuntime
import RaftWire

/// How a node stands, what it did so far, and what waits in it: for the program that it runs in, which reports it elsewhere.
struct NodeFigures: Sendable {
  /// How it stands.
  var status: NodeStatus
  /// Bytes of the entries that it wrote to its log.
  var logBytes: UInt64
  /// How often it learned of another leader.
  var leaderChanges: UInt64
  /// The program's commands and questions without an answer.
  var waitingCalls: Int
  /// Entries of its log that are not durable yet.
  var entriesForDisk: Int
  /// Bytes that wait for connections to other nodes.
  var bytesToSend: Int
}

extension NodeHost {
  /// How the node stands now.
  private var figures: NodeFigures {
    let entriesForDisk: Int = replica.member.map { $0.lastPosition.index - $0.durableIndex } ?? 0
    var waitingCalls = 0
    for case .service(let client as LocalClient) in clients.addresses.endpoints { waitingCalls += client.requests.count }
    return NodeFigures(
      status: replica.status, logBytes: metrics.logBytes, leaderChanges: metrics.leaderChanges,
      waitingCalls: waitingCalls, entriesForDisk: entriesForDisk,
      bytesToSend: peers.links.reduce(0) { $0 + $1.queuedBytes })
  }

  /// Answers with how the node stands.
  fileprivate func answerFigures(_ done: (NodeFigures?) -> Void) { done(hasEnded ? nil : figures) }
}

extension RunningNode {
  /// How the node stands; nil when it has stopped.
  func figures() async -> NodeFigures? {
    await withCheckedContinuation { continuation in
      let isTaken = onLoop { self.host.answerFigures { continuation.resume(returning: $0) } }
      if !isTaken { continuation.resume(returning: nil) }
    }
  }
}
