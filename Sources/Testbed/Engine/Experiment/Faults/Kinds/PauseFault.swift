extension FaultType {
  static let pause = FaultType(
    "pause", .target, .nodes, "the target is paused and later resumes", lasting: "pause",
    checkKeys: { $0.missing("for", expected: "how long the pause lasts") }, validate: { $2.checkTarget($0, $1) },
    inject: { target, _, injector in injector.apply(.pause, to: target, where: { $0 == .running }, undo: .resume) })
}
