import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// A policy's command could not be started, or ended before its first reply.
package struct PolicyStartFailure: Error, CustomStringConvertible {
  package let description: String
}

/// The events that a policy has not been told of yet.
struct PolicyInbox {
  /// The most events, and outcomes, in one observation. The newest are kept.
  static let capacity = 256
  /// A request can be rejected, or ready, in no time. Waking for that without a pause would never let time pass.
  static let pause = TimeSpan.seconds(1)

  var events = [PolicyEvent(.start, at: .zero)]
  /// The first event that the policy wakes for, and when it does so.
  var wakeUp: (kind: PolicyEvent.Kind, at: Instant)?
  var decisions = 0
  var lastDecision: Instant?
  /// When each pool last rejected a request.
  var rejections: [Placement: Instant] = [:]
}

/// Tells a policy what happens between the ends of epochs.
extension ExperimentRun {
  /// Queues an event for the policy; `place` is the instance that it concerns.
  func notifyPolicy(_ kind: PolicyEvent.Kind, of place: Int? = nil, node: NodeID? = nil, detail: String? = nil) {
    guard epochs?.policy != nil else { return }
    var event = PolicyEvent(kind, at: now)
    (event.node, event.detail) = (node, detail)
    if let place = place ?? node.flatMap(fleet.place(of:)) {
      let instance = fleet.markets.instances[place]
      (event.node, event.instanceID) = (observedID(place), place)
      (event.role, event.placement) = (requestedRole(place), Placement(instance.market, instance.purchase))
    }
    if kind == .rejection, let pool = event.placement { epochs!.inbox.rejections[pool] = now }
    if epochs!.inbox.events.count == PolicyInbox.capacity { epochs!.inbox.events.removeFirst() }
    epochs!.inbox.events.append(event)
    guard epochs!.wakeUps.contains(kind) else { return }
    var due = now
    if kind == .rejection || kind == .ready, let last = epochs!.inbox.lastDecision {
      due = max(now, last + PolicyInbox.pause)
    }
    if let planned = epochs!.inbox.wakeUp, planned.at <= due { return }
    epochs!.inbox.wakeUp = (epochs!.inbox.wakeUp?.kind ?? kind, due)
    if due > now { timeline.add(.wakePolicy, at: due) }
  }

  /// Probes the members, and asks the policy if an event that it wakes for has occurred.
  func reviewMembers() {
    guard epochs?.policy != nil, now < loadEnd else { return }
    if now >= epochs!.monitor.nextProbe { probe() }
    // The end of an epoch reports the events anyway. A sampled run cannot change time that it has given a weight to, or
    // that the markets have gone through.
    guard let wakeUp = epochs!.inbox.wakeUp, wakeUp.at <= now, now < epochs!.end, !world.progress.isSkipPending,
      fleet.markets.now <= now
    else { return }
    askPolicy(at: now, trigger: wakeUp.kind)
    advanceMarkets()
  }

  /// Throws if the policy never ran: the results would pass for its own.
  func requirePolicyStarted() throws(PolicyStartFailure) {
    guard let fault = (epochs?.policy as? ExternalPolicy)?.startFailure else { return }
    if case .notStarted = fault { throw PolicyStartFailure(description: "\(fault)") }
    throw PolicyStartFailure(description: "before its first reply, \(fault)")
  }

  private func probe() {
    let monitor = epochs!.monitor
    monitor.nextProbe = now + HealthMonitor.interval
    for (group, configuration) in groups {
      if let leader = leader(of: group), monitor.leaders.updateValue(leader, forKey: group) != leader {
        notifyPolicy(.leaderChange, node: leader)
      }
      guard epochs!.watchesHealth else { continue }
      monitor.probeLeader(of: group, in: world)
      let timeout = plan.spec.group.raft.electionTimeout.upperBound
      for node in monitor.newlyUnhealthy(among: configuration.members, of: group, timeout: timeout, at: now) {
        if configuration.isVoter(node) { notifyPolicy(.voterUnhealthy, node: node) }
      }
    }
  }
}
