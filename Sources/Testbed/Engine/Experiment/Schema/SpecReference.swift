/// The documentation of the spec, made from the same table that reads specs.
package enum SpecReference {
  /// Every key that a spec may have, in the order of the reference.
  package static var keys: [SpecKey] { SpecKeys.section.keys(defaults: ExperimentSpec()) }

  /// The reference as Markdown: a table per top-level key.
  package static var markdown: String {
    var lines = [
      "# Spec reference", "",
      "A spec is one YAML file. Omitted keys take the defaults listed here; `eraft validate SPEC` prints the spec",
      "with all defaults filled in. Unknown keys, duplicate keys and values without a unit are errors. `[]` denotes",
      "each item of a list. [Input formats](input-files.md) describes how specs and the files that they name are parsed.",
      "",
      "| type | syntax |", "| --- | --- |",
      "| duration | a number and `ns`, `us`, `ms`, `s`, `min`, `h` or `d`: `150ms`, `1.5h` |",
      "| rate | a number and `/s`, `/min` or `/h`: `500/s` |",
      "| size | a number and `B`, `kB`, `KiB`, `MB`, `MiB`, `GB` or `GiB`: `128B` |",
      "| bandwidth | a number and `bps`, `kbps`, `Mbps`, `Gbps` or `Tbps`: `1Gbps` |",
      "| probability, fraction | a number, a percentage or parts per million: `0.001`, `0.1%`, `1000ppm` |",
      "| target | a node (`us-east-1.0`), a site, a [zone](../guides/experiments.md#fail-a-zone-or-a-site) (`us-east-1a`), `leader`, or one of `follower`, `learner`, `relay`, `secretary`, `observer` and `any`, "
        + "also at a site: `observer@us-west-2` |",
    ]
    let keys = keys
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
      let cells = ["`\(key.path)`", key.type, key.fallback, key.meaning].map {
        $0.replacing("|", with: "\\|")
      }
      lines.append("| \(cells.joined(separator: " | ")) |")
    }
    return lines.joined(separator: "\n") + "\n"
  }
}
