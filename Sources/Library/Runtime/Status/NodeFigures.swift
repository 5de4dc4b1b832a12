import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftWire

/// How a node stands, what it did so far, and what waits in it: for the program that it runs in, which reports it elsewhere.
package struct NodeFigures: Sendable {
  /// How it stands.
  package var status: NodeStatus
  /// Bytes of the entries that it wrote to its log.
  package var logBytes: UInt64
  /// How often it learned of another leader.
  package var leaderChanges: UInt64
  /// The program's commands and questions without an answer.
  package var waitingCalls: Int
  /// Entries of its log that are not durable yet.
  package var entriesForDisk: Int
  /// Bytes that wait for connections to other nodes.
  package var bytesToSend: Int
}

extension NodeHost {
  /// How the node stands now.
  private var figures: NodeFigures {
    var entriesForDisk: Int = 0
    if case .member(let server) = process {
      entriesForDisk = server.pointee.node.lastPosition.index - server.pointee.node.durableIndex
    }
    return NodeFigures(
      status: status, logBytes: metrics.logBytes, leaderChanges: metrics.leaderChanges,
      waitingCalls: localRequests.count, entriesForDisk: entriesForDisk,
      bytesToSend: peers.links.reduce(0) { $0 + $1.sendQueue.waiting })
  }

  /// Answers with how the node stands.
  fileprivate func answerFigures(_ done: (NodeFigures?) -> Void) { done(hasEnded ? nil : figures) }
}

extension RunningNode {
  /// How the node stands; nil when it has stopped.
  package func figures() async -> NodeFigures? {
    await withCheckedContinuation { continuation in
      let isTaken = onLoop { self.host.answerFigures { continuation.resume(returning: $0) } }
      if !isTaken { continuation.resume(returning: nil) }
    }
  }
}
