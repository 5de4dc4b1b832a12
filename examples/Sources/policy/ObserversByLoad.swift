import RaftPolicyKit

/// Keeps an observer for every `reads_per_observer` reads per second at each site, and replaces one at its notice.
///
///     eraft run SPEC --set 'policy={name: external, command: [.build/release/policy], wake: all}'
@main struct ObserversByLoad: Policy {
  func decide(_ observation: Observation) -> [Action] {
    let capacity = max(1, observation.params["reads_per_observer"]?.number ?? 15)
    return observation.sites.flatMap { site -> [Action] in
      let wanted = Int(site.reads.offeredPerSecond / capacity)
      let present = observation.staying(.observer, at: site.name)
      let reason = "\(present.count) of \(wanted) observers"
      guard present.count < wanted, let offer = observation.cheapestOffer(at: site.name) else {
        return present.dropFirst(wanted).map { .dismiss($0.id, reason: reason) }
      }
      return (present.count..<wanted).map { _ in .hire(.observer, from: offer, reason: reason) }
    }
  }

  func react(to observation: Observation) -> [Action] {
    let losses: Set<Trigger> = [.notice, .termination, .rejection]
    return observation.events.contains(where: { losses.contains($0.kind) }) ? decide(observation) : []
  }
}
