extension FaultType {
  static let promote = FaultType(
    "promote", .target, .group, "the target, a learner, becomes a voter", changesMembers: true,
    validate: { target, key, validation in
      validation.checkTarget(target, key)
      switch target {
      case .node, .learner: break
      case .leader, .follower, .any, .site, .relay, .secretary, .observer:
        validation.reading.refuse(key, "found \(target), expected a learner: a node, learner or learner@site")
      }
    },
    inject: { target, _, injector in injector.promoteLearner(target) })
}
