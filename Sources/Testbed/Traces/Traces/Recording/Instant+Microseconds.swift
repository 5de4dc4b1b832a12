import Raft

extension Instant {
  /// The instant in whole microseconds, as the files store it. Results computed from it can be recomputed exactly from
  /// the files.
  package var inMicroseconds: Instant { Instant(nanoseconds: Fixed.microseconds(nanoseconds) * 1_000) }
}
