import Raft

/// Tracks which configurations a majority of their voters has applied. Until then a change is not complete: the group
/// may still need the old voters to elect a leader.
package struct ConfigurationConfirmations {
  package struct Entry {
    package var configuration: Configuration
    package var index: LogIndex
  }

  private var confirmed: Entry
  /// Applied by some node and not confirmed yet, oldest first.
  private var pending: [Entry] = []
  private var lastApplied: [NodeID: LogIndex] = [:]

  package init(_ initial: Configuration) { confirmed = Entry(configuration: initial, index: .zero) }

  /// Whether some node has applied a configuration that is not confirmed yet.
  package var hasPending: Bool { !pending.isEmpty }

  /// The members of the confirmed configuration and of the pending ones.
  var members: [NodeID] { ([confirmed] + pending).flatMap(\.configuration.members) }

  /// Records that a node applied a configuration, from its log or a snapshot; returns those that this confirms, oldest first.
  package mutating func record(_ configuration: Configuration, at index: LogIndex, appliedBy node: NodeID) -> [Entry] {
    // A new member replays many old configurations, which confirm nothing.
    guard index > confirmed.index else { return [] }
    lastApplied[node] = max(index, lastApplied[node] ?? .zero)
    addPending(Entry(configuration: configuration, index: index))
    let newest = pending.lastIndex { entry in
      entry.configuration.hasQuorum(.commit) { lastApplied[$0] ?? .zero >= entry.index }
    }
    guard let newest else { return [] }
    defer { pending.removeFirst(newest + 1) }
    confirmed = pending[newest]
    lastApplied = lastApplied.filter { $0.value > confirmed.index }
    return Array(pending[...newest])
  }

  /// A snapshot repeats a configuration under a later index, and reports from real processes may arrive out of order.
  private mutating func addPending(_ entry: Entry) {
    let place = pending.firstIndex { $0.index > entry.index } ?? pending.count
    guard (place == 0 ? confirmed : pending[place - 1]).configuration != entry.configuration else { return }
    if place < pending.count, pending[place].configuration == entry.configuration {
      pending[place] = entry
    } else {
      pending.insert(entry, at: place)
    }
  }
}
