/// State-space reductions, which skip states that can show nothing new. Each is tested against the unreduced search.
struct Reductions: OptionSet {
  let rawValue: Int

  /// Symmetry: states that differ only in node names are equivalent, because all nodes follow the same rules.
  static let names = Reductions(rawValue: 1)
  /// Steps that change no machine are taken immediately. The network keeps every message, so an extra response never
  /// disables a step.
  static let closing = Reductions(rawValue: 2)
  /// Subsumption: a state is skipped if a known state has the same machines and more observations or more remaining
  /// events. That state can do everything that this one can.
  static let covering = Reductions(rawValue: 4)
  /// Obsolete responses are dropped (see ``Machine/isDone(with:_:)``), as are observed votes from terms in which the
  /// voter can no longer vote.
  static let forgetting = Reductions(rawValue: 8)

  static let all: Reductions = [.names, .closing, .covering, .forgetting]
}
