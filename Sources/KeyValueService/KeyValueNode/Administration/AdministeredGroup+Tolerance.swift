import Raft
import RaftNodeConfig
import RaftRuntime
import RaftSystem
import RaftWire

extension AdministeredGroup {
  /// The group's fault tolerance; nil without a leader. If a voter lags, finding out whether it keeps up takes as long as it may lag.
  package func faultTolerance(given roster: GroupRoster) async throws -> FaultTolerance? {
    let statuses = roster.entries.compactMap(\.status)
    guard var view = roster.leader.flatMap({ GroupView(leader: $0, others: statuses) }) else { return nil }
    let (settings, start, logEnd) = (configuration.group.settings, MonotonicClock.now, view.lastIndex)
    let running = Set(view.reports.keys)
    var monitor = VoterMonitor(settings: settings, at: start)
    for member in view.members where !running.contains(member.node) { monitor.recordAbsence(of: member.node) }
    monitor.record(view, at: start)
    while !monitor.isSettled(in: view, upTo: logEnd),
      MonotonicClock.now - start < FaultTolerance.allowance(settings) * 2
    {
      try await Task.sleep(for: .milliseconds(50))
      guard let status = try? await leader().status, let next = GroupView(leader: status, others: []) else {
        return nil
      }
      view = next
      monitor.record(view, at: MonotonicClock.now)
    }
    return monitor.tolerance(of: view.configuration) { node in
      running.contains(node) && view.members.contains { $0.node == node && $0.isActive } ? .effective : .absent
    }
  }
}
