/// A deliberately wrong variant of the log's disk I/O, which shows that tests of real processes can fail.
///
/// Requires the package trait `Mutants`, and is enabled only on a node's command line.
package enum StorageMutant: String, Hashable, Sendable, CaseIterable {
  /// Writes are reported durable immediately, and fsynced many batches later.
  case acknowledgesBeforeSync = "ack-before-fsync"

  /// A short description of the mutant.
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

    /// The number of batches per fsync under `acknowledgesBeforeSync`.
    private static var batchesPerSync: UInt64 { 64 }
  #endif

  /// Whether the batch just written is fsynced before it is reported; always true without the `Mutants` trait.
  var waitsForDisk: Bool {
    #if Mutants
      mutant != .acknowledgesBeforeSync || nextBatch % WriteAheadLog.batchesPerSync == 0
    #else
      true
    #endif
  }
}
