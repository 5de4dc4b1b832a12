/// A setting in which two stored specs differ.
package struct SpecDifference: Hashable, Sendable, CustomStringConvertible {
  private static let longestValue = 60

  package let key: String
  /// The values as YAML; nil where the key is absent.
  let old: String?
  let new: String?

  package init(key: String, old: String?, new: String?) { (self.key, self.old, self.new) = (key, old, new) }

  package var description: String {
    var values = [old, new].map { $0 ?? "(not set)" }
    // Long values, such as commands, may differ only near their ends.
    let shared = zip(values[0], values[1]).prefix { $0 == $1 }.count
    if shared >= Self.longestValue { values = values.map { "..." + $0.dropFirst(shared - Self.longestValue / 3) } }
    values = values.map { $0.count > Self.longestValue ? $0.prefix(Self.longestValue) + "..." : $0 }
    return "\(key): \(values[0]) -> \(values[1])"
  }

  /// Changed values come first, since keys also appear merely because a later version has more defaults.
  package static func all(from old: String, to new: String) -> [SpecDifference] {
    guard old != new else { return [] }
    let trees = [old, new].map {
      SpecLoader.root(of: Array($0.utf8), SpecFile(text: $0, source: "spec").reading())
    }
    let all = differences(trees[0], trees[1], at: "")
    return all.filter { $0.old != nil && $0.new != nil } + all.filter { $0.old == nil || $0.new == nil }
  }

  private static func differences(_ old: SpecNode?, _ new: SpecNode?, at key: String) -> [SpecDifference] {
    let (before, after) = (old.map { YAMLText.inline($0) }, new.map { YAMLText.inline($0) })
    guard before != after else { return [] }
    var inner: [SpecDifference] = []
    if let old = old?.entries, let new = new?.entries {
      let names = new.map(\.key)
      inner = (names + old.map(\.key).filter { !names.contains($0) }).flatMap { name in
        differences(
          old.first { $0.key == name }?.value, new.first { $0.key == name }?.value,
          at: Section<ExperimentSpec>.join(key, name))
      }
    } else if let old = old?.items, let new = new?.items, (old + new).contains(where: { $0.text == nil }) {
      inner = (0..<max(old.count, new.count)).flatMap {
        differences(old.dropFirst($0).first, new.dropFirst($0).first, at: "\(key)[\($0)]")
      }
    }
    // Includes mappings that differ only in key order, which determines the node IDs.
    return inner.isEmpty ? [SpecDifference(key: key.isEmpty ? "spec" : key, old: before, new: after)] : inner
  }
}
