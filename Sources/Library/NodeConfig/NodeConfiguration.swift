import Raft
import RaftWire

/// The configuration of one node process: its identity, its group, and the addresses of its peers.
package struct NodeConfiguration: Hashable, Sendable {
  /// The cluster ID, the same for all nodes. Nodes of other clusters are rejected.
  package var cluster = ClusterID(high: 0, low: 0)
  package var node = NodeID(0)
  package var role = StartRole.voter
  /// The node's site, one of ``sites``.
  package var site = "local"
  /// The names of all sites; a site's index in the list is its ID.
  package var sites = ["local"]
  /// The listen address for peers.
  package var listen = NetworkAddress(host: "127.0.0.1", port: 0)
  /// The listen address for clients of the service's own protocol, if any.
  package var clients: NetworkAddress?
  /// The loopback address for metrics and the status page, if any.
  package var status: NetworkAddress?
  /// Host names accepted for that page in addition to localhost and the node's own addresses.
  package var statusHosts: [String]?
  /// The directory of the node's log and snapshots; members need one.
  package var data: String?
  /// What happens to a member's unsynced writes when its process is killed.
  package var unsynced = UnsyncedWriteLoss.kept
  /// The disk space to keep free in addition to the log. With less, a member avoids leadership.
  package var diskReserve = 128 << 20
  /// The incarnation of a diskless node; nil derives it from the time.
  package var life: UInt64?
  /// The group's initial members, and any other nodes that are known at startup.
  package var nodes: [KnownNode] = []
  /// The commit quorum with which a new group starts; nil for a majority.
  package var commitQuorum: CommitQuorum?
  /// The group's Raft settings.
  package var group = GroupSettings()
  /// The number of groups that the node is a member of. All start with the same members; the number never changes.
  package var groupCount = 1
  /// How a node that is not the leader handles a client's write.
  package var writes = WriteRoute.forward
  /// The source of an observer's feed.
  package var feed = ObserverSettings.FeedPreference.nearest
  /// Where an observer sends ReadIndex requests; nil for the leader.
  package var readIndex: ObserverSettings.ReadIndexSource?
  /// Whether followers serve linearizable reads using ReadIndex.
  package var followerReads = true
  /// A member's priority as leader, in 0 ... 255; nil for the default.
  package var priority: Int?
  /// The mutual TLS files; nil means plaintext, which is rejected for non-loopback addresses.
  package var tls: TLSFiles?
  /// Whether the network is an isolated testbed, where plaintext is accepted on all addresses.
  package var isolated = false
  /// The maximum number of followers that a secretary serves; nil uses the default.
  package var secretaryCapacity: Int?
  /// The metadata service to poll for interruption notices, if any.
  package var interruption: InterruptionSource?
  /// The settings that modules above the library add.
  package var extensions = ExtensionSettings()

  /// A configuration with the documented defaults, to be filled in.
  package init() {}

  /// How a node that is not the leader handles a client's write.
  package enum WriteRoute: String, Hashable, Sendable, CaseIterable {
    /// Forwards it to the leader and relays the reply.
    case forward
    /// Tells the client where the leader is.
    case redirect
  }

  /// What happens to a member's unsynced writes when its process is killed.
  package enum UnsyncedWriteLoss: String, Hashable, Sendable, CaseIterable {
    /// They stay in the page cache.
    case kept
    /// They are lost, as in a power loss. For tests.
    case lost
    /// Some sectors are kept, as in a power loss during writeback. For tests.
    case torn
  }
}

/// A node that is known at startup.
package struct KnownNode: Hashable, Sendable {
  package var node: NodeID
  package var role: StartRole
  package var site: String
  /// Where it listens for other nodes.
  package var address: NetworkAddress
  /// Where it listens for clients, for redirects.
  package var clients: NetworkAddress?
  /// Whether a new group starts with this member as a witness.
  package var isWitness = false

  /// Creates a node; the defaults are placeholders.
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

/// The PEM files for mutual TLS.
package struct TLSFiles: Hashable, Sendable {
  /// The node's certificate chain.
  package var certificate = ""
  /// The node's private key.
  package var key = ""
  /// The CA that must have signed the peers' certificates.
  package var authority = ""

  package init() {}
}

/// The metadata service that a spot instance polls for interruption notices.
package struct InterruptionSource: Hashable, Sendable {
  /// The cloud provider.
  package var cloud = Cloud.aws
  /// The service's address, `http://169.254.169.254` in all three clouds.
  package var metadata = NetworkAddress(host: "169.254.169.254", port: 80)
  /// The polling interval.
  package var interval = TimeSpan.seconds(2)
  /// Whether to acknowledge a notice after the node's handoff, so that Azure can start the event early.
  package var acknowledges = false

  package init() {}

  /// A cloud whose metadata service announces interruptions.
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
  /// The initial configuration of a new group; empty for a member that joins later.
  package var bootstrap: Configuration {
    guard nodes.contains(where: { $0.node == node }) else { return Configuration(voters: []) }
    return firstConfiguration
  }

  private var firstConfiguration: Configuration {
    Configuration(
      voters: nodes.filter { $0.role == .voter }.map(\.node),
      learners: nodes.filter { $0.role == .learner }.map(\.node),
      witnesses: nodes.filter(\.isWitness).map(\.node), commitQuorum: commitQuorum ?? .majority)
  }

  /// Why a group cannot start with these witnesses and this commit quorum; nil if it can.
  package var quorumProblem: String? {
    let first = firstConfiguration
    guard first.isExtended else { return nil }
    if groupCount > 1 { return "found \(groupCount) groups, expected 1 with witnesses or a commit quorum" }
    if let size = first.commitQuorum.voters, size > first.voters.count {
      return "found a commit quorum of \(size), expected at most the \(first.voters.count) voters"
    }
    return first.safetyProblem.map { "found that \($0), expected fewer witnesses" }
  }

  /// Why the node cannot run with its read leases; nil if it can.
  package var readLeaseProblem: String? {
    guard group.raft.readLeases != nil else { return nil }
    return groupCount > 1
      ? "found \(groupCount) groups, expected 1: groups that quiesce renew no leases" : group.raft.readLeaseProblem
  }

  /// Why the node cannot run with follower relays; nil if it can.
  package var followerRelayProblem: String? {
    group.relay.followers && groupCount > 1
      ? "found \(groupCount) groups, expected 1: groups with relays do not quiesce"
      : group.settings.followerRelayProblem
  }

  /// The locality ID of a site.
  package func locality(of site: String) -> Locality { Locality(UInt16(clamping: sites.firstIndex(of: site) ?? 0)) }

  /// What is known about a node before its handshake, which excludes its storage ID and incarnation.
  package func introduction(of known: KnownNode) -> NodeIntroduction {
    NodeIntroduction(
      node: known.node, incarnation: 0, role: known.role, locality: locality(of: known.site), site: known.site)
  }
}
