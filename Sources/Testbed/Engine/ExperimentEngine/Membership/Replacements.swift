import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Swaps nodes for new ones, and drains zones that way. A successor serves before its predecessor leaves.
final class Replacements {
  private struct Drain {
    let zone: String
    let pools: [MarketID]
    let origin: Origin
    /// By instance: how many successors were requested. Nil once the drain has succeeded or failed.
    var attempts: [InstanceID: Int]? = [:]
    /// The zone reopens at this time, or when it is empty if that is later.
    let end: Instant
  }

  /// A successor may be rejected by its pool, or revoked before it serves.
  private static let mostAttempts = 3

  private let run: RunContext
  private let fleet: Fleet
  private let members: Members
  private let bill: Bill
  /// The successors of learners, secretaries and observers, until they serve. ``Members`` replaces voters.
  private var handovers: [(old: InstanceID, new: InstanceID)] = []
  /// Their predecessors from then on.
  private var retired: Set<InstanceID> = []
  private var drains: [Drain] = []

  init(_ run: RunContext, fleet: Fleet, members: Members, bill: Bill) {
    (self.run, self.fleet, self.members, self.bill) = (run, fleet, members, bill)
  }

  /// Whether a learner, secretary or observer has a successor, whether that serves yet or not.
  func hasSuccessor(_ id: InstanceID) -> Bool { retired.contains(id) || handovers.contains { $0.old == id } }

  /// Whether a node has a role, and nothing has begun to take it away. A voter may have lost its instance.
  func isReplaceable(_ node: NodeID) -> Bool {
    let (instance, configuration) = (fleet.instance(of: node), run.configuration(of: .first))
    guard !members.changes.isRemoving(node), !members.predecessors.values.contains(node) else { return false }
    if configuration.voters.contains(node) { return true }
    guard let instance, instance.lifeCycle.phase == .serving, !hasSuccessor(instance.id)
    else { return false }
    return !instance.isMember || configuration.isLearner(node)
  }

  /// Requests a node of the same role, type and market at the same site. Returns the effect that completes the replacement.
  func replace(_ node: NodeID, _ origin: Origin) throws -> ActionLog.Effect {
    let (old, overrides) = (fleet.instance(of: node), fleet.lastInstance(of: node)?.overrides ?? MemberOverrides())
    let placement = Placement(
      site: run.site(of: node), instance: old?.pool.type ?? overrides.instance ?? run.plan.memberType,
      market: old?.purchase ?? overrides.market ?? run.spec.group.market)
    let role = run.configuration(of: .first).isVoter(node) ? .voter : old?.role ?? .learner
    if let excess = bill.excess(withNew: role, at: placement) { throw RunError("\(excess)") }
    guard let old, role != .voter else {
      return try members.add(role, at: placement, to: .first, replacing: node, origin)
    }
    handovers.append((old.id, try fleet.request(role, at: placement, overrides: overrides, outgoing: [node], origin)))
    return .isOver(old.id)
  }

  /// Closes a zone's pools, and moves its nodes. The first step is scheduled, so that the request is on record before it can complete.
  func beginDrain(of zone: String, pools: [MarketID], until end: Instant?, _ origin: Origin) -> ActionLog.Effect {
    drains.append(Drain(zone: zone, pools: pools, origin: origin, end: end ?? .distantFuture))
    if let end { run.schedule.add(.reviewReplacements, at: end) }
    fleet.closedPools.formUnion(pools)
    scheduleReview()
    return .isDrained(zone)
  }

  /// Called when an instance has become ready or has ended.
  func scheduleReview() {
    guard !handovers.isEmpty || drains.contains(where: { $0.attempts != nil }) else { return }
    run.schedule.add(.reviewReplacements, at: run.now)
  }

  func review() {
    for (old, new) in handovers where fleet[new].lifeCycle.phase >= .serving {
      handovers.removeAll { $0.new == new }
      guard fleet[new].lifeCycle.phase == .serving else {
        run.fail(.isOver(old), "its successor ended before it served")
        continue
      }
      guard let node = fleet[old].node else { continue }
      retired.insert(old)
      if fleet[old].isMember {
        members.remove(node, from: .first, fleet[new].origin)
      } else {
        fleet.dismiss(old, fleet[new].origin)
      }
    }
    for index in drains.indices where drains[index].attempts != nil {
      do { try advance(drainAt: index) } catch {
        drains[index].attempts = nil
        run.fail(.isDrained(drains[index].zone), "\(error)")
      }
    }
    drains.removeAll { $0.attempts == nil && $0.end <= run.now }
    fleet.closedPools = Set(drains.flatMap(\.pools))
  }

  /// A node that is still starting in the zone is moved once it serves.
  private func advance(drainAt index: Int) throws {
    let remaining = fleet.live.filter { drains[index].pools.contains($0.pool) }
    guard !remaining.isEmpty else {
      drains[index].attempts = nil
      return run.complete(.isDrained(drains[index].zone), at: run.now)
    }
    for instance in remaining {
      guard let node = instance.node, isReplaceable(node) else { continue }
      guard drains[index].attempts?[instance.id] ?? 0 < Self.mostAttempts else {
        throw RunError("\(Self.mostAttempts) successors of \(run.name(of: node)) did not take its place")
      }
      drains[index].attempts?[instance.id, default: 0] += 1
      _ = try replace(node, drains[index].origin)
    }
  }
}
