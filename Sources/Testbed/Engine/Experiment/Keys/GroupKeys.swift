import Raft
import RaftBase

/// The keys of a spec's `group`.
enum GroupKeys {
  static let codec = Codec<GroupPlan>.section(
    { Section(fields: members + GroupSettingsKeys.fields(at: \.shared, leaderHomeAfter: leaderHomeAfter)) },
    initial: { GroupPlan() })

  private static let members: [Field<GroupPlan>] = [
    Field(
      "voters", siteCounts, \.voters, isRequired: true,
      "How many voters each site has. Nodes are named by site and number: `us-east-1.0`, `us-east-1.1`."),
    Field(
      "witnesses", siteCounts.omitted { $0.isEmpty }, \.witnesses, fallback: "none",
      "How many [witnesses](../guides/members.md#witnesses) each site has. They vote and store the log, but hold no state. "
        + "At each site, they are numbered after the voters."),
    Field(
      "commit_quorum", NodeKeys.commitQuorum.omitted { $0 == .majority }, \.commitQuorum, fallback: "`majority`",
      "[How many voters and witnesses commit a write](../guides/members.md#commit-quorums). The fewer, the more an election needs."
    ),
    Field(
      "count", .integer(1...64), \.count,
      "How many groups there are at the start, each with these voters; more than one with "
        + "`system: multi-raft`."),
    Field(
      "machines", siteCounts.optional(), \.machines, fallback: "one for each replica",
      "With `system: multi-raft`, how many [machines the replicas at each site share](../results/model.md#multi-raft-on-shared-machines). Simulated only."
    ),
    Field("learners", siteCounts, \.learners, "How many learners (members without a vote) each site has."),
    Field(
      "market", .words(), \.market,
      "How the instances of voters and learners are bought. A member whose spot instance is revoked loses its disk."),
    Field(
      "learner_market", Codec<Purchase>.words().optional(), \.learnerMarket, fallback: "`group.market`",
      "How the instances of `group.learners` are bought, and those of their successors under the policy `static`."),
    Field(
      "overrides",
      MemberOverrideKeys.codec.list("a list of mappings", of: "mappings with nodes", allowsEmpty: true).omitted {
        $0.isEmpty
      },
      \.overrides,
      fallback: "none",
      "[Members that differ](../guides/members.md) in their machine, market or priority. Later items override earlier ones."
    ),
    Field(
      "leader", Codec<String>.siteName.optional(), \.leader,
      fallback: "the voter with the highest priority, or the winner of the first election",
      "The site of the first leader; with `system: multi-raft`, the home of all groups (simulated only)."),
  ]

  private static let leaderHomeAfter = Field<GroupPlan>(
    "leader_home_after", Codec<TimeSpan>.positiveDuration.optional("never"), \.leaderHomeAfter,
    "With `system: multi-raft`, each group has a home site, assigned round-robin. How long after an election "
      + "a leader at another site transfers leadership home, and how often it retries.")

  private static let siteCount = Codec<Int>.integer(0...1_000)

  /// A mapping from sites to numbers of nodes.
  static let siteCounts = Codec<[SiteCount]>(
    type: "a mapping from sites to whole numbers", limit: siteCount.limit,
    read: { node, key, reading in
      guard let entries = node.entries else {
        reading.refuse(
          key, at: node.place, "found \(node.found), expected a mapping such as {us-east-1: 2, us-west-2: 1}")
        return nil
      }
      var counts: [SiteCount] = []
      for entry in entries {
        let path = Section<GroupPlan>.join(key, SpecNode.quote(entry.key))
        reading.recordLocation(path, at: entry.value.place)
        if let count = siteCount.read(entry.value, path, reading) {
          counts.append(SiteCount(site: entry.key, count: count))
        }
      }
      return counts.count == entries.count ? counts : nil
    },
    write: { counts in .mapping(counts.map { ($0.site, .text("\($0.count)")) }) })
}
