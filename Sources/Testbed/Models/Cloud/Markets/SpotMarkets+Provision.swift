import Raft

extension SpotMarkets {
  /// Whether a spot instance could be launched now.
  package func hasSpotCapacity(in market: MarketID) -> Bool {
    settings.indices.contains { market.covers(settings[$0].id) && refusal(of: $0) == nil }
  }

  /// Makes a pending instance's launch and boot due now. Its pool may still reject it.
  package mutating func skipStartUp(of id: InstanceID) {
    spotStates[id.slot].recorded.boot = .zero
    scheduleLaunch(of: id, after: .zero)
  }

  /// Launches and boots a pending instance immediately, for nodes that exist when a run begins. Its pool must have capacity.
  package mutating func provision(_ id: InstanceID) {
    (spotStates[id.slot].launchDue, spotStates[id.slot].recorded.isRejected) = (now, false)
    if case .refused = perform(.launch(id))?.kind { preconditionFailure("the pool of \(id) has no capacity") }
    _ = perform(.ready(id))
  }
}
