extension FaultType {
  static let replace = FaultType(
    "replace", .target, .group, "a new node at the target's site catches up, and then takes its place",
    changesMembers: true, repeats: true, validate: { $2.checkTarget($0, $1) },
    inject: { target, _, injector in injector.replace(target) })
}

extension Fault {
  /// Whether it starts nodes that the spec does not name.
  var launchesSuccessors: Bool { kind == .replace || kind == .drain }
}
