import Raft
import RaftBase

/// Lets a policy that knows nothing of rejections use on-demand instances while a spot pool is empty.
///
/// A rejected secretary or observer is requested again on demand. The policy sees such a stand-in as a spot node, and an
/// empty pool at the on-demand price. A stand-in is dismissed once a spot node serves in its place. Nodes are recognised by
/// their reasons.
package struct OnDemandFallback: MembershipPolicy {
  /// How long a pool counts as empty after a rejection, unless an epoch is longer.
  private static let retry = TimeSpan.seconds(300)
  private static let standInTag = "fallback: "
  private static let successorTag = "replaces the on-demand instance "

  private var policy: any MembershipPolicy

  package init(_ policy: any MembershipPolicy) { self.policy = policy }

  package var lookahead: Lookahead { policy.lookahead }
  package var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps.union([.rejection, .ready]) }

  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    let proposals = redirect(policy.decide(view(of: observation)), observation)
    return proposals + returnsToSpot(observation, except: proposals)
  }

  package mutating func react(to observation: Observation) -> [ProposedAction] {
    var proposals: [ProposedAction] = []
    for outcome in observation.outcomes where outcome.status == .refused && !isSuccessor(outcome.proposal.reason) {
      guard case .hire(_, _, let at) = outcome.proposal.action, isEmpty(at, observation) else { continue }
      proposals.append(outcome.proposal)
    }
    proposals = redirect(proposals + policy.react(to: view(of: observation)), observation)
    return proposals + returnsToSpot(observation, except: proposals)
  }

  private func isSuccessor(_ reason: String) -> Bool { reason.hasPrefix(Self.successorTag) }
  private func successorReason(for standIn: NodeObservation) -> String { "\(Self.successorTag)\(standIn.instanceID)" }

  private func standIns(_ observation: Observation) -> [NodeObservation] {
    observation.nodes.filter { $0.reason.hasPrefix(Self.standInTag) && !$0.isDismissed }
  }

  /// Whether a pool that the placement covers rejected a request lately.
  private func isEmpty(_ placement: Placement, _ observation: Observation) -> Bool {
    let retry = max(Self.retry, observation.epochLength)
    return observation.offers.contains { offer in
      placement.covers(offer.placement) && offer.rejectedAt.map { observation.at - $0 <= retry } ?? false
    }
  }

  private func view(of observation: Observation) -> Observation {
    func repriced(_ offer: Offer) -> Offer {
      guard offer.placement.market == .spot, isEmpty(offer.placement, observation) else { return offer }
      var (offer, onDemand) = (offer, offer.placement)
      onDemand.market = .onDemand
      offer.price = observation.offer(for: onDemand)?.price ?? offer.price
      return offer
    }
    var view = observation
    view.offers = view.offers.map(repriced)
    if !view.forecasts.isEmpty { view.forecasts[0].offers = view.forecasts[0].offers.map(repriced) }
    let hidden = Set(standIns(observation).map(successorReason))
    view.nodes.removeAll { hidden.contains($0.reason) }
    for index in view.nodes.indices where view.nodes[index].reason.hasPrefix(Self.standInTag) {
      view.nodes[index].placement.market = .spot
    }
    return view
  }

  private func redirect(_ proposals: [ProposedAction], _ observation: Observation) -> [ProposedAction] {
    proposals.map { proposal in
      func fallback(_ placement: Placement, _ action: (Placement) -> Action) -> ProposedAction {
        guard placement.market == .spot, isEmpty(placement, observation) else { return proposal }
        var onDemand = placement
        onDemand.market = .onDemand
        return ProposedAction(action(onDemand), because: Self.standInTag + proposal.reason)
      }
      switch proposal.action {
      case .hire(let role, let group, let at): return fallback(at) { .hire(role, group: group, at: $0) }
      case .addVoter(let group, let at): return fallback(at) { .addVoter(group: group, at: $0) }
      case .addLearner(let group, let at): return fallback(at) { .addLearner(group: group, at: $0) }
      default: return proposal
      }
    }
  }

  private func returnsToSpot(_ observation: Observation, except proposals: [ProposedAction]) -> [ProposedAction] {
    standIns(observation).compactMap { standIn in
      guard let role = standIn.fleetRole, !proposals.contains(where: { $0.action == .dismiss(standIn.id) }) else {
        return nil
      }
      let reason = successorReason(for: standIn)
      if let successor = observation.nodes.first(where: { $0.reason == reason && $0.isStaying }) {
        return successor.isServing ? ProposedAction(.dismiss(standIn.id), because: "spot capacity is back") : nil
      }
      guard observation.trigger == nil else { return nil }
      let offer = observation.spotOffers(at: standIn.site).first {
        $0.placement.instance == standIn.placement.instance && !isEmpty($0.placement, observation)
      }
      return observation.hire(1, role, from: offer, because: reason).first
    }
  }
}
