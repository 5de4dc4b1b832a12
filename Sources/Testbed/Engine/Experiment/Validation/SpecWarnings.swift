/// A warning that follows from the spec alone, so that a run's stored spec yields it again.
package struct SpecWarning: Hashable, Sendable {
  /// The key's path, such as `workload[1].think`.
  package var key: String
  package var message: String

  /// Whether `path` is this key or one inside it.
  package func covers(_ path: String) -> Bool { path == key || path.hasPrefix(key + ".") || path.hasPrefix(key + "[") }
}

extension ExperimentSpec {
  /// The keys that differ from their defaults and that the world ignores, wholly or in part, or that cannot affect this run.
  package var ignoredSettings: [SpecWarning] {
    settingUses.compactMap(\.warning).reduce(into: worldLimitations) { warnings, warning in
      if !warnings.contains(where: { $0.covers(warning.key) }) { warnings.append(warning) }
    }
  }
}

/// A key that differs from its default, and whether the run can use it.
struct SettingUse {
  let key: String
  /// Nil if the key may affect the run.
  let warning: SpecWarning?

  /// `reason` is a phrase to follow "has no effect".
  init(_ key: String, isIgnored: Bool, _ reason: String) {
    self.key = key
    warning = isIgnored ? SpecWarning(key: key, message: "has no effect \(reason)") : nil
  }
}

extension [SweepRun] {
  /// The warnings about keys that have no effect in some of these runs but may have one in others.
  var warningsOfSharedKeys: Set<SpecWarning> {
    var (warnings, used) = (Set<SpecWarning>(), Set<String>())
    for run in self {
      let uses = run.spec.settingUses
      let ignored = uses.compactMap(\.warning)
      warnings.formUnion(ignored)
      used.formUnion(uses.map(\.key).filter { key in !ignored.contains { $0.covers(key) } })
    }
    return warnings.filter { used.contains($0.key) }
  }
}
