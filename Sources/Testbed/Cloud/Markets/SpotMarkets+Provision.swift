extension SpotMarkets {
  /// Launches and boots a pending instance at once, for nodes that exist when a run begins.
  ///
  /// - Returns: Why its pool has no instance; nil when it runs.
  package mutating func provision(_ id: InstanceID) -> RefusalReason? {
    if case .refused(let reason) = perform(.launch(id))?.kind { return reason }
    _ = perform(.ready(id))
    return nil
  }
}
