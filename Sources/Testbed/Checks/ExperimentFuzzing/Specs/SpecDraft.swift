/// A spec as a list of settings, which can be varied and shrunk one setting at a time.
package struct SpecDraft: Hashable, Sendable, ExpressibleByDictionaryLiteral {
  package struct Setting: Hashable, Sendable {
    /// A path such as `group.heartbeat` or `workload[0].rate`.
    package var key: String
    /// In YAML's flow style.
    package var value: String
  }

  package var settings: [Setting]

  package init(_ settings: [Setting]) { self.settings = settings }
  package init(dictionaryLiteral pairs: (String, String)...) { settings = pairs.map(Setting.init) }

  package subscript(key: String) -> String? {
    get { settings.first { $0.key == key }?.value }
    set {
      let range = settings.firstIndex { $0.key == key }.map { $0..<$0 + 1 } ?? settings.endIndex..<settings.endIndex
      settings.replaceSubrange(range, with: newValue.map { [Setting(key: key, value: $0)] } ?? [])
    }
  }

  /// This draft with the settings of another one.
  func applying(_ changes: SpecDraft) -> SpecDraft {
    changes.settings.reduce(into: self) { $0[$1.key] = $1.value }
  }

  /// The settings as options of `eraft run`, without the keys of a section that is set as a whole.
  var options: String {
    let sections = settings.flatMap { ["\($0.key).", "\($0.key)["] }
    return settings.filter { !sections.contains(where: $0.key.hasPrefix) }
      .map { "--set '\($0.key)=\($0.value)'" }.joined(separator: " ")
  }

  package var yaml: String {
    let leaves = settings.map { Leaf(path: $0.key.split { $0 == "." || $0 == "[" }[...], value: $0.value) }
    return Self.children(of: leaves).map { "\($0.name): \(Self.text(of: $0.leaves))\n" }.joined()
  }

  private typealias Leaf = (path: ArraySlice<Substring>, value: String)

  /// Groups leaves by the first component of their paths, in the order of their first appearance.
  private static func children(of leaves: [Leaf]) -> [(name: Substring, leaves: [Leaf])] {
    var seen: Set<Substring> = []
    return leaves.compactMap(\.path.first).filter { seen.insert($0).inserted }.map { name in
      (name, leaves.filter { $0.path.first == name }.map { ($0.path.dropFirst(), $0.value) })
    }
  }

  private static func text(of leaves: [Leaf]) -> String {
    // As with `--set`, a value for a whole section replaces the section's keys.
    if let whole = leaves.last(where: \.path.isEmpty) { return whole.value }
    let children = children(of: leaves)
    if children[0].name.hasSuffix("]") { return "[\(children.map { text(of: $0.leaves) }.joined(separator: ", "))]" }
    return "{\(children.map { "\($0.name): \(text(of: $0.leaves))" }.joined(separator: ", "))}"
  }
}
