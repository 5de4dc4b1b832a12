/// One step that a policy asks for. The engine checks it against its rules, and records it with its reason.
///
/// `group` can be omitted while there is only one group.
public struct Action: Codable, Hashable, Sendable {
  /// Its name in the protocol, such as `hire`.
  public private(set) var action: String
  /// At most 200 bytes.
  public private(set) var reason: String
  /// The role to hire.
  public private(set) var role: Role?
  /// Nil for the only group.
  public private(set) var group: Int?
  /// The node that it applies to.
  public private(set) var node: Int?
  /// The site of the new instance.
  public private(set) var site: String?
  /// Its zone; nil lets the engine choose.
  public private(set) var zone: String?
  /// Its type.
  public private(set) var instance: String?
  /// Spot or on demand.
  public private(set) var market: Market?
  /// The sites that are to hold read leases.
  public private(set) var sites: [String]?
  /// A member's new priority.
  public private(set) var priority: Int?

  private init(
    _ action: String, role: Role? = nil, group: Int? = nil, node: Int? = nil, _ offer: Offer?, _ reason: String
  ) {
    (self.action, self.reason, self.role, self.group, self.node) = (action, reason, role, group, node)
    (site, zone, instance, market) = (offer?.site, offer?.zone, offer?.instance, offer?.market)
  }

  /// Starts a secretary or an observer on a new instance.
  public static func hire(_ role: Role, from offer: Offer, group: Int? = nil, reason: String) -> Action {
    Action("hire", role: role, group: group, offer, reason)
  }

  /// Retires a secretary or an observer, and terminates its instance.
  public static func dismiss(_ node: Int, reason: String) -> Action { Action("dismiss", node: node, nil, reason) }

  /// Adds a learner on a new instance, and promotes it once it has caught up.
  public static func addVoter(from offer: Offer, group: Int? = nil, reason: String) -> Action {
    Action("add-voter", group: group, offer, reason)
  }

  /// Adds a witness on a new instance: a voter that stores the log, but holds no state and serves no client.
  public static func addWitness(from offer: Offer, group: Int? = nil, reason: String) -> Action {
    Action("add-witness", group: group, offer, reason)
  }

  /// Removes a voter, and terminates its instance.
  public static func removeVoter(_ node: Int, reason: String) -> Action {
    Action("remove-voter", node: node, nil, reason)
  }

  /// Adds a learner on a new instance, and swaps it for a voter, alive or lost, once it has caught up.
  public static func replaceVoter(_ node: Int, from offer: Offer, reason: String) -> Action {
    Action("replace-voter", node: node, offer, reason)
  }

  /// Adds a learner on a new instance.
  public static func addLearner(from offer: Offer, group: Int? = nil, reason: String) -> Action {
    Action("add-learner", group: group, offer, reason)
  }

  /// Removes a learner, and terminates its instance.
  public static func removeLearner(_ node: Int, reason: String) -> Action {
    Action("remove-learner", node: node, nil, reason)
  }

  /// Makes a learner a voter once it has caught up.
  public static func promote(_ node: Int, reason: String) -> Action { Action("promote", node: node, nil, reason) }

  /// Makes a voter a learner.
  public static func demote(_ node: Int, reason: String) -> Action { Action("demote", node: node, nil, reason) }

  /// Starts the stopped instance of a member again.
  public static func start(_ node: Int, reason: String) -> Action { Action("start", node: node, nil, reason) }

  /// Sets a member's priority as leader, in 0 ... 255.
  public static func setPriority(_ priority: Int, of node: Int, reason: String) -> Action {
    var action = Action("set-priority", node: node, nil, reason)
    action.priority = priority
    return action
  }

  /// Transfers leadership to a voter.
  public static func transferLeadership(to node: Int, group: Int? = nil, reason: String) -> Action {
    Action("transfer-leadership", group: group, node: node, nil, reason)
  }

  /// Adds a group to a Multi-Raft system, on on-demand instances of a type.
  public static func addGroup(instance: String, reason: String) -> Action {
    var action = Action("add-group", nil, reason)
    action.instance = instance
    return action
  }

  /// Moves a group's keys to the other groups, and removes it.
  public static func removeGroup(_ group: Int, reason: String) -> Action {
    Action("remove-group", group: group, nil, reason)
  }

  /// Lets the replicas at these sites hold read leases, and no others.
  public static func setLeaseSites(_ sites: [String], reason: String) -> Action {
    var action = Action("set-lease-sites", nil, reason)
    action.sites = sites
    return action
  }
}

/// The outcome of an earlier action.
public struct Outcome: Decodable, Sendable {
  /// What was requested.
  public var action: Action
  /// When it was requested.
  public var requestedAtSeconds: Double
  /// `done`, `skipped` (it broke a rule) or `refused` (by the market or the group).
  public var outcome: String
  /// Why it was skipped or refused.
  public var refusal: String?

  private enum CodingKeys: String, CodingKey { case requestedAtSeconds, outcome, refusal }

  /// Reads the action's keys and the outcome from one object.
  public init(from decoder: any Decoder) throws {
    let values = try decoder.container(keyedBy: CodingKeys.self)
    action = try Action(from: decoder)
    requestedAtSeconds = try values.decode(Double.self, forKey: .requestedAtSeconds)
    outcome = try values.decode(String.self, forKey: .outcome)
    refusal = try values.decodeIfPresent(String.self, forKey: .refusal)
  }
}
