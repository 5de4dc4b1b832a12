#if Mutants
  /// State that a mutant secretary keeps, and a correct one must not.
  struct RelayMutations: Sendable {
    /// The newest batch relayed, and its leader.
    var last: (batch: RelayAppend, leader: NodeID)?
    /// A term that it adopted from followers.
    var adopted = Term.zero
    /// The highest commit index seen.
    var commit = LogIndex.zero
    /// Each follower's highest acknowledged index, regardless of term.
    var matches: [NodeID: LogIndex] = [:]
    /// The number of rounds that it has forged.
    var rounds: UInt64 = 0
  }

  /// The secretary's hooks for mutants.
  extension SecretaryNode {
    /// Enables a mutant; only for testing the checkers.
    package mutating func play(_ mutant: Mutant) { self.mutant = mutant }

    /// Whether batches of older terms are relayed, too.
    var passesOnOldTerms: Bool { mutant == .relayRaisesCommit || mutant == .relayAdoptsTerm }

    /// Records a batch before it is validated.
    mutating func remember(_ batch: RelayAppend, from leader: NodeID) {
      mutations.commit = max(mutations.commit, batch.append.commit)
      mutations.last = (batch, leader)
      if mutant == .relayCachesMatch {
        for target in batch.targets {
          guard let match = mutations.matches[target.node] else { continue }
          claim(match, in: batch.append, by: target.node, to: leader)
        }
      }
    }

    /// Tampers with a follower's slice of a batch, or sends extra messages.
    mutating func misbehave(with append: inout AppendEntries, for target: NodeID, of leader: NodeID) {
      switch mutant {
      case .relayAdoptsTerm: append.term = max(append.term, mutations.adopted)
      case .relayRaisesCommit: append.commit = max(append.commit, mutations.commit)
      case .relayWithholdsCommit: append.commit = .zero
      case .relayAcknowledges: claim(append.lastIndex, in: append, by: target, to: leader)
      case .relaySendsToLeader:
        messages.append(Envelope(from: leader, to: leader, message: .appendEntries(append), via: id))
      default: break
      }
    }

    private mutating func claim(_ match: LogIndex, in append: AppendEntries, by follower: NodeID, to leader: NodeID) {
      let claim = AppendAccepted(term: append.term, round: append.round, match: match)
      messages.append(Envelope(from: follower, to: leader, message: .appendAccepted(claim)))
    }

    /// Caches followers' acks, misattributes them, or turns them into rejections.
    mutating func mishandleCarried() {
      if mutant == .relayForgesRejection { return forgeRejections() }
      for envelope in carried {
        guard case .appendAccepted(let accepted) = envelope.message else { continue }
        mutations.matches[envelope.from] = max(mutations.matches[envelope.from] ?? .zero, accepted.match)
      }
      guard mutant == .relayMisattributes, let first = carried.first?.from else { return }
      for place in carried.indices { carried[place].from = place + 1 < carried.count ? carried[place + 1].from : first }
    }

    private mutating func forgeRejections() {
      for place in carried.indices {
        guard case .appendAccepted(let accepted) = carried[place].message else { continue }
        carried[place].message = .appendRejected(
          AppendRejected(term: accepted.term, round: accepted.round, previous: accepted.match, hint: .zero))
      }
    }

    /// Keeps sending appends in the name of a leader that may be dead.
    mutating func speakForTheLeader() {
      guard let (batch, leader) = mutations.last else { return }
      var append = batch.append
      switch mutant {
      case .relayKeepsAlive:
        mutations.rounds += 1
        append.round = Round(append.round.rawValue + mutations.rounds)
      case .relayAdoptsTerm where mutations.adopted > append.term: append.term = mutations.adopted
      default: return
      }
      for target in batch.targets {
        messages.append(Envelope(from: leader, to: target.node, message: .appendEntries(append), via: id))
      }
    }
  }
#endif
