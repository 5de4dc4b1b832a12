extension FaultType {
  static let stop = FaultType(
    "stop", .target, .nodes, "the target shuts down gracefully, as after SIGTERM",
    syntax: " It restarts after `for`.",
    lasting: "stop", validate: { $2.checkTarget($0, $1) },
    inject: { target, fault, injector in
      injector.apply(.stop, to: target, where: { $0 == .running }, undo: fault.span == nil ? nil : .restart)
    })
}
