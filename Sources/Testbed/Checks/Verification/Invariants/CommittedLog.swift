import Raft

/// The group's committed log, reconstructed from the nodes observed so far.
struct CommittedLog {
  struct Record {
    /// 0 if the entry was compacted before it was observed on any node.
    var term: Term
    var digest: UInt64
    /// The node on which it was first observed.
    var node: NodeID
  }

  /// How far the log was committed in a term.
  private struct Reach {
    var term: Term
    var last: LogPosition
  }

  private(set) var records: IndexedWindow<Record>
  /// Sorted by term; the oldest are dropped.
  private var reaches: ContiguousArray<Reach> = []

  init(capacity: Int) {
    records = IndexedWindow(vacant: Record(term: .zero, digest: 0, node: NodeID(0)), capacity: capacity)
  }

  /// Extends the log up to a node's commit index.
  mutating func extend(with node: some ObservedNode) {
    let commit = min(node.commitIndex, node.lastPosition.index)
    guard commit > records.end else { return }
    var index = max(records.end.next, node.firstIndex)
    while index <= commit {
      let entry = node.entry(at: index)
      records.set(index, to: Record(term: entry.term, digest: entry.payloadDigest, node: node.id))
      index = index.next
    }
    guard let term = node.term(at: commit) else { return }
    // The node's term is an upper bound on the committing leader's term, which can only weaken the check on leaders.
    let reach = Reach(term: node.term, last: LogPosition(index: commit, term: term))
    var place = reaches.count
    while place > 0, reaches[place - 1].term > reach.term { place -= 1 }
    if place > 0, reaches[place - 1].term == reach.term {
      reaches[place - 1] = reach
    } else {
      reaches.insert(reach, at: place)
    }
    if reaches.count > 64 { reaches.removeFirst(32) }
  }

  /// The last entry known to be committed in a term below `term`.
  func last(below term: Term) -> LogPosition? {
    var best: LogPosition?
    for reach in reaches where reach.term < term && reach.last.index > best?.index ?? .zero { best = reach.last }
    return best
  }

  /// The committed entry at an index; nil if unknown.
  subscript(index: LogIndex) -> Record? {
    guard let record = records[index], record.term != .zero else { return nil }
    return record
  }

  /// Discards the records below an index.
  mutating func drop(below index: LogIndex) { records.drop(below: index) }
}
