import Raft
import RaftKeyValue
import RaftVerification

/// The checks that run after every step of a fleet machine.
extension Simulation {
  mutating func observeFleet(_ slot: Int) {
    guard violation == nil, setup.checksEveryStep else { return }
    let (id, group) = (machines[slot].id, machines[slot].group.slot)
    for place in machines[slot].process.effects.messages.indices {
      if let found = groups[group].checker.observe(machines[slot].process.effects.messages[place], sentBy: id) {
        return halt(InvariantBreach(found, at: now))
      }
    }
    for place in machines[slot].process.effects.observed.indices {
      let observed = machines[slot].process.effects.observed[place]
      if let found = groups[group].checker.observe(id, applied: observed.entry, at: observed.position) {
        return halt(InvariantBreach(found, at: now))
      }
    }
    guard case .observer(let server) = machines[slot].process, server.pointee.node.isContradicted else { return }
    halt(
      InvariantBreach(
        property: Invariant.committedFeed.rawValue,
        text: "\(machines[slot].id) was fed an entry that does not follow \(server.pointee.node.last)", at: now))
  }
}
