/// The events that wake a command: those that it has asked for, as far as the spec allows them.
struct WakeUpSubscription {
  /// The spec's `policy.wake`, if it has one.
  private let allowed: Set<PolicyEvent.Kind>?
  private(set) var kinds: Set<PolicyEvent.Kind>
  /// What the command asked for, and was not or not always woken for.
  private var missed: Set<PolicyEvent.Kind> = []

  init(allowed: Set<PolicyEvent.Kind>?) { (self.allowed, kinds) = (allowed, allowed ?? []) }

  /// `past` are the events that could have woken the command, had it been able to ask earlier.
  mutating func request(_ wanted: Set<PolicyEvent.Kind>, after past: [PolicyEvent.Kind]) {
    missed.formUnion(wanted.intersection(past).subtracting(kinds))
    kinds = wanted.intersection(allowed ?? wanted)
    missed.formUnion(wanted.subtracting(kinds))
  }

  /// Nil if it was woken for all that it asked for.
  var missedWakeUps: MissedWakeUps? {
    guard !missed.isEmpty else { return nil }
    return MissedWakeUps(kinds: PolicyEvent.Kind.allCases.filter(missed.contains), areForbidden: allowed != nil)
  }
}

/// The events for which a command asked to be woken, and was not.
package struct MissedWakeUps {
  package let kinds: [PolicyEvent.Kind]
  /// Whether `policy.wake` rules them out. Otherwise they came before the command's first reply.
  package let areForbidden: Bool
}
