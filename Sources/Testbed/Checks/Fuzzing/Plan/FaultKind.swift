/// The kinds of fault that a plan is made of.
package enum FaultKind: String, Hashable, Sendable, CaseIterable {
  /// A machine loses power, and with it all unsynced writes.
  case crash
  /// A machine loses power at a chosen moment of its next durable write.
  case crashAtWrite = "crash-at-write"
  /// A machine loses power in the middle of a durable write, during one of its file operations.
  case crashInsideWrite = "crash-inside-write"
  /// A durable write fails: the node stops permanently.
  case failWrite = "fail-write"
  /// Data on a disk is corrupted, so that the next start fails.
  case corrupt
  /// A disk loses everything: the node must not return, and is replaced by a new one.
  case wipe
  /// A machine is paused.
  case pause
  /// A machine's clock runs fast or slow.
  case skewClock = "skew-clock"
  /// Durable writes take longer.
  case slowDisk = "slow-disk"
  /// Durable writes stall.
  case stallDisk = "stall-disk"
  /// A disk fills up, except for its reserve.
  case fillDisk = "fill-disk"
  /// The nodes are partitioned into groups that cannot reach each other.
  case split
  /// One node is isolated in both directions.
  case isolate
  /// An asymmetric partition: messages between two sets of nodes pass in one direction only.
  case oneWay = "one-way"
  /// Two groups are partitioned from each other, but one node reaches both.
  case bridge
  /// Sites are cut off from each other, clients included.
  case cutSites = "cut-sites"
  /// The leader is paused, partitioned from the other nodes, and resumed behind the partition.
  case strandLeader = "strand-leader"
  /// The leader starts a leadership transfer and then receives nothing from the other nodes, while its own messages
  /// still reach them and the clients.
  case deafenAfterTransfer = "deafen-after-transfer"
  /// An election starts while the leader is paused. The candidate is held up until the leader has renewed its lease.
  case delayCandidate = "delay-candidate"
  /// Links lose and delay messages.
  case disturbLinks = "disturb-links"
  /// A configuration change, direct or by joint consensus.
  case change
  /// The membership procedure adds, promotes, demotes, removes or replaces a member.
  case manage
  /// Leadership is transferred.
  case transfer
  /// A secretary or an observer starts.
  case hire
  /// A fleet machine is revoked without notice.
  case revoke
  /// A fleet machine receives a notice and is then revoked.
  case revokeWithNotice = "revoke-with-notice"
  /// A fleet machine is paused and resumes with its state.
  case pauseFleet = "pause-fleet"
  /// A machine of the fleet loses its links to some members, or to all.
  case cutOffFleet = "cut-off-fleet"
  /// A group is added, and its share of the keys is moved to it.
  case addGroup = "add-group"
  /// The keys of a group are moved to the others, and it is removed.
  case removeGroup = "remove-group"
  /// A member gets another priority as leader.
  case prioritize

  /// The feature that a plan needs for this kind of fault, if any.
  var feature: FuzzFeature? {
    switch self {
    case .hire, .revoke, .revokeWithNotice, .pauseFleet, .cutOffFleet: .fleet
    case .crashInsideWrite: .files
    case .addGroup, .removeGroup: .groups
    case .manage: .managedMembership
    case .prioritize: .priorities
    default: nil
    }
  }

  /// Whether the fault only arms a disk fault, which counts when it fires.
  var armsDisk: Bool { self == .crashAtWrite || self == .crashInsideWrite || self == .failWrite }

  /// Whether a fault of this kind always has a target, at least the first time.
  var isAlwaysPossible: Bool {
    switch self {
    case .crash, .pause, .skewClock, .slowDisk, .stallDisk, .fillDisk, .isolate, .disturbLinks: true
    default: false
    }
  }
}
