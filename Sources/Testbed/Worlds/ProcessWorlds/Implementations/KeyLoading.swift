import Glibc
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftNetworkModel
import RaftNodeHarness
import RaftRuntime
import RaftWire

/// Preloads the initial keys into real members before a run.
///
/// The members are started once just for this, on loopback and without emulated delays, and recover the keys from disk
/// when they restart for the run. So preloading appears in no trace, and the first election is like a simulated one.
final class KeyLoading {
  /// The timeout for each step, and for progress in writing keys.
  private let timeout: TimeSpan
  private let members: [any HostedProcess]
  /// How many consecutive members form a group.
  private let groupSize: Int
  private var samples: [NodeSample?]
  private var readyCount = 0
  private var upCount = 0

  /// Takes over the processes of members that were told to create their logs.
  init(_ members: [any HostedProcess], groupsOf size: Int, electionTimeout: TimeSpan) {
    timeout = .seconds(30) + electionTimeout * 2
    self.members = members
    groupSize = size
    samples = Array(repeating: nil, count: members.count)
  }

  deinit { end() }

  /// Terminates the members' processes.
  func end() { for member in members { member.end() } }

  /// Sends the start command once all members are up.
  func begin(unless isInterrupted: () -> Bool) throws {
    try wait("the members did not start", unless: isInterrupted) { $0.upCount == $0.members.count }
    for member in members { member.send("go") }
    try wait("the members did not listen", unless: isInterrupted) { $0.readyCount == $0.members.count }
  }

  /// Has a load process write the keys; `progress` receives the number written so far.
  func write(by load: any HostedProcess, clock: HostClock, unless isInterrupted: () -> Bool, _ progress: (Int) -> Void)
    throws
  {
    var deadline = MonotonicClock.now + timeout
    while true {
      for line in load.takeLines() {
        switch LoadReport(line: line) {
        case .up: load.send("go \((MonotonicClock.now + clock.ahead).nanoseconds)")
        case .filled(let count):
          progress(count)
          deadline = MonotonicClock.now + timeout
        case .failed(let reason): throw RunError("the keys could not be written: \(reason)")
        case .done: return
        case .command, .operation, .traffic, .told, .stalled, .adapterFailed, nil: break
        }
      }
      if load.isClosed { throw RunError("the key loader exited early") }
      try listen(until: deadline, "no more keys were written", unless: isInterrupted)
    }
  }

  /// Waits until every member has applied the last entry of any log in its group.
  func waitUntilApplied(unless isInterrupted: () -> Bool) throws {
    var asked = Instant.zero
    try wait("the members do not have the same keys", unless: isInterrupted) { loading in
      let areSettled = stride(from: 0, to: loading.samples.count, by: loading.groupSize).allSatisfy { first in
        let group = loading.samples[first..<first + loading.groupSize]
        let last = group.compactMap { $0?.last }.max()
        return last != nil && group.allSatisfy { $0?.applied == last }
      }
      if areSettled { return true }
      if MonotonicClock.now - asked > .milliseconds(50) {
        asked = MonotonicClock.now
        for member in loading.members { member.send("sample") }
      }
      return false
    }
  }

  private func wait(
    _ failure: String, unless isInterrupted: () -> Bool, until isDone: (KeyLoading) -> Bool
  ) throws {
    let deadline = MonotonicClock.now + timeout
    while !isDone(self) { try listen(until: deadline, failure, unless: isInterrupted) }
  }

  /// Processes the members' reports, and sleeps briefly.
  private func listen(until deadline: Instant, _ failure: String, unless isInterrupted: () -> Bool) throws {
    if isInterrupted() { throw RunError("interrupted before the run began") }
    if MonotonicClock.now > deadline { throw RunError("\(failure) within \(timeout)") }
    for (place, member) in members.enumerated() {
      for line in member.takeLines() {
        switch NodeReport(line: line) {
        case .up: upCount += 1
        case .ready: readyCount += 1
        case .sample(let sample): samples[place] = sample
        case .failed(let reason): throw RunError("a member failed while keys were written: \(reason)")
        default: break
        }
      }
      if member.isClosed { throw RunError("a member ended while keys were written") }
    }
    usleep(2_000)
  }
}

extension ProcessWorld {
  /// Writes the initial keys to the members' disks.
  func loadKeys(_ isInterrupted: () -> Bool, _ progress: (RunProgress) -> Void) throws {
    let members = memberGroups.flatMap(\.first)
    // Members that run at one endpoint share its loopback, and bypass the network between endpoints.
    func place(of member: NodeID) -> NetworkEndpoint { .node(testbed.sharesFiles ? members[0] : member) }
    var neighbours = members.map { known(nodes[$0.slot]) }
    if !testbed.sendersDelay {
      for slot in neighbours.indices {
        neighbours[slot].address = NetworkAddress(host: "127.0.0.1", port: 7_001 + UInt16(slot))
      }
    }
    func file(of id: NodeID) -> String { "\(directory.path)/first-\(id.rawValue).yaml" }
    var children: [any HostedProcess] = []
    for (id, own) in zip(members, neighbours) {
      var configuration = nodeFile(of: nodes[id.slot])
      let group = nodes[id.slot].group
      configuration.nodes = neighbours.filter { nodes[$0.node.slot].group == group }
      (configuration.listen, configuration.links, configuration.egress) = (own.address, nil, nil)
      try directory.write(NodeFile.yaml(configuration), to: "first-\(id.rawValue).yaml")
      children.append(
        try testbed.start(
          [executable, "node", "--config", file(of: id), "--driven", "--log-level", "notice", "--create"],
          errors: "\(directory.path)/node-\(id.rawValue).log", for: place(of: id)))
      nodes[id.slot].lives += 1
    }
    let loading = KeyLoading(
      children, groupsOf: plan.initialNodes.count, electionTimeout: plan.spec.group.raft.electionTimeout.upperBound)
    defer { loading.end() }
    try loading.begin(unless: isInterrupted)
    var everybody = nodeFile(of: nodes[members[0].slot])
    (everybody.nodes, everybody.links) = (neighbours, nil)
    try directory.write(NodeFile.yaml(everybody), to: "first-clients.yaml")
    let clients = NetworkEndpoint.clients(SiteID(UInt16(plan.spec.busySites[0])))
    let writer = testbed.sharesFiles ? place(of: members[0]) : clients
    let load = try testbed.start(
      [
        executable, "load", directory.specPath, "--config", "\(directory.path)/first-clients.yaml", "--site",
        plan.spec.sites[plan.spec.busySites[0]], "--driven", "--fill",
      ], errors: "\(directory.path)/load-keys.log", for: writer)
    defer { load.end() }
    let (length, total) = (plan.spec.duration, plan.keys.count)
    try loading.write(by: load, clock: testbed.clock(of: writer), unless: isInterrupted) { count in
      progress(RunProgress(done: .zero, total: length, events: 0, keys: (present: count, total: total)))
    }
    try loading.waitUntilApplied(unless: isInterrupted)
  }
}
