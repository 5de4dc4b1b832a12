import Raft
import RaftBase

private let notice = FaultParameter<TimeSpan>(
  "notice", .duration, default: .zero, fallback: "`0s`",
  "How much notice the target of `revoke` gets before it loses its instance.")

extension FaultType {
  static let revoke = FaultType(
    "revoke", .target, .group, "the target loses its instance and its disk",
    syntax: " With `for`, a member's instance [stops](spot-markets.md#instances-that-stop) for that long instead.",
    parameters: [notice], lasting: "revocation",
    checkKeys: { fault in
      guard fault.span != nil, let target = fault.arguments.values["revoke"] as? Target else { return nil }
      let hasFleetNode = target.items.contains { item in
        switch item {
        case .secretary, .observer: true
        default: false
        }
      }
      return hasFleetNode
        ? ("for", "found it with \(target), expected a member: only members have a disk to keep") : nil
    },
    validate: { $2.checkTarget($0, $1) },
    inject: { target, fault, injector in injector.revoke(target, notice: fault[notice]!) })
}
