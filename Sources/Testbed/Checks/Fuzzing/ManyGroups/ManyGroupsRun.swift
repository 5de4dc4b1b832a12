import HeapModule
import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftVerification

/// One execution of a ``ManyGroupsPlan``: a discrete-event host for the production ``MultiGroupServer``.
///
/// It does not use ``Simulation``, which has one server per machine and does not model connections opening and closing,
/// on which quiescence depends. The checkers are shared. The run is a function of the plan and the binary, and ends at
/// the first violated property.
final class ManyGroupsRun {
  private struct ScheduledEvent: Comparable {
    var at: Instant
    var number: UInt64
    var action: () -> Void

    static func == (left: Self, right: Self) -> Bool { left.number == right.number }
    static func < (left: Self, right: Self) -> Bool { (left.at, left.number) < (right.at, right.number) }
  }

  let plan: ManyGroupsPlan
  let mutant: MultiGroupMutant?
  let nodes: [ManyGroupsNode]
  /// Indexed by the slot of the lower node, then of the higher one.
  let links: [[Link]]
  var random: RandomSource
  private(set) var now = Instant.zero
  private var queue = Heap<ScheduledEvent>()
  private var scheduled: UInt64 = 0
  private var eventCount: UInt64 = 0
  private var fingerprint: UInt64 = 0
  var connectionCount = 0

  /// By client ID: every operation has a client of its own.
  var calls: [Call] = []
  var history = History()
  var audit = DurabilityAudit()
  /// Per group: its checker, and the index up to which its commands were audited.
  var checkers: [InvariantChecker]
  var audited: [LogIndex]
  /// Whether every group has a leader and nothing is wrong, so that no member has a reason to campaign.
  var isHealthy = false
  var coverage = Coverage()
  private(set) var failure: FuzzFailure?
  private var timeline: ClusterLog?

  init(_ plan: ManyGroupsPlan, mutant: MultiGroupMutant? = nil, recordsTimeline: Bool = false) {
    self.plan = plan
    self.mutant = mutant
    nodes = plan.nodes.map { ManyGroupsNode($0, plan) }
    links = plan.nodes.map { low in plan.nodes.map { Link(ends: (low, $0)) } }
    random = RandomSource(seed: plan.seed, stream: 0x6121)
    checkers = plan.groups.map { _ in InvariantChecker() }
    audited = plan.groups.map { _ in .zero }
    if recordsTimeline { timeline = ClusterLog() }
  }

  /// Runs the plan: its steps, then the checks that the groups recover.
  func execute() -> FuzzOutcome {
    for node in nodes { start(node) }
    for step in plan.steps { schedule(at: step.at) { self.perform(step) } }
    advance(to: plan.calm)
    checkRecovery()
    checkHistory()
    // Break retain cycles: events capture the run.
    queue = Heap()
    for node in nodes { node.process?.deferred = nil }
    return FuzzOutcome(
      seed: plan.seed, failure: failure, coverage: coverage, events: eventCount, virtual: now - .zero,
      fingerprint: fingerprint, timeline: timeline)
  }

  // MARK: Time

  func schedule(at time: Instant, _ action: @escaping () -> Void) {
    scheduled += 1
    queue.insert(ScheduledEvent(at: max(now, time), number: scheduled, action: action))
  }

  /// Schedules an event for a process. It is dropped if the process has exited, and deferred while it is paused.
  func schedule(at time: Instant, on process: ManyGroupsProcess, _ action: @escaping () -> Void) {
    schedule(at: time) {
      guard process.isAlive else { return }
      if process.deferred == nil { action() } else { process.deferred?.append(action) }
    }
  }

  func advance(to end: Instant) {
    while failure == nil, let next = queue.min, next.at <= end {
      queue.removeMin()
      now = next.at
      eventCount += 1
      fingerprint = RandomSource.mix(fingerprint ^ UInt64(now.nanoseconds) &+ next.number)
      next.action()
    }
    if failure == nil { now = max(now, end) }
  }

  // MARK: Turns

  /// Ends the turn a little later, so that several inputs can share it as they do on an event loop.
  func scheduleTurn(_ process: ManyGroupsProcess) {
    guard !process.isTurnScheduled else { return }
    process.isTurnScheduled = true
    schedule(at: now + random.next(in: .zero...(.microseconds(200))), on: process) { self.endTurn(process) }
  }

  private func endTurn(_ process: ManyGroupsProcess) {
    process.isTurnScheduled = false
    process.host.endTurn(at: now) { group, server in checkStep(of: group, server, on: process) }
    var effects = MultiGroupEffects()
    swap(&effects, &process.host.effects)
    submit(effects, of: process)
    send(effects, from: process)
    for job in effects.jobs {
      schedule(at: now + random.next(in: plan.encodingTime), on: process) {
        process.host.complete(job.run(), at: self.now)
        self.scheduleTurn(process)
      }
    }
    if let reason = effects.failure {
      guard process.hasDiskFailed else { return fail(FuzzFailure.Check.nodeFault, "\(process.id): \(reason)") }
      return crash(process.node, .kill, for: randomDowntime())
    }
    checkQuiescenceAndTimers(process)
    let due = process.host.nextDeadline
    guard due < process.timerDue else { return }
    process.timerDue = due
    schedule(at: due, on: process) {
      guard process.timerDue == due else { return }
      process.timerDue = .distantFuture
      self.scheduleTurn(process)
    }
  }

  // MARK: Reporting

  /// Records the first violated property.
  func fail(_ property: String, _ details: String...) { fail(property, details) }

  func fail(_ property: String, _ details: [String]) {
    if failure == nil { failure = FuzzFailure(property: property, details: details, at: now) }
  }

  /// Adds a line to the timeline, with every node's state in the group that it concerns.
  func record(_ text: @autoclosure () -> String?, in group: GroupID? = nil) {
    guard timeline != nil, let text = text() else { return }
    let states = nodes.map { node -> String in
      guard let process = node.process else { return "x" }
      guard let group else { return process.deferred == nil ? "" : "z" }
      let raft = process[group].pointee.node
      return "\(process.deferred == nil ? raft.role.letter : "z") \(raft.term).\(raft.commitIndex)"
    }
    timeline?.append(ClusterLog.Line(at: now, states: states, text: group.map { "\($0): \(text)" } ?? text))
  }
}
