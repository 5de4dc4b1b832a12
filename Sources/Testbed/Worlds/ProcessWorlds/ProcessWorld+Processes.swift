import Foundation
import Glibc
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftNetworkModel
import RaftNodeHarness
import RaftPolicies
import RaftRecords
import RaftRuntime
import RaftTraces
import RaftWire
import RaftWorkload

/// Starts processes and reads their reports.
extension ProcessWorld {
  func startInitialMembers() throws {
    try testbed.open(network, in: directory, executable: executable)
    for member in memberGroups.flatMap(\.first) { try start(member, waits: true) }
  }

  /// Starts the other processes. Once all are up and the lead-in is over, it starts the clock and the load.
  func startProcesses(_ isInterrupted: () -> Bool, launchFleet: () throws -> Void) throws {
    let known = try clientsFile()
    try launchFleet()
    for site in plan.spec.sites.indices {
      let name = plan.spec.sites[site]
      guard plan.spec.workload.contains(where: { $0.sites.contains(name) }) else { continue }
      let here = SiteID(UInt16(site))
      let child = try testbed.start(
        [
          executable, "load", directory.specPath, "--config", known, "--site", name, "--driven",
        ], errors: "\(directory.path)/load-\(site).log", for: .clients(here))
      loads.append(SiteLoad(site: here, child: child, clockAhead: testbed.clock(of: .clients(here)).ahead))
    }
    try wait("the processes did not start", unless: isInterrupted) {
      nodes.allSatisfy { !$0.wasStarted || merger.isUp($0.id) } && loads.allSatisfy { merger.isUp($0.site) }
    }
    try implementation.runLeadIn(unless: isInterrupted)
    let start = MonotonicClock.now
    origin = start
    testbed.begin()
    testbed.machines?.begin(at: start)
    merger.begin(at: start)
    hostDelays.begin(at: start)
    tellReaders()
    for (group, state) in memberGroups.enumerated() {
      guard let leader = state.leader else { continue }
      for load in loads { load.child.send("leads \(group) \(leader.rawValue)") }
    }
    for load in loads { load.child.send("go \((start + load.clockAhead).nanoseconds)") }
    implementation.begin(at: start)
  }

  /// Handles reports before the run until a condition holds.
  func wait(_ failure: @autoclosure () -> String, unless isInterrupted: () -> Bool, until isDone: () throws -> Bool)
    throws
  {
    guard try wait(for: Self.timeout, unless: isInterrupted, until: isDone) else {
      throw RunError("within \(Self.timeout), \(failure())")
    }
  }

  /// The same for a limited time; returns whether the condition holds.
  @discardableResult
  func wait(for timeout: TimeSpan, unless isInterrupted: () -> Bool, until isDone: () throws -> Bool) throws -> Bool {
    let deadline = MonotonicClock.now + timeout
    while try !isDone() {
      pump(for: .milliseconds(20))
      if let failure = haltReason ?? testbed.machines?.failure ?? failures.first { throw RunError(failure) }
      if isInterrupted() { throw RunError("interrupted before the run began") }
      if MonotonicClock.now > deadline { return false }
    }
    return true
  }

  /// Starts a node's process. With `waits`, it gets its start command later, together with the others.
  func start(_ id: NodeID, waits: Bool = false) throws {
    // Its directory and its port must be free again.
    nodes[id.slot].child?.end()
    let node = nodes[id.slot]
    nodes[id.slot].child = try implementation.spawn(node, waits: waits)
    nodes[id.slot].status = .starting
    merger.place(id, at: node.site)
    epochSamples?.place(id, at: node.site)
    (nodes[id.slot].hasCaughtUp, nodes[id.slot].leaseHolders) = (false, [])
    if !node.role.isMember || !node.wasStarted { epochSamples?.recordLaunch(of: id) }
    nodes[id.slot].lives += 1
  }

  /// A node's start-up configuration: the members of a new group know each other, other nodes know all existing nodes.
  func nodeFile(of node: ProcessNode) -> NodeConfiguration {
    var configuration = NodeConfiguration()
    configuration.cluster = cluster
    (configuration.node, configuration.role, configuration.site) = (node.id, node.role, plan.spec.sites[node.site.slot])
    configuration.sites = plan.spec.sites
    configuration.listen = node.address
    configuration.group = plan.spec.group.shared
    if !plan.spec.group.witnesses.isEmpty { configuration.group.witnessLog = plan.spec.witnessLogBytes }
    configuration.group.readLeaseSites = leaseSites?.sorted().map { plan.spec.sites[$0.slot] }
    testbed.adapt(&configuration, to: plan.spec.laidLinks)
    if plan.spec.group.commitQuorum != .majority { configuration.commitQuorum = plan.spec.group.commitQuorum }
    configuration.priority = node.priority.map(Int.init)
    configuration.followerReads = plan.spec.clients.linearizableReads.includesMembers
    configuration.writes = .redirect
    configuration.feed = plan.spec.fleet.feed
    if plan.spec.fleet.readIndex == .quorum { configuration.readIndex = .quorum }
    if node.role == .secretary { configuration.secretaryCapacity = plan.spec.fleet.capacity }
    if node.role.isMember {
      configuration.data = "data-\(node.id.rawValue)"
    } else {
      configuration.life = node.lives + 1
    }
    let first = memberGroups[node.group.place].first
    for other in nodes where other.group == node.group {
      let isFirst = first.contains(other.id)
      // A member that creates its log treats the members in its file as the group's initial configuration.
      guard isFirst || (node.wasStarted || !node.role.isMember) && other.id != node.id && other.status.isUp else {
        continue
      }
      configuration.nodes.append(known(other))
    }
    return configuration
  }

  func known(_ node: ProcessNode) -> KnownNode {
    var known = KnownNode(node: node.id, role: node.role, site: plan.spec.sites[node.site.slot], address: node.address)
    known.isWitness = node.id.slot < plan.nodes.count && plan.nodes[node.id.slot].overrides.isWitness
    return known
  }

  // MARK: Reports

  /// Waits up to `span` for reports, and processes those that arrived.
  func pump(for span: TimeSpan) {
    failures += testbed.drainFailures()
    pollMachines()
    implementation.poll()
    var descriptors: [pollfd] = []
    for node in nodes {
      if let output = node.child?.output {
        descriptors.append(pollfd(fd: output, events: Int16(POLLIN), revents: 0))
      }
    }
    for case let output? in loads.map(\.child.output) {
      descriptors.append(pollfd(fd: output, events: Int16(POLLIN), revents: 0))
    }
    let pause = max(.zero, min(span, lastPump + Self.pumpInterval - MonotonicClock.now))
    if pause > .zero { usleep(UInt32(pause.nanoseconds / 1_000)) }
    let milliseconds = Int32(clamping: ((span - pause).nanoseconds + 999_999) / 1_000_000)
    guard poll(&descriptors, nfds_t(descriptors.count), milliseconds) > 0 else { return }
    lastPump = MonotonicClock.now
    for slot in nodes.indices {
      guard let child = nodes[slot].child else { continue }
      readReports(ofNode: slot)
      if child.isClosed, nodes[slot].child === child { handleExit(of: slot) }
    }
    for place in loads.indices where !loads[place].hasExited {
      readReports(ofLoad: place)
      if loads[place].child.isClosed { handleExit(ofLoad: place) }
    }
  }

  func readReports(ofNode slot: Int) {
    for line in nodes[slot].child?.takeLines() ?? [] { implementation.read(line, from: nodes[slot].id) }
  }

  func readReports(ofLoad place: Int) {
    let clock = testbed.clock(of: .clients(loads[place].site))
    for line in loads[place].child.takeLines() { hear(line, ofLoad: place, clock: clock) }
  }

  private func handleExit(ofLoad place: Int) {
    loads[place].hasExited = true
    let site = loads[place].site
    ifMachineSurvives(.clients(site)) { world in
      guard !exchange(&world.loads[place].isDone, with: true) else { return }
      world.failures.append(
        "the load of \(world.plan.spec.sites[site.slot]) ended before its time: "
          + world.directory.tail(of: "load-\(site.slot).log"))
    }
  }

  func handle(_ report: NodeReport, of id: NodeID) {
    let slot = id.slot
    switch report {
    case .sample(let sample):
      (nodes[slot].leaseHolders, nodes[slot].relayRoutes) = (sample.leaseHolders, sample.relayRoutes)
      if sample.stateBytes > 0 { nodes[slot].stateBytes = sample.stateBytes }
      guard origin != nil else {
        epochSamples?.setBaseline(sample, of: id, life: nodes[slot].lives)
        return merger.setBaseline(sample, of: id, life: nodes[slot].lives)
      }
      epochSamples?.ingest(sample, of: id, life: nodes[slot].lives)
    case .ready(let at):
      handleReady(slot, at: .zero + max(.zero, at - (origin ?? at)))
      sendNotice(to: id)
    case .caughtUp(let bytes, let at): handleCatchUp(slot, bytesReceived: bytes, at: .zero + (at - (origin ?? at)))
    case .stalled(let span): harness.recordStall(of: nodes[slot].name, for: span)
    case .failed(let reason): failures.append("\(nodes[slot].name): \(reason)")
    case .role(let role, let term, _): memberGroups[nodes[slot].group.place].recordRole(role, of: id, in: term)
    case .configuration(let new, let index, _): configurationApplied(new, at: index, by: id)
    case .notice(let timeLeft, let at): handleRevocationNotice(slot, timeLeft, at: .zero + (at - (origin ?? at)))
    default: break
    }
    merger.ingest(report, of: id, life: nodes[slot].lives)
  }

  private func hear(_ line: String, ofLoad place: Int, clock: HostClock) {
    let ahead = loads[place].clockAhead
    var name: String { "the load of \(plan.spec.sites[loads[place].site.slot])" }
    guard let report = LoadReport(line: line, clockAhead: ahead) else {
      if let delay = HostDelay(line: line, clockAhead: ahead) { hostDelays.record(delay, of: name) }
      return
    }
    switch report {
    case .adapterFailed(let fault):
      halt(adapterOf: name, AdapterFault(fault), log: "load-\(loads[place].site.slot).log")
    case .done: loads[place].isDone = true
    case .failed(let reason):
      loads[place].isDone = true
      failures.append("\(name): \(reason)")
    case .up: merger.markClientsUp(loads[place].site)
    case .command(var command):
      // The checker needs an interval that contains the true one.
      command.started = max(origin ?? .zero, clock.driverTimes(of: command.started + ahead).lowerBound)
      command.ended = max(command.started, command.ended, clock.driverTimes(of: command.ended + ahead).upperBound)
      merger.ingest(command)
    case .operation(var record):
      // A new offset must not move an operation before the start of the run.
      let early = max(.zero, (origin ?? .zero) - record.intended)
      (record.intended, record.started, record.ended) = (
        record.intended + early, record.started + early, record.ended + early
      )
      merger.ingest(record)
    case .traffic(let links):
      // An adapter's traffic is counted at the switch.
      if implementation.isInstrumented { recordTraffic(links, ofClientsAt: loads[place].site) }
    case .told(let moment):
      // The offset is corrected for drift only here, and never so far that a later operation would end before an
      // earlier `told`.
      let told = Instant.zero + (moment - (origin ?? moment))
      let correction = min(clock.ahead - ahead, max(.zero, told - loads[place].told))
      (loads[place].clockAhead, loads[place].told) = (ahead + correction, told - correction)
      harness.recordLateness(MonotonicClock.now - (moment - correction))
    case .stalled(let span): harness.recordStall(of: name, for: span)
    case .filled: break
    }
  }

  /// Handles a node that has started listening, and sends it the link changes so far.
  private func handleReady(_ slot: Int, at time: Instant) {
    nodes[slot].status = .running
    nodes[slot].failure = nil
    // By the node's own time: it may have won an election before the driver reads this.
    merger.set(nodes[slot].id, running: true, cause: .crash, at: time)
    toldLinks = toldLinks.filter { $0.key.from != .node(nodes[slot].id) }
    tellLinks()
    let wasStopped = nodes[slot].shutdown.take() != nil
    if nodes[slot].role.isMember {
      if wasStopped { tellServers(of: nodes[slot].group) }
      if memberGroups[nodes[slot].group.place].first.contains(nodes[slot].id) { return }
      implementation.introduce(nodes[slot])
      tellLoads(of: nodes[slot])
    } else {
      events.append(.started(nodes[slot].id))
      guard nodes[slot].role == .observer else { return }
      tellLoads(of: nodes[slot])
      tellReaders()
    }
  }

  /// A node has caught up: clients may read from it.
  private func handleCatchUp(_ slot: Int, bytesReceived: Int, at moment: Instant) {
    nodes[slot].hasCaughtUp = true
    epochSamples?.recordCatchUp(of: nodes[slot].id, bytes: bytesReceived)
    events.append(.ready(nodes[slot].id, at: moment, bytesReceived: origin == nil ? 0 : bytesReceived))
    if nodes[slot].role == .observer { tellReaders() }
    if nodes[slot].role.isMember { tellServers(of: nodes[slot].group) }
  }

  /// A node can no longer lead.
  func handleNodeLost(_ id: NodeID) {
    let group = nodes[id.slot].group.place
    if memberGroups[group].leader == id { memberGroups[group].leader = nil }
  }

  /// Handles a revocation notice from the node's real provider.
  private func handleRevocationNotice(_ slot: Int, _ timeLeft: TimeSpan, at moment: Instant) {
    nodes[slot].isRevoked = true
    testbed.machines?[.node(nodes[slot].id)]?.machine?.hasNotice = true
    events.append(.machine(.noticed(terminatesAt: moment + timeLeft), of: nodes[slot].id))
  }

  private static func seconds(_ span: TimeSpan) -> String { String(format: "%.1f", span.seconds) }

  private func handleExit(of slot: Int) {
    nodes[slot].child?.end()
    nodes[slot].child = nil
    if nodes[slot].status == .over || nodes[slot].status == .down { return }
    let id = nodes[slot].id
    nodes[slot].status = .down
    let cause: LeaderLoss = nodes[slot].isRevoked ? .revocation : nodes[slot].shutdown == nil ? .crash : .stop
    merger.set(id, running: false, cause: cause, at: now)
    handleNodeLost(id)
    if nodes[slot].isRevoked { return events.append(.machine(.lost(at: now), of: id)) }
    if case .inProgress(let restarts) = nodes[slot].shutdown { return handleShutdown(of: id, restarts: restarts) }
    ifMachineSurvives(.node(id)) { [node = nodes[slot]] in $0.implementation.handleExit(of: node) }
  }

  /// Ends the run because of an adapter: from here on, its results would not be those of the system.
  func halt(adapterOf process: String, _ fault: AdapterFault, log: String) {
    let (time, tail) = (origin == nil ? "before the run" : "at \(Self.seconds(now - .zero)) s", directory.tail(of: log))
    haltReason =
      haltReason ?? "\(time), the adapter of \(process) \(fault)"
      + (tail.isEmpty ? "" : "; its standard error ends:\n\(tail)")
  }

  // MARK: Control commands

  /// Sends an admin operation to a node, and handles its reply.
  func ask(
    _ order: AdminOperation, of slot: Int,
    then: @escaping (ProcessWorld, AdministrationQueue.Answer) -> Void = { _, _ in }
  ) {
    adminCommandCount += 1
    awaited[adminCommandCount] = then
    do {
      let administrator = try testbed.administrator(of: nodes[slot].id)
      let address = testbed.administeredAddress(of: nodes[slot].id, listeningAt: nodes[slot].address)
      administration.send(order, to: address, by: administrator, number: adminCommandCount)
    } catch {
      failures.append("\(nodes[slot].name) cannot be asked: \(error)")
    }
  }

  func dispatchAdminReplies() {
    for (order, answer) in administration.drain() { awaited.removeValue(forKey: order)?(self, answer) }
  }

  func tellLoads(of node: ProcessNode) {
    for load in loads {
      load.child.send("node \(node.id.rawValue) \(plan.spec.sites[node.site.slot]) \(node.address)")
    }
  }
}
