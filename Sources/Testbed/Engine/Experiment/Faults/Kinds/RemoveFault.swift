extension FaultType {
  static let remove = FaultType(
    "remove", .target, .group, "the target leaves the group", changesMembers: true,
    validate: { target, key, validation in
      validation.checkTarget(target, key) { item in
        switch item {
        case .site: "found the site \(item), expected one node: members leave one at a time"
        case .all: "found all, expected some nodes: a group needs a voter"
        default: nil
        }
      }
    },
    inject: { target, _, injector in injector.removeMember(target) })
}

extension Fault {
  /// The target of a `remove` fault; nil for other kinds.
  package var removedMembers: Target? { arguments[Arguments.Key<Target>(name: "remove")] }
}
