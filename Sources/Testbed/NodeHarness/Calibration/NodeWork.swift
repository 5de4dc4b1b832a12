import NIOCore
import Raft
import RaftBase
import RaftRuntime

/// What a node has done, and the processor time that its loop took for it.
struct NodeWork: Sendable {
  /// The processor time of the loop's thread.
  var cpu: TimeSpan
  /// Turns of the server.
  var turns: UInt64
  /// Frames that came and that were sent, of nodes and of clients.
  var messages: UInt64
  /// Their bytes.
  var bytes: UInt64
  /// Operations of clients that were executed.
  var operations: UInt64

  static func - (left: NodeWork, right: NodeWork) -> NodeWork {
    NodeWork(
      cpu: left.cpu - right.cpu, turns: left.turns - right.turns, messages: left.messages - right.messages,
      bytes: left.bytes - right.bytes,
      operations: left.operations - right.operations)
  }
}

extension NodeHost {
  /// What the node has done so far; to be asked on the loop, whose thread's time it is.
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
