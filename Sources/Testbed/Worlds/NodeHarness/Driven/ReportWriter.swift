import NIOCore
import Raft
import RaftBase
import RaftKeyValue
import RaftRuntime

/// Buffers a driven node's events during a turn, and writes them at its end. Confined to the node's loop.
final class ReportWriter: NodeObserver, @unchecked Sendable {
  /// Whether every applied command is reported, for the audit.
  let reportsApplied: Bool
  private var line = ReportLine()
  /// The node, from when it listens until it has caught up.
  private var catchingUp: NodeHost?

  init(reportsApplied: Bool) { self.reportsApplied = reportsApplied }

  var isExperiment: Bool { true }

  func interruptionAnnounced(timeLeft: TimeSpan, at now: Instant) { record(.notice(timeLeft: timeLeft, at: now)) }

  func observe(_ events: ContiguousArray<Event>, applied: ContiguousArray<AppliedCommand>, at now: Instant) {
    for event in events { record(event, at: now) }
    if reportsApplied {
      for command in applied { NodeReport.applied(command).write(to: &line) }
    }
  }

  private func record(_ event: Event, at now: Instant) {
    let report: NodeReport? =
      switch event {
      case .roleChanged(let role, let term): .role(role, term: term, at: now)
      case .campaignStarted(let campaign, let term): .campaign(campaign, term: term, at: now)
      case .configurationApplied(let configuration, let index): .configuration(configuration, index: index, at: now)
      case .secretaryHired(let node): .hired(node, at: now)
      case .secretaryLost(let node): .lost(node, at: now)
      case .snapshotInstalled(let last): .snapshot(last: last.index, at: now)
      // The host reports why the node failed.
      case .stopped, .leaderChanged, .logTruncated, .learnerCaughtUp, .secretaryRetiring, .transferAborted,
        .snapshotStarted:
        nil
      }
    report?.write(to: &line)
  }

  func record(_ report: NodeReport) { report.write(to: &line) }

  /// Sends a report from any thread, in order with the node's events.
  func send(on node: RunningNode, _ report: @escaping @Sendable (NodeHost) -> NodeReport) {
    node.onLoop {
      self.record(report(node.host))
      self.turnEnded()
    }
  }

  /// Reports that the node listens, and after that when it has caught up.
  func reportStart(of node: RunningNode, at now: Instant) {
    send(on: node) { [self] host in
      catchingUp = host
      return .ready(at: now)
    }
  }

  /// Writes what was recorded.
  func turnEnded() {
    if let host = catchingUp, host.replica.isReady {
      catchingUp = nil
      let bytes = host.peers.links.reduce(0) { $0 + Int($1.counters.bytesIn) }
      record(.caughtUp(bytesReceived: bytes, at: MonotonicClock.now))
    }
    guard !line.bytes.isEmpty else { return }
    DriverPipe.write(line.bytes)
    line.removeAll()
  }
}
