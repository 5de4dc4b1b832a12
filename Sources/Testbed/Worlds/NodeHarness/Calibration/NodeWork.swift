import NIOCore
import Raft
import RaftBase
import RaftRuntime

/// A node's work counters, and the CPU time of its event loop.
struct NodeWork: Sendable {
  /// The CPU time of the loop's thread.
  var cpu: TimeSpan
  /// Turns of the server.
  var turns: UInt64
  /// Frames received and sent, for both nodes and clients.
  var messages: UInt64
  /// The total size of those frames.
  var bytes: UInt64
  /// Client operations executed.
  var operations: UInt64

  static func - (left: NodeWork, right: NodeWork) -> NodeWork {
    NodeWork(
      cpu: left.cpu - right.cpu, turns: left.turns - right.turns, messages: left.messages - right.messages,
      bytes: left.bytes - right.bytes,
      operations: left.operations - right.operations)
  }
}

extension NodeHost {
  /// The node's work so far; call it on the event loop, whose thread's CPU time it reads.
  var work: NodeWork {
    var work = NodeWork(
      cpu: MonotonicClock.ofThread, turns: metrics.turns,
      messages: metrics.clientFrames, bytes: metrics.clientBytes, operations: metrics.operations)
    for link in peers.links {
      work.messages += link.counters.framesIn + link.counters.framesOut
      work.bytes += link.counters.bytesIn + link.counters.bytesOut
    }
    return work
  }
}

extension RunningNode {
  /// What the node has done so far.
  func work() async throws -> NodeWork { try await host.loop.submit { self.host.work }.get() }
}
