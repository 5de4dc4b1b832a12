import Raft
import RaftKeyValue

/// The fractions of a phase's reads, and of its writes, that each group gets. Hashing and hot keys make them unequal.
package struct GroupShares: Sendable {
  /// By group; empty if the phase has no such operations.
  package let reads: [Double]
  package let writes: [Double]

  /// Estimates the shares of each phase from a fixed sample of its keys; the default is within about 1 % for 12 groups.
  package static func estimate(for phases: [LoadPhase], groups: Int, samples: Int = 1 << 17) -> [GroupShares] {
    let router = KeyRouter(groups: (0..<groups).map { GroupID(UInt16($0)) })
    var all: [GroupShares] = []
    for phase in phases {
      let same = zip(phases, all).first { other, _ in
        other.mix == phase.mix && other.keys == phase.keys && other.keyCount == phase.keyCount
      }
      all.append(same?.1 ?? GroupShares(phase, router, samples: samples))
    }
    return all
  }

  private init(_ phase: LoadPhase, _ router: KeyRouter, samples: Int) {
    var source = OperationSource(
      [phase], place: SitePlace(index: 0, of: 1), longestScan: 1, random: RandomSource(seed: 0))
    func shares(ofReads: Bool) -> [Double] {
      guard phase.mix.fraction(ofReads: ofReads) > 0 else { return [] }
      var counts = router.groups.map { _ in 0 }
      for sample in 0..<samples {
        var choice = source.chooseBundle(phase: 0, isRead: ofReads)
        // Evenly spaced keys have less error than random ones.
        if phase.keys == .uniform { choice.position = sample * phase.keyCount / samples }
        counts[Int(router.group(of: source.key(of: choice)).rawValue)] += 1
      }
      return counts.map { Double($0) / Double(samples) }
    }
    (reads, writes) = (shares(ofReads: true), shares(ofReads: false))
  }
}
