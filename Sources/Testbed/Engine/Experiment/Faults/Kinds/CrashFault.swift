import Raft
import RaftBase

extension FaultType {
  static let crash = FaultType(
    "crash", .target, .nodes, "the target loses its memory and all writes that were not yet durable",
    parameters: [
      FaultParameter<TimeSpan>(
        "restart_after", .positiveDuration, fallback: "it stays down", "How long a crashed target stays down.")
    ], spanKey: "restart_after", validate: { $2.checkMemberTarget($0, $1) },
    inject: { target, fault, injector in
      injector.apply(
        .crash(isRevoked: false), to: target, where: \.hasProcess, undo: fault.span == nil ? nil : .restart)
    })
}
