import Raft
import RaftKeyValue

/// The writes that one group would have committed in skipped time, extrapolated from a simulated window.
///
/// They are in no log and no store. What counts is the bytes that nodes have to fetch because of them.
struct SkippedWrites: Sendable {
  /// The group at the start of a window.
  struct Mark: Sendable {
    var commit = LogIndex.zero
    var insertedKeys = 0
    /// What each replica had applied.
    var applied: [NodeID: LogIndex] = [:]
  }

  /// What happened in a window.
  struct Window: Sendable {
    var entries: Int
    var insertedKeys: Int
    /// The replicas that lagged at its start and received nothing, for example over a link that drops everything.
    var stuck: Set<NodeID>
  }

  /// The skipped entries that a node missed since it stopped at an index.
  struct Missed: Sendable {
    var applied: LogIndex
    var entries = 0.0
    var bytes = 0.0
  }

  var mark = Mark()
  /// The window since `mark`, once a skip has ended it.
  var window: Window?
  /// The mean size of a recent entry in a message.
  var entryBytes = Double(Entry.overhead)
  var hasMarginalRetention = false
  var missed: [NodeID: Missed] = [:]
  /// How many entries were skipped, and the bytes of the keys that they inserted.
  private(set) var entries = 0.0
  private(set) var insertedBytes = 0.0

  /// Adds `factor` windows. Returns how many entries that is.
  mutating func add(_ window: Window, times factor: Double) -> Double {
    // A command is little more than its key and value, and so is a key in a snapshot.
    insertedBytes += Double(window.insertedKeys) * factor * (entryBytes - Double(Entry.overhead))
    entries += Double(window.entries) * factor
    return Double(window.entries) * factor
  }

  /// How many entries a real node would have applied since its last snapshot, with `commit` simulated ones.
  func tailEntries(at commit: LogIndex, stateBytes: Double, _ settings: ServerSettings) -> Double {
    let all = Double(commit.rawValue) + entries
    guard settings.snapshotEvery > 0 else { return all }
    let bySize = max(Double(settings.snapshotAfterBytes), stateBytes) / entryBytes
    return all.truncatingRemainder(dividingBy: min(Double(settings.snapshotEvery), bySize))
  }

  /// Whether a real node would still have `count` entries before its last snapshot, by the rules of ``RaftReplica/Server``.
  func isRetained(_ count: Double, forMember isMember: Bool, stateBytes: Double, _ settings: ServerSettings) -> Bool {
    let bytes = count * entryBytes
    if count <= Double(settings.keepEntries), bytes <= Double(settings.keepBytes) { return true }
    return isMember && bytes <= min(stateBytes, Double(settings.maximumRetainedBytes))
  }
}
