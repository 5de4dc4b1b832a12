/// The kinds of fault that a plan is made of.
package enum FaultKind: String, Hashable, Sendable, CaseIterable {
  /// A machine loses power and what its disk had not made durable.
  case crash
  /// A machine loses power at a chosen moment of its next durable write.
  case crashAtWrite = "crash-at-write"
  /// A machine loses power in the middle of a durable write, in some operation of the files of its disk.
  case crashInsideWrite = "crash-inside-write"
  /// A durable write fails: the node stops permanently.
  case failWrite = "fail-write"
  /// Something on a disk is damaged: the next start is refused.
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
  /// A disk has only a reserve left.
  case fillDisk = "fill-disk"
  /// The nodes fall into groups that do not hear each other.
  case split
  /// One node is isolated in both directions.
  case isolate
  /// Some nodes are not heard by others, which they hear.
  case oneWay = "one-way"
  /// Two groups do not hear each other; one node hears both.
  case bridge
  /// Sites are cut off from each other, clients included.
  case cutSites = "cut-sites"
  /// The leader is paused, partitioned from the other nodes, and resumed behind the partition.
  case strandLeader = "strand-leader"
  /// The leader hands over and hears the other nodes no more from then on, while they and clients hear it.
  case deafenAfterTransfer = "deafen-after-transfer"
  /// An election starts while the leader is paused. The candidate is held up until the leader has renewed its lease.
  case delayCandidate = "delay-candidate"
  /// Links lose and delay messages.
  case disturbLinks = "disturb-links"
  /// A change of the configuration, direct or joint.
  case change
  /// The membership procedure adds, promotes, demotes, removes or replaces a member.
  case manage
  /// Leadership is handed over.
  case transfer
  /// A secretary or an observer begins to work.
  case hire
  /// A machine of the fleet is revoked without a word.
  case revoke
  /// A machine of the fleet is told that it will be revoked, and then is.
  case revokeWithNotice = "revoke-with-notice"
  /// A fleet machine is paused and resumes with its state.
  case pauseFleet = "pause-fleet"
  /// A machine of the fleet loses its links to some members, or to all.
  case cutOffFleet = "cut-off-fleet"
  /// A group is added, and its share of the keys is moved to it.
  case addGroup = "add-group"
  /// The keys of a group are moved to the others, and it is removed.
  case removeGroup = "remove-group"

  /// Whether the kind concerns secretaries and observers, which only profiles with a fleet have.
  var concernsFleet: Bool {
    switch self {
    case .hire, .revoke, .revokeWithNotice, .pauseFleet, .cutOffFleet: true
    default: false
    }
  }

  /// Whether the kind concerns several groups, which only profiles with them have.
  var concernsGroups: Bool { self == .addGroup || self == .removeGroup }

  /// Whether the kind belongs to a profile of its own.
  var isSpecial: Bool { concernsFleet || concernsFiles || concernsGroups || self == .manage || self == .delayCandidate }

  /// Whether the kind concerns disks of files, which only profiles with such disks have.
  var concernsFiles: Bool { self == .crashInsideWrite }

  /// Whether the fault only arms a fault of a disk, which counts when it fires.
  var armsDisk: Bool { self == .crashAtWrite || self == .crashInsideWrite || self == .failWrite }

  /// Whether there is always something that the kind can be done to, at least once.
  var isAlwaysPossible: Bool {
    switch self {
    case .crash, .pause, .skewClock, .slowDisk, .stallDisk, .fillDisk, .isolate, .disturbLinks: true
    default: false
    }
  }
}
