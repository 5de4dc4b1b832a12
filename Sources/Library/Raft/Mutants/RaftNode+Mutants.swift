/// The core's hooks for mutants.
extension RaftNode {
  #if Mutants
    /// Enables a mutant; only for testing the checkers.
    package mutating func play(_ mutant: Mutant) {
      self.mutant = mutant
      quorum = quorumInForce
    }

    /// The mutant treats its own returned batch as a follower would, and truncates its log after it.
    mutating func acceptOwnBatch(_ envelope: Envelope) {
      guard mutant == .relaySendsToLeader, role == .leader, case .appendEntries(let message) = envelope.message,
        message.term == term, message.lastIndex >= commitIndex, message.lastIndex < log.lastIndex
      else { return }
      log.truncate(from: message.lastIndex.next)
    }
  #endif

  /// Whether this mutant is active. Without the `Mutants` trait it is always false, at no cost.
  @inlinable
  @inline(__always)
  package func plays(_ variant: Mutant) -> Bool {
    #if Mutants
      mutantTag == variant.tag
    #else
      false
    #endif
  }

  var activeMutant: ActiveMutant {
    @inline(__always) get {
      #if Mutants
        var active = ActiveMutant()
        active.value = mutant
        return active
      #else
        ActiveMutant()
      #endif
    }
  }

  /// The quorums of the configuration in force.
  var quorumInForce: Quorum {
    #if Mutants
      if mutant == .outgoingHalfIgnored { return Quorum(Configuration(voters: configuration.voters)) }
      if mutant == .commitsOnHalf {
        var quorum = Quorum(configuration)
        quorum.takesHalfForMajority = true
        return quorum
      }
    #endif
    return Quorum(configuration)
  }

  /// Whether the active mutant sends this vote or ack before the state that it depends on is durable.
  @inline(__always)
  func breaksPromise(_ message: Message) -> Bool {
    #if Mutants
      switch message {
      case .voteResponse: mutant == .voteBeforeDurable
      case .appendAccepted: mutant == .acknowledgedBeforeDurable
      default: false
      }
    #else
      false
    #endif
  }

  /// The configuration after a change.
  func next(after change: ConfigurationChange) throws(ConfigurationRefusal) -> Configuration {
    #if Mutants
      if mutant == .twoChangesAtOnce, !change.leavesJoint, !configuration.isJoint {
        var next = try configuration.applying(change)
        if next.isJoint { next = Configuration(voters: next.voters, learners: next.learners + next.learnersNext) }
        return next
      }
    #endif
    return try configuration.applying(change)
  }
}
