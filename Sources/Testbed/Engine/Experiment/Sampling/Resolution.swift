import Raft

/// The latency error that a run accepts in return for simulating operations in bundles.
package enum Resolution: Hashable, Sendable {
  /// Every operation is simulated.
  case exact
  /// Derived from the SLO and the round-trip times.
  case automatic
  case within(TimeSpan)
}

extension ExperimentSpec {
  /// ``resolution``, or its default.
  package var effectiveResolution: Resolution { resolution ?? (sampling?.isAutomatic == true ? .automatic : .exact) }
}
