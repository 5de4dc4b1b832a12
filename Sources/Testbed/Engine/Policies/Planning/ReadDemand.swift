import Raft
import RaftBase

/// The demand model of all built-in policies: how many observers the reads of a site need.
///
/// Load is counted in saturated observers, as `reads × costOfRead + overhead`, and only nodes that clients send the
/// site's reads to count as capacity. Policies differ in the rate that they size for, in hysteresis, and in what they buy.
struct ReadDemand {
  /// The capacity of the voters and learners that share the site's reads.
  let members: Double
  /// The observers that stay, including those that are starting.
  let present: Int
  /// The load that is not due to the site's reads: the sum and the maximum over its replicas.
  let overhead: (total: Double, peak: Double)
  /// Whether operations are stalled, so that the measured load is too low.
  let hasOutage: Bool

  private let site: SiteObservation
  private let observation: Observation
  private let cost: ReadCost
  private let feeds: FeedCapacity?
  private let local: [NodeObservation]
  /// The highest utilisation among the replicas that served for the whole epoch.
  private let busiest: Double?

  /// `assumedCapacity`, in reads per second, applies while no replica is busy enough to be measured.
  init(_ site: SiteObservation, in observation: Observation, assumedCapacity: Double? = nil) {
    let cost = ReadCost(at: site, in: observation, assumedCapacity: assumedCapacity)
    (self.site, self.observation, self.cost) = (site, observation, cost)
    (feeds, hasOutage) = (FeedCapacity(observation), observation.hasOutage(at: site.id))
    local = observation.nodes.filter { $0.site == site.id && $0.state != .down && !$0.isDismissed }
    present = local.count { $0.role == .observer && $0.isStaying }
    let replicas = local.filter { observation.sharesReads($0, at: site.id) }
    // A voter that is being replaced and its successor count once. Clients spread their reads, so a faster member counts
    // for no more than an observer.
    members = replicas.filter { $0.role == .voter || $0.role == .learner && $0.isServing && $0.isStaying }
      .reduce(0) { $0 + min(1, cost.capacity(of: $1)) }
    let measured = observation.isTransferringState(at: site.id) ? [] : replicas.filter(observation.servedWholeEpoch)
    busiest = measured.map(\.utilisation).max()
    let perRead = cost.perRead ?? 0
    let otherWork = measured.map {
      max(0, cost.load(of: $0) - perRead * $0.readsPerSecond) / max(1, cost.capacity(of: $0))
    }
    // Reads of other sites, and those that are part of a read-modify-write.
    let otherReads = max(0, measured.reduce(0) { $0 + $1.readsPerSecond } - site.reads.offeredPerSecond)
    overhead = (otherWork.reduce(perRead * otherReads, +), otherWork.max() ?? 0)
  }

  /// The load of one read per second; nil if unknown.
  var costOfRead: Double? { cost.perRead }

  /// Whether failed reads make the measurements unreliable.
  var isFailing: Bool { site.reads.okPerSecond < 0.9 * site.reads.offeredPerSecond }

  /// Whether the site has no replica that shares its reads, so that they all move to the first observers.
  var firstObserversTakeAllReads: Bool { members == 0 && present == 0 }

  /// The fewest observers worth hiring: with fewer, the site would serve fewer reads than it does now.
  var smallestStep: Int {
    guard members == 0, !local.contains(where: { $0.role == .observer }) else { return 1 }
    return max(1, roundedUp(load(site.reads.okPerSecond)))
  }

  /// The most observers that their source can feed; by default at the offered load. It overrides a policy's hysteresis.
  func limit(for reads: Double? = nil) -> Int {
    let reads = max(reads ?? 0, site.reads.offeredPerSecond)
    let limit = feeds?.limit(at: site, reads: reads, excess: load(reads) - members) ?? .max
    return hasOutage ? max(limit, present) : limit < smallestStep ? 0 : limit
  }

  /// The number of observers up to which a policy may add spares.
  var limitWithSpares: Int { feeds?.limitWithSpares(at: site.id) ?? .max }

  /// The mean utilisation of the replicas at the offered load, with this many observers.
  func utilisation(observers: Int) -> Double {
    let capacity = members + Double(observers)
    return (load(site.reads.offeredPerSecond) + overhead.total) / (capacity > 0 ? capacity : 1)
  }

  /// The reads per second that the site can serve with this many observers, at a mean utilisation of `target`.
  func throughput(observers: Int, at target: Double) -> Double {
    guard let costOfRead, costOfRead > 0 else { return .infinity }
    return max(0, target * (members + Double(observers)) - overhead.total) / costOfRead
  }

  /// The observers that keep the mean utilisation at or below `target`; by default at the offered load.
  func observers(for reads: Double? = nil, at target: Double) -> Int {
    let reads = reads ?? site.reads.offeredPerSecond
    return observers(providing: (load(reads) + overhead.total) / max(target, 1e-6), for: reads, at: target)
  }

  /// The observers that bring the site to `capacity`, unless that change would be useless or harmful.
  func observers(providing capacity: Double, for reads: Double, at target: Double) -> Int {
    let count = min(usefulObservers(providing: capacity, for: reads, at: target), limit(for: reads))
    return hasOutage ? max(count, present) : count
  }

  /// As ``observers(for:at:)``, for an autoscaler that now wants `current` observers and handles unready ones itself.
  ///
  /// While reads fail it holds `current`, not the number present: that includes spares, which would get spares in turn.
  func recommendation(for reads: Double, at target: Double, current: Int) -> Int {
    let capacity = (load(reads) + overhead.total) / max(target, 1e-6)
    let useful = usefulObservers(providing: capacity, for: reads, at: target, current: current)
    return max(min(useful, limit(for: reads)), hasOutage ? current : 0)
  }

  private func usefulObservers(providing capacity: Double, for reads: Double, at target: Double, current: Int? = nil)
    -> Int
  {
    let existing = local.filter { $0.role == .observer }
    guard observation.observersServeReads else { return existing.count { $0.readsPerSecond > 0 } }
    guard reads > 0 || existing.contains(where: { $0.readsPerSecond > 0 }) else { return 0 }
    var count = roundedUp(capacity - members)
    if members == 0, count <= 1 || existing.isEmpty {
      count = needsOwnReplica(for: reads, at: target, hasOne: !existing.isEmpty) ? max(1, count) : 0
    } else if !benefitsFromObserver(for: reads, at: target) {
      count = min(count, current ?? existing.count)
    }
    // Failures and state transfers distort the measurements.
    if isFailing { return max(count, current ?? present) }
    return current == nil && observation.isTransferringState(at: site.id)
      ? max(present, min(count, existing.count)) : count
  }

  private func roundedUp(_ observers: Double) -> Int {
    // The tolerance keeps a rounding error from buying a node.
    max(0, Int(min(observers - 1e-9, Double(observation.limits.instancesPerSite)).rounded(.up)))
  }

  private var leader: NodeObservation? { observation.groups.first.flatMap(observation.leader) }

  private func load(_ reads: Double) -> Double { reads * (costOfRead ?? 0) }

  /// Whether a site whose members share no reads needs an observer. Without one, its reads go to the leader or, if they
  /// need not be linearizable, to the nearest member.
  private func needsOwnReplica(for reads: Double, at target: Double, hasOne: Bool) -> Bool {
    guard let leader else { return hasOne }
    if hasOne {
      // Away from the leader it may save WAN round trips. That justifies a successor only where no member could.
      if leader.site != site.id, present > 0 || local.allSatisfy({ $0.fleetRole != nil }) { return true }
      // Half the target leaves room for hysteresis.
      return leader.utilisation + load(reads) / cost.capacity(of: leader) > target / 2
    }
    if local.isEmpty, site.reads.goodputPerSecond < site.reads.okPerSecond / 2 { return true }
    let readers = observation.nodes.filter { $0.fleetRole == nil && $0.readsPerSecond > 0 }
    let nearby = readers.filter { $0.site == site.id }
    let server = (nearby.isEmpty ? readers : nearby).max { $0.utilisation < $1.utilisation } ?? leader
    let servers = [server] + readers.filter { $0.id != server.id && observation.sharesReads($0, at: server.site) }
    let served = min(site.reads.okPerSecond, servers.reduce(0) { $0 + $1.readsPerSecond })
    let growth = load(reads - served) / cost.capacity(of: server)
    // With an assumed capacity, a server may count as saturated although it measures as idle.
    let used = servers.reduce(growth) { $0 + max($1.utilisation, load($1.readsPerSecond) / cost.capacity(of: $1)) }
    return used > target * Double(servers.count)
      && benefitsFromObserver(for: reads, at: target)
  }

  /// False if the replicas are busy with other work, or if an overloaded leader would send a new replica more entries
  /// than the replica would serve reads.
  private func benefitsFromObserver(for reads: Double, at target: Double) -> Bool {
    guard load(reads) >= ReadCost.noiseFloor * target else { return false }
    // Reads that fail at idle replicas wait for the leader or the log.
    if isFailing, let busiest, busiest < target / 2 { return false }
    guard let leader, leader.utilisation > target else { return true }
    let hasOtherSource =
      !observation.leaderFeedsObservers && local.contains { $0.role != .observer && $0.id != leader.id }
    return hasOtherSource || reads / (members + Double(present + 1)) > observation.writesPerSecond
  }
}

extension Observation {
  /// Whether a node shares the reads of a site, or will.
  func sharesReads(_ node: NodeObservation, at site: SiteID) -> Bool {
    node.site == site && node.role != .secretary && (node.role == .observer ? observersServeReads : membersServeReads)
  }

  /// Whether a node at a site is fetching the state. It takes no load yet, and the transfer adds to the CPU time of its source.
  func isTransferringState(at site: SiteID) -> Bool {
    nodes.contains { $0.site == site && $0.state == .running && $0.isCatchingUp && $0.age < Self.longestWarmUp }
  }

  /// After this time, a node that is not serving stops blocking scale-out.
  private static let longestWarmUp = TimeSpan.seconds(1_800)

  /// Whether a node's measurements cover a whole epoch of service.
  func servedWholeEpoch(_ node: NodeObservation) -> Bool {
    node.isServing && !node.isDismissed && node.revokedAt == nil
      && node.readyAfter.map { node.age - $0 >= epochLength } ?? true
  }
}
