/// The mutant that a component runs. Without the `Mutants` trait it is empty, and no mutant is ever active.
@usableFromInline
package struct ActiveMutant: Sendable {
  #if Mutants
    /// The mutant's tag; zero for none. Hosts check it constantly, and numbers are cheap to compare.
    @usableFromInline package var tag: UInt8 = 0
  #endif

  package init() {}

  @inlinable
  @inline(__always)
  package func plays(_ variant: Mutant) -> Bool {
    #if Mutants
      tag == variant.tag
    #else
      false
    #endif
  }

  /// The quorums of a configuration.
  func quorum(of configuration: Configuration) -> Quorum {
    var quorum = Quorum(plays(.outgoingHalfIgnored) ? configuration.incomingHalf : configuration)
    #if Mutants
      if plays(.commitsOnHalf) { quorum.resize(.commit) { $0 - $0 / 2 } }
      if plays(.electsByMajority) { quorum.resize(.election) { $0 / 2 + 1 } }
    #endif
    return quorum
  }

  /// The configuration after a change.
  func apply(_ change: ConfigurationChange, to current: Configuration) throws(ConfigurationRefusal) -> Configuration {
    let next = try current.applying(change)
    let isSingle = change.steps.count == 1 && change.transition == .automatic
    return plays(.twoChangesAtOnce) || plays(.changesWithoutJoint) && isSingle ? next.incomingHalf : next
  }

  /// Whether it sends this vote or ack before the state that it depends on is durable.
  @inline(__always)
  func breaksPromise(_ message: Message) -> Bool {
    if case .voteResponse = message { return plays(.voteBeforeDurable) }
    if case .appendAccepted = message { return plays(.acknowledgedBeforeDurable) }
    return false
  }
}
