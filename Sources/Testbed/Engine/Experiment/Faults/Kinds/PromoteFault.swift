extension FaultType {
  static let promote = FaultType(
    "promote", .target, .group, "the target, a learner, becomes a voter", changesMembers: true,
    validate: { target, key, validation in
      validation.checkTarget(target, key) { item in
        switch item {
        case .node, .learner, .all: nil
        default: "found \(item), expected a learner: a node, learner or learner@site"
        }
      }
    },
    inject: { target, _, injector in injector.promoteLearner(target) })
}
