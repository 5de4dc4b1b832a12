@testable import Raft

/// The limits of an exploration. Anything not listed here is unbounded.
struct Bounds: Sendable {
  /// The number of nodes, at most four.
  var nodes = 3
  /// How many of the first nodes are initially voters. The others know the group but are not members yet.
  var voters = 3
  /// The highest term in which anyone may campaign, at most four.
  var terms = 2
  /// The commands that may be proposed, each by any leader at any time.
  var proposals = 1
  /// The number of crashes, each of any node at any time. The node loses any suffix of its pending writes and restarts.
  var crashes = 1
  /// The number of heartbeat timers that may fire, in addition to each new leader's first heartbeats.
  var heartbeats = 0
  /// The configuration changes that may be proposed, each once, by any leader at any time.
  var changes: [ConfigurationChange] = []
  /// The initial disk contents; nil for empty disks.
  var disks: [DurableState]?
  /// The entries that fit in one append message.
  var entriesPerMessage = 1_024
  /// Whether a write is durable as soon as it is issued; otherwise each takes a separate step.
  var writesAtOnce = false
  /// Whether per-node invariants are also checked; otherwise only group-level properties are.
  var checksNodes = true
  /// Whether nodes ask for pre-votes.
  var usesPreVote = false
  /// The maximum search depth, in steps.
  var depth = Int.max
  /// The number of states after which the search gives up.
  var states = Int.max

  /// Settings that make time irrelevant: every span is zero and the clock is frozen, so any timer may fire whenever its
  /// node is polled, and no decision depends on when a message arrived.
  var settings: Settings {
    var settings = Settings()
    settings.electionTimeout = .zero ... .zero
    settings.heartbeatInterval = .zero
    settings.readBatchInterval = .zero
    settings.usesPreVote = usesPreVote
    settings.checksQuorum = false
    settings.maximumEntriesPerMessage = entriesPerMessage
    return settings
  }

  var configuration: Configuration { Configuration(voters: (0..<voters).map(n)) }

  /// The initial disk contents.
  var start: [DurableState] { disks ?? (0..<nodes).map { _ in DurableState(bootstrap: configuration) } }

  /// Whether the nodes are interchangeable: all start in the same state, and no step names one of them.
  var isSymmetric: Bool { voters == nodes && changes.isEmpty && disks == nil }

  /// Entries are applied immediately unless the timing matters, as it does for configuration changes, which take effect
  /// when applied.
  var appliesLate: Bool { !changes.isEmpty }

  /// Which rounds can make a difference.
  ///
  /// Rounds refresh timers and confirm reads, neither of which is modelled. In addition, the round of a heartbeat
  /// response is compared with that of the last append, and a removed leader counts responses of later rounds.
  enum RoundUse { case none, heartbeats, all }

  var rounds: RoundUse { !changes.isEmpty ? .all : heartbeats > 0 ? .heartbeats : .none }
}
