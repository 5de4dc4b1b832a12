import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWire

/// What one process of a real group needs to know: who it is, whom it belongs to, and where everybody is.
package struct NodeConfiguration: Hashable, Sendable {
  /// The group's cluster, the same for all its nodes: 32 hexadecimal digits. Nodes of other clusters are refused.
  package var cluster = ClusterID(high: 0, low: 0)
  /// The node's number.
  package var node = NodeID(0)
  /// The part that the node plays.
  package var role = StartRole.voter
  /// The site where the node stands, one of ``sites``.
  package var site = "local"
  /// The names of all sites; a site's place in the list is its number.
  package var sites = ["local"]
  /// Where the node listens for other nodes.
  package var listen = NetworkAddress(host: "127.0.0.1", port: 0)
  /// Where the node listens for clients that speak RESP; nil: nowhere.
  package var clients: NetworkAddress?
  /// Where the node serves its metrics and its status, on loopback; nil: nowhere.
  package var status: NetworkAddress?
  /// Names under which that page may be asked for, beside those of loopback and the addresses of the node; nil: none.
  package var statusHosts: [String]?
  /// The directory of the node's log and snapshots; members need one.
  package var data: String?
  /// What becomes of what a member wrote and did not synchronize when its process is killed.
  package var unsynced = UnsyncedFate.kept
  /// How much of the disk a member wants to stay free beside its log: with less it leaves the lead to others.
  package var diskReserve = 128 << 20
  /// What keeps a member's keys; observers keep them in memory.
  package var store = TableKind.memory
  /// The incarnation of a node without a directory; nil counts seconds of the clock.
  package var life: UInt64?
  /// The members that the group began with, and the nodes that are known beside them.
  package var nodes: [KnownNode] = []
  /// How members behave.
  package var group = GroupPlan()
  /// How many groups the node is a member of, all with the same members at first; never changed.
  package var groupCount = 1
  /// What a server does with a client's write when it does not lead.
  package var writes = WriteRoute.forward
  /// Where an observer takes its feed from.
  package var feed = ObserverSettings.FeedPreference.nearest
  /// Whether followers answer linearizable reads by a read index of the leader.
  package var followerReads = true
  /// The files of mutual TLS; nil: plain text, which is refused for addresses that are not loopback.
  package var tls: TLSFiles?
  /// Whether the network is a closed one, of a testbed: plain text is accepted on all of its addresses then.
  package var isolated = false
  /// The links between the sites, for a testbed on one machine: what is sent is delayed as they would; nil: not at all.
  package var links: LinkPlan?
  /// The file through which a testbed's processes share the bandwidth of ``links``; nil: this process has it all.
  package var sharedLinks: String?
  /// For a testbed: the most that the node sends; nil: unlimited.
  package var egress: Bandwidth?
  /// The most followers that a secretary serves; nil: the default.
  package var secretaryCapacity: Int?
  /// Where the node asks whether its machine is to be interrupted; nil: nowhere.
  package var interruption: InterruptionSource?

  /// A configuration with the documented defaults, to be filled in.
  package init() {}

  /// What a server does with a client's write when it does not lead.
  package enum WriteRoute: String, Hashable, Sendable, CaseIterable {
    /// Passes it to the leader and its answer back.
    case forward
    /// Tells the client where the leader is.
    case redirect
  }

  /// What becomes of what a member wrote and did not synchronize when its process is killed.
  package enum UnsyncedFate: String, Hashable, Sendable, CaseIterable {
    /// The system has it, and loses it with the machine.
    case kept
    /// It is lost, as if the machine had lost power. For tests.
    case lost
    /// Some sectors of it are kept, as when power fails while the system writes back. For tests.
    case torn
  }
}

/// A node that others know from the start.
package struct KnownNode: Hashable, Sendable {
  /// Its number.
  package var node: NodeID
  /// The part that it plays.
  package var role: StartRole
  /// The site where it stands.
  package var site: String
  /// Where it listens for other nodes.
  package var address: NetworkAddress
  /// Where it listens for clients, for redirects.
  package var clients: NetworkAddress?

  /// Makes a node, by default one to be filled in.
  package init(
    node: NodeID = NodeID(0), role: StartRole = .voter, site: String = "local",
    address: NetworkAddress = NetworkAddress(host: "127.0.0.1", port: 0), clients: NetworkAddress? = nil
  ) {
    self.node = node
    self.role = role
    self.site = site
    self.address = address
    self.clients = clients
  }
}

/// The files of mutual TLS, in PEM.
package struct TLSFiles: Hashable, Sendable {
  /// The certificate of the node, and what it is signed by up to the authority.
  package var certificate = ""
  /// The node's private key.
  package var key = ""
  /// The authority that must have signed the certificates of the others.
  package var authority = ""

  /// Files to be filled in.
  package init() {}
}

/// Where a node asks whether its machine is to be interrupted: the metadata service of a spot machine.
package struct InterruptionSource: Hashable, Sendable {
  /// Whose service it is.
  package var cloud = Cloud.aws
  /// The service's address, `http://169.254.169.254` in all three clouds.
  package var metadata = NetworkAddress(host: "169.254.169.254", port: 80)
  /// The time between two questions.
  package var interval = TimeSpan.seconds(2)
  /// Whether a notice is acknowledged once the node has handed its work over; Azure then need not wait any longer.
  package var acknowledges = false

  /// The documented defaults.
  package init() {}

  /// A cloud whose metadata service tells of interruptions.
  package enum Cloud: String, Hashable, Sendable, CaseIterable {
    /// Amazon EC2.
    case aws
    /// Google Compute Engine.
    case gcp
    /// Microsoft Azure.
    case azure
  }
}

extension NodeConfiguration {
  /// The configuration that a new group begins with, as a new member sees it; empty for one that joins later.
  package var bootstrap: Configuration {
    guard nodes.contains(where: { $0.node == node }) else { return Configuration(voters: []) }
    return Configuration(
      voters: nodes.filter { $0.role == .voter }.map(\.node), learners: nodes.filter { $0.role == .learner }.map(\.node)
    )
  }

  /// The number of a site.
  package func locality(of site: String) -> Locality { Locality(UInt16(clamping: sites.firstIndex(of: site) ?? 0)) }

  /// What is known of a node before it has said anything itself: not on which storage it is, or which start of it this is.
  package func introduction(of known: KnownNode) -> NodeIntroduction {
    NodeIntroduction(
      node: known.node, incarnation: 0, role: known.role, locality: locality(of: known.site), site: known.site)
  }
}
