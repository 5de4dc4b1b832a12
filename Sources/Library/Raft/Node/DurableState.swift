/// The persistent state that a node starts from.
public struct DurableState: Sendable, Hashable {
  /// Term, vote and commit index.
  public var hardState: HardState
  /// The snapshot that the log continues; a new group starts from one at position zero that holds its configuration.
  public var snapshot: SnapshotDescription
  /// The entries after the snapshot.
  public var entries: [Entry]

  /// The initial state of a member of a new group. Without voters, that of a node that will join a group later.
  public init(bootstrap configuration: Configuration) {
    hardState = HardState()
    snapshot = SnapshotDescription(last: .zero, configuration: configuration)
    entries = []
  }

  /// A state read back from storage.
  public init(hardState: HardState, snapshot: SnapshotDescription, entries: [Entry]) {
    self.hardState = hardState
    self.snapshot = snapshot
    self.entries = entries
  }
}
