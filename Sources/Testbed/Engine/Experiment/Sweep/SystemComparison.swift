import RaftPolicies

/// Lets one spec serve a sweep over several systems.
///
/// A run leaves out the keys that only other systems of the sweep have. And all runs are billed unless the spec says otherwise, so
/// that no system looks free because billing is off for it by default.
struct SystemComparison {
  private let systems: Set<SystemKind>

  init(_ root: SpecNode, axes: [SweepAxis]) {
    let base = Self.system(of: root)
    let choices = axes.first { $0.choices.contains { $0.settings.contains { $0.key == "system" } } }?.choices ?? []
    systems = Set(
      choices.compactMap { choice in
        choice.settings.last { $0.key == "system" }.map { SystemKind(rawValue: $0.value) } ?? base
      })
  }

  private static func system(of root: SpecNode) -> SystemKind? {
    root.entries?.first { $0.key == "system" }?.value.text.map(SystemKind.init(rawValue:)) ?? .raft
  }

  /// Builds the spec of one run, like ``SpecLoader/spec(of:_:)``; `scratch` is an unused reading of the same file.
  func spec(of root: SpecNode, _ reading: SpecReading, scratch: SpecReading) -> ExperimentSpec? {
    guard systems.count > 1, let system = Self.system(of: root), var entries = root.entries else {
      return SpecLoader.spec(of: root, reading)
    }
    func remove(_ keys: [String], from section: String, onlyFor owners: String) {
      guard let index = entries.firstIndex(where: { $0.key == section }), let inner = entries[index].value.entries
      else { return }
      // No warning if the case itself sets all counts to zero.
      for entry in inner
      where keys.contains(entry.key) && entry.value.entries?.allSatisfy({ $0.value.text == "0" }) != true {
        reading.warn("\(section).\(entry.key)", at: entry.keyPlace, "applies only to the runs of \(owners)")
      }
      entries[index].value.content = .mapping(inner.filter { !keys.contains($0.key) })
    }
    if !system.hasFleet, systems.contains(where: \.hasFleet) {
      remove(["secretaries", "observers"], from: "fleet", onlyFor: "geo-raft and bw-raft")
    }
    if system != .multiRaft, systems.contains(.multiRaft) {
      let count = entries.first { $0.key == "group" }?.value.entries?.first { $0.key == "count" }
      if count?.value.text != "1" { remove(["count"], from: "group", onlyFor: "multi-raft") }
      remove(["machines"], from: "group", onlyFor: "multi-raft")
    }
    let sharesMachines = entries.first { $0.key == "group" }?.value.entries?.contains { $0.key == "machines" } == true
    if system == .multiRaft, !sharesMachines { remove(["leader"], from: "group", onlyFor: "systems with one group") }
    var run = SpecNode(content: .mapping(entries), place: root.place)
    if !system.hasFleet, !entries.contains(where: { $0.key == "costs" }) {
      let costs = SpecNode.Entry(
        key: "costs", keyPlace: root.place, value: SpecNode(content: .mapping([]), place: root.place))
      let billed = SpecNode(content: .mapping(entries + [costs]), place: root.place)
      // Custom sites and machines have no prices, and need none to run.
      if SpecLoader.spec(of: billed, scratch) != nil, !scratch.hasErrors {
        run = billed
      } else {
        reading.warn("costs", "found no prices to bill \(system.rawValue) with, so its cost is unknown")
      }
    }
    return SpecLoader.spec(of: run, reading)
  }
}
