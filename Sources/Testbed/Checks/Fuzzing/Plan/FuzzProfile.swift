import Raft

/// The distribution of a campaign's plans: the fault kinds, and the probability that each feature is enabled.
package struct FuzzProfile: Sendable, Hashable {
  /// The user-facing name.
  package var name: String
  /// What it looks for, in a few words.
  package var summary: String
  /// The kinds of fault that a seed may draw, each with its weight.
  package var weights: [Weight]
  /// How likely a seed's leaders serve reads by lease. With read leases they always do.
  package var leases = 0.3
  /// The features that a seed may draw, including those that the faults need.
  var features: Set<FuzzFeature>
  /// The probability that a seed has each of the features, independently of the others.
  var featurePresence = 1.0
  /// The baseline probability that links lose, duplicate or reorder messages.
  package var noise = 0.6
  /// The probability that a seed includes a fault kind (swarm testing: omitting some kinds tests the others more
  /// deeply).
  package var presence = 0.5
  /// How many voters a group has at least, and at most.
  package var fewestVoters = 1
  package var mostVoters = 9

  /// A fault kind and its relative weight.
  package struct Weight: Sendable, Hashable {
    package var kind: FaultKind
    /// Positive.
    package var weight: UInt64
  }

  init(_ name: String, _ summary: String, _ weights: [(FaultKind, UInt64)]) {
    self.name = name
    self.summary = summary
    self.weights = weights.map { Weight(kind: $0.0, weight: $0.1) }
    features = Set(weights.compactMap(\.0.feature))
  }

  /// Every fault and every combination of features.
  package static let standard: FuzzProfile = {
    var profile = FuzzProfile(
      "default", "everything: the faults and features of all other profiles but many-groups, in combination",
      FaultKind.allCases.map { ($0, $0.usualWeight) })
    (profile.features, profile.featurePresence) = (Set(FuzzFeature.allCases), 0.35)
    return profile
  }()

  /// The general faults, without any optional feature.
  package static let core = FuzzProfile(
    "core", "plain Raft: crashes, disks, pauses, clocks, partitions, bad links, membership, transfers",
    FaultKind.allCases.filter(\.isGeneral).map { ($0, $0.usualWeight) })

  /// Elections and transfers.
  package static let elections: FuzzProfile = {
    var profile = FuzzProfile(
      "elections", "elections: crashes, pauses, clocks, partitions of every shape, transfers",
      [
        (.crash, 4), (.crashAtWrite, 4), (.pause, 3), (.skewClock, 2), (.split, 4), (.isolate, 4), (.oneWay, 4),
        (.bridge, 4), (.transfer, 6), (.strandLeader, 3), (.deafenAfterTransfer, 3),
      ])
    profile.presence = 0.7
    return profile
  }()

  /// Changes of the configuration.
  package static let membership: FuzzProfile = {
    var profile = FuzzProfile(
      "membership", "membership: joint and simple changes among crashes, partitions, lost disks and transfers",
      [(.change, 20), (.crash, 4), (.crashAtWrite, 3), (.wipe, 2), (.split, 3), (.isolate, 3), (.transfer, 3)])
    profile.presence = 0.8
    profile.mostVoters = 5
    return profile
  }()

  /// The membership procedure.
  package static let managed: FuzzProfile = {
    var profile = FuzzProfile(
      "managed", "the membership procedure: add, promote, demote, remove and replace among crashes and partitions",
      [
        (.manage, 20), (.crash, 5), (.crashAtWrite, 3), (.wipe, 5), (.pause, 2), (.slowDisk, 1), (.split, 3),
        (.isolate, 3), (.oneWay, 3), (.transfer, 2),
      ])
    profile.presence = 0.85
    profile.mostVoters = 5
    return profile
  }()

  /// The membership procedure, where a witness may have the only other copy of a write.
  package static let managedWitnesses: FuzzProfile = {
    var profile = managed
    profile.name = "managed-witnesses"
    profile.summary = "the faults of managed, in groups with witnesses"
    profile.features.insert(.witnesses)
    profile.fewestVoters = 3
    return profile
  }()

  /// Disks.
  package static let disk: FuzzProfile = {
    var profile = FuzzProfile(
      "disk", "disks: torn, lost, failed, slow, stalled, full and damaged, with crashes at every boundary of a write",
      [
        (.crash, 6), (.crashAtWrite, 12), (.failWrite, 3), (.corrupt, 3), (.wipe, 2), (.slowDisk, 3), (.stallDisk, 3),
        (.fillDisk, 3), (.isolate, 2),
      ])
    profile.presence = 0.7
    return profile
  }()

  /// Disk faults, with the real write-ahead log.
  package static let storage: FuzzProfile = {
    var profile = FuzzProfile(
      "storage", "the real write-ahead log on files that lose power at every operation, fail, fill up and are damaged",
      [
        (.crashInsideWrite, 16), (.crash, 6), (.crashAtWrite, 4), (.failWrite, 3), (.corrupt, 4), (.wipe, 2),
        (.slowDisk, 2), (.stallDisk, 2), (.isolate, 3), (.change, 2), (.transfer, 2),
      ])
    profile.presence = 0.7
    profile.mostVoters = 5
    return profile
  }()

  /// Reads.
  package static let reads: FuzzProfile = {
    var profile = FuzzProfile(
      "reads", "reads: leases, followers and rounds among partitions, pauses, clocks and transfers",
      [
        (.crash, 2), (.pause, 4), (.skewClock, 5), (.split, 4), (.isolate, 5), (.oneWay, 4), (.bridge, 3),
        (.transfer, 4), (.strandLeader, 8), (.deafenAfterTransfer, 8), (.delayCandidate, 6),
      ])
    profile.leases = 0.7
    profile.presence = 0.7
    return profile
  }()

  /// Read leases.
  package static let readLeases: FuzzProfile = {
    var profile = FuzzProfile(
      "read-leases",
      "read leases of members and observers among clock drift, pauses, restarts, transfers and membership changes",
      [
        (.crash, 4), (.pause, 4), (.skewClock, 8), (.split, 4), (.isolate, 4), (.oneWay, 4), (.bridge, 2),
        (.transfer, 8),
        (.strandLeader, 4), (.deafenAfterTransfer, 4), (.delayCandidate, 4), (.change, 6), (.disturbLinks, 3),
        (.hire, 2),
        (.revoke, 2), (.revokeWithNotice, 2), (.pauseFleet, 2), (.cutOffFleet, 2),
      ])
    profile.features.insert(.readLeases)
    profile.mostVoters = 5
    return profile
  }()

  /// Secretaries and observers, together with the general faults.
  package static let elastic: FuzzProfile = {
    var profile = FuzzProfile(
      "elastic", "the faults of core, with secretaries and observers that join, leave, pause and lose their links",
      FaultKind.allCases.filter { $0.isGeneral || $0.feature == .fleet }.map { ($0, $0.usualWeight) })
    profile.presence = 0.6
    return profile
  }()

  /// The faults of ``elastic``, with followers that relay.
  package static let followerRelays: FuzzProfile = {
    var profile = FuzzProfile(
      "follower-relays", "the faults of elastic, with followers that relay wherever no secretary does",
      elastic.weights.map { ($0.kind, $0.weight) })
    profile.features.insert(.followerRelays)
    profile.presence = elastic.presence
    return profile
  }()

  /// Mainly faults of secretaries and observers.
  package static let fleet: FuzzProfile = {
    var profile = FuzzProfile(
      "fleet", "secretaries and observers: revoked at any moment, returning as zombies, lagging, cut off",
      [
        (.hire, 8), (.revoke, 8), (.revokeWithNotice, 5), (.pauseFleet, 10), (.cutOffFleet, 8), (.crash, 4),
        (.isolate, 4), (.split, 3), (.oneWay, 2), (.transfer, 4), (.strandLeader, 4), (.change, 3), (.pause, 2),
      ])
    profile.presence = 0.8
    return profile
  }()

  /// Witnesses.
  package static let witnesses = unequalVoters(
    "witnesses", "witnesses among lost disks, partitions, observers and membership changes", .witnesses, voters: 2...5)

  /// Commit quorums.
  package static let commitQuorums = unequalVoters(
    "commit-quorums", "commit quorums that change, among partitions, quorum reads and membership changes",
    .commitQuorums, voters: 4...7)

  private static func unequalVoters(_ name: String, _ summary: String, _ feature: FuzzFeature, voters: ClosedRange<Int>)
    -> FuzzProfile
  {
    var profile = FuzzProfile(
      name, summary,
      [
        (.crash, 6), (.crashAtWrite, 2), (.wipe, 6), (.pause, 2), (.stallDisk, 1), (.split, 8), (.isolate, 8),
        (.oneWay, 2), (.cutSites, 3), (.strandLeader, 2), (.transfer, 2), (.change, 6), (.hire, 2), (.cutOffFleet, 2),
        (.revoke, 1), (.revokeWithNotice, 1), (.pauseFleet, 1),
      ])
    profile.features.insert(feature)
    (profile.presence, profile.fewestVoters, profile.mostVoters) = (0.6, voters.lowerBound, voters.upperBound)
    return profile
  }

  /// Several groups.
  package static let groups: FuzzProfile = {
    var profile = FuzzProfile(
      "groups", "keys that move between groups, which come and go, among crashes, pauses, partitions and transfers",
      [
        (.addGroup, 14), (.removeGroup, 10), (.crash, 6), (.crashAtWrite, 4), (.pause, 3), (.skewClock, 2),
        (.slowDisk, 2),
        (.split, 3), (.isolate, 4), (.oneWay, 2), (.cutSites, 2), (.transfer, 4), (.disturbLinks, 2),
      ])
    profile.presence = 0.8
    profile.mostVoters = 3
    return profile
  }()

  /// For a user's state machine: faults that make members restart, lag and take snapshots. Not in ``all``, because it adds no
  /// protocol coverage.
  package static let stateMachines: FuzzProfile = {
    var profile = FuzzProfile(
      "state-machines", "crashes, torn writes, slow disks, partitions and transfers around a state machine",
      [
        (.crash, 8), (.crashAtWrite, 6), (.slowDisk, 3), (.stallDisk, 2), (.split, 4), (.isolate, 5), (.oneWay, 2),
        (.pause, 3), (.transfer, 2), (.disturbLinks, 2), (.change, 2),
      ])
    profile.presence = 0.7
    profile.leases = 0.1
    profile.mostVoters = 5
    return profile
  }()

  /// The profiles that draw a ``FuzzPlan``.
  package static let all = [
    standard, core, elections, membership, disk, storage, reads, elastic, fleet, groups, managed, readLeases,
    followerRelays, witnesses, managedWitnesses, commitQuorums,
  ]

  /// All profiles that can be named, in the order in which they are listed.
  package static let selectable = all + [manyGroups]

  /// The profile with a name; nil when there is none.
  package static func named(_ name: String) -> FuzzProfile? { selectable.first { $0.name == name } }
}

extension FaultKind {
  /// Whether the kind needs no feature, and is not scripted for leases.
  fileprivate var isGeneral: Bool { feature == nil && self != .delayCandidate }

  /// The kind's weight when all kinds are enabled.
  fileprivate var usualWeight: UInt64 {
    switch self {
    case .crash, .crashAtWrite, .crashInsideWrite, .change, .manage: 8
    case .split, .isolate, .oneWay, .bridge, .transfer: 5
    case .pause, .skewClock, .disturbLinks: 4
    case .slowDisk, .stallDisk, .fillDisk, .cutSites, .strandLeader, .deafenAfterTransfer, .delayCandidate: 3
    case .failWrite, .corrupt, .wipe: 2
    case .hire, .revoke, .pauseFleet, .cutOffFleet: 6
    case .revokeWithNotice: 4
    case .addGroup, .removeGroup, .prioritize: 6
    }
  }
}
