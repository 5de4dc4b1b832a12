/// How a follower relay's batches reach the members of a large locality: as a heap, in which each member forwards them to its
/// children. It is empty while the relay sends all copies itself.
struct RelayTree: Sendable {
  /// Whether a member can forward batches. A doubtful branch keeps its place: a heartbeat may only be late, and each move sends
  /// all entries in flight again.
  enum Fitness: Comparable { case unable, unfit, doubtful, fit }

  /// The members' slots, level by level, starting with the relay's.
  private var heap: [Int] = []
  private var positions: [Int: Int] = [:]
  private var fanOut = 1

  var isEmpty: Bool { heap.isEmpty }

  /// The members below the relay that have children.
  var branches: ArraySlice<Int> { heap.prefix(innerCount).dropFirst() }

  func holds(_ members: ContiguousArray<Int>) -> Bool { isEmpty || members.count <= heap.count }

  private var innerCount: Int { max(0, heap.count + fanOut - 2) / fanOut }

  /// A member of the tree and its children.
  func family(of slot: Int) -> [Int] { [slot] + children(at: positions[slot]!).map { heap[$0] } }

  private func children(at position: Int) -> Range<Int> {
    (position * fanOut + 1..<position * fanOut + 1 + fanOut).clamped(to: heap.indices)
  }

  /// The members between a member and the relay.
  func path(to slot: Int) -> [Int] {
    guard let position = positions[slot], position > fanOut else { return [] }
    let parent = heap[(position - 1) / fanOut]
    return path(to: parent) + [parent]
  }

  /// Adapts to the relay's current members, and moves as few of them as it can. New ones are added in the given order.
  mutating func update(relay: Int, members: [Int], fanOut: Int, fitness: (Int) -> Fitness) {
    let (wanted, incumbents) = (Set(members + [relay]), Set(branches))
    self.fanOut = fanOut
    if heap.isEmpty { heap = [relay] }
    for position in heap.indices.reversed() where !wanted.contains(heap[position]) {
      heap.swapAt(position, heap.count - 1)
      heap.removeLast()
    }
    heap += members.filter { $0 != relay && positions[$0] == nil }
    for position in branches.indices
    where fitness(heap[position]) < (incumbents.contains(heap[position]) ? .doubtful : .fit) {
      // A leaf if possible. If all leaves are down as well, a lower branch must not stay behind this one.
      let lower = (position + 1..<heap.count).max { (fitness(heap[$0]), $0) < (fitness(heap[$1]), $1) }
      if let lower, fitness(heap[lower]) > fitness(heap[position]) { heap.swapAt(position, lower) }
    }
    if branches.isEmpty || heap.prefix(innerCount).contains(where: { fitness($0) == .unable }) { heap = [] }
    positions = Dictionary(uniqueKeysWithValues: zip(heap, heap.indices))
  }

  /// A batch's targets in preorder. Members that only forward it are among them, with a next index of zero.
  func arranged(_ targets: [RelayTarget]) -> [RelayTarget] {
    var next = [LogIndex](repeating: .zero, count: heap.count)
    for target in targets { next[positions[target.node.slot]!] = target.next }
    var list: [RelayTarget] = []
    func add(_ position: Int) {
      let place = list.count
      list.append(RelayTarget(node: NodeID(UInt32(heap[position])), next: next[position]))
      for child in children(at: position) { add(child) }
      list[place].descendants = UInt16(list.count - place - 1)
      if list[place].descendants == 0, next[position] == .zero { list.removeLast() }
    }
    add(0)
    return list
  }
}

extension RelayAppend {
  /// Sends each child of a member its subtree, and each leaf its slice. Only a mutant replaces the commit index.
  func forward(from leader: NodeID, by id: NodeID, commit: LogIndex?, into messages: inout ContiguousArray<Envelope>) {
    var rest = targets[...]
    while let target = rest.popFirst() {
      guard target.node != id else { continue }
      if target.descendants > 0 {
        let subtree = rest.prefix(Int(target.descendants))
        rest.removeFirst(subtree.count)
        var part = self
        (part.leader, part.targets) = (leader, [target] + subtree)
        messages.append(Envelope(from: id, to: target.node, message: .relayAppend(part)))
      } else if var slice = append.suffix(from: target.next) {
        slice.commit = commit ?? slice.commit
        messages.append(Envelope(from: leader, to: target.node, message: .appendEntries(slice), via: id))
      }
    }
  }
}
