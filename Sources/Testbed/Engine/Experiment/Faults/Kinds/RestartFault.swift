extension FaultType {
  static let restart = FaultType(
    "restart", .target, .nodes, "the crashed target restarts",
    validate: { target, key, validation in
      validation.checkTarget(target, key)
      switch target.meaning(in: validation.spec) {
      case .node, .site, .any: break
      case .leader, .follower, .learner, .relay, .secretary, .observer:
        validation.reading.refuse(
          key, "found \(target), expected a node, a site or any: a node that is down has no role")
      }
    },
    inject: { target, _, injector in injector.apply(.restart, to: target, where: { $0 == .down }, undo: nil) })
}
