import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// What happened in a span of a simulation, in enough detail to follow causes backwards: each message links to the turn that sent
/// it and the turn that received it. Messages and turns are identified by their indices.
package final class SimulationTrace {
  /// The progress of a node's log.
  package struct LogState: Sendable {
    package var term = Term.zero
    package var last = LogIndex.zero
    package var durable = LogIndex.zero
    package var commit = LogIndex.zero
    package var applied = LogIndex.zero
  }

  /// One durable write of a disk.
  package struct Sync: Sendable {
    package var start: Instant
    package var end: Instant
  }

  /// The nodes that a node depends on.
  package struct Peers: Equatable, Sendable {
    /// Of a leader.
    package var voters: [NodeID] = []
    package var leaseHolders: [NodeID] = []
    /// The leader that a member knows, or the source of an observer's feed.
    package var upstream: NodeID?
  }

  /// A node that went down.
  package struct Crash: Sendable {
    package var node: NodeID
    package var at: Instant
    package var site: SiteID
    /// Its machine, which the replicas of several groups may share.
    package var host: NodeID
    /// Whether it had been told to leave.
    package var wasLeaving: Bool
    /// Whether it shut down gracefully.
    package var wasStopped: Bool
    package var wasLastAtSite: Bool
  }

  /// One turn of a node.
  package struct Turn: Sendable {
    package var node: NodeID
    package var at: Instant
    /// The node's turn before this one.
    package var previous: Int?
    /// The traced messages that it received, in order.
    package var inputs: [Int]
    /// The last durable write whose completion it learned of.
    package var sync: Sync?
    /// Whether one of the node's timers fired in it.
    package var hadTimeout: Bool
    /// Nil for secretaries and observers.
    package var role: Role?
    package var before: LogState
    package var after: LogState
    package var peers: Peers
    /// How many committed entries it has not applied, if it is new or more than a second behind; otherwise zero.
    package var backlog: Int
    package var isDiskFull: Bool
  }

  /// The clients, and the sites of further clients, whose requests and operations are recorded; others would only fill memory.
  private let clients: Set<ClientID>
  private let sites: Set<SiteID>
  /// Sites that are recorded like ``sites``, and may be dropped to save memory.
  package var optionalSites: Set<SiteID> = []
  /// When the present span began.
  package internal(set) var start = Instant.zero
  package internal(set) var messages: [TracedMessage] = []
  package internal(set) var turns: [Turn] = []
  package internal(set) var operations: [OperationRecord] = []
  /// The operations of all clients that succeeded, in order.
  package internal(set) var successes: [(at: Instant, site: SiteID, kind: OperationKind)] = []
  package internal(set) var traffic = TrafficLog()

  // These are rare, and recorded for the whole run.
  package internal(set) var leadership: [(group: GroupID, change: LeadershipChange)] = []
  package internal(set) var crashes: [Crash] = []
  package internal(set) var pauses: [(node: NodeID, start: Instant, end: Instant)] = []

  package init(clients: Set<ClientID>, sites: Set<SiteID>) { (self.clients, self.sites) = (clients, sites) }

  package func recordsAll(at site: SiteID) -> Bool { sites.contains(site) || optionalSites.contains(site) }

  func records(_ client: ClientID, at site: SiteID) -> Bool { recordsAll(at: site) || clients.contains(client) }

  /// Discards the present span.
  func reset(at now: Instant) {
    (start, messages, turns, operations) = (now, [], [], [])
    (successes, traffic) = ([], TrafficLog())
  }

  /// Closes the pause of a node that resumes or crashes.
  func endPause(of node: NodeID, at now: Instant) {
    if let index = pauses.lastIndex(where: { $0.node == node }) { pauses[index].end = min(pauses[index].end, now) }
  }
}
