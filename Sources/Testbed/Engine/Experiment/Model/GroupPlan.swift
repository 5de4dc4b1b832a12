import Raft
import RaftBase
import RaftPolicies

/// The initial members of an experiment's group, and their settings.
@dynamicMemberLookup
package struct GroupPlan: Hashable, Sendable {
  /// How many groups there are at the start; more than one only in Multi-Raft.
  package var count = 1
  /// How many voters each site has, in the order of the spec; of each group, when there are several.
  package var voters: [SiteCount] = []
  /// How many witnesses each site has, in addition to its voters.
  package var witnesses: [SiteCount] = []
  /// How many of the voters and witnesses commit a write.
  package var commitQuorum = CommitQuorum.majority
  /// How many learners each site has, in the order of the spec.
  package var learners: [SiteCount] = []
  /// In Multi-Raft, how many machines the replicas at each site share; see ``MachineLayout``.
  package var machines: [SiteCount]?
  /// How the members' instances are bought.
  package var market = Purchase.onDemand
  /// The market of the initial learners; nil for `market`.
  package var learnerMarket: Purchase?
  /// The members that differ from the others. Later items override earlier ones.
  package var overrides: [MemberOverride] = []
  /// The site of the first leader, or the home of all groups; nil leaves it to the election.
  package var leader: String?
  /// In Multi-Raft, how long a leader at another site waits before it transfers leadership home; nil means never.
  package var leaderHomeAfter: TimeSpan? = .seconds(5)
  /// The settings that each member receives.
  package var shared = GroupSettings()

  package init() {}

  /// Whether any initial member may be on a spot instance.
  package var usesSpot: Bool {
    market == .spot || learnerMarket == .spot && learners.contains { $0.count > 0 }
      || overrides.contains { $0.values.market == .spot }
  }

  /// The members that vote: the full voters, then the witnesses.
  package var votingMembers: [SiteCount] { voters + witnesses }

  package var settings: Settings { shared.settings }

  package subscript<Value>(dynamicMember path: WritableKeyPath<GroupSettings, Value>) -> Value {
    get { shared[keyPath: path] }
    set { shared[keyPath: path] = newValue }
  }
}

/// A number of nodes at a site.
package struct SiteCount: Hashable, Sendable {
  package var site: String
  package var count: Int

  package init(site: String, count: Int) {
    self.site = site
    self.count = count
  }
}
