extension FaultType {
  static let drain = FaultType(
    "drain", Codec<String>.zoneName, .group,
    "every node of a zone is replaced by one in the site's other zones, and no new one starts there",
    lasting: "drain", changesMembers: true,
    validate: { name, key, validation in
      let spec = validation.spec
      let zones = spec.sites.filter { spec.zones(at: $0).count > 1 }.flatMap(spec.zones(at:)).compactMap { $0 }
      guard !zones.contains(name) || spec.sites.contains(name) else { return validation.requirePlace(name, key) }
      let expected =
        zones.isEmpty
        ? "a zone of a site that has several: set zones"
        : "one of the zones \(zones.joined(separator: ", "))\(ProblemPhrases.suggestion(for: name, among: zones))"
      validation.reading.refuse(key, "found \(name), expected \(expected)")
    },
    inject: { zone, _, injector in injector.drain(zone) })
}
