import NIOCore
import Raft
import RaftBase
import RaftNetworkModel
import RaftNodeConfig
import RaftReplica

/// How a node ends its work.
extension NodeHost {
  /// Ends the work in good order: no new clients, leadership handed over, a secretary's work handed back.
  ///
  /// - Returns: Done once another node leads, or after the longest election timeout.
  func windDown() -> EventLoopFuture<Void> {
    isStopping = true
    let now = MonotonicClock.now
    if case .secretary(let server) = process { server.pointee.retire(at: now) }
    handLeadershipOver(at: now)
    groups?.handLeadershipOver(at: now)
    scheduleTurn()
    let done = loop.makePromise(of: Void.self)
    waitForSuccessor(until: now + configuration.group.raft.electionTimeout.upperBound, done)
    return done.futureResult
  }

  private func waitForSuccessor(until limit: Instant, _ done: EventLoopPromise<Void>) {
    guard isHandingOver, MonotonicClock.now < limit else {
      // What is to be said in this turn is said.
      loop.scheduleTask(in: .milliseconds(20)) { done.succeed() }
      return
    }
    loop.scheduleTask(in: .milliseconds(5)) { self.waitForSuccessor(until: limit, done) }
  }

  /// Whether the node leads and others could.
  var isHandingOver: Bool { isLeading && hasOtherVoters }

  /// Whether the node leads.
  var isLeading: Bool {
    guard case .member(let server) = process else { return false }
    return server.pointee.node.role == .leader
  }

  private var hasOtherVoters: Bool {
    guard case .member(let server) = process else { return false }
    return server.pointee.node.configuration.voters.contains { peers[$0]?.isUp == true }
  }

  /// Closes all connections; nothing of the server is carried out any more.
  func closeEverything() {
    hasEnded = true
    cancelTimer()
    busyPoller?.stop()
    for connection in openConnections { connection.close() }
    for endpoint in addresses.endpoints {
      if case .resp(let client) = endpoint { client.close() }
    }
    localRequests.endAll()
    let unanswered = orders.values
    orders = [:]
    for done in unanswered { done(nil) }
  }
}
