import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

/// The largest weights that keep a run within its resolution; docs/internals/sampling.md gives the reasons for each limit.
package struct WeightChoice {
  /// The longest gap between a site's bundles: one round of overload control, and a tenth of the shortest outage.
  static let longestGap = TimeSpan.milliseconds(100)
  /// A limit that counts operations or bytes holds at least this many bundles, so that rounding moves it by 3 % at most.
  static let bundlesPerLimit = 32.0
  /// The one-way trips of a linearizable read at a follower; each may add its own error.
  private static let hops = 4.0
  /// The bytes of a request, reply or entry without its value, rounded up.
  private static let overheadBytes = 64

  /// Below this many operations per second, a run is quick without weights.
  private static let highRate = 1_000.0
  /// From this many on, it is slow even with them.
  private static let costlyRate = 20_000.0

  /// Loss is rare if at most this share of a link's round trips has one.
  private static let lossyRoundTrips = 0.01
  /// The memory for the values that a run writes, and for their keys on all replicas.
  private static let writtenBytes = 128 << 20

  /// An upper bound on a weight.
  private struct Limit {
    var weight: Double
    /// A clause to follow "because".
    var reason: String
  }

  package private(set) var weights = OperationWeights.unweighted
  /// Why reads or writes are not weighted although the spec asks for it, or implies it at a high rate.
  private(set) var obstacles: [String] = []

  private let spec: ExperimentSpec
  private var links: [LinkModel] = []
  private var roundTrips: [TimeSpan] = []
  private var machines: [MachineModel] = []
  /// Those that an observer may have.
  private var fleetMachines: [MachineModel] = []
  private var resolution = TimeSpan.zero
  /// By phase; empty with one group.
  private var shares: [GroupShares] = []
  /// How many of a site's bundles may reach a shared machine ahead of their mean rate, when its groups are next in turn.
  private var burst = 1.0

  package init(_ spec: ExperimentSpec, links table: LinkTable) {
    self.spec = spec
    guard spec.world == .simulated, spec.effectiveResolution != .exact else { return }
    let sites = (0..<table.siteCount).map { SiteID(UInt16($0)) }
    links = sites.flatMap { from in sites.map { table[from, $0] } } + spec.faults.compactMap(Self.link)
    let lasting = links.prefix(sites.count * sites.count)
    roundTrips = sites.flatMap { from in sites.map { table[from, $0].delay + table[$0, from].delay } }
    let launched = RunFeatures(spec).launchesInstances ? spec.pools.map(\.id.type) + [spec.fleet.instance] : []
    machines = Set(spec.sites.flatMap(spec.memberTypes) + launched).map(spec.machine)
    fleetMachines = RunFeatures(spec).policyChoosesPools ? machines : [spec.machine(of: spec.fleet.instance)]
    if case .within(let span) = spec.effectiveResolution { resolution = span } else { resolution = automaticResolution }
    // Timeouts and overload control must not react to the error.
    let timeouts = [
      spec.group.maximumQueueing, spec.clients.attemptTimeout, spec.clients.operationDeadline,
      spec.group.raft.electionTimeout.lowerBound,
    ]
    resolution = timeouts.compactMap { $0 }.reduce(min(resolution, Self.longestGap)) { min($0, $1 / 5) }
    if let targets = spec.clients.maximumQueueing {
      resolution = min(resolution, min(targets.reads, targets.writes) / 2)
    }
    defer { weights.keyStride = max(weights.write, strideForMemory) }
    if let obstacle = obstacle(on: lasting) {
      if expectsWeight(isRead: true) || expectsWeight(isRead: false) {
        obstacles = ["no operation is weighted, because \(obstacle)"]
      }
      return
    }
    if spec.group.count > 1 {
      shares = GroupShares.estimate(for: spec.workload.map(\.load), groups: spec.group.count, samples: 1 << 12)
      // With r of g groups that is r (1 - r / g), and it may lead any number of those that it holds.
      let groups = Double(spec.group.count)
      let held = min(Double(MachineLayout(spec)?.mostReplicas ?? 1), groups / 2)
      burst = max(1, held * (1 - held / groups))
    }
    let (read, write) = (choose(isRead: true), choose(isRead: false))
    weights = OperationWeights(read: read, write: write, resolution: resolution)
    if observersServeAllReads {
      let limit = readLimits(on: machines, streams: spec.busySites.count).map(\.weight).min() ?? 1
      weights.readAtMember = max(1, Int(min(Double(read), limit)))
    }
    (weights.gaps.read, weights.gaps.write, weights.rareLoss) = (
      gap(isRead: true).span, gap(isRead: false).span, rareLoss
    )
  }

  /// Which key an operation has matters only for conflicts, the size of the state and the load of groups. Where it does not, a
  /// run may write fewer keys, and so hold fewer values.
  private var strideForMemory: Int {
    guard resolution > .zero, spec.system != .multiRaft, keyObstacle == nil else { return 1 }
    let replicas = spec.nodes.count + spec.fleet.observers.reduce(0) { $0 + $1.count }
    let keys = spec.workload.map { Double($0.load.keyCount) }.max() ?? 0
    let written = min(keys, peakRate(isRead: false) * spec.duration.seconds)
    let fitting = Double(Self.writtenBytes) / Double(valueBytes.upperBound + 2 * Self.overheadBytes * replicas)
    return written > fitting ? Int((keys / fitting).rounded(.up)) : 1
  }

  private var rareLoss: Double {
    let segments = Double(valueBytes.upperBound / TCPSegment.payloadBytes + 1)
    let perRoundTrip =
      (peakRate(isRead: true) + peakRate(isRead: false)) * segments * (roundTrips.max() ?? .zero).seconds
    return Self.lossyRoundTrips / max(1, perRoundTrip)
  }

  /// 2 % of the tightest SLO, or without one of the longest round trip; twice that for a load that takes long to simulate. A lax SLO
  /// must not blur latencies far below it.
  private var automaticResolution: TimeSpan {
    let roundTrip = roundTrips.max() ?? .zero
    let objective = [spec.objectives.read, spec.objectives.write].compactMap { $0 }.min()
    let isCostly = peakRate(isRead: true) + peakRate(isRead: false) >= Self.costlyRate
    return min((objective ?? roundTrip) / (isCostly ? 25 : 50), max(roundTrip / 10, .milliseconds(1)))
  }

  /// The link model that a fault may produce.
  private static func link(after timed: TimedFault) -> LinkModel? {
    guard let patch = timed.fault.linkPatch else { return nil }
    var link = LinkModel(delay: .zero)
    (link.queueLimit, link.jitter) = (patch.queueLimit ?? link.queueLimit, patch.jitter ?? link.jitter)
    if case .limited(let bandwidth) = patch.bandwidth { link.bandwidth = bandwidth }
    return link
  }

  private func obstacle(on links: ArraySlice<LinkModel>) -> String? {
    if resolution == .zero { return "neither an SLO nor a delay gives a scale for the resolution" }
    if spec.workload.contains(where: \.isClosedLoop) { return "the clients of a closed loop wait for each reply" }
    if spec.clients.serverAvoidance < Self.longestGap { return "clients.avoid_silent would end between two bundles" }
    if spec.system == .multiRaft, RunFeatures(spec).policyChoosesPools {
      return "the policy may move keys between groups"
    }
    if spec.group.count > 1, uses(.scan, .insert) { return "scans and inserts cannot be bundled by group" }
    if links.contains(where: { $0.ordering == .unordered }) { return "reordering affects single messages" }
    let jitters = self.links.flatMap { [$0.jitter] + ($0.routes?.classes.compactMap(\.jitter) ?? []) }
    if let hold = spec.links.jitterHold, jitters.contains(where: { hold < JitterProcess.leastHold(for: $0) }) {
      return "with this links.jitter_hold, delays depend on the number of messages"
    }
    if links.map(\.loss).max() ?? 0 > rareLoss {
      return "at this load, a loss above \(Float(rareLoss * 1e6)) ppm makes TCP's window depend on single segments"
    }
    if spec.fleet.readIndex == .quorum { return "the messages of quorum reads are not modelled" }
    return spec.group.raft.thriftInterval > .zero ? "group.thrift depends on the number of messages" : nil
  }

  /// The longest gap between a site's bundles, so that each group gets them often enough.
  private func gap(isRead: Bool) -> (span: TimeSpan, reason: String) {
    // TCP keeps a window of twice what a round trip carries, and a bundle that exceeds it waits for another round trip.
    let window = roundTrips.filter { $0 > resolution / 2 }.reduce(Self.longestGap) { min($0, $1 + $1 / 2) }
    var gap = (span: Self.longestGap, reason: "the sites' rates would leave long gaps between bundles")
    if window < gap.span {
      gap = (
        window, "a bundle would wait a round trip for TCP's window, which is too long for a resolution of \(resolution)"
      )
    }
    if isRead, spec.workload.contains(where: { $0.load.consistency == .bounded }), resolution < gap.span {
      gap = (resolution, "a whole bundle would wait for each refresh of bounded reads")
    }
    return (TimeSpan(seconds: gap.span.seconds * (groupShares(isRead: isRead).min() ?? 1)), gap.reason)
  }

  private mutating func choose(isRead: Bool) -> Int {
    guard let rate = spec.workload.flatMap({ rates(of: $0, isRead: isRead).joined() }).max(), rate > 0 else { return 1 }
    let (gap, slots) = (gap(isRead: isRead), Double(min(spec.clients.openLoopSessions, spec.clients.queueLimit)))
    var limits = [
      Limit(weight: rate * gap.span.seconds, reason: gap.reason),
      Limit(weight: slots / Self.bundlesPerLimit, reason: "clients.sessions or clients.queue_limit is small"),
    ]
    let readers = observersServeAllReads ? fleetMachines : machines
    limits += isRead ? readLimits(on: readers, streams: areReadsLocal ? 1 : spec.busySites.count) : writeLimits
    let lowest = limits.reduce(limits[0]) { $1.weight < $0.weight ? $1 : $0 }
    if lowest.weight < 2, expectsWeight(isRead: isRead) {
      obstacles.append("\(isRead ? "reads" : "writes") are not weighted, because \(lowest.reason)")
    }
    return max(1, Int(lowest.weight))
  }

  /// The positive rates of each site.
  private func rates(of phase: WorkloadPhase, isRead: Bool) -> [[Double]] {
    let fraction = phase.load.mix.fraction(ofReads: isRead)
    return phase.sites.map { site in
      let rates: [Double] =
        switch phase.arrival(at: site) {
        case .closed: []
        case .poisson(let rate), .constant(let rate): [rate]
        case .trace(let points): points.filter { phase.load.start + $0.time < spec.duration }.map(\.rate)
        }
      return rates.filter { $0 > 0 }.map { $0 * fraction }
    }
  }

  private func expectsWeight(isRead: Bool) -> Bool {
    spec.resolution != nil || peakRate(isRead: isRead) >= Self.highRate
  }

  private func peakRate(isRead: Bool) -> Double {
    spec.workload.map { rates(of: $0, isRead: isRead).reduce(0) { $0 + ($1.max() ?? 0) } }.max() ?? 0
  }

  private func groupShares(isRead: Bool) -> [Double] {
    shares.flatMap { isRead ? $0.reads : $0.writes }.filter { $0 > 0 }
  }

  /// Of the busiest group.
  private var peakWriteRate: Double { peakRate(isRead: false) * (groupShares(isRead: false).max() ?? 1) }

  /// At the peak rate, without weights: the writes of one turn share an append.
  private var appendsPerWrite: Double {
    let perTurn = peakWriteRate * spec.machine(of: spec.memberType).cpuPerTurn.seconds
    return 1 / (perTurn + exponential(-perTurn))
  }

  private func uses(_ kinds: OperationKind...) -> Bool { spec.workload.contains { $0.load.mix.share(of: kinds) > 0 } }

  private var valueBytes: ClosedRange<Int> {
    let sizes = spec.workload.map(\.load.value.range)
    return (sizes.map(\.lowerBound).min() ?? 0)...(sizes.map(\.upperBound).max() ?? 0)
  }

  private func hasObservers(at site: Int) -> Bool {
    spec.fleet.observers.contains { $0.site == spec.sites[site] && $0.count > 0 }
  }

  private var observersServeAllReads: Bool {
    spec.clients.linearizableReads == .leader && spec.busySites.allSatisfy(hasObservers)
  }

  private var areReadsLocal: Bool {
    spec.busySites.allSatisfy { site in
      switch spec.clients.linearizableReads {
      case .nearest, .followers:
        hasObservers(at: site) || spec.nodes.contains { $0.isFullVoter && $0.site.slot == site }
      case .leader: hasObservers(at: site)
      case .leaderOnly: false
      }
    }
  }

  private func readLimits(on machines: [MachineModel], streams: Int) -> [Limit] {
    if uses(.append) { return [Limit(weight: 1, reason: "appends let values grow without bound")] }
    if spec.group.raft.readBatchInterval > resolution {
      return [Limit(weight: 1, reason: "group.read_batch exceeds the resolution")]
    }
    let keys = uses(.scan) ? spec.clients.longestScan : 1
    return serviceLimits(
      on: machines, bytes: keys * valueBytes.upperBound + Self.overheadBytes, keys: keys, copies: 1, streams: streams,
      isVariable: valueBytes.count > 1 || uses(.scan, .delete))
  }

  /// Why the key of each write matters.
  private var keyObstacle: String? {
    if uses(.insert, .delete, .append) || Set(spec.workload.map(\.load.value)).count > 1 {
      return "each of them changes the size of the state"
    }
    if spec.group.raft.readLeases != nil { return "reads under a lease wait for the keys of single writes" }
    return uses(.compareAndSwap) ? "the swaps of a bundle would not conflict" : nil
  }

  private var writeLimits: [Limit] {
    if let keyObstacle { return [Limit(weight: 1, reason: keyObstacle)] }
    let raft = spec.group.raft
    let sync = (machines.map(\.diskSync).max() ?? .zero) + (spec.faults.compactMap(\.fault.diskDelay).max() ?? .zero)
    // A bundle waits for the rest of an fsync as separate writes would, on average.
    if sync > resolution * 2 || raft.writeBatchInterval > .zero {
      return [Limit(weight: 1, reason: "bundles would not wait for group commit")]
    }
    // A full window makes appends bunch up and adds up to a round trip, which bundles do not reproduce.
    let writesPerWindow = Double(raft.maximumInflightMessages) / appendsPerWrite
    let writesInFlight = peakWriteRate * ((roundTrips.max() ?? .zero) + sync).seconds * 1.25
    if writesInFlight > writesPerWindow {
      let needed = Int((writesInFlight * appendsPerWrite).rounded(.up))
      return [Limit(weight: 1, reason: "their appends may fill group.max_inflight unless it is at least \(needed)")]
    }
    let (bytes, streams) = (valueBytes.upperBound + Self.overheadBytes, spec.busySites.count)
    let observers = spec.fleet.observers.reduce(0) { $0 + $1.count }
    let feeds = spec.fleet.feed == .leader ? observers : RunFeatures(spec).hasObservers ? 1 : 0
    let disk = machines.compactMap(\.diskThroughput).min()?.time(forBytes: bytes * streams) ?? .zero
    let window = min(raft.maximumInflightBytes, raft.maximumUncommittedBytes) / bytes
    let entries = Double(min(window, spec.group.snapshotEvery ?? .max)) / Self.bundlesPerLimit
    let batch = Double(min(raft.maximumEntriesPerMessage, raft.maximumBytesPerMessage / bytes, raft.promotionLag)) / 4
    return serviceLimits(
      on: machines, bytes: bytes, keys: 1, copies: max(1, spec.nodes.count - 1 + feeds), streams: streams,
      isVariable: valueBytes.count > 1 || uses(.readModifyWrite)) + [
        Limit(
          weight: resolution.seconds / 2 / burst / disk.seconds, reason: "a bundle would take too long on the disk"),
        Limit(weight: min(entries, batch), reason: "the group's batches, windows or snapshot intervals are small"),
      ]
  }

  /// The limits imposed by CPUs, NICs and links, for an operation that a node sends `copies` times and receives from
  /// `streams` sites.
  private func serviceLimits(
    on machines: [MachineModel], bytes: Int, keys: Int, copies: Int, streams: Int, isVariable: Bool
  ) -> [Limit] {
    let wireBytes = TCPSegment.wireBytes(inFullSegments: bytes) * copies
    let service = machines.reduce(0.0) { longest, machine in
      let message = machine.cpuPerMessage.seconds + machine.cpuPerKibibyte.seconds * Double(bytes) / 1_024
      let cpu =
        machine.cpuPerTurn.seconds / 64 + message * Double(copies + 1) + machine.cpuPerOperation.seconds * Double(keys)
      return max(longest, cpu, machine.egress?.time(forBytes: wireBytes).seconds ?? 0)
    }
    let link = links.compactMap(\.bandwidth).min()?.time(forBytes: wireBytes).seconds ?? 0
    let queue = Double(links.map(\.queueBytes).min() ?? .max) / Double(wireBytes)
    // The bundles of all sites may coincide. Bundles of varying size also queue behind each other.
    let budget = resolution.seconds * 0.75 / Double(streams) / burst / (isVariable ? 4 : 1)
    return [
      Limit(weight: budget / service, reason: "a bundle would take too long on a CPU or a NIC"),
      Limit(weight: budget / Self.hops / link, reason: "a bundle would take too long on a link"),
      Limit(weight: queue / 16, reason: "a link's queue would hold too few bundles"),
    ]
  }
}

extension Fault {
  /// The delay that a slow disk adds to each fsync.
  fileprivate var diskDelay: TimeSpan? { arguments[Arguments.Key<TimeSpan>(name: "slower_by")] }
}
