import Raft
import RaftBase
import RaftNetworkModel
import RaftPolicies
import Testing

/// Checks invariants over all allowed actions of a list of proposals.
struct LegalitySequenceTests {
  @Test("Allowed actions together respect budget and limits, change voters once, and remove no node twice")
  func together() {
    var draws = RandomSource(seed: 21)
    var allowedInAll = 0
    for sample in SmallStates.all {
      let observation = sample.observation
      let single = SmallStates.actions(observation)
      let proposals = (0..<12).map { _ in
        ProposedAction(single[Int(draws.next(below: UInt64(single.count)))], because: "")
      }
      let decisions = ActionRules().decide(proposals, in: observation)
      #expect(decisions.map(\.proposal) == proposals)
      #expect(decisions == ActionRules().decide(proposals, in: observation))
      let allowed = decisions.filter { $0.verdict == .allowed }.map(\.proposal.action)
      allowedInAll += allowed.count

      let changes = allowed.filter { [.addVoter, .removeVoter, .transferLeadership].contains($0.kind) }
      // Each voter that is lost or under notice may be replaced and removed; beyond that there is one change at most.
      let doomed = observation.groups[0].voters.filter { observation.node($0)?.isLeaving ?? true }
      let removals = changes.count { change in doomed.contains { change == .removeVoter($0) } }
      let replacements = min(doomed.count, changes.count { $0.kind == .addVoter })
      #expect(changes.count - removals - replacements <= (observation.groups[0].isChangePending ? 0 : 1))

      var gone = Set<NodeID>()
      var staying = observation.nodes.filter { $0.revokedAt == nil }.map { ($0.placement.site, $0.price) }
      let before = staying.count
      for action in allowed {
        switch action {
        case .dismiss(let id), .removeVoter(let id), .removeLearner(let id):
          #expect(gone.insert(id).inserted)
          if let node = observation.node(id), node.revokedAt == nil {
            let place = staying.firstIndex { $0.0 == node.site && $0.1 == node.price }
            if let place { staying.remove(at: place) }
          }
        case .hire(_, _, let placement), .addVoter(_, let placement), .addLearner(_, let placement):
          staying.append((placement.site, observation.offer(for: placement)!.price))
          let cost = staying.reduce(Money.zero) { $0 + $1.1.cost(of: observation.epochLength) }
          if let cap = observation.budget.nextEpoch { #expect(cost <= cap) }
          #expect(staying.count <= observation.limits.instances)
          #expect(staying.filter { $0.0 == placement.site }.count <= observation.limits.instancesPerSite)
        case .transferLeadership, .addGroup, .removeGroup, .promote, .demote, .replaceVoter, .setLeaseSites, .start,
          .setPriority, .addWitness:
          break
        }
      }
      #expect(staying.count <= max(before, observation.limits.instances))
    }
    #expect(allowedInAll > 2_000)
  }

  @Test("No policy's decision depends on the order of sites, nodes and offers", arguments: ShippedPolicy.all)
  func order(_ policy: ShippedPolicy) {
    var draws = RandomSource(seed: 8)
    var sample = Sample(voters: [0, 0, 1, 1, 1, 2])
    for site in 0..<3 {
      sample.add(.observer, at: site)
      sample.add(.secretary, at: site)
    }
    var mirror = sample
    mirror.nodes.reverse()
    mirror.offers.reverse()
    var (one, other) = (policy.makePolicy(), policy.makePolicy())
    for _ in 0..<40 {
      let reads = (0..<3).map { _ in Double(draws.next(below: 30_000)) }
      let busy = draws.nextUnit()
      for site in 0..<3 {
        sample.busy(busy) { $0.site == Sample.sites[site] }
        mirror.busy(busy) { $0.site == Sample.sites[site] }
      }
      (sample.reads, mirror.reads) = (reads, reads)
      #expect(one.decide(sample.observation) == other.decide(mirror.observation))
    }
  }
}
