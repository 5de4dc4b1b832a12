import HeapModule
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftNetworkModel
import RaftNodeHarness
import RaftRecords
import RaftRuntime
import RaftTraces
import RaftVerification
import RaftWorkload

/// Merges the reports of all processes in time order, and turns them into traces and checks.
struct ReportMerger {
  private struct ReportedEvent: Comparable {
    enum What {
      case report(NodeID, NodeReport)
      case command(CommandRecord)
      case record(OperationRecord)
      case status(NodeID, running: Bool, cause: LeaderLoss)
      case network(Network)
      /// A group was added or removed, with the reason for an addition.
      case group(GroupID, isThere: Bool, reason: String)
    }

    var at: Instant
    var what: What
    /// Keeps events of one instant in the order in which they were reported.
    var sequence = 0

    static func < (left: Self, right: Self) -> Bool { (left.at, left.sequence) < (right.at, right.sequence) }
    static func == (left: Self, right: Self) -> Bool { left.sequence == right.sequence }
  }

  /// The tracked state of a group.
  private struct FollowedGroup {
    var membership: MembershipTracker
    var watch: LeadershipMonitor
    var effects = AppliedCommands()
  }

  /// The network as it was when the run began.
  let firstNetwork: Network
  /// The routing of keys to groups.
  var router = KeyRouter()
  /// The number of reports received.
  private(set) var count = 0
  /// The sites whose clients were lost with their machine, so that their last requests are unknown.
  var lostClients: [(site: String, at: Instant)] = []
  /// The end of the last operation.
  private(set) var last = Instant.zero

  private let plan: RunPlan
  private var groups: [FollowedGroup] = []
  /// The group of each node, by node ID.
  private var groupOfNode: [GroupID] = []
  /// Nil during the lead-in, all of whose events are dated at time zero.
  private var origin: Instant?
  private var pending = Heap<ReportedEvent>()
  private var nextSequence = 0
  private var audit = DurabilityAudit()
  private var history: History
  private var upNodes: Set<NodeID> = []
  private var upSites: Set<SiteID> = []
  private var samples: TrafficSamples
  /// When the next window of traffic is to begin.
  private var nextWindow: Instant
  /// Short, because a killed process takes its counters with it, and the bill needs them.
  private let trafficWindow: TimeSpan

  init(_ plan: RunPlan, network: Network) {
    self.plan = plan
    firstNetwork = network
    history = History(boundedAge: plan.spec.group.boundedAge, initial: plan.keys)
    samples = TrafficSamples()
    trafficWindow = min(plan.spec.record.windows, .seconds(1))
    nextWindow = .zero + trafficWindow
  }

  // MARK: Groups

  /// Tracks one more group, which has the next ID. `decidedBy` names who requested a group that is added during the
  /// run.
  mutating func follow(_ configuration: Configuration, network: Network, decidedBy: String = "spec") {
    let plan = plan
    groups.append(
      FollowedGroup(
        membership: MembershipTracker(configuration, group: groups.count, decidedBy: decidedBy),
        watch: LeadershipMonitor(configuration, network: network) { plan.endpoint(ofProcess: $0) }))
  }

  /// Registers a new node's group; nodes are registered in ID order.
  mutating func registerNode(in group: GroupID) { groupOfNode.append(group) }

  /// Records each group's initial members.
  func reportInitial(to traces: RunTraces) { for group in groups { group.membership.reportInitial(to: traces) } }

  /// Records that a group was added or removed.
  mutating func set(_ group: GroupID, isThere: Bool, reason: String = "", at now: Instant) {
    insert(ReportedEvent(at: now, what: .group(group, isThere: isThere, reason: reason)))
  }

  private func place(of node: NodeID) -> Int { node.slot < groupOfNode.count ? groupOfNode[node.slot].place : 0 }

  // MARK: Starting

  /// Whether a node's process runs.
  func isUp(_ node: NodeID) -> Bool { upNodes.contains(node) }
  /// Whether the process of a site's clients runs.
  func isUp(_ site: SiteID) -> Bool { upSites.contains(site) }
  /// Records that a site's client process is running.
  mutating func markClientsUp(_ site: SiteID) { upSites.insert(site) }

  /// Sets time zero of the run on the machine's clock. As in the simulator, the run knows who leads, but not how that came about.
  mutating func begin(at origin: Instant) {
    self.origin = origin
    var leadersTerms = groups.map { _ in Term.zero }
    for case .report(let node, .role(.leader, let term, _)) in pending.unordered.map(\.what) {
      leadersTerms[place(of: node)] = max(leadersTerms[place(of: node)], term)
    }
    pending = Heap(
      pending.unordered.filter { event in
        switch event.what {
        case .report(_, .campaign): false
        case .report(let node, .role(_, let term, _)): term >= leadersTerms[place(of: node)]
        default: true
        }
      })
  }

  mutating func setBaseline(_ sample: NodeSample, of node: NodeID, life: UInt64) {
    samples.setBaseline(sample, of: node, life: life)
  }

  // MARK: Ingesting

  /// Adds a report from the node's `life`-th process.
  mutating func ingest(_ report: NodeReport, of node: NodeID, life: UInt64) {
    count += 1
    switch report {
    case .up: upNodes.insert(node)
    case .applied(let command):
      if groups[place(of: node)].effects.add(command, at: node) {
        audit.applied(client: command.client, sequence: command.sequence, at: command.index)
      }
    case .sample(let sample): samples.ingest(sample, of: node, life: life)
    case .role(_, _, let at), .campaign(_, _, let at), .configuration(_, _, let at): add(at, .report(node, report))
    case .ready, .connected, .caughtUp, .failed, .hired, .lost, .snapshot, .notice, .stalled: break
    }
  }

  /// Adds a completed operation.
  mutating func ingest(_ record: OperationRecord) {
    count += 1
    var record = record
    record.intended = time(record.intended)
    record.started = time(record.started)
    record.ended = time(record.ended)
    last = max(last, record.ended)
    insert(ReportedEvent(at: record.ended, what: .record(record)))
  }

  /// Adds the cumulative traffic between a site's clients and the nodes.
  mutating func ingest(_ links: [NodeSample.Link], ofClientsAt site: SiteID) {
    samples.ingest(links, ofClientsAt: site)
  }

  /// Adds a completed command.
  mutating func ingest(_ command: CommandRecord) {
    count += 1
    var command = command
    command.started = time(command.started)
    command.ended = time(command.ended)
    insert(ReportedEvent(at: command.ended, what: .command(command)))
  }

  /// Records what the driver did to a node's process.
  mutating func set(_ node: NodeID, running: Bool, cause: LeaderLoss, at now: Instant) {
    insert(ReportedEvent(at: now, what: .status(node, running: running, cause: cause)))
  }

  /// Records what the driver did to the network.
  mutating func set(_ network: Network, at now: Instant) { insert(ReportedEvent(at: now, what: .network(network))) }

  private func time(_ instant: Instant) -> Instant { .zero + (instant - (origin ?? instant)) }

  private mutating func add(_ at: Instant, _ what: ReportedEvent.What) {
    insert(ReportedEvent(at: max(.zero, time(at)), what: what))
  }

  private mutating func insert(_ event: ReportedEvent) {
    pending.insert(ReportedEvent(at: event.at, what: event.what, sequence: nextSequence))
    nextSequence += 1
  }

  // MARK: Merging

  /// Writes all events up to `moment` to the traces, and returns the leadership changes.
  mutating func merge(through moment: Instant, into recording: RunRecording) throws -> [LeadershipChange] {
    let traces = recording.traces
    var changes: [LeadershipChange] = []
    while let next = pending.min?.at, next <= moment {
      let event = pending.removeMin()
      switch event.what {
      case .command(let command):
        try merge(command, into: traces)
        recording.count(command)
      case .record(let record):
        try recording.record(record, group: router.group(of: record.key).place)
      case .report(let node, let report):
        changes += merge(report, of: node, at: event.at, into: traces)
      case .status(let node, let running, let cause):
        let group = place(of: node)
        let change = groups[group].watch.set(node, running: running, cause: cause, at: event.at)
        changes += recordLeadership(change, of: group, into: traces)
      case .network(let network):
        for group in groups.indices {
          changes += recordLeadership(groups[group].watch.set(network, at: event.at), of: group, into: traces)
        }
      case .group(let group, true, let reason):
        traces.recorder.groupBegan(group.place, at: event.at)
        groups[group.place].membership.reportAdded(at: event.at, reason: reason, into: traces)
      case .group(let group, false, _):
        traces.recorder.groupEnded(group.place, at: event.at)
        groups[group.place].membership.removed(at: event.at, into: traces)
      }
    }
    return changes
  }

  private mutating func merge(_ command: CommandRecord, into traces: RunTraces) throws {
    try traces.record(command)
    guard plan.spec.record.checks != .none else { return }
    if plan.spec.record.history { history.append(command) }
    audit.acknowledged(command)
  }

  private mutating func merge(
    _ report: NodeReport, of node: NodeID, at now: Instant, into traces: RunTraces
  ) -> [LeadershipChange] {
    let group = place(of: node)
    switch report {
    case .role(let role, let term, _):
      return recordLeadership(groups[group].watch.role(role, of: node, term: term, at: now), of: group, into: traces)
    case .campaign(let campaign, let term, _):
      groups[group].watch.campaign(campaign, term: term)
      traces.recorder.campaignStarted(group: group, node: node, term: term, at: now, campaign: campaign)
    case .configuration(let configuration, let index, _):
      groups[group].watch.took(configuration, at: index)
      _ = groups[group].membership.applied(configuration, at: index, by: node, time: now, into: traces)
    default: break
    }
    return []
  }

  private mutating func recordLeadership(
    _ changes: [LeadershipChange], of group: Int, into traces: RunTraces
  ) -> [LeadershipChange] {
    for change in changes {
      traces.recorder.recordLeadership(change, group: group)
      if case .elected(let node, _, let at) = change { groups[group].membership.elected(node, at: at) }
    }
    return changes
  }

  // MARK: Samples

  /// When to sample the nodes next. Waits for outstanding replies, whose work would otherwise count in the next window, but for
  /// at most one window, in case a node is paused.
  var nextSample: Instant { samples.isComplete ? nextWindow : nextWindow + trafficWindow }

  /// Starts a sample of these nodes.
  mutating func beginSample(of nodes: [TrafficSamples.Subject], at now: Instant, into traces: RunTraces) {
    samples.write(into: traces)
    samples.begin(nodes, at: now)
    while nextWindow <= now { nextWindow = nextWindow + trafficWindow }
  }

  /// Whether all sampled nodes have replied.
  var hasAllSamples: Bool { samples.isComplete }

  /// Writes the final sample.
  mutating func endSamples(into traces: RunTraces) { samples.write(into: traces) }

  /// The bytes sent from one site to another, according to the nodes' counters.
  func bytes(from: SiteID, to: SiteID) -> UInt64 { samples.bytes(from: from, to: to) }

  func crossZoneBytes(at site: SiteID) -> UInt64 { samples.crossZoneBytes(at: site) }

  mutating func place(_ node: NodeID, at site: SiteID) { samples.sites[node] = site }

  mutating func place(_ node: NodeID, inZone zone: Int, of count: Int) { samples.zones[node] = (zone, count) }

  // MARK: Checking

  /// The results of the checks.
  func check(failures: [String], comparesReplicas: Bool) -> CheckReport {
    var report = CheckReport()
    guard plan.spec.record.checks != .none else { return report }
    var details = failures
    for group in groups {
      if let found = group.watch.twoLeaders {
        details.append("\(found.first) and \(found.second) both led term \(found.term)")
      }
      details += group.effects.disagreements
    }
    report.add(.invariants, details.isEmpty ? .pass : .fail, details: details)
    if comparesReplicas {
      let replicas = Dictionary(grouping: samples.replicas) { place(of: $0.node) }
      report.add(replicas.sorted { $0.key < $1.key }.flatMap { ReplicaDigest.disagreements(among: $0.value) })
      report.add(audit.result())
    }
    guard plan.spec.record.history else { return report }
    if lostClients.isEmpty {
      report.add(LinearizabilityChecker().check(history))
    } else {
      report.add(
        .linearizability, .unknown,
        details: [
          "the clients at \(lostClients.map(\.site).joined(separator: ", ")) were lost with their operations in flight"
        ])
    }
    return report
  }
}

/// The command at each log index, as applied by any node.
struct AppliedCommands {
  private var commands: ContiguousArray<AppliedCommand?> = []
  /// The first few indexes at which two nodes applied different commands.
  private(set) var disagreements: [String] = []

  /// Records a command that a node applied; returns true if it is the first for its index.
  mutating func add(_ command: AppliedCommand, at node: NodeID) -> Bool {
    let place = Int(clamping: command.index.rawValue)
    guard place < 1 << 26 else { return false }
    while commands.count <= place { commands.append(nil) }
    guard let known = commands[place] else {
      commands[place] = command
      return true
    }
    if known != command, disagreements.count < 10 {
      disagreements.append(
        "\(node) applied command \(command.sequence.rawValue) of client \(command.client.rawValue) at index "
          + "\(command.index), others command \(known.sequence.rawValue) of client \(known.client.rawValue)")
    }
    return false
  }
}
