import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftStorageModel

/// A mutant that the checkers must detect: of the protocol, of a host's disk handling, or of the write-ahead log.
package struct FuzzMutant: Sendable, Hashable {
  enum Mechanism: Sendable, Hashable {
    case core(Mutant)
    case disk(DiskDefect)
    case files(StorageDefect)
    case manyGroups(MultiGroupMutant)
  }

  let place: Mechanism
  /// The user-facing name.
  package let name: String
  /// What it does wrong, in a few words.
  package let summary: String

  /// The profile whose faults expose the mutant.
  package let profile: FuzzProfile

  private init(_ mutant: Mutant) {
    profile = mutant.profile
    place = .core(mutant)
    name = mutant.rawValue
    summary = mutant.summary
  }

  private init(_ defect: DiskDefect, _ name: String, _ summary: String) {
    profile = .disk
    place = .disk(defect)
    self.name = name
    self.summary = summary
  }

  private init(files defect: StorageDefect, _ name: String, _ summary: String) {
    profile = .storage
    place = .files(defect)
    self.name = name
    self.summary = summary
  }

  private init(manyGroups mutant: MultiGroupMutant) {
    profile = .manyGroups
    place = .manyGroups(mutant)
    name = mutant.rawValue
    summary = mutant.summary
  }

  /// All mutants in listing order; protocol mutants are included only if they were compiled in.
  package static let all: [FuzzMutant] = core + disks + files + manyGroups

  /// The protocol mutants; empty unless they were compiled in.
  package static var core: [FuzzMutant] {
    #if Mutants
      Mutant.allCases.map { FuzzMutant($0) }
    #else
      []
    #endif
  }

  private static var manyGroups: [FuzzMutant] {
    #if Mutants
      MultiGroupMutant.allCases.map { FuzzMutant(manyGroups: $0) }
    #else
      []
    #endif
  }

  /// The mutant of the many-groups mode that this is; nil for others.
  var multiGroupMutant: MultiGroupMutant? { if case .manyGroups(let mutant) = place { mutant } else { nil } }

  private static let disks = [
    FuzzMutant(.ignoresChecksums, "checksums-ignored", "damaged records are used as they are"),
    FuzzMutant(.dropsDamage, "damage-dropped", "a damaged record and all later ones are silently dropped"),
    FuzzMutant(.ignoresWriteFailures, "write-failure-ignored", "a failed fsync is reported as successful"),
    FuzzMutant(.reusesIdentity, "wiped-node-returns", "a node that lost its disk returns under its old identity"),
  ]

  private static let files = [
    FuzzMutant(
      files: .acknowledgesBeforeSync, "storage-acknowledges-before-sync",
      "the log acknowledges writes before fsync"),
    FuzzMutant(
      files: .neverSynchronizesDirectory, "storage-skips-directory-sync", "the directory is never fsynced"),
    FuzzMutant(
      files: .leavesSnapshotUnsynchronized, "storage-deletes-segment-before-snapshot-is-durable",
      "log segments are deleted before the snapshot that covers them is durable"),
    FuzzMutant(
      files: .retriesFailedSync, "storage-retries-failed-sync",
      "a failed fsync is retried and the retry is trusted"),
    FuzzMutant(
      files: .ignoresChecksums, "storage-checksums-ignored", "damaged sectors of the log are used as they are"),
    FuzzMutant(
      files: .truncatesAtDamage, "storage-truncates-damaged-middle", "the log is truncated at a damaged sector"),
  ]

  /// The mutant with this name, if any.
  package static func named(_ name: String) -> FuzzMutant? { all.first { $0.name == name } }

  func prepare(_ setup: inout SimulationSetup) {
    #if Mutants
      if case .core(let mutant) = place { setup.mutant = mutant }
    #endif
    if case .files(let defect) = place { setup.storageDefect = defect }
  }

  func prepare(_ simulation: inout Simulation) {
    if case .disk(let defect) = place { simulation.diskDefect = defect }
  }
}
