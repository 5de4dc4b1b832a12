/// The documentation of the spec, made from the same table that reads specs.
package enum SpecReference {
  /// Every key that a spec may have, in the order of the reference.
  package static var keys: [SpecKey] { SpecKeys.section.keys(defaults: ExperimentSpec()) }

  /// A mapping that has all keys of an earlier one refers to it, instead of listing them again.
  private static var keysWithoutRepeats: [SpecKey] {
    let all = keys
    var mappings: [(path: String, members: Set<SpecKey>)] = []
    var repeated: Set<String> = []
    return all.compactMap { key in
      guard !repeated.contains(key.path) else { return nil }
      let prefix = all.contains { $0.path.hasPrefix("\(key.path)[].") } ? "\(key.path)[]." : "\(key.path)."
      var (key, members) = (key, Set<SpecKey>())
      for var member in all where member.path.hasPrefix(prefix) {
        member.path.removeFirst(prefix.count)
        members.insert(member)
      }
      if let earlier = mappings.first(where: { $0.members.isSubset(of: members) }) {
        key.meaning += " It has the keys of `\(earlier.path)`."
        repeated.formUnion(earlier.members.map { prefix + $0.path })
      } else if members.count > 2 {
        mappings.append((key.path, members))
      }
      return key
    }
  }

  /// The reference as Markdown: a table per top-level key.
  package static var markdown: String {
    var lines = [
      "# Spec reference", "",
      "A spec is one YAML file. Omitted keys take the defaults listed here; `eraft validate SPEC` prints the spec",
      "with all defaults filled in. Unknown keys, duplicate keys and values without a unit are errors. `[]` denotes",
      "each item of a list. [File formats](../guides/recorded-traces.md#file-formats) describes how specs and their files are parsed.",
      "",
      "| type | syntax |", "| --- | --- |",
      "| duration | a number and `ns`, `us`, `ms`, `s`, `min`, `h` or `d`: `150ms`, `1.5h`; at most \(DurationText.format(DurationText.longest)) |",
      "| rate | a number and `/s`, `/min` or `/h`: `500/s` |",
      "| size | a number and `B`, `kB`, `KiB`, `MB`, `MiB`, `GB` or `GiB`: `128B`; at most 1024GiB |",
      "| bandwidth | a number and `bps`, `kbps`, `Mbps`, `Gbps` or `Tbps`: `1Gbps`; at most 1000Tbps |",
      "| probability, fraction | a number, a percentage or parts per million: `0.001`, `0.1%`, `1000ppm` |",
      "| target | a node (`us-east-1.0`), a site, a [zone](../guides/operations.md#fail-a-zone-or-a-site) (`us-east-1a`), `all`, `leader`, or one of `follower`, `learner`, `relay`, `secretary`, `observer` and `any`, "
        + "also at a site: `observer@us-west-2`. These draw a node that is up, and in a list each draws another |",
    ]
    let keys = keysWithoutRepeats
    var section = ""
    func topLevelKey(of key: SpecKey) -> String { String(key.path.prefix { $0 != "." && $0 != "[" }) }
    let sections = Dictionary(grouping: keys, by: topLevelKey)
    // Top-level keys without keys inside them share the first table.
    let single = keys.filter { sections[$0.path]?.count == 1 }
    for key in single + keys.filter({ !single.contains($0) }) {
      let top = single.contains(key) ? "The run" : topLevelKey(of: key)
      if top != section {
        lines += ["", "## \(top)", "", "| key | value | default | meaning |", "| --- | --- | --- | --- |"]
        section = top
      }
      let cells = ["`\(key.path)`", key.value, key.fallback, key.meaning].map {
        $0.replacing("|", with: "\\|")
      }
      lines.append("| \(cells.joined(separator: " | ")) |")
    }
    return lines.joined(separator: "\n") + "\n"
  }
}
