/// A policy's input for one decision. The properties are the keys of the policy protocol, in camel case.
///
/// Between epochs, loads and busy ratios are those of the last complete epoch.
public struct Observation: Decodable, Sendable {
  /// How many decisions came before this one.
  public var decision: Int
  /// The end of an epoch, or the event that woke the policy.
  public var trigger: Trigger
  /// The epoch that just ended or is in progress, from 0.
  public var epoch: Int
  /// The time since the start of the run.
  public var atSeconds: Double
  /// The length of an epoch.
  public var epochSeconds: Double
  /// `raft`, `multi-raft`, `geo-raft` or `bw-raft`.
  public var system: String
  /// The load and latency of each site's clients.
  public var sites: [Site]
  /// All instances that exist or were requested.
  public var nodes: [Node]
  /// The Raft groups.
  public var groups: [Group]
  /// Whether a group is being added or removed.
  public var groupChangePending: Bool
  /// One per pool and market.
  public var offers: [Offer]
  /// Empty unless the spec sets `policy.horizon`.
  public var forecasts: [Forecast]
  /// What happened since the previous decision.
  public var events: [Event]
  /// The actions that ended since the previous decision.
  public var outcomes: [Outcome]
  /// The spec's `policy.params`, with their names as written there.
  public var params: [String: Parameter]
  /// The spending limits.
  public var budget: Budget
  /// The cost so far.
  public var spent: Spent
  /// How long instances take to start, and the notice period.
  public var provider: Provider
  /// The highest latencies that count towards goodput.
  public var slo: ServiceLevel
  /// The limits that the engine enforces.
  public var limits: Limits
  /// Whether a site's voters and learners share its reads with its observers.
  public var membersServeReads: Bool
  /// Whether clients send reads to observers. Nil in observations from before 0.4.0.
  public var observersServeReads: Bool?
  /// Whether the leader sends the log to every observer itself. Nil in observations from before 0.4.0.
  public var leaderFeedsObservers: Bool?
  /// The sites whose replicas request read leases; nil if leases are off.
  public var leaseSites: [String]?

  /// The nodes of a role at a site, including starting ones, that are not about to be revoked or dismissed.
  public func staying(_ role: Role, at site: String) -> [Node] {
    nodes.filter { $0.role == role && $0.site == site && $0.isStaying }
  }

  /// The cheapest pool of a site that has not rejected a request in the last `retrySeconds`.
  public func cheapestOffer(at site: String, retrySeconds: Double = 300) -> Offer? {
    offers.filter { $0.site == site && atSeconds - ($0.rejectedAtSeconds ?? -.infinity) > retrySeconds }
      .min { $0.microusdPerHour < $1.microusdPerHour }
  }
}

/// What woke a policy, or the kind of an event. Later versions of the protocol may add more.
public struct Trigger: RawRepresentable, Decodable, Hashable, Sendable {
  /// Its name in the protocol.
  public let rawValue: String

  /// Creates a trigger from its name in the protocol.
  public init(rawValue: String) { self.rawValue = rawValue }

  /// An epoch ended.
  public static let epoch = Trigger(rawValue: "epoch")
  /// The run began.
  public static let start = Trigger(rawValue: "start")
  /// The provider announced a revocation.
  public static let notice = Trigger(rawValue: "notice")
  /// The provider sent a rebalance recommendation.
  public static let rebalance = Trigger(rawValue: "rebalance")
  /// The provider terminated or stopped an instance.
  public static let termination = Trigger(rawValue: "termination")
  /// A new node began to serve.
  public static let ready = Trigger(rawValue: "ready")
  /// A pool rejected a request.
  public static let rejection = Trigger(rawValue: "rejection")
  /// Another node leads.
  public static let leaderChange = Trigger(rawValue: "leader-change")
  /// A majority has applied a new configuration.
  public static let membershipChange = Trigger(rawValue: "membership-change")
  /// A voter stopped replying to its leader.
  public static let voterUnhealthy = Trigger(rawValue: "voter-unhealthy")
}

/// What a node does.
public enum Role: String, Codable, Sendable {
  case voter, learner, secretary, observer
}

/// How an instance is bought.
public enum Market: String, Codable, Sendable {
  case onDemand = "on-demand"
  case spot
}

/// The clients of one site.
public struct Site: Decodable, Sendable {
  /// The reads or the writes of the last epoch.
  public struct Operations: Decodable, Sendable {
    /// Operations that clients issued.
    public var offeredPerSecond: Double
    /// Those that succeeded.
    public var okPerSecond: Double
    /// Those that failed, or whose outcome is unknown.
    public var failedPerSecond: Double
    /// Within the SLO.
    public var goodputPerSecond: Double
    /// The median latency; nil if none succeeded.
    public var p50Ms: Double?
    /// The 95th percentile.
    public var p95Ms: Double?
  }

  /// For example `us-east-1`.
  public var name: String
  /// Empty at a site without zones.
  public var zones: [String]
  /// Operations that change nothing.
  public var reads: Operations
  /// All other operations.
  public var writes: Operations
  /// The round-trip time to each site, without jitter and queueing. Nil in observations from before 0.4.0.
  public var roundTripsMs: [String: Double]?
  /// The price of a GiB sent to each site; for this site, to another of its zones. Nil in observations up to 0.4.0.
  public var transferMicrousdPerGib: [String: Int]?
}

/// One node on one instance.
public struct Node: Decodable, Sendable {
  /// The node ID used in actions. It changes when the instance has booted, and may be reused.
  public var id: Int
  /// Stable, and never reused.
  public var instanceId: Int
  /// The ID of its group.
  public var group: Int
  /// A future voter is a learner until it is promoted.
  public var role: Role
  /// `starting`, `running` or `down`.
  public var state: String
  /// Whether it has the state and its role.
  public var serving: Bool
  /// Whether it was dismissed or removed, and is draining.
  public var dismissed: Bool
  /// Whether it leads its group.
  public var leader: Bool
  /// The site's name.
  public var site: String
  /// Nil at a site without zones.
  public var zone: String?
  /// The instance type.
  public var instance: String
  /// Spot or on demand.
  public var market: Market
  /// The current price.
  public var microusdPerHour: Int
  /// The reason of the action that requested it.
  public var reason: String
  /// The voter that it is about to replace.
  public var replaces: Int?
  /// The share of the last epoch in which its CPU was busy.
  public var cpuBusyRatio: Double
  /// The share in which its NIC was sending.
  public var egressBusyRatio: Double
  /// The share of its capacity in use. Size by this: a batching server is busy long before it saturates. Nil in
  /// observations from before 0.4.0.
  public var capacityUsedRatio: Double?
  /// Its outbound traffic in the last epoch.
  public var egressBytesPerSecond: Double
  /// The reads that it served.
  public var readsPerSecond: Double
  /// The time since its request.
  public var ageSeconds: Double
  /// The time from its request until it served.
  public var readyAfterSeconds: Double?
  /// The announced time of its revocation.
  public var revokedAtSeconds: Double?
  /// When it got a rebalance recommendation.
  public var rebalanceAtSeconds: Double?
  /// Whether it replies to its leader. This and the next two are nil unless it is a member.
  public var healthy: Bool?
  /// How many entries of the leader's log it is missing.
  public var lagEntries: Int?
  /// For how long it has been silent; 0 while it replies.
  public var lastContactSeconds: Double?
  /// The mean duration of its durable writes in the last epoch; nil if it started none.
  public var diskSyncMs: Double?
  /// False if it is silent, or the group would take leadership from it again. Nil unless it is a member.
  public var fitToLead: Bool?
  /// Whether a revocation would stop its instance, and keep its disk. Nil in observations from before 0.6.0.
  public var stopsOnRevocation: Bool?
  /// When a revocation stopped its instance; nil once that has booted again. Its state is `down` meanwhile.
  public var stoppedAtSeconds: Double?
  /// Whether it stays stopped until a policy starts it. Nil in observations from before 0.6.0.
  public var needsStart: Bool?
  /// Leadership moves to the healthy voter with the highest. Nil in observations from before 0.6.0.
  public var priority: Int?
  /// Whether it stores only the log. Nil in observations from before 0.6.0.
  public var witness: Bool?

  /// Whether it is not about to be revoked or dismissed.
  public var isStaying: Bool { !dismissed && revokedAtSeconds == nil && rebalanceAtSeconds == nil }
  /// The higher of its two busy ratios. For sizing, see ``capacityUsedRatio``.
  public var utilisation: Double { max(cpuBusyRatio, egressBusyRatio) }
}

/// One Raft group.
public struct Group: Decodable, Sendable {
  /// The group ID used in actions.
  public var id: Int
  /// Including those that lost their instances.
  public var voters: [Int]
  /// Nil while no leader is known.
  public var leader: Int?
  /// Whether a configuration change is in progress.
  public var changePending: Bool
  /// Future voters that are booting or catching up.
  public var joining: [Int]
  /// Members whose removal is in progress.
  public var removing: [Int]
  /// How many more voters may fail before the quorum is lost.
  public var failureTolerance: Int
  /// The size of the state that a new node fetches.
  public var stateBytes: Int
  /// The nodes, alive or not, whose read leases the leader waits for. Nil in observations from before 0.4.0.
  public var leaseHolders: [Int]?
  /// The leader's round trip to its nearest quorum; nil without either.
  public var quorumRoundTripMs: Double?
  /// The same, or that to the most distant lease holder if it is longer.
  public var commitRoundTripMs: Double?
  /// The members, alive or not, that store only the log. Nil in observations from before 0.6.0.
  public var witnesses: [Int]?
  /// How many of the voters commit a write. Nil in observations from before 0.6.0, where it is a majority.
  public var commitQuorum: Int?
  /// How many of them elect a leader; likewise.
  public var electionQuorum: Int?
}

/// One pool in one market.
public struct Offer: Decodable, Sendable {
  /// The site's name.
  public var site: String
  /// Set it to nil to let the engine choose the zone.
  public var zone: String?
  /// The instance type.
  public var instance: String
  /// Spot or on demand.
  public var market: Market
  /// The current price.
  public var microusdPerHour: Int
  /// Estimated revocations per instance-hour.
  public var interruptionsPerHour: Double
  /// If false, the offer is for learners, secretaries and observers only.
  public var takesVoters: Bool
  /// When it last rejected a request.
  public var rejectedAtSeconds: Double?
  /// The NIC of the type; nil if it is unlimited.
  public var egressBytesPerSecond: Double?
  /// If false, the type is too small for the state, and takes only witnesses and secretaries. Nil before eraft 0.6.0.
  public var holdsState: Bool?
  /// The memory of the type; nil if it is unlimited.
  public var memoryBytes: Int?
}

/// One future epoch.
public struct Forecast: Decodable, Sendable {
  /// What one site's clients will offer.
  public struct Load: Decodable, Sendable {
    /// The site's name.
    public var site: String
    /// The rate of reads.
    public var readsPerSecond: Double
    /// The rate of writes.
    public var writesPerSecond: Double
  }

  /// One per site.
  public var loads: [Load]
  /// One per pool and market.
  public var offers: [Offer]
}

/// Something that happened; the optional properties describe the instance that it concerns.
public struct Event: Decodable, Sendable {
  /// What happened.
  public var kind: Trigger
  /// The time since the start of the run.
  public var atSeconds: Double
  /// The node's ID at that time.
  public var node: Int?
  /// See ``Node/instanceId``.
  public var instanceId: Int?
  /// The role that the instance was requested for.
  public var role: Role?
  /// The site's name.
  public var site: String?
  /// Nil at a site without zones.
  public var zone: String?
  /// The instance type.
  public var instance: String?
  /// Spot or on demand.
  public var market: Market?
  /// The cause of a termination or rejection.
  public var detail: String?
}

/// The spec's `budget`.
public struct Budget: Decodable, Sendable {
  /// The cap for one epoch.
  public var epochMicrousd: Int?
  /// What is left for the rest of the run.
  public var remainingMicrousd: Int?
  /// How many epochs follow.
  public var epochsLeft: Int
}

/// The bill so far.
public struct Spent: Decodable, Sendable {
  /// For instances.
  public var instancesMicrousd: Int
  /// For data between sites and zones.
  public var transferMicrousd: Int
}

/// The provider's published delays.
public struct Provider: Decodable, Sendable {
  /// From a request to the launch or rejection.
  public var startUpSeconds: Double
  /// From the launch until the node starts.
  public var bootSeconds: Double
  /// From a notice to the revocation.
  public var noticeSeconds: Double
}

/// The highest latencies within the SLO.
public struct ServiceLevel: Decodable, Sendable {
  /// For reads.
  public var readMs: Double
  /// For writes.
  public var writeMs: Double
}

/// The limits that apply to every policy.
public struct Limits: Decodable, Sendable {
  /// The most instances at one site.
  public var instancesPerSite: Int
  /// The most instances in all.
  public var instances: Int
  /// The fewest voters of a group.
  public var votersPerGroup: Int
  /// The most voters of a group.
  public var mostVotersPerGroup: Int
  /// A site for each voter of a group that is added.
  public var newGroupSites: [String]
  /// The most groups.
  public var groups: Int
  /// The roles that can be hired.
  public var fleetRoles: [Role]
}

/// A value of `policy.params`.
public enum Parameter: Decodable, Hashable, Sendable {
  case bool(Bool)
  case number(Double)
  case string(String)
  case list([Parameter])
  case mapping([String: Parameter])

  /// Its value if it is a boolean.
  public var bool: Bool? { if case .bool(let value) = self { value } else { nil } }
  /// Its value if it is a number.
  public var number: Double? { if case .number(let value) = self { value } else { nil } }

  /// Reads any JSON value. Null is the string `None`.
  public init(from decoder: any Decoder) throws {
    let value = try decoder.singleValueContainer()
    if value.decodeNil() {
      self = .string("None")
    } else if let flag = try? value.decode(Bool.self) {
      self = .bool(flag)
    } else if let number = try? value.decode(Double.self) {
      self = .number(number)
    } else if let text = try? value.decode(String.self) {
      self = .string(text)
    } else if let items = try? value.decode([Parameter].self) {
      self = .list(items)
    } else {
      self = .mapping(try value.decode([String: Parameter].self))
    }
  }
}
