import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftRuntime
import RaftWire

/// A node's status, counters and queue lengths, for the embedding application's metrics.
struct MetricsSample: Sendable {
  var status: NodeStatus
  /// The bytes of entries written to the log.
  var logBytes: UInt64
  /// The number of leader changes that the node has seen.
  var leaderChanges: UInt64
  /// The application's pending commands and queries.
  var waitingCalls: Int
  /// Entries of its log that are not durable yet.
  var entriesForDisk: Int
  /// The bytes queued for sending to peers.
  var bytesToSend: Int
  var leasedReads: Int
  var leaseHolders: Int
}

extension NodeHost {
  private var sample: MetricsSample {
    let entriesForDisk: Int = replica.member.map { $0.lastPosition.index - $0.durableIndex } ?? 0
    var waitingCalls = 0
    for case .service(let client as LocalClient) in clients.addresses.endpoints {
      waitingCalls += client.requests.count
    }
    return MetricsSample(
      status: replica.status, logBytes: metrics.logBytes, leaderChanges: metrics.leaderChanges,
      waitingCalls: waitingCalls, entriesForDisk: entriesForDisk,
      bytesToSend: peers.links.reduce(0) { $0 + $1.queuedBytes }, leasedReads: replica.readLease.reads.served,
      leaseHolders: replica.member?.leaseHolders.count ?? 0)
  }

  /// Replies with the node's current metrics.
  fileprivate func sampleMetrics(_ done: (MetricsSample?) -> Void) { done(hasEnded ? nil : sample) }
}

extension RunningNode {
  /// The node's current metrics; nil if it has stopped.
  func sample() async -> MetricsSample? {
    await withCheckedContinuation { continuation in
      let isTaken = onLoop { self.host.sampleMetrics { continuation.resume(returning: $0) } }
      if !isTaken { continuation.resume(returning: nil) }
    }
  }
}
