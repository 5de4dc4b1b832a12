extension FaultType {
  static let remove = FaultType(
    "remove", .target, .group, "the target leaves the group", changesMembers: true,
    validate: { target, key, validation in
      validation.checkTarget(target, key)
      guard case .site = target else { return }
      validation.reading.refuse(key, "found the site \(target), expected one node: members leave one at a time")
    },
    inject: { target, _, injector in injector.removeMember(target) })
}
