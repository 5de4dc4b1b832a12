import Raft
import RaftKeyValue
import RaftWire

/// The keys of a node's configuration file.
package enum NodeKeys {
  static func section(adding extra: [Field<NodeConfiguration>]) -> Section<NodeConfiguration> {
    let first: [Field<NodeConfiguration>] = [
      Field(
        "cluster", cluster, \.cluster, isRequired: true,
        "The cluster ID, the same for all nodes: 32 hexadecimal digits. Nodes of other clusters are rejected."),
      Field("node", node, \.node, isRequired: true, "The node ID: unique in the cluster and never reused."),
      Field(
        "role", role, \.role, isRequired: true,
        "The node's role at its first start. Promotion does not change the file."),
      Field(
        "sites", Codec<String>.siteName.list("a list of sites", of: "sites"), \.sites,
        "The names of all sites; a site's index in the list is its ID."),
      Field("site", .siteName, \.site, "The node's site."),
      Field("listen", address, \.listen, isRequired: true, "The listen address for peers."),
      Field("clients", address.optional("none"), \.clients, "The listen address for RESP clients."),
      Field("status", address.optional("none"), \.status, "The loopback address for metrics and the status page."),
      Field(
        "status_hosts", Codec<String>.word.list("a list of names", of: "status_hosts").optional(), \.statusHosts,
        "Host names accepted for the status page in addition to localhost and the node's own addresses. Others are "
          + "rejected, so that no web page can read it."),
      Field(
        "data", Codec<String>.word.optional("none"), \.data,
        "The directory of the node's log and snapshots, relative to this file; required for members. A member that "
          + "loses it cannot rejoin with the same ID: remove it and add a new one."),
      Field(
        "unsynced", .words(), \.unsynced,
        "What happens to a member's unsynced writes when its process is killed. `kept`: the operating system "
          + "keeps them. For tests: `lost` as in a power loss, or `torn`, sector by sector."),
      Field(
        "disk_reserve", .positiveSize, \.diskReserve,
        "The disk space to keep free in addition to the log, which grows by 64MiB at a time. With less, a "
          + "member leaves leadership to others; if none of them can lead, it leads but rejects writes."),
      Field(
        "store", .words(), \.store,
        "A member's storage engine: `memory`, or `rocksdb` for data larger than memory, if the build includes it. "
          + "The database is rebuilt from the snapshot and the log at every start."),
      Field(
        "life", Codec<UInt64>.seed.optional("clock"), \.life,
        "The incarnation of a diskless node: higher than its earlier ones, below 2^24; `clock` derives it from the time."
      ),
      Field(
        "nodes", known.list("a list of nodes", of: "nodes"), \.nodes, isRequired: true,
        "The nodes to contact at startup. A member that is listed here founds the group with the listed voters and learners; "
          + "one that is not waits to be added."),
      Field(
        "commit_quorum", commitQuorum.optional(), \.commitQuorum, fallback: "`majority`",
        "The [commit quorum](../../guides/service/operations.md#witnesses-and-commit-quorums) with which a new group starts, the same in all its files."
      ),
      Field("writes", .words(), \.writes, "How a node that is not the leader handles a client's write."),
      Field("feed", feed, \.feed, "The source of an observer's feed."),
      Field(
        "read_index", readIndex.optional(), \.readIndex, fallback: "`leader`", "Whom an observer asks for a read index."
      ),
      Field(
        "follower_reads", .flag, \.followerReads,
        "Whether followers serve linearizable reads using ReadIndex."),
      Field(
        "priority", Codec<Int>.integer(0...255).optional(), \.priority, fallback: "`1`",
        "A member's [priority as leader](../../guides/service/operations.md#preferred-leaders)."
      ),
      Field("group", group, \.group, fallback: "see the keys below", "The group's Raft settings."),
      Field("tls", tls.optional("none"), \.tls, "Mutual TLS, without which only loopback addresses are accepted."),
      Field(
        "isolated", .flag, \.isolated,
        "For a testbed in network namespaces: addresses need no `tls`. Rejected if any route leaves the network."
      ),
    ]
    let last: [Field<NodeConfiguration>] = [
      Field(
        "capacity", Codec<Int>.integer(1...10_000).optional(), \.secretaryCapacity,
        "The most followers that a secretary serves; 64 if omitted."),
      Field(
        "interruption", interruption.optional("none"), \.interruption,
        "The metadata service that the node polls for interruption notices."),
    ]
    return Section(fields: first + extra + last)
  }

  private static let group = Codec<GroupSettings>.section(
    {
      // Released versions wrote this key, which no node uses. It is validated and discarded.
      let codec = Codec<TimeSpan>.positiveDuration.optional("never")
      let legacy = Field<GroupSettings>(ignoring: "leader_home_after", codec)
      return Section(fields: GroupSettingsKeys.fields(at: \.self, leaderHomeAfter: legacy))
    }, initial: { GroupSettings() })

  /// The source of an observer's feed.
  package static let feed = Codec<ObserverSettings.FeedPreference>.choice([("nearest", .nearest), ("leader", .leader)])

  /// How many voters commit an entry.
  package static let commitQuorum = Codec<CommitQuorum>.parsed(
    "whole number, or `majority`",
    expected: "majority, or a number of voters from 2: with 1, a single lost disk would lose acknowledged writes"
  ) { CommitQuorum($0) }

  /// The node that an observer asks for a read index.
  package static let readIndex = Codec<ObserverSettings.ReadIndexSource>.choice([
    ("leader", .leader), ("quorum", .quorum),
  ])

  private static let known = Codec<KnownNode>.section(
    {
      Section(fields: [
        Field("node", node, \.node, isRequired: true, "Its node ID."),
        Field("role", role, \.role, "Its role."),
        Field("site", .siteName, \.site, "Its site."),
        Field("address", address, \.address, isRequired: true, "Its address for peers."),
        Field("clients", address.optional("none"), \.clients, "Its address for clients."),
        Field(
          "witness", Codec<Bool>.flag.omitted { !$0 }, \.isWitness, fallback: "`false`",
          "Whether a new group starts with this member as a witness."),
      ])
    }, initial: { KnownNode() })

  private static let tls = Codec<TLSFiles>.section(
    {
      Section(fields: [
        Field("certificate", .word, \.certificate, isRequired: true, "The node's certificate, PEM."),
        Field("key", .word, \.key, isRequired: true, "The node's private key, PEM."),
        Field("authority", .word, \.authority, isRequired: true, "The certificate authority of all nodes, PEM."),
      ])
    }, initial: { TLSFiles() })

  /// A machine's metadata service.
  package static let interruption = Codec<InterruptionSource>.section(
    {
      Section(fields: [
        Field("cloud", .words(), \.cloud, "The type of metadata service: EC2, Compute Engine or Azure."),
        Field("metadata", service, \.metadata, "The metadata service; http://169.254.169.254 in all of these clouds."),
        Field("interval", .positiveDuration, \.interval, "The polling interval."),
        Field(
          "acknowledge", .flag, \.acknowledges,
          """
          Whether Azure may reclaim the machine as soon as the node has handed over its work, rather than at the \
          announced time.
          """
        ),
      ])
    }, initial: { InterruptionSource() })

  private static let role = Codec<StartRole>.choice(
    [("voter", .voter), ("learner", .learner), ("secretary", .secretary), ("observer", .observer)])

  private static let node = Codec<NodeID>.parsed(
    "node number", expected: "a whole number from 0 to \(NodeID.largest.rawValue)", format: { "\($0.rawValue)" },
    { text in WholeNumber.parse(text, in: 0...65_535).map { NodeID(UInt32($0)) } })

  private static let address = Codec.parsed("address", expected: "host:port, such as 127.0.0.1:7001") {
    NetworkAddress($0)
  }

  private static let service = Codec<NetworkAddress>.parsed(
    "address", expected: "an address such as http://169.254.169.254",
    format: { $0.port == 80 ? "http://\($0.host)" : "http://\($0)" },
    { text in
      guard text.hasPrefix("http://") else { return nil }
      let authority = String(text.dropFirst("http://".count).dropLast(text.hasSuffix("/") ? 1 : 0))
      return NetworkAddress(authority) ?? NetworkAddress("\(authority):80")
    })

  private static let cluster = Codec.parsed("cluster", expected: "32 hexadecimal digits") { ClusterID($0) }
}
