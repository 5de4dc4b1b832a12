import Raft

/// The requests that move keys between groups.
extension ReplicaServer<Store> {
  /// Handles a request of the key mover; the reply goes to `address`.
  package mutating func receive(_ request: ShardRequest, from address: ClientAddress, at now: Instant) {
    guard node.fault == nil else { return }
    guard node.role == .leader else {
      return reply(.redirect(to: node.leader), to: address, request.mover, request.sequence)
    }
    switch request.order {
    case .collect(let part, let target, let version):
      // Keys that were set aside are committed and immutable, so even a stale leader may serve them.
      let answer = store.part(part, for: target, by: version)
      if case .part(let found) = answer { effects.operations += found.keyCount }
      reply(.sharded(answer), to: address, request.mover, request.sequence)
    case .commit(let command):
      propose(command.encoded(), for: request.mover, request.sequence, from: address)
    }
  }
}

extension Store {
  package mutating func applyShardEntry(_ bytes: [UInt8], at index: LogIndex) -> (
    reply: ShardResponse, operations: Int
  )? {
    guard let command = try? ShardCommand(decoding: bytes) else { return nil }
    let answer = apply(command, at: index)
    if case .install(let part) = command { return (answer, 1 + part.keyCount) }
    return (answer, 1)
  }
}

extension ServerProcess {
  /// Passes a request that moves keys to a member; other nodes ignore it.
  package func receive(_ request: ShardRequest, from address: ClientAddress, at local: Instant) {
    if case .member(let server) = self { server.pointee.receive(request, from: address, at: local) }
  }
}
