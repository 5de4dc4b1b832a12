import Raft
import RaftBase
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

extension NodeHost {
  var process: ReplicaProcess<Store> { (replica as! ReplicaHost<KeyValueService>).process }

  /// The node's current counters and log indexes.
  var sample: NodeSample {
    let status = replica.status
    let digest: UInt64?
    var role: Role?
    var stateBytes = 0
    switch process {
    case .member(let server):
      digest = server.pointee.node.isWitness ? nil : server.pointee.store.digest
      role = server.pointee.node.role
      stateBytes = server.pointee.store.estimatedSnapshotBytes
    case .observer(let server): digest = server.pointee.store.digest
    case .secretary: digest = nil
    }
    return NodeSample(
      at: MonotonicClock.now,
      links: peers.links.sorted { $0.node < $1.node }.map { link in
        NodeSample.Link(
          node: link.node, framesOut: Int(link.counters.framesOut), bytesOut: Int(link.counters.bytesOut),
          framesIn: Int(link.counters.framesIn), bytesIn: Int(link.counters.bytesIn))
      },
      cpuTime: MonotonicClock.ofProcess, role: role, last: status.lastIndex, commit: status.commitIndex,
      applied: status.appliedIndex, digest: digest, turns: Int(metrics.turns), operations: Int(metrics.operations),
      leaseHolders: replica.member?.leaseHolders ?? [], relayRoutes: replica.member?.relayRoutes ?? [:],
      feedSource: process.feedSource, syncs: Int(metrics.durableReports), syncTime: metrics.syncTime,
      stateBytes: stateBytes)
  }
}
