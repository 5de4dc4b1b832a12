import Raft
import RaftBase
import RaftKeyValue

/// Which replicas share the reads of a site.
///
/// The site's observers do, unless linearizable reads are to go to the leader only.
/// With ``ClientSettings/ReadRouting/nearest`` so do its voters and learners; a site that has no replica, or has lost all,
/// spreads its reads over the replicas at the nearest site. Each read goes to the replica with the fewest reads in
/// flight, so shares follow what the replicas can serve.
struct ReadReplicas: Sendable {
  private struct Group: Sendable {
    var table = ServerTable([])
    /// Nearest first; empty unless members serve reads.
    var members: [NodeID] = []
    /// The leader, if it gets reads only where no other replica does.
    var spared: NodeID?
  }

  /// How long a replica is avoided after it rejected a read. Short, since trying it again costs one local round trip.
  private static var rejectionAvoidance: TimeSpan { .milliseconds(100) }

  /// Where members are.
  private(set) var sites: [NodeID: SiteID] = [:]
  private var groups: ContiguousArray<Group> = [Group()]
  /// Each site's observers, which serve the first group.
  private var observers: [SiteID: [NodeID]] = [:]
  private let site: SiteID
  private let routing: ClientSettings.ReadRouting
  private let timeout: TimeSpan
  private let avoidance: TimeSpan

  /// `servers` are the first group's, nearest first.
  init(site: SiteID, servers: [NodeID], _ settings: ClientSettings) {
    self.site = site
    routing = settings.linearizableReads
    timeout = settings.attemptTimeout
    avoidance = settings.serverAvoidance
    if routing.includesMembers { groups[0].members = servers }
  }

  subscript(group: GroupID) -> ServerTable {
    @inline(__always) _read { yield groups[Int(group.rawValue)].table }
  }

  /// Whether a group has replicas for reads of a consistency. Mutating, because the compiler otherwise copies all for it.
  @inline(__always)
  mutating func share(readsOf group: GroupID, _ consistency: ReadConsistency) -> Bool {
    !self[group].isEmpty && (routing != .leaderOnly || consistency != .linearizable)
  }

  // MARK: Discovery

  mutating func setMembers(_ nodes: [NodeID], of group: GroupID) {
    while groups.count <= Int(group.rawValue) { groups.append(Group()) }
    if routing.includesMembers { groups[Int(group.rawValue)].members = nodes }
    update(Int(group.rawValue))
  }

  mutating func setObservers(_ nodes: [NodeID], at site: SiteID) {
    if observers.updateValue(nodes, forKey: site) ?? [] != nodes { update(0) }
  }

  mutating func setSite(of node: NodeID, to site: SiteID) {
    guard sites.updateValue(site, forKey: node) != site else { return }
    for index in groups.indices where groups[index].members.contains(node) { update(index) }
  }

  mutating func setLeader(_ leader: NodeID, of group: GroupID) {
    guard routing == .followers else { return }
    groups[Int(group.rawValue)].spared = leader
    update(Int(group.rawValue))
  }

  mutating func forget(_ node: NodeID) { sites[node] = nil }

  mutating func forget(_ group: GroupID) { groups[Int(group.rawValue)] = Group() }

  /// Lists the replicas of the nearest sites, up to the first site that is not lost. Lost replicas stay, to be probed.
  private mutating func update(_ index: Int) {
    let (members, lost) = (groups[index].members, groups[index].table.lost)
    var (nodes, listed): ([NodeID], Set<SiteID>) = ([], [])
    for candidate in [site] + members.compactMap({ sites[$0] }) where listed.insert(candidate).inserted {
      let there = members.filter { sites[$0] == candidate } + (index == 0 ? observers[candidate] ?? [] : [])
      let others = there.filter { $0 != groups[index].spared }
      nodes += lost.isSuperset(of: others) ? there : others
      if !lost.isSuperset(of: nodes) { break }
    }
    groups[index].table.replace(with: nodes)
  }

  // MARK: Choosing

  /// The replica for a read's first attempt; see ``ServerTable/share(at:trial:weight:load:)``.
  @inline(__always)
  mutating func choose(in group: GroupID, weight: Int, at now: Instant, load: (NodeID) -> Int) -> NodeID? {
    groups[Int(group.rawValue)].table.share(at: now, trial: timeout, weight: weight, load: load)
  }

  mutating func chooseForRetry(in group: GroupID, load: (NodeID) -> Int) -> NodeID? {
    groups[Int(group.rawValue)].table.shareRetry(load: load)
  }

  // MARK: Outcomes. Those of servers that are not among the replicas are ignored.

  @inline(__always)
  mutating func recordResponse(of node: NodeID, in group: GroupID) {
    if groups[Int(group.rawValue)].table.recordResponse(of: node) { update(Int(group.rawValue)) }
  }

  mutating func recordTimeout(of node: NodeID, in group: GroupID, asked: Instant, at now: Instant) {
    let index = Int(group.rawValue)
    if groups[index].table.recordTimeout(of: node, asked: asked, at: now, avoidance: avoidance) { update(index) }
  }

  /// Returns whether the server is one of the replicas.
  mutating func recordRejection(by node: NodeID, in group: GroupID, at now: Instant) -> Bool {
    groups[Int(group.rawValue)].table.recordRejection(by: node, avoidedUntil: now + Self.rejectionAvoidance)
  }

  mutating func shortenBackoff(in group: GroupID) { groups[Int(group.rawValue)].table.shortenBackoff() }

  /// Time is skipped only while the silent replicas stay silent, so their backoff keeps growing.
  mutating func skipProbes(in group: GroupID, _ span: TimeSpan, at now: Instant) {
    groups[Int(group.rawValue)].table.skipProbes(span, at: now, timeout: timeout, avoidance: avoidance)
    if !self[group].lost.isEmpty { update(Int(group.rawValue)) }
  }
}
