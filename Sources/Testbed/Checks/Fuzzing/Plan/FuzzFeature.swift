import Raft
import RaftBase

/// An optional part of the system, which a plan has or lacks from start to end.
enum FuzzFeature: Sendable, CaseIterable {
  /// Secretaries and observers.
  case fleet
  case followerRelays
  case readLeases
  /// The real write-ahead log on the members' disks.
  case files
  /// Groups that are added and removed.
  case groups
  /// The membership changes only through the membership procedure.
  case managedMembership
  case priorities
  case witnesses
  /// Commit quorums other than a majority.
  case commitQuorums

  /// The faults that cannot be injected with this feature.
  var excludedFaults: [FaultKind] {
    switch self {
    // The procedure cannot detect that a running machine is doomed.
    case .managedMembership: [.change, .failWrite, .corrupt]
    // A doomed voter that still runs could become the only one with the state.
    case .witnesses: [.failWrite, .corrupt]
    default: []
    }
  }
}

extension FuzzProfile {
  /// This profile with only the features that a seed draws, and the faults that go with them.
  func drawingFeatures(seed: UInt64) -> FuzzProfile {
    var random = RandomSource(seed: seed, stream: 0xFEA7)
    var drawn = FuzzFeature.allCases.filter { features.contains($0) && random.nextBool(probability: featurePresence) }
    // Multi-Raft supports neither.
    if drawn.contains(.groups) { drawn.removeAll { $0 == .witnesses || $0 == .commitQuorums } }
    let excluded = drawn.flatMap(\.excludedFaults)
    var profile = self
    profile.features = Set(drawn)
    profile.weights = weights.filter { ($0.kind.feature.map(drawn.contains) ?? true) && !excluded.contains($0.kind) }
    return profile
  }
}
