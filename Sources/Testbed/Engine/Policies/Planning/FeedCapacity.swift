import Raft
import RaftBase

/// How many observers a leader can feed, if it sends the log to each of them itself. All sites share that capacity.
struct FeedCapacity {
  /// The share of the leader's capacity that replication may use for observers that only add headroom.
  private static let comfortable = 0.7
  /// The same share for observers without which reads would fail.
  private static let highest = 0.9
  /// The most copies that a member of a relay tree sends.
  private static let relayedCopies = Double(Settings().relayFanOut)

  private let observation: Observation
  private let leader: NodeObservation
  /// The share of the leader's capacity that one reply or entry per second uses.
  private let costOfMessage: Double
  /// The share that one copy of the log takes. Hiring assumes the upper bound, and dismissing the lower one.
  private let costOfCopy: ClosedRange<Double>
  /// The copies that the leader sends, once the nodes that are starting get theirs.
  private let copyCount: Double
  private let observers: [NodeObservation]

  /// Nil if observers form a tree, which grows with them, or if there is nothing to measure.
  init?(_ observation: Observation) {
    guard observation.leaderFeedsObservers, let group = observation.groups.first,
      let leader = observation.leader(of: group)
    else { return nil }
    func egress(_ node: NodeObservation) -> Double? { observation.offer(for: node.placement)?.egressBytesPerSecond }
    // Retries inflate a node's cost per message, so the lowest is the best estimate.
    let costs = observation.nodes.filter(\.isServing).compactMap { node -> Double? in
      let messages = observation.messagesPerSecond(sentBy: node)
      let scale = egress(node).flatMap { own in egress(leader).map { own / $0 } } ?? 1
      return messages > 0 ? max(node.cpuUtilisation, node.egressUtilisation * scale) / messages : nil
    }
    let writes = observation.offeredWritesPerSecond
    guard let cost = costs.min(), cost * writes > 0 else { return nil }
    (self.observation, self.leader, costOfMessage) = (observation, leader, cost)
    observers = observation.nodes.filter { $0.role == .observer && $0.isStaying }
    copyCount = Double(GroupLayout(group, in: observation).copiesToMembers + observers.count)
    // Two standard errors of a Poisson count. Otherwise the fleet would grow to fit the quietest epoch.
    let error = 2 * (writes / observation.epochLength.seconds).squareRoot()
    // Without state transfers, the leader's NIC also shows the heartbeats and commit notices of each copy.
    let isSteady = copyCount > 0 && observation.nodes.allSatisfy(observation.servedWholeEpoch)
    let measured = isSteady ? (leader.egressBusyRatio - cost * leader.readsPerSecond) / copyCount : 0
    costOfCopy = cost * max(0, writes - error)...max(measured, cost * (writes + error))
  }

  /// Whether a follower's NIC has room for the copies of a full relay tree, which then grows with its learners.
  static func allowsRelayTrees(_ observation: Observation) -> Bool {
    guard let group = observation.groups.first, let leader = observation.leader(of: group) else { return false }
    // The leader sends one copy to each site.
    let sites = Double(GroupLayout(group, in: observation).followers.count)
    let costOfMessage = leader.egressUtilisation / max(1, leader.readsPerSecond + sites * observation.writesPerSecond)
    return relayedCopies * costOfMessage * observation.offeredWritesPerSecond <= comfortable
  }

  /// The most observers for a site with these reads, which exceed the capacity of its members by `excess` observers. It is
  /// below their present number only if the log saturates the leader.
  func limit(at site: SiteObservation, reads: Double, excess: Double) -> Int {
    let shortfall = excess + (observation.sharesReads(leader, at: site.id) ? min(1, logLoad) : 0)
    let essential = Int(min(shortfall - 1e-9, Double(observation.limits.instancesPerSite)).rounded(.up))
    let withHeadroom = apportion(copies(within: Self.comfortable - logLoad) - surplus, to: site.id, reads: reads)
    let atMost = apportion(copies(within: Self.highest - logLoad), to: site.id, reads: reads)
    return min(max(withHeadroom, min(essential, atMost)), limitNextToReads(at: site, reads: reads))
  }

  /// The most observers for a site that fit in addition to the leader's other work. Spares offload none of that work.
  func limitWithSpares(at site: SiteID) -> Int {
    let unmeasured = observers.count { !observation.servedWholeEpoch($0) }
    let room = min(
      copies(within: Self.highest - leader.utilisation) - unmeasured, copies(within: Self.comfortable - logLoad))
    return apportion(max(0, room) - surplus, to: site)
  }

  /// A leader that shares its site's reads always serves some of them. A copy that does not fit in addition to those
  /// reads must gain more than it costs.
  private func limitNextToReads(at site: SiteObservation, reads: Double) -> Int {
    guard observation.membersServeReads, let home = observation.sites.first(where: { $0.id == leader.site }) else {
      return .max
    }
    let replicas = max(1, observation.nodes.count { observation.sharesReads($0, at: home.id) && $0.isStaying })
    let load = costOfMessage * (site.id == home.id ? reads : home.reads.offeredPerSecond)
    let room = max(ReadCost.noiseFloor, Self.highest - logLoad - load / Double(replicas))
    // The nth replica at its site takes load / (n - 1) - load / n off the leader.
    let candidates = replicas..<replicas + (site.id == home.id ? observation.limits.instancesPerSite : 0)
    let relieving = candidates.prefix { load / Double($0 * ($0 + 1)) > costOfCopy.upperBound }.count
    let recovering = copies(within: costOfMessage * (site.reads.offeredPerSecond - site.reads.okPerSecond))
    let present = observers.filter { $0.site == site.id }
    return max(
      apportion(copies(within: room), to: site.id, reads: reads), present.count + relieving,
      present.count(where: observation.servedWholeEpoch) + recovering)
  }

  private var logLoad: Double { costOfCopy.upperBound * copyCount }

  /// The number of copies to remove because replication saturates the leader.
  private var surplus: Int {
    // A state transfer saturates the leader too. Only the cost of an observer's reads distinguishes it from
    // replication.
    let isMeasured = observers.allSatisfy(observation.servedWholeEpoch) || observers.contains { $0.readsPerSecond > 0 }
    guard observation.trigger == nil, isMeasured, leader.isSaturated, costOfCopy.lowerBound * copyCount > Self.highest
    else { return 0 }
    return Int((copyCount - Self.comfortable / costOfCopy.lowerBound).rounded(.up))
  }

  private func copies(within share: Double) -> Int { Int(max(0, min(1e6, share / costOfCopy.upperBound))) }

  /// A site's observers after adding `change` where replicas have the most reads, or removing them where they have the fewest.
  private func apportion(_ change: Int, to site: SiteID, reads: Double = 0) -> Int {
    guard change < observation.limits.instances else { return .max }
    var shares = observation.sites.map { other in
      (
        site: other.id, reads: max(1, other.id == site ? reads : 0, other.reads.offeredPerSecond),
        members: observation.nodes.count { $0.fleetRole == nil && observation.sharesReads($0, at: other.id) },
        observers: observers.count { $0.site == other.id }
      )
    }
    // The Sainte-Laguë method.
    let step = change.signum()
    func priority(_ index: Int) -> Double {
      Double(step) * shares[index].reads / Double(2 * (shares[index].members + shares[index].observers) + step)
    }
    for _ in 0..<abs(change) {
      let eligible = shares.indices.lazy.filter { shares[$0].observers + step >= 0 }
      guard let index = eligible.max(by: { priority($0) < priority($1) }) else { break }
      shares[index].observers += step
    }
    return shares.first { $0.site == site }?.observers ?? 0
  }
}
