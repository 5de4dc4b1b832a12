import RaftWorkload

/// By how much the skipped inserts and deletes would have changed the size of a group's state.
///
/// Deletes remove less and less as keys run out, so no window can be extrapolated. This compares the expected number of keys after
/// all writes with that after the simulated ones.
struct SkippedState: Sendable {
  /// A key's name and its framing in a snapshot.
  private static let keyBytes = 14.0

  /// Negative if the real state is smaller than the simulated one.
  private(set) var bytes = 0.0
  /// What the next write adds to the real state.
  private(set) var growthPerWrite = 0.0
  private var keys: (real: KeyCensus, simulated: KeyCensus)?
  private var simulatedWrites = 0.0

  /// `simulated` counts the writes since the start of the run, and `groups` share the keys.
  mutating func skip(writes: Double, after simulated: Double, in phase: LoadPhase, groups: Int) {
    let initial = KeyCensus(initialKeys: phase.keyCount / groups)
    var (real, own) = keys ?? (initial, initial)
    let (before, recent) = (real.existingKeys - own.existingKeys, simulated - simulatedWrites)
    own.advance(writes: recent, of: phase)
    real.advance(writes: recent + writes, of: phase)
    (keys, simulatedWrites) = ((real, own), simulated)
    let size = Double(phase.value.range.lowerBound + phase.value.range.upperBound) / 2 + Self.keyBytes
    bytes += (real.existingKeys - own.existingKeys - before) * size
    var next = real
    next.advance(writes: 1, of: phase)
    growthPerWrite = (next.existingKeys - real.existingKeys) * size
  }
}
