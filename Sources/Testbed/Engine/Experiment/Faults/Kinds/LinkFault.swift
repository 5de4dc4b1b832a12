extension FaultType {
  static let link = FaultType(
    "link", LinkKeys.patch, .network, "links change their delay, jitter, loss, duplication, bandwidth or order",
    lasting: "link change", validate: { _ = $2.checkPatch($0, $1) },
    validateRealWorld: { patch, key, validation in
      // The netns switch supports every link property.
      guard validation.spec.world != .netns else { return }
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
