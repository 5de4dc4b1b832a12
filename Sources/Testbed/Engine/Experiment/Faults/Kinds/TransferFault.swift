extension FaultType {
  static let transfer = FaultType(
    "transfer", .target, .group, "the leader transfers leadership to the target",
    validate: { target, key, validation in
      validation.checkTarget(target, key) { item in
        switch item {
        case .node, .site, .follower, .relay: nil
        default: "found \(item), expected a voter to hand over to: a node, a site or follower"
        }
      }
    },
    inject: { target, _, injector in injector.transferLeadership(to: target) })
}
