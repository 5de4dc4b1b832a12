import Raft
import RaftBase

private let notice = FaultParameter<TimeSpan>(
  "notice", .duration, default: .zero, fallback: "`0s`",
  "How much notice the target of `revoke` gets before it loses its instance.")

extension FaultType {
  static let revoke = FaultType(
    "revoke", .target, .group, "the target loses its instance and its disk", parameters: [notice],
    validate: { $2.checkTarget($0, $1) },
    inject: { target, fault, injector in injector.revoke(target, notice: fault[notice]!) })
}
