import Raft

/// For simulations in which one request stands for a bundle of many.
extension ReplicaServer {
  /// Appends a command once for each write of its bundle, or not at all, and returns the last position.
  ///
  /// The copies share their bytes and are applied as retries. So flow control, retention and snapshot intervals see the true
  /// entries and bytes, whatever the weight of each bundle.
  @inline(never)
  mutating func proposeBundle(_ command: [UInt8], weight: Int) throws(ProposalRefusal) -> LogPosition {
    try node.propose(contentsOf: Array(repeating: command, count: weight))
  }
}

extension ReplicaSettings {
  /// How many operations a request stands for.
  @inline(__always)
  func weight(of address: ClientAddress) -> Int { takesBundles ? address.weight : 1 }
}

extension ClientAddress {
  /// The address of a site's simulated clients, for the reply to a bundle.
  package init(clients: UInt32, weight: Int) { self.init(UInt64(weight - 1) << 32 | UInt64(clients)) }

  package var clients: UInt32 { UInt32(truncatingIfNeeded: rawValue) }
  /// How many operations the bundle stands for.
  package var weight: Int { Int(rawValue >> 32) + 1 }
}
