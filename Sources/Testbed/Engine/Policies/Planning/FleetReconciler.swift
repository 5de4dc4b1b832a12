import Raft
import RaftBase

/// Turns a desired fleet into actions. Missing nodes are hired immediately. Surplus nodes are dismissed only after
/// several consecutive epochs, unless their budget is needed.
struct FleetReconciler: Hashable, Sendable {
  /// For how many consecutive epochs a node must be surplus before it is dismissed.
  var patience: Int
  private var unwished: [NodeID: Int] = [:]

  init(patience: Int) { self.patience = patience }

  /// The actions, dismissals first, so that they free budget and instance slots for the hires.
  mutating func reconcile(
    _ units: [PlannedUnit], of group: GroupID, layout: GroupLayout, cap: Money?, in observation: Observation,
    because reason: (PlannedUnit) -> String
  ) -> [ProposedAction] {
    let epochLength = observation.epochLength
    var wished = Set<NodeID>()
    for unit in units { if case .keep(let id) = unit.source { wished.insert(id) } }
    // Most expensive first: they are dismissed first when the budget is short.
    let surplus = layout.fleet.filter { !wished.contains($0.id) }
      .sorted { $0.price != $1.price ? $0.price > $1.price : $0.isNewer(than: $1) }
    var streaks: [NodeID: Int] = [:]
    var held = surplus.reduce(units.reduce(Money.zero) { $0 + $1.cost }) { $0 + $1.price.cost(of: epochLength) }
    var actions: [ProposedAction] = []
    // A leader that works off a backlog completes more writes than are offered, which looks like spare capacity.
    let isLeaderSaturated = observation.group(group).flatMap(observation.leader)?.isSaturated == true
    for node in surplus {
      let isNeeded = observation.hasOutage(at: node.site) || node.role == .secretary && isLeaderSaturated
      let streak = isNeeded ? 0 : unwished[node.id, default: 0] + 1
      let isTooDear = cap.map { held > $0 } ?? false
      if streak >= patience || isTooDear {
        held = held - node.price.cost(of: epochLength)
        let why = streak >= patience ? "not needed for \(streak) epochs" : "its money is needed elsewhere"
        actions.append(ProposedAction(.dismiss(node.id), because: why))
      } else {
        streaks[node.id] = streak
      }
    }
    unwished = streaks
    for unit in units {
      guard case .hire(let placement) = unit.source else { continue }
      actions.append(ProposedAction(.hire(unit.role, group: group, at: placement), because: reason(unit)))
    }
    return actions
  }
}
