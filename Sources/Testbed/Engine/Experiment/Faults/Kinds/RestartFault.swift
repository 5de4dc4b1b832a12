extension FaultType {
  static let restart = FaultType(
    "restart", .target, .nodes, "the crashed or stopped target restarts",
    validate: { target, key, validation in
      validation.checkTarget(target, key) { item in
        switch item.meaning(in: validation.spec) {
        case .node, .site, .any, .all: nil
        default: "found \(item), expected a node, a site or any: a node that is down has no role"
        }
      }
    },
    inject: { target, _, injector in injector.apply(.restart, to: target, where: { $0 == .down }, undo: nil) })
}
