import Raft
import RaftKeyValue
import RaftStorage

extension FuzzProfile {
  /// The library's many-groups mode. It has no weights: its seeds draw a ``ManyGroupsPlan`` instead of a ``FuzzPlan``.
  package static let manyGroups = FuzzProfile(
    "many-groups",
    "the library's many groups in one process: shared log and quiescence among crashes and lost connections",
    [])
}

/// The plan for one seed of the `many-groups` profile: nodes that all host the same groups, and the steps to run on
/// them.
struct ManyGroupsPlan: Sendable {
  /// A burst of client requests, a fault or a control command.
  enum Action: String, Sendable, CaseIterable {
    case requests, localReads
    case kill, powerLoss, powerLossInWrite, stop, pause
    case failWrite, slowDisk, fillDisk
    case isolate, cut, resetConnection, replaceConnection, dropFrames
    case transfer, demote, promote, remove, snapshot
  }

  /// An action and its arguments, of which each action uses some.
  struct Step: Sendable {
    var number: Int
    var at: Instant
    var action: Action
    var node: NodeID
    /// Never `node`.
    var peer: NodeID
    var group: GroupID
    var duration: TimeSpan
  }

  var seed: UInt64
  var nodes: [NodeID]
  /// All groups but the first, which has its own log and is covered by the other profiles.
  var groups: [GroupID]
  var bootstrap: Configuration
  var raft = Settings()
  var server = ServerSettings()
  var storage = StorageSettings()
  var compactionBytes: Int
  var linkDelay: ClosedRange<TimeSpan>
  var fsyncTime: ClosedRange<TimeSpan>
  var encodingTime: ClosedRange<TimeSpan>
  var longestValue: Int
  var steps: [Step] = []

  /// When the last fault has ended.
  var calm: Instant { steps.map { $0.at + $0.duration }.max() ?? .zero }

  /// Draws the plan of a seed.
  init(seed: UInt64) {
    var random = RandomSource(seed: seed, stream: 0x6120)
    self.seed = seed
    nodes = (0..<random.pick([2, 3, 3, 3, 4, 5])).map { NodeID(UInt32($0)) }
    groups = (1...random.pick([2, 3, 4, 6])).map { GroupID(UInt16($0)) }
    let learners = random.nextBool(probability: 0.4) ? 1 : 0
    bootstrap = Configuration(voters: nodes.dropLast(learners), learners: nodes.suffix(learners))

    // Shorter and longer than the delay before a group quiesces.
    let timeout = TimeSpan.milliseconds(random.pick([400, 1_000, 1_500]))
    raft.electionTimeout = timeout...(timeout * 2)
    raft.heartbeatInterval = timeout / 4
    raft.writeBatchInterval = .milliseconds(random.pick([0, 1, 5]))
    raft.maximumEntriesPerMessage = random.pick([2, 1_024])
    raft.snapshotChunkBytes = random.pick([512, 256 << 10])
    if random.nextBool(probability: 0.3) { raft.readConfirmation = .lease(clockDriftPartsPerMillion: 1_000) }
    server.snapshotEvery = random.pick([3, 8, 10_000])
    server.keepEntries = random.pick([0, 0, 4])
    server.reportsApplied = true
    // Small files, so that even a short run creates and deletes segments and snapshots.
    storage.segmentBytes = 512 * random.pick([8, 32])
    storage.reserveBytes = 0
    storage.snapshotChunkBytes = 2_048
    compactionBytes = random.pick([500, 4_000, SharedLog.mostBytes])
    linkDelay = .microseconds(50)...(.microseconds(random.pick([300, 5_000, 30_000])))
    fsyncTime = .microseconds(50)...(.microseconds(random.pick([500, 5_000, 30_000])))
    encodingTime = .microseconds(50)...(.milliseconds(random.pick([1, 30, 200])))
    longestValue = random.pick([0, 40, 600])
    drawSteps(&random)
  }

  /// Steps come in clusters, with pauses in which groups quiesce.
  private mutating func drawSteps(_ random: inout RandomSource) {
    // Swarm testing: omitting some actions per seed exercises the others more deeply.
    let actions = Action.allCases.filter { _ in random.nextBool(probability: 0.5) } + [.kill]
    var time = Instant.zero + random.next(in: .zero...(.seconds(3)))
    for number in 0..<random.pick([12, 24, 40]) {
      time = time + random.next(in: .zero...(.milliseconds(random.pick([5, 100, 100, 1_000, 3_000]))))
      let node = random.pick(nodes)
      steps.append(
        Step(
          number: number, at: time, action: random.nextBool(probability: 0.45) ? .requests : random.pick(actions),
          node: node, peer: random.pick(nodes.filter { $0 != node }), group: random.pick(groups),
          duration: random.next(in: .zero...(.milliseconds(random.pick([100, 2_000, 8_000]))))))
    }
  }
}

extension RandomSource {
  /// Picks a choice uniformly at random.
  mutating func pick<Choice>(_ choices: [Choice]) -> Choice { choices[Int(next(below: UInt64(choices.count)))] }
}
