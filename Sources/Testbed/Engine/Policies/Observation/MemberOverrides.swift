import Raft
import RaftBase

/// How one member differs from the others. Its successors inherit it.
package struct MemberOverrides: Hashable, Sendable {
  package var instance: InstanceTypeName?
  package var market: Purchase?
  /// In 0 ... 255.
  package var priority: Int?
  /// It comes from `group.witnesses` or from a policy, and the rest from `group.overrides`.
  package var isWitness = false

  package init(instance: InstanceTypeName? = nil, market: Purchase? = nil, priority: Int? = nil) {
    (self.instance, self.market, self.priority) = (instance, market, priority)
  }

  package var effectivePriority: Int { priority ?? Int(RaftNode.defaultPriority) }

  /// These values, with those that a later item sets in their place.
  package func overridden(by later: MemberOverrides) -> MemberOverrides {
    MemberOverrides(
      instance: later.instance ?? instance, market: later.market ?? market, priority: later.priority ?? priority)
  }
}
