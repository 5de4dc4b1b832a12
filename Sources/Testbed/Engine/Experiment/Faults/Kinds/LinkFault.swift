import RaftNetworkModel

extension FaultType {
  static let link = FaultType(
    "link", LinkKeys.patch, .network, "links change their delay, jitter, loss, duplication, bandwidth or order",
    syntax: " `from` and `to` may name zones, whose paths can change only their delay, jitter and loss.",
    lasting: "link change", validate: { $2.checkLinkFault($0, $1) },
    validateRealWorld: { patch, key, validation in
      // The netns switch supports every link property, but knows only sites.
      guard validation.spec.world != .netns else {
        guard validation.spec.namesZones(patch) else { return }
        return validation.reading.refuse(key, "found a zone with world: netns, expected sites, or another world")
      }
      let unsupported = [
        ("duplication", patch.duplication != nil), ("queue_limit", patch.queueLimit != nil),
        ("ordering", patch.ordering != nil),
      ]
      for (name, isSet) in unsupported where isSet {
        validation.reading.refuse(
          "\(key).\(name)",
          "found it with world: \(validation.spec.world.rawValue), expected delay, jitter, loss or bandwidth: only those "
            + "change while real processes run")
      }
    },
    inject: { patch, _, injector in injector.changeLinks(patch) })
}

extension Validation {
  fileprivate func checkLinkFault(_ patch: LinkPatch, _ key: String) {
    if patch.trace != nil {
      return reading.refuse("\(key).round_trips", "found it in a fault, expected it in links.overrides")
    }
    guard spec.namesZones(patch) else { return _ = checkPatch(patch, key) }
    for (name, places) in [("from", patch.from), ("to", patch.to)] {
      for (position, place) in places.enumerated() { requirePlace(place, "\(key).\(name)[\(position)]") }
    }
    func sites(_ places: [String]) -> [String] {
      places.isEmpty ? spec.sites : places.compactMap { spec.place(named: $0)?.site }
    }
    let meetsRecording = spec.links.overrides.contains { item in
      item.trace != nil
        && sites(patch.from).contains { from in sites(patch.to).contains { item.concerns(from: from, to: $0) } }
    }
    if meetsRecording, patch.delay != nil || patch.delayFactor != nil {
      reading.refuse(
        key,
        "found a delay for a zone on a link with round_trips, expected whole sites: their zones share the recording")
    }
    var properties = patch
    (properties.from, properties.to) = ([], [])
    _ = checkPatch(properties, key)
    let ofWholeLinks = [
      ("bandwidth", patch.bandwidth != nil), ("duplication", patch.duplication != nil),
      ("queue_limit", patch.queueLimit != nil), ("ordering", patch.ordering != nil),
    ]
    for (name, isSet) in ofWholeLinks where isSet {
      reading.refuse(
        "\(key).\(name)", "found it with a zone, expected delay, jitter or loss: the zones of a site share its links")
    }
  }
}

extension ExperimentSpec {
  func namesZones(_ patch: LinkPatch) -> Bool {
    (patch.from + patch.to).contains { !sites.contains($0) && !zones(named: $0).isEmpty }
  }

  /// The changes to the network that a link fault makes.
  package func linkChanges(_ patch: LinkPatch) -> [LinkChange] {
    guard namesZones(patch) else { return patch.changes(sites: sites) }
    func areas(_ names: [String]) -> [NetworkArea] {
      names.compactMap(place(named:)).compactMap { site, zone in
        siteID(of: site).map { NetworkArea(site: $0, zone: zone.flatMap { zones(at: site).firstIndex(of: $0) }) }
      }
    }
    let (from, to) = (areas(patch.from), areas(patch.to))
    let selections = [LinkSelection.paths(from: from, to: to)] + (patch.bothWays ? [.paths(from: to, to: from)] : [])
    return selections.flatMap { selection in patch.effects.map { LinkChange(selection, $0) } }
  }
}

extension Fault {
  /// The change of a `link` fault; nil for other kinds.
  var linkPatch: LinkPatch? { arguments[Arguments.Key<LinkPatch>(name: "link")] }
}

extension LinkPatch {
  /// The label in `faults.csv`; `all` replaces an empty list of sites.
  package func label(all: [String]) -> String {
    func list(_ sites: [String]) -> String { (sites.isEmpty ? all : sites).joined(separator: " ") }
    return "\(list(from)) \(bothWays ? "<>" : ">") \(list(to))"
  }
}
