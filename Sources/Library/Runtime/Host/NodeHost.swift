import Foundation
import Logging
import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftSystem
import RaftWire

/// Runs one replica on one event loop: sockets and the disk are its inputs and outputs, turns are its steps.
///
/// The host owns the node's identity and life cycle; each component owns the state for one responsibility. All are
/// confined to the loop, and other threads report to them by scheduling a task on it.
package final class NodeHost: @unchecked Sendable {
  /// How long before its announced termination an observer stops serving.
  static let drainTime = TimeSpan.seconds(5)

  package let loop: any EventLoop
  package let configuration: NodeConfiguration
  /// The node's identity.
  package let introduction: NodeIntroduction
  package let log: Logger

  // Set once while the node starts; each refers back to the host.
  package private(set) var turns: TurnScheduler!
  package private(set) var peers: PeerNetwork!
  package private(set) var clients: ClientConnections!
  private(set) var storage: NodeStorage!
  private(set) var admin: AdminHandler!
  package private(set) var replica: (any HostedReplica)!

  package var metrics = NodeMetrics()
  let observer: (any NodeObserver)?
  /// Whether the node accepts nothing new: it is about to stop.
  var isStopping = false
  /// Whether the node has ended: it takes no more turns.
  package private(set) var hasEnded = false
  /// Whether the machine has received an interruption notice.
  private var hasNotice = false
  /// Whether the node has started its handoff because of a notice.
  private(set) var isLeaving = false
  /// Called when the server or its disk has failed permanently; only the first call has an effect.
  var onFailure: (String) -> Void = { _ in }
  private var removal: RemovalState
  private var troubles = LogRateLimit()

  init(loop: any EventLoop, _ startup: NodeStartup, security: TransportSecurity?, log: Logger) {
    self.loop = loop
    configuration = startup.configuration
    introduction = startup.introduction
    observer = startup.observer
    self.log = log
    removal = RemovalState(of: startup.introduction.node)
    turns = TurnScheduler(host: self)
    peers = PeerNetwork(host: self, startup, security: security)
    clients = ClientConnections(host: self)
    storage = NodeStorage(host: self, startup)
    admin = AdminHandler(host: self)
  }

  /// Starts the replica and the threads that write its logs.
  func start(_ startup: NodeStartup) throws(NodeStartError) {
    peers.shaper = try startup.makeShaper?(self)
    replica = try startup.service.makeReplica(on: self, startup)
    storage.start(startup.openDisk { report in self.loop.execute { self.storage.handle(report) } })
    peers.placesChanged()
    if let trouble = storage.copyTrouble { log.warning("\(trouble)") }
  }

  /// Runs periodic maintenance, now and until the loop ends. It dials first, so that peers are connected before their
  /// votes are requested.
  func startMaintenance() {
    let now = MonotonicClock.now
    storage.logConditionChange()
    storage.adoptCopyIfConfirmed()
    peers.maintain(at: now)
    replica.maintain(at: now)
    checkMembership()
    loop.scheduleTask(in: .nanoseconds(PeerNetwork.careInterval.nanoseconds)) { self.startMaintenance() }
  }

  /// Whether one more connection may be accepted: descriptors are reserved for the log and for connections that this node opens.
  var hasSpareCapacity: Bool { peers.connections.count + clients.addresses.count < peers.connectionLimit }

  private var isDraining: Bool { isStopping || (isLeaving && !introduction.role.isMember) }

  /// Whether clients should go to another node.
  package var redirectsClients: Bool { isDraining || isRemoved }

  /// Whether new clients are accepted. A removed node accepts them, to tell them why it does not serve.
  package var acceptsClients: Bool { !isDraining && hasSpareCapacity }

  package var isLeading: Bool { replica.member?.role == .leader }

  // MARK: Removal

  /// Whether the node was removed from its first group. It serves no clients then, but keeps running: it may be added again.
  package var isRemoved: Bool { removal.isRemoved }

  /// Updates ``isRemoved``, with the index of a leader's notice if one has arrived. A leader sends its own notices.
  func checkMembership(notice: LogIndex? = nil) {
    guard let member = replica.member else { return }
    let wasRemoved = isRemoved
    removal.update(member.configuration, applied: member.appliedIndex, notice: notice)
    if isRemoved, !wasRemoved { log.warning("this node was removed from the group, and no longer serves clients") }
    if wasRemoved, !isRemoved { logNotice("this node is a member again") }
    // Never in response to a notice, which two leaders could exchange without end.
    if member.role == .leader, notice == nil {
      admin.notifyNodes(outside: member.configuration, asOf: member.appliedIndex)
    }
  }

  // MARK: Logging

  /// Logs something that an operator may want to know.
  package func logNotice(_ text: String) { log.notice("\(text)") }

  /// Logs a connection problem, rate-limited.
  func logTrouble(_ text: @autoclosure () -> String) {
    if let text = troubles.admit(text(), at: MonotonicClock.now) { logNotice(text) }
  }

  func record(_ event: Event) {
    switch event {
    case .roleChanged(let role, let term):
      metrics.roleChanges += 1
      log.info("role changed", metadata: ["role": "\(Responder.member(role).word)", "term": "\(term)"])
    case .leaderChanged(let leader, let term):
      log.info("leader changed", metadata: ["leader": "\(leader.map { "\($0)" } ?? "none")", "term": "\(term)"])
      if let leader {
        metrics.leaderChanges += 1
        storage.leaderChanged(to: leader)
      }
    case .configurationApplied, .snapshotInstalled:
      checkMembership()
      fallthrough
    default: log.debug("event", metadata: ["what": "\(event)"])
    }
  }

  func record(_ lag: MemberProgress) {
    let isBehind = lag.behind > configuration.group.raft.promotionLag
    let way =
      switch lag.replication {
      case .probing: "probing"
      case .replicating: "replicating"
      case .snapshot: "snapshot"
      }
    log.notice(
      isBehind ? "member behind" : "member has caught up",
      metadata: ["member": "\(lag.member)", "entries": "\(lag.behind)", "sent": "\(way)"])
  }

  // MARK: Shutdown

  func fail(_ reason: String) {
    logNotice(reason)
    onFailure(reason)
  }

  /// Handles an interruption notice. An observer serves until ``drainTime`` before the announced termination; other nodes,
  /// and an observer whose notice names no time, start to leave immediately.
  func leave(_ notice: InterruptionNoticeSource, at now: Instant) {
    guard !isLeaving else { return }
    if !hasNotice { metrics.notices += 1 }
    hasNotice = true
    logNotice("interruption notice from \(notice)")
    let date = Date()
    if let timeLeft = notice.timeLeft(at: date) { observer?.interruptionAnnounced(timeLeft: timeLeft, at: now) }
    guard introduction.role == .observer else { return startLeaving(at: now) }
    if observer?.isExperiment == true {
      // The policy engine has just been told of the provider's notice, and sends its own when the observer is to stop
      // serving.
      if case .metadata = notice { return }
    } else if let timeLeft = notice.announcedTimeLeft(at: date), timeLeft > Self.drainTime {
      loop.scheduleTask(in: .nanoseconds((timeLeft - Self.drainTime).nanoseconds)) {
        self.startLeaving(at: MonotonicClock.now)
      }
      return
    }
    startLeaving(at: now)
  }

  /// Starts the handoff. A secretary hands its work over (rule R7), an observer stops accepting requests so that its
  /// clients go elsewhere, and a member leads only while no voter that is staying can.
  private func startLeaving(at now: Instant) {
    guard !isLeaving, !hasEnded else { return }
    isLeaving = true
    if introduction.role == .observer { logNotice("draining: clients are redirected") }
    replica.beginHandoff(isStopping: false, at: now)
    turns.schedule()
  }

  /// Shuts down gracefully: no new clients, leadership transferred, a secretary's work handed back.
  ///
  /// - Returns: Done once another node leads, or after the longest election timeout.
  func windDown() -> EventLoopFuture<Void> {
    isStopping = true
    let now = MonotonicClock.now
    replica.beginHandoff(isStopping: true, at: now)
    turns.schedule()
    let done = loop.makePromise(of: Void.self)
    waitForSuccessor(until: now + configuration.group.raft.electionTimeout.upperBound, done)
    return done.futureResult
  }

  private func waitForSuccessor(until limit: Instant, _ done: EventLoopPromise<Void>) {
    guard isHandoffPending, MonotonicClock.now < limit else {
      // Allows time to send this turn's messages, and for a relay to forward those in flight.
      let linger = configuration.group.relay.followers ? configuration.group.relay.timeout : .milliseconds(20)
      loop.scheduleTask(in: .nanoseconds(linger.nanoseconds)) { done.succeed() }
      return
    }
    loop.scheduleTask(in: .milliseconds(5)) { self.waitForSuccessor(until: limit, done) }
  }

  /// Whether the node leads and a connected voter could take over, or is an observer that still serves after its notice.
  var isHandoffPending: Bool {
    if hasNotice, !isLeaving, !isStopping { return true }
    if isStopping, replica.hasGroupsToHandOver { return true }
    return isLeading && replica.member!.configuration.voters.contains { peers[$0]?.isUp == true }
  }

  /// Closes all connections; no more effects are executed.
  func closeEverything() {
    hasEnded = true
    turns.stop()
    for connection in Array(peers.connections.values) { connection.close() }
    for case .service(let client) in clients.addresses.endpoints { client.close() }
    admin.abandonCommands()
  }
}
