import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftNodeHarness

/// Another system's members, each under an adapter process; see docs/guides/adapters.md.
final class AdaptedNodes: Implementation {
  private static let loadBatch = (keys: 1_000, bytes: 1 << 20)

  private unowned let world: ProcessWorld
  private let adapter: AdapterDescription
  private var group: AdaptedGroup
  private var meter: ResourceMeter
  private var sessions: [NodeID: AdapterSession] = [:]
  private var hosts: [String: NodeID] = [:]
  private var toSample: Set<NodeID>?
  /// The leader that the clients were last told of.
  private var announcedLeader: NodeID?
  private var lastPoll = MonotonicClock.now
  private var plan: RunPlan { world.plan }

  init(_ adapter: AdapterDescription, in world: ProcessWorld, on testbed: NamespaceTestbed) {
    (self.adapter, self.world, meter) = (adapter, world, ResourceMeter(testbed))
    group = AdaptedGroup(
      world.plan.configuration, timeout: max(.seconds(1), world.plan.spec.group.raft.electionTimeout.lowerBound))
  }

  var limits: MembershipLimits { adapter.limits }
  var learnersServeClients: Bool { adapter.features.contains(.learnerReads) }
  var isInstrumented: Bool { false }

  // MARK: Before the run

  func prepare(_ isInterrupted: () -> Bool, _ progress: (RunProgress) -> Void) throws {
    try world.startInitialMembers()
    var loaded = 0
    while loaded < plan.keys.count {
      loaded = try loadKeys(from: loaded, through: try awaitLeader(unless: isInterrupted), unless: isInterrupted)
      progress(RunProgress(done: .zero, total: plan.spec.duration, events: 0, keys: (loaded, plan.keys.count)))
    }
    let leader = try awaitLeader(unless: isInterrupted)
    if adapter.features.contains(.transferLeadership), let wanted = try plan.simulatedFirstLeader(), wanted != leader {
      try world.wait("\(world.nodes[wanted.slot].name) did not become the leader", unless: isInterrupted) {
        if let leader = group.leader, leader != wanted {
          request("transfer-leadership", of: leader, about: wanted) { _ in }
        }
        return group.leader == wanted
      }
    }
    let end = group.statuses[try awaitLeader(unless: isInterrupted)]?.index ?? .zero
    try world.wait("the members did not reach index \(end): \(summary)", unless: isInterrupted) {
      group.statuses.values.allSatisfy { $0.index >= end }
    }
  }

  /// Waits until all members follow one leader.
  private func awaitLeader(unless isInterrupted: () -> Bool) throws -> NodeID {
    var leader = NodeID(0)
    try world.wait("the members did not agree on a leader and their voters: \(summary)", unless: isInterrupted) {
      guard let view = group.leader.flatMap({ group.view(from: $0, at: MonotonicClock.now) { _ in true } }) else {
        return false
      }
      leader = view.leader
      return view.members.allSatisfy { $0.isActive && view.reports[$0.node] != nil }
    }
    return leader
  }

  private var summary: String {
    group.statuses.sorted { $0.key < $1.key }.map { node, status in
      "\(world.nodes[node.slot].name) is \(status.role.map { "\($0)" } ?? "waiting") in term \(status.term) "
        + "at index \(status.index), with \(status.members?.voters.count ?? 0) voters"
    }.joined(separator: "; ")
  }

  /// Writes one batch, and returns the index after it. It goes in a file, since a full pipe would block the driver.
  private func loadKeys(from start: Int, through leader: NodeID, unless isInterrupted: () -> Bool) throws -> Int {
    var (lines, next) = ("", start)
    while next < min(plan.keys.count, start + Self.loadBatch.keys), lines.utf8.count < Self.loadBatch.bytes {
      let entry = plan.keys.entry(at: next)
      lines += AdapterMessage.line("put") { json in
        json.string("key", String(decoding: entry.key.bytes, as: UTF8.self))
        json.base64("value", entry.value)
      }
      lines += "\n"
      next += 1
    }
    try world.directory.write(lines, to: "keys.jsonl")
    var reply: String??
    request(
      "load", of: leader, { $0.string("path", "\(world.directory.path)/keys.jsonl") }, completion: { reply = .some($0) }
    )
    try world.wait("the adapter did not load \(next - start) keys", unless: isInterrupted) { reply != nil }
    if let error = reply ?? nil { throw RunError("the adapter could not load the initial keys: \(error)") }
    return next
  }

  /// The group has had a leader since its keys were loaded.
  func runLeadIn(unless isInterrupted: () -> Bool) {
    let now = MonotonicClock.now
    for node in group.configuration.members { markReady(node, at: now) }
    for (node, reports) in group.restate(at: now) { for report in reports { world.handle(report, of: node) } }
  }

  func begin(at origin: Instant) {
    for (node, status) in group.statuses { sessions[node]?.initialSyncs = (status.syncs, status.syncTime) }
    meter.begin(
      with: world.nodes.map { .node($0.id) } + world.loads.map { .clients($0.site) },
      groups: world.nodes.compactMap { $0.processID })
  }

  private func markReady(_ node: NodeID, at time: Instant) {
    world.handle(.ready(at: time), of: node)
    sessions[node]?.readyAt = time
  }

  // MARK: Processes

  func spawn(_ node: ProcessNode, waits: Bool) throws -> any HostedProcess {
    (sessions[node.id], hosts[node.address.host]) = (AdapterSession(), node.id)
    group.recordStart(of: node.id)
    meter.recordStart(of: node.id)
    world.handle(.up, of: node.id)
    return try world.testbed.start(
      adapter.command, errors: "\(world.directory.path)/\(node.logName)", for: .node(node.id))
  }

  func poll() {
    let now = MonotonicClock.now
    // While the driver was busy, as with a policy, the adapters' lines have waited unread.
    let elapsed = min(now - exchange(&lastPoll, with: now), .milliseconds(100))
    for node in world.nodes where node.child != nil && (node.status == .starting || node.status == .running) {
      if node.status == .starting, world.origin != nil { markReady(node.id, at: now) }
      guard sessions[node.id]?.hasServer == true else {
        startServer(of: node)
        continue
      }
      do { try sessions[node.id]?.advance(by: elapsed) } catch { halt(node, error) }
    }
    if let nodes = toSample.take() { sample(nodes) }
    let leader = world.memberGroups[0].leader
    guard leader != exchange(&announcedLeader, with: leader) else { return }
    for load in world.loads { load.child.send("leader \(leader.map { "\($0.rawValue)" } ?? "")") }
  }

  /// A new member's server starts only when the group knows of it.
  private func startServer(of node: ProcessNode) {
    guard world.memberGroups[0].configuration.members.contains(node.id) else { return }
    let directory = "\(world.directory.path)/data-\(node.id.rawValue)"
    let isNew = mkdir(directory, 0o700) == 0
    sessions[node.id]?.hasServer = true
    let line = AdapterMessage.line("member") { json in
      json.string("mode", !isNew ? "restart" : world.origin == nil ? "bootstrap" : "join")
      identify(node.id, &json)
      json.string("directory", directory)
      json.value("params", adapter.parameters)
      json.array("members", group.configuration.members) { json, member in
        json.object { json in
          identify(member, &json)
          json.string("role", group.configuration.isVoter(member) ? "voter" : "learner")
        }
      }
    }
    node.child?.send(line)
  }

  private func identify(_ node: NodeID, _ json: inout JSONWriter) {
    json.integer("node", node.rawValue)
    json.string("host", world.nodes[node.slot].address.host)
  }

  /// An adapter that hung just before the end must not pass for a silent member.
  func finish() {
    func isSuspect(_ node: ProcessNode) -> Bool {
      node.status == .running && sessions[node.id]?.silence ?? .zero > .seconds(1)
    }
    while world.haltReason == nil, world.nodes.contains(where: isSuspect) { world.pump(for: .milliseconds(20)) }
  }

  func handleExit(of node: ProcessNode) {
    if !group.isLeaving(node.id, at: MonotonicClock.now) || sessions[node.id]?.hasServer != true {
      halt(node, AdapterFault("exited"))
    }
  }

  private func halt(_ node: ProcessNode, _ fault: AdapterFault) {
    world.halt(adapterOf: node.name, fault, log: node.logName)
  }

  // MARK: Reports

  func read(_ line: String, from node: NodeID) {
    // A killed leader's last status must not revive it.
    guard world.nodes[node.slot].status != .down, world.nodes[node.slot].status != .over else { return }
    do throws(AdapterFault) {
      let message = try AdapterMessage(line)
      sessions[node]?.recordLine()
      if let id = try message.optional("id", .count), let completion = try sessions[node]?.endRequest(id) {
        return completion(try message.optional("error", .text))
      }
      var status = try MemberStatus(message, hosts: hosts, after: group.statuses[node], at: MonotonicClock.now)
      status.at = max(status.at, sessions[node]?.readyAt ?? .zero, group.statuses[node]?.at ?? .zero)
      let reports = group.record(status, of: node)
      if world.origin != nil { publish(reports, of: node) }
    } catch { halt(world.nodes[node.slot], error) }
  }

  private func publish(_ reports: [NodeReport], of node: NodeID) {
    for var report in reports {
      if case .caughtUp(_, let at) = report {
        meter.update()
        report = .caughtUp(bytesReceived: links(of: .node(node)).reduce(0) { $0 + $1.bytesIn }, at: at)
      }
      world.handle(report, of: node)
    }
  }

  /// The samples follow at the next poll, when the world expects them.
  func requestSamples(of nodes: [NodeID]) { toSample = Set(nodes).union(toSample ?? []) }

  private func sample(_ nodes: Set<NodeID>) {
    meter.update()
    for node in nodes {
      guard let process = world.nodes[node.slot].processID else { continue }
      let status = group.statuses[node] ?? MemberStatus(at: .zero)
      var sample = NodeSample(
        at: MonotonicClock.now, links: links(of: .node(node)), cpuTime: meter.cpuTime(ofGroup: process),
        role: status.role ?? .follower, applied: status.index)
      let initial = sessions[node]?.initialSyncs ?? (0, .zero)
      (sample.syncs, sample.syncTime) = (status.syncs - initial.count, status.syncTime - initial.time)
      sample.stateBytes = status.stateBytes
      let wait = HostDelay(.contention, meter.takeRunQueueWait(ofGroup: process), end: sample.at)
      world.hostDelays.record(wait, of: world.nodes[node.slot].name)
      world.handle(.sample(sample), of: node)
    }
    for load in world.loads { world.recordTraffic(links(of: .clients(load.site)), ofClientsAt: load.site) }
  }

  private func links(of endpoint: NetworkEndpoint) -> [NodeSample.Link] {
    meter.links(of: endpoint, to: world.nodes.map(\.id))
  }

  // MARK: Membership

  func introduce(_ node: ProcessNode) {}

  func warn(_ node: NodeID, ofTerminationIn timeLeft: TimeSpan) {}

  func view(from leader: NodeID, completion: @escaping (GroupView?) -> Void) {
    var view = group.view(from: leader, at: MonotonicClock.now) { world.nodes[$0.slot].status == .running }
    view?.isChangePending = sessions[leader]?.isChanging == true
    completion(view)
  }

  func send(_ command: LeaderCommand, to leader: NodeID) {
    switch command {
    case .transferLeadership(let node, _, let effect):
      let completion = { [unowned world] (error: String?) in
        if let error { world.events.append(.transferRejected(effect, reason: error)) }
      }
      guard adapter.features.contains(.transferLeadership) else { return completion("not supported") }
      group.recordTransfer(to: node, until: MonotonicClock.now + plan.transferTimeout)
      request("transfer-leadership", of: leader, about: node, completion: completion)
    case .propose(let change, _):
      // The procedure proposes the other steps again.
      guard let step = change.steps.first else { return }
      let (type, node) =
        switch step {
        case .addVoter(let node): ("promote", node)
        case .addLearner(let node): (group.configuration.isVoter(node) ? "demote" : "add-learner", node)
        case .remove(let node): ("remove", node)
        }
      group.recordProposal(step, at: MonotonicClock.now)
      request(type, of: leader, about: node) { [unowned world] error in
        if let error { world.events.append(.changeRejected(node, reason: error)) }
      }
    }
  }

  private func request(_ type: String, of leader: NodeID, about node: NodeID, completion: @escaping (String?) -> Void) {
    request(type, of: leader, { identify(node, &$0) }, completion: completion)
  }

  private func request(
    _ type: String, of leader: NodeID, _ body: (inout JSONWriter) -> Void, completion: @escaping (String?) -> Void
  ) {
    let kind: AdapterSession.RequestKind = type == "transfer-leadership" ? .transfer : .change
    guard let id = sessions[leader]?.beginRequest(kind, completion: completion) else {
      return completion("another \(kind) is in flight")
    }
    world.nodes[leader.slot].child?.send(AdapterMessage.line(type, id: id, body))
  }
}
