import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftStorageModel
import RaftWorkload

/// The initial topology and settings of a simulation.
package struct SimulationSetup: Sendable {
  /// A node of the first group.
  package struct Node: Sendable {
    package var site: SiteID
    package var machine: MachineModel
    /// The member of an earlier group whose machine it shares; nil for a machine of its own.
    package var host: NodeID?
    package init(site: SiteID, machine: MachineModel) {
      self.site = site
      self.machine = machine
    }
  }

  /// The links between sites.
  package var links: LinkTable
  /// The congestion control of the TCP connections on ordered links. With nil there are none, and each message crosses its link
  /// independently (``RaftNetworkModel/Network/transmit(from:to:bytes:at:)``): for the fuzzer, which needs schedules, not timings.
  package var congestion: CongestionControl?
  /// The nodes of the first group; a node's ID is its index in the list. Further groups are added later.
  package var nodes: [Node]
  /// The first configuration of the first group.
  package var configuration: Configuration
  /// The Raft settings of every node.
  package var raft: Settings
  /// The settings of every server.
  package var server: ServerSettings
  /// The keys that exist before the first command, by the number of the group that has them. With `modelsSnapshots` the first
  /// members start from a snapshot of them, which every other node has to fetch; without, all nodes have them for free.
  package var prepared: [PreparedKeys] = []
  /// What all random draws derive from.
  package var seed: UInt64
  /// Whether each step's node is checked against its own invariants and those of the group.
  package var checksEveryStep: Bool
  /// The settings of the members' real logs, which make disks file-backed; nil for record-based disks.
  package var storage: StorageSettings?
  /// A mutant of these logs' file handling, used only to test the checkers.
  package var storageDefect: StorageDefect?
  /// Whether snapshots have the size of a real node's and are not encoded, see ``RaftReplica/SnapshotModel``: for runs that
  /// measure. The fuzzer encodes them, since it tests the encoding and damages it. Not together with `storage`.
  package var modelsSnapshots = false
  /// The sites whose replicas request read leases; nil for all.
  package var readLeaseSites: Set<SiteID>?
  /// The weights of the clients' operations.
  package var weights = OperationWeights.unweighted
  /// How long before time zero the simulation begins; see ``Simulation/finishLeadIn()``.
  package var leadIn = TimeSpan.zero
  /// The initial capacity of the event queue.
  package var expectedEvents = 4_096

  #if Mutants
    /// The mutant that every server runs; only the fuzzer sets it.
    package var mutant: Mutant?
  #endif

  package init(
    links: LinkTable, nodes: [Node], configuration: Configuration, raft: Settings, server: ServerSettings,
    seed: UInt64, checksEveryStep: Bool = false
  ) {
    self.links = links
    self.nodes = nodes
    self.configuration = configuration
    self.raft = raft
    self.server = server
    self.seed = seed
    self.checksEveryStep = checksEveryStep
  }
}
