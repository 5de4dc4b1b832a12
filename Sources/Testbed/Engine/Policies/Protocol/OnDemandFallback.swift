import Raft
import RaftBase

/// Lets a policy that knows nothing of rejections use on-demand instances while a spot pool is empty.
///
/// A rejected secretary, observer or learner is requested again on demand. The policy sees such a stand-in as a spot node,
/// and an empty pool at the on-demand price. A stand-in is dismissed once a spot node serves in its place. Nodes are recognised by
/// their reasons.
package struct OnDemandFallback: PolicyWrapper {
  /// How long a pool counts as empty after a rejection, unless an epoch is longer.
  private static let retry = TimeSpan.seconds(300)
  private static let standInTag = "fallback: "
  private static let successorTag = "replaces the on-demand instance "

  package var policy: any MembershipPolicy

  package init(_ policy: any MembershipPolicy) { self.policy = policy }

  package var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps.union([.rejection, .ready]) }

  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    let proposals = redirect(policy.decide(view(of: observation)), observation)
    return proposals + returnsToSpot(observation, except: proposals)
  }

  package mutating func react(to observation: Observation) -> [ProposedAction] {
    let own = policy.react(to: view(of: observation))
    var repeated = own.compactMap { Self.request($0.action) }
    var retries: [ProposedAction] = []
    for outcome in observation.outcomes where outcome.status == .refused && !isSuccessor(outcome.proposal.reason) {
      guard let (role, at) = Self.request(outcome.proposal.action), isEmpty(at, observation) else { continue }
      // A policy that reacts to the rejection itself must not get two nodes.
      if let index = repeated.firstIndex(where: { $0.role == role && $0.at.site == at.site }) {
        repeated.remove(at: index)
      } else {
        retries.append(outcome.proposal)
      }
    }
    let proposals = redirect(retries + own, observation)
    return proposals + returnsToSpot(observation, except: proposals)
  }

  /// The non-voting node that an action requests; the role is nil for a learner.
  private static func request(_ action: Action) -> (role: FleetRole?, at: Placement)? {
    switch action {
    case .hire(let role, _, let at): (role, at)
    case .addLearner(_, let at): (nil, at)
    default: nil
    }
  }

  private func isSuccessor(_ reason: String) -> Bool { reason.hasPrefix(Self.successorTag) }
  private func successorReason(for standIn: NodeObservation) -> String { "\(Self.successorTag)\(standIn.instanceID)" }

  private func standIns(_ observation: Observation) -> [NodeObservation] {
    observation.nodes.filter { $0.reason.hasPrefix(Self.standInTag) && !$0.isDismissed }
  }

  /// Whether a pool that the placement covers recently rejected a request.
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
      case .addWitness(let group, let at): return fallback(at) { .addWitness(group: group, at: $0) }
      case .addLearner(let group, let at): return fallback(at) { .addLearner(group: group, at: $0) }
      case .replaceVoter(let voter, let at): return fallback(at) { .replaceVoter(voter, at: $0) }
      default: return proposal
      }
    }
  }

  private func returnsToSpot(_ observation: Observation, except proposals: [ProposedAction]) -> [ProposedAction] {
    standIns(observation).compactMap { standIn in
      let release: Action = standIn.fleetRole == nil ? .removeLearner(standIn.id) : .dismiss(standIn.id)
      let isVoter = standIn.role == .voter || observation.groups.contains { $0.joining.contains(standIn.id) }
      guard !isVoter, !proposals.contains(where: { $0.action == release }) else { return nil }
      let reason = successorReason(for: standIn)
      if let successor = observation.nodes.first(where: { $0.reason == reason && $0.isStaying }) {
        return successor.isServing ? ProposedAction(release, because: "spot capacity is back") : nil
      }
      guard observation.trigger == nil else { return nil }
      let offer = observation.spotOffers(at: standIn.site).first {
        $0.placement.instance == standIn.placement.instance && !isEmpty($0.placement, observation)
      }
      guard let pool = offer?.placement else { return nil }
      let hire = standIn.fleetRole.map { Action.hire($0, group: standIn.group, at: pool) }
      return ProposedAction(hire ?? .addLearner(group: standIn.group, at: pool), because: reason)
    }
  }
}
