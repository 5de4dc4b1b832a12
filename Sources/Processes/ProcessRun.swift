import Foundation
import Glibc
import Raft
import RaftBase
import RaftCloud
import RaftDriver
import RaftEmulation
import RaftExperiment
import RaftPolicies
import RaftRuntime
import RaftSimulation
import RaftTraces
import RaftVerification
import RaftWideArea
import RaftWire
import RaftWorkload

/// One execution of a spec with real processes on this machine: an `eraft node` for each node, an `eraft load` for each site
/// with clients, links emulated by whoever sends.
///
/// It drives, records and checks as ``ExperimentRun`` does. Time is that of the machine's monotonic clock, which all
/// processes share, and counts from the moment at which nodes and clients are told to begin.
package struct ProcessRun: ~Copyable {
  /// How long reports are held back at least, so that those of several processes are taken in the order of time.
  static let lag = TimeSpan.milliseconds(200)
  /// How long processes may take to start.
  static let timeout = TimeSpan.seconds(30)

  package let plan: RunPlan
  let executable: String
  let directory: ProcessDirectory
  let cluster: ClusterID
  let testbed: any Testbed
  let administration = AdministrationQueue()
  /// Never replaced; a variable for the reason that ``ExperimentRun`` gives.
  package var traces: RunTraces
  package var timeline: Schedule
  package var random: RandomSource
  var nodes: [ProcessNode] = []
  /// The load processes, by the site of their clients, and up to when each has told what ended.
  var loads: [(site: SiteID, child: PipedProcess, clock: HostClock, isDone: Bool, told: Instant)] = []
  var network: Network
  /// What each pair of ends was told of the link between them.
  var toldLinks: [LinkKey: LinkUpdate] = [:]
  package var fleet: FleetManager
  package var epochs: EpochLoop?
  package var actions = ActionLog()
  package var faults = FaultLog()
  /// What is to be done with answers that have not come.
  var awaited: [Int: (inout ProcessRun, AdministrationQueue.Answer) -> Void] = [:]
  var orderCount = 0

  /// The groups that there are or were, by number.
  var memberGroups: [ProcessGroup]
  /// Keys that are being moved between groups, and the answers that came of it.
  var move: ProcessKeyMove?
  let moverReplies = MoverReplies()
  /// Groups that are led from elsewhere and about to be brought home.
  var comingHome: Set<GroupID> = []

  var merger: ReportMerger
  /// The moment from which the run counts, by the machine's clock; nil before it began.
  var origin: Instant?
  /// What real providers said of machines that they take back, a sentence each.
  var notices: [String] = []
  /// What nodes and loads said of their failing.
  var failures: [String] = []

  /// Prepares a run whose traces go to `directory`. `executable` is the path of this program; `keepsFiles` leaves the
  /// processes' files in the run directory.
  ///
  /// Throws when the spec or the directory cannot be used, or when `policies` has no policy of the spec's name.
  package init(
    _ spec: ExperimentSpec, directory: String, executable: String, keepsFiles: Bool = false,
    policies: PolicyRegistry = PolicyRegistry()
  ) throws {
    let plan = try RunPlan(spec)
    let epochs = try EpochLoop(spec, policies)
    var generator = SystemRandomNumberGenerator()
    let cluster = ClusterID(high: generator.next(), low: generator.next())
    // Before any file: where descriptors are short, it is known now.
    let testbed = try Self.testbed(of: plan, cluster: cluster, executable: executable)
    let fleet = try FleetManager(spec)
    let recorder = Recorder(names: plan.names, settings: try plan.recorderSettings)
    let traces = try RunTraces(
      path: directory,
      manifest: Manifest(
        name: spec.name, world: spec.world.rawValue, seed: spec.seed, spec: spec.canonicalYAML, version: Version.current
      ),
      recorder: recorder, history: spec.record.history, initial: plan.keys, switchOrders: spec.world == .netns)
    let ends = plan.nodes.map(\.site) + spec.sites.indices.map { SiteID(UInt16($0)) }
    let network = try Network(plan.links, endpoints: ends, seed: spec.seed)
    for node in plan.nodes {
      let place = NewEndpoint(
        end: .node(node.id), name: node.name, site: node.site, siteName: spec.sites[node.site.slot],
        guest: node.origin == .voter ? .voter : .learner, endpoint: EndpointID(UInt32(node.id.slot)))
      nodes.append(
        ProcessNode(
          id: node.id, name: node.name, site: node.site, role: node.origin == .voter ? .voter : .learner,
          address: try testbed.settle(place), machine: MemberMachine(type: plan.memberType)))
    }
    for site in spec.busySites {
      let place = NewEndpoint(
        end: .clients(SiteID(UInt16(site))), name: "clients@\(spec.sites[site])", site: SiteID(UInt16(site)),
        siteName: spec.sites[site], guest: .clients,
        endpoint: EndpointID(UInt32(plan.nodes.count + site)))
      _ = try testbed.settle(place)
    }
    self.directory = try ProcessDirectory(in: directory, keeps: keepsFiles)
    self.plan = plan
    self.cluster = cluster
    self.testbed = testbed
    self.traces = traces
    self.network = network
    self.executable = executable
    self.fleet = fleet
    self.epochs = epochs
    timeline = Schedule(plan)
    random = RandomSource(seed: spec.seed, stream: 0xFA17)
    memberGroups = [ProcessGroup(plan.configuration)]
    merger = ReportMerger(plan, network: network)
    for _ in nodes { merger.noteNode(in: .first) }
    merger.follow(plan.configuration, network: network)
    if spec.system == .multiRaft { divideKeys(among: spec.group.count) }
    merger.reportInitial(to: traces)
  }

  /// Where the processes of a world stand.
  private static func testbed(of plan: RunPlan, cluster: ClusterID, executable: String) throws -> any Testbed {
    if plan.spec.world == .remote {
      return try RemoteTestbed(plan.spec.hosts, cluster: cluster, executable: executable)
    }
    guard plan.spec.world == .netns else { return try LoopbackTestbed(cluster: cluster) }
    let fleet = plan.spec.fleet.secretaries + plan.spec.fleet.observers
    let members = plan.nodes.count + (plan.spec.group.count - 1) * plan.initialNodes.count
    return try NamespaceTestbed(
      cluster: cluster, hosts: members + plan.spec.busySites.count + fleet.reduce(0) { $0 + $1.count },
      capturesPackets: plan.spec.record.packets)
  }

  /// Runs to the end, or until `isInterrupted` says so; `progress` is told how far it has come. No process is left.
  package consuming func run(
    isInterrupted: () -> Bool = { false }, progress: (RunProgress) -> Void = { _ in }
  ) throws -> (outcome: RunOutcome, links: LinkReport?) {
    defer { tearDown() }
    if let failure = failures.first { throw RunRefusal(failure) }
    try directory.write(plan.spec.canonicalYAML, to: "spec.yaml")
    try loadKeys(isInterrupted, progress)
    try launch(isInterrupted)
    let end = Instant.zero + plan.spec.duration
    var wasInterrupted = false
    while !loads.allSatisfy(\.isDone) || now < end {
      if !wasInterrupted, isInterrupted() {
        wasInterrupted = true
        for load in loads { load.child.send("abandon") }
      }
      if wasInterrupted, loads.allSatisfy(\.isDone) { break }
      try step(waiting: min(timeline.next, merger.nextSample, now + .milliseconds(20)), until: end)
      progress(RunProgress(done: min(now, end) - .zero, total: end - .zero, events: UInt64(merger.count)))
    }
    return try finish(isComplete: !wasInterrupted)
  }

  /// Waits for reports until a moment at most, and does all that is due; epochs end until the `end` of the run.
  private mutating func step(waiting moment: Instant, until end: Instant) throws {
    pump(for: max(.zero, min(moment - now, move == nil ? moment - now : .milliseconds(1))))
    takeAnswers()
    moveKeys()
    let known = known
    // An epoch ends when all of it is known; what it was is told as of its end.
    while let epochEnd = epochs?.end, epochEnd < end, epochEnd <= known {
      try settle(through: epochEnd)
      endEpoch(at: epochEnd)
    }
    // What ends later than the run belongs to no epoch.
    try settle(through: min(known, end))
    catchUp()
    if now >= merger.nextSample { sample() }
  }

  /// Up to when everything is known: on a busy machine a load may fall behind, and operations must be taken in their order.
  private var known: Instant { loads.reduce(now - Self.lag) { $1.isDone ? $0 : min($0, $1.told) } }

  private mutating func settle(through moment: Instant) throws {
    for change in try merger.settle(through: moment, into: traces, &epochs) {
      guard case .elected(let node, _, let at) = change else { continue }
      seen(.leads(node), at: at)
      watchHome(of: nodes[node.slot].group)
    }
  }

  private mutating func finish(isComplete: Bool) throws -> (outcome: RunOutcome, links: LinkReport?) {
    let ended = now
    // What the last commands led to shall have come everywhere before replicas are compared.
    let settled = ended + plan.grace + plan.longestDelay
    while now < settled { pump(for: settled - now) }
    sample()
    let answered = now + .seconds(1)
    while now < answered, !merger.hasAllSamples { pump(for: .milliseconds(10)) }
    tearDown()
    let planned = min(ended, .zero + plan.spec.duration)
    try settle(through: planned)
    merger.endSamples(into: traces)
    endEpoch(at: planned, isLast: true)
    try settle(through: .distantFuture)
    let end = max(ended, .zero + plan.spec.duration, merger.last)
    try closeBooks(at: isComplete ? .zero + plan.spec.duration : ended)
    for order in testbed.switchOrders { traces.recorder.switchOrder(order.order, at: order.at) }
    faults.finish(at: Moment(run: end, simulated: end), in: traces)
    let report = merger.check(failures: failures)
    let otherRemarks = notices + actions.remarks + testbed.remarks
    let (summary, manifest) = try traces.finish(at: isComplete ? end : ended, complete: isComplete) { _ in
      report.verdict.rawValue
    } remarks: {
      RunRemarks.on($0) + otherRemarks
    }
    var links: LinkReport?
    if plan.spec.record.packets {
      links = try LinkVerification.verify(run: traces.directory.path)
      try links?.write(to: traces.directory)
    }
    let outcome = RunOutcome(
      directory: traces.directory.path, summary: summary, totals: traces.totals, report: report,
      names: traces.recorder.names, events: UInt64(merger.count), isComplete: isComplete, faults: faults.counts,
      remarks: manifest.remarks)
    return (outcome, links)
  }

  /// Ends all processes and removes what they left.
  private mutating func tearDown() {
    for node in nodes {
      if let child = node.child { testbed.signal(SIGKILL, to: child, of: .node(node.id)) }
    }
    for load in loads { load.child.signal(SIGKILL) }
    for slot in nodes.indices {
      nodes[slot].child?.end()
      nodes[slot].child = nil
    }
    for load in loads { load.child.end() }
    testbed.close()
    directory.remove()
  }
}
