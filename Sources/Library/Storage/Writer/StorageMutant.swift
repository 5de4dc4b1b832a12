/// A deliberately wrong variant of the log's disk I/O, which shows that tests of real processes can fail.
///
/// Requires the package trait `Mutants`, and is enabled only on a node's command line.
package enum StorageMutant: String, Hashable, Sendable, CaseIterable {
  /// Writes are reported durable immediately, and fsynced many batches later.
  case acknowledgesBeforeSync = "ack-before-fsync"

  /// What the variant does, in a few words.
  package var summary: String {
    switch self {
    case .acknowledgesBeforeSync: "a real node acknowledges writes before fsync"
    }
  }
}

extension WriteAheadLog {
  #if Mutants
    /// Enables a mutant; only for testing the checkers.
    package func play(_ mutant: StorageMutant) { self.mutant = mutant }

    /// How many batches share one request to the disk in the variant that does not wait for it.
    private static var batchesPerSync: UInt64 { 64 }
  #endif

  /// Whether the batch that was just written is made durable before it is reported: always, without the trait.
  var waitsForDisk: Bool {
    #if Mutants
      mutant != .acknowledgesBeforeSync || nextBatch % WriteAheadLog.batchesPerSync == 0
    #else
      true
    #endif
  }
}
