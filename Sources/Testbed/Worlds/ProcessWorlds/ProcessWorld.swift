import Foundation
import Glibc
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftNetns
import RaftNetworkModel
import RaftPolicies
import RaftRecords
import RaftRuntime
import RaftTraces
import RaftVerification
import RaftWire
import RaftWorkload

/// The backend of the worlds of real processes: a process for each node and an `eraft load` for each site with clients.
///
/// Time is the machine's monotonic clock, counted from the moment at which nodes and clients are told to begin.
final class ProcessWorld: WorldBackend {
  /// The minimum time for which reports are buffered, so that those of several processes are merged in time order.
  static let lag = TimeSpan.milliseconds(200)
  /// The least time between two reads of the pipes. Waking for every report would take a CPU core from the nodes.
  static let pumpInterval = TimeSpan.milliseconds(2)
  /// How long processes may take to start.
  static let timeout = TimeSpan.seconds(30)

  let plan: RunPlan
  let executable: String
  let directory: ProcessDirectory
  let cluster: ClusterID
  let testbed: any Testbed
  /// Nil for eraft's own nodes.
  private let adapter: AdapterDescription?
  private(set) lazy var implementation: any Implementation =
    if let adapter, let namespaces = testbed as? NamespaceTestbed {
      AdaptedNodes(adapter, in: self, on: namespaces)
    } else {
      NativeNodes(in: self)
    }
  let administration = AdministrationQueue()
  let recording: RunRecording
  /// The events that the engine has not collected yet.
  var events: [WorldEvent] = []
  var nodes: [ProcessNode] = []
  var loads: [SiteLoad] = []
  var network: Network
  /// The last update sent for each link.
  var toldLinks: [LinkKey: LinkUpdate] = [:]
  /// The first link update that each running node did not get, as a remark.
  var missedLinkUpdates: [NodeID: Remark] = [:]
  /// The handlers of outstanding admin requests.
  var awaited: [Int: (ProcessWorld, AdministrationQueue.Answer) -> Void] = [:]
  var adminCommandCount = 0
  var leaseSites: Set<SiteID>? { didSet { sendLeaseSites() } }

  /// All groups, including removed ones, by ID.
  var memberGroups: [ProcessGroup]
  /// The key move between groups that is in progress, if any.
  var move: ProcessKeyMove?
  let moverReplies = MoverReplies()

  var merger: ReportMerger
  /// Nil without a policy, and after the run: the bill counts the bytes of `traffic.csv`.
  var epochSamples: EpochSamples?
  /// Time zero of the run on the machine's clock; nil before the start.
  var origin: Instant?
  /// The failures of nodes and load processes.
  var failures: [String] = []
  /// Why the run cannot go on.
  var haltReason: String?
  var harness = HarnessDelays()
  var hostDelays = HostDelays()
  /// When the pipes were last read, by the machine's clock.
  var lastPump = Instant.zero

  /// When the run ended; nil while it is in progress.
  private var stopped: Instant?

  init(
    _ plan: RunPlan, provider: ProviderSession?, executable: String, keepsFiles: Bool,
    openRecording: () throws -> RunRecording
  ) throws {
    let spec = plan.spec
    adapter = try spec.adapter.map { try AdapterDescription(of: $0, executable: executable) }
    try adapter?.check(spec)
    var generator = SystemRandomNumberGenerator()
    let cluster = ClusterID(high: generator.next(), low: generator.next())
    // Before any file is created, so that a shortage of file descriptors is detected first.
    let testbed = try Self.testbed(of: plan, provider: provider, cluster: cluster, executable: executable)
    recording = try openRecording()
    let ends = plan.nodes.map(\.site) + spec.sites.indices.map { SiteID(UInt16($0)) }
    let network = try Network(plan.links, endpoints: ends, seed: spec.seed)
    for node in plan.nodes {
      let place = NewEndpoint(
        end: .node(node.id), name: node.name, site: node.site, endpoint: EndpointID(UInt32(node.id.slot)),
        egress: plan.machine(of: node.placement.instance).egress)
      nodes.append(
        ProcessNode(
          id: node.id, name: node.name, site: node.site, role: node.origin == .voter ? .voter : .learner,
          address: try testbed.allocateAddress(place), type: node.placement.instance))
    }
    for site in spec.busySites {
      let place = NewEndpoint(
        end: .clients(SiteID(UInt16(site))), name: "clients@\(spec.sites[site])", site: SiteID(UInt16(site)),
        endpoint: EndpointID(UInt32(plan.nodes.count + site)))
      _ = try testbed.allocateAddress(place)
    }
    self.directory = try ProcessDirectory(in: recording.traces.directory.path, keeps: keepsFiles)
    self.plan = plan
    leaseSites = plan.leaseSites
    self.cluster = cluster
    self.testbed = testbed
    self.network = network
    self.executable = executable
    memberGroups = [ProcessGroup(plan.configuration)]
    merger = ReportMerger(plan, network: network)
    if spec.policy.choice != .none { epochSamples = EpochSamples(epoch: spec.epochLength) }
    for _ in nodes { merger.registerNode(in: .first) }
    merger.follow(plan.configuration, network: network)
    if spec.system == .multiRaft { divideKeys(among: spec.group.count) }
    merger.reportInitial(to: traces)
    if let congestion = testbed.congestion { traces.recordCongestionControl(congestion.rawValue) }
    if let adapter { traces.recordImplementation(adapter.name) }
  }

  /// Creates the testbed that hosts the world's processes.
  private static func testbed(of plan: RunPlan, provider: ProviderSession?, cluster: ClusterID, executable: String)
    throws -> any Testbed
  {
    let ports = plan.spec.ports ?? FreePorts.usual
    if plan.spec.world == .remote {
      return try RemoteTestbed(plan.spec, provider: provider, ports: ports, cluster: cluster, executable: executable)
    }
    guard plan.spec.world == .netns else { return try LoopbackTestbed(ports: ports, cluster: cluster) }
    let fleet = plan.spec.fleet.secretaries + plan.spec.fleet.observers
    let members = plan.nodes.count + (plan.spec.group.count - 1) * plan.initialNodes.count
    return try NamespaceTestbed(
      cluster: cluster, hosts: members + plan.spec.busySites.count + fleet.reduce(0) { $0 + $1.count },
      for: plan.spec)
  }

  var traces: RunTraces { recording.traces }

  var now: Instant { stopped ?? origin.map { .zero + (MonotonicClock.now - $0) } ?? .zero }

  var progress: WorldProgress {
    WorldProgress(
      known: known, hasOperationsInFlight: !loads.allSatisfy(\.isDone), isHalted: haltReason != nil,
      events: UInt64(merger.count))
  }

  /// The time up to which all reports are complete. On a busy machine a load process may lag, and operations must be
  /// recorded in order. So must the loss of a machine, which is detected only after a silence.
  private var known: Instant {
    guard stopped == nil else { return .distantFuture }
    let sampled = min(
      now - Self.lag, epochSamples?.known ?? .distantFuture, testbed.machines?.heardThrough ?? .distantFuture)
    return loads.reduce(sampled) { $1.isDone ? $0 : min($0, $1.told) }
  }

  func start(isInterrupted: () -> Bool, progress: (RunProgress) -> Void, launchFleet: () throws -> Void) throws {
    if let failure = failures.first { throw RunError(failure) }
    try directory.write(StoredSpec(plan.spec))
    try placeInitialProcesses(isInterrupted, progress)
    do {
      try implementation.prepare(isInterrupted, progress)
      try startProcesses(isInterrupted, launchFleet: launchFleet)
    } catch {
      // The loss of a machine explains the exit of its processes.
      testbed.machines?.poll()
      throw testbed.machines?.failure.map { RunError($0) } ?? error
    }
  }

  func advance(to limit: Instant, nextCut: CutFinder) throws {
    let longest = TimeSpan.milliseconds(move == nil ? 20 : 1)
    pump(for: max(.zero, min(limit, merger.nextSample, now + longest) - now))
    if let failure = testbed.machines?.failure { throw RunError(failure) }
    hostDelays.sampleLoad(at: now)
    sampleEpoch()
    dispatchAdminReplies()
    moveKeys()
  }

  func collect(through limit: Instant) throws -> [WorldEvent] {
    defer { events.removeAll() }
    for case .elected(let node, _, let at) in try merger.merge(through: min(known, limit), into: recording) {
      events.append(.elected(node, in: nodes[node.slot].group, at: at))
    }
    return events
  }

  func sampleTraffic() {
    if now >= merger.nextSample { sample() }
  }

  func stop(isComplete: Bool) -> Instant {
    epochSamples = nil
    for load in loads where !load.isDone { load.child.send("abandon") }
    while !loads.allSatisfy(\.isDone) { pump(for: .milliseconds(20)) }
    let ended = now
    // The last commands must reach every replica before replicas are compared.
    let settled = ended + plan.grace + plan.longestDelay
    while now < settled { pump(for: settled - now) }
    // A machine that has just gone silent may have been lost during the run.
    while testbed.machines?.heardThrough ?? .distantFuture < ended { pump(for: .milliseconds(20)) }
    sample()
    let answered = now + .seconds(1)
    while now < answered, !merger.hasAllSamples { pump(for: .milliseconds(10)) }
    implementation.finish()
    tearDown()
    traces.recordHost(cores: HostDelays.cores, load: hostDelays.highestLoad)
    merger.endSamples(into: traces)
    for order in testbed.switchCommands { traces.recorder.recordSwitchCommand(order.order, at: order.at) }
    stopped = isComplete ? max(ended, merger.last) : ended
    return now
  }

  func check() -> (report: CheckReport, remarks: [Remark]) {
    var report = merger.check(failures: failures, comparesReplicas: implementation.isInstrumented)
    if loads.contains(where: { testbed.clock(of: .clients($0.site)).exceededDrift }) {
      report.doubtLinearizability(
        because: "the clock of a machine with clients jumped or drifted too fast, which can cause a false violation")
    }
    let missed = missedLinkUpdates.sorted { $0.key < $1.key }.map(\.value)
    let lost = merger.lostClients.map { Remark(.clientsLost, ["site": $0.site, "at_s": $0.at.seconds]) }
    let halt = haltReason.map { [Remark(.adapterFailed, ["reason": $0.replacing("\n", with: " ")])] } ?? []
    return (report, halt + missed + lost + testbed.remarks + harness.remarks + hostDelays.remarks(over: now - .zero))
  }

  /// Terminates all processes and cleans up after them.
  func tearDown() {
    for child in nodes.compactMap(\.child) + loads.map(\.child) { child.deliver(signal: SIGKILL) }
    for slot in nodes.indices {
      nodes[slot].child?.end()
      nodes[slot].child = nil
    }
    for load in loads { load.child.end() }
    testbed.close()
    directory.remove()
  }
}

extension CheckReport {
  /// Turns a violation of linearizability into `unknown`.
  fileprivate mutating func doubtLinearizability(because reason: String) {
    var report = CheckReport()
    for item in items {
      let isDoubted = item.check == .linearizability && item.verdict == .fail
      report.add(item.check, isDoubted ? .unknown : item.verdict, details: (isDoubted ? [reason] : []) + item.details)
    }
    self = report
  }
}
