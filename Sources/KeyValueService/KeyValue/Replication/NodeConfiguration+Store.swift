import RaftNodeConfig

private enum StoreKey: ExtensionKey { static let defaultValue = TableKind.memory }

extension NodeConfiguration {
  /// The storage engine for a member's keys; observers keep them in memory.
  package var store: TableKind {
    get { extensions[StoreKey.self] }
    set { extensions[StoreKey.self] = newValue }
  }
}
