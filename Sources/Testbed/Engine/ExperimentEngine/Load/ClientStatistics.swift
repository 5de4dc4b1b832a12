import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftWorkload

/// The clients' requests and outcomes since the ``LoadMeter`` last read them, without the weights of steady windows.
struct ClientStatistics {
  private let objectives: SLOSpec
  /// By site.
  private(set) var sites: [ReadWriteTally]
  /// The reads that each node served, by client site. It counts commands, since each step of an operation is a separate
  /// cost to the node.
  private var readsServed: [[NodeID: Double]]

  init(sites: Int, objectives: SLOSpec) {
    self.objectives = objectives
    self.sites = Array(repeating: ReadWriteTally(), count: sites)
    readsServed = Array(repeating: [:], count: sites)
  }

  /// By the clients' site.
  func reads(servedBy node: NodeID) -> [Double] { readsServed.map { $0[node] ?? 0 } }

  mutating func record(_ operation: OperationRecord) {
    sites[operation.site.slot].record(operation, objectives: objectives)
  }

  mutating func record(_ command: CommandRecord) {
    guard command.operation.isRead, case .ok = command.outcome, let server = command.server else { return }
    readsServed[command.site.slot][server, default: 0] += Double(command.weight)
  }

  /// Resets a node's counts when its ID is reused.
  mutating func forget(_ node: NodeID) {
    for site in sites.indices { readsServed[site][node] = nil }
  }

  mutating func removeAll() {
    for site in sites.indices {
      sites[site].removeAll()
      readsServed[site].removeAll(keepingCapacity: true)
    }
  }
}
