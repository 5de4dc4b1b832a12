import Raft

/// The arrivals of an open loop that could not start, in two queues per group: for its leader, and for its other servers.
struct ArrivalQueues: Sendable {
  /// An operation that has no session and no value yet.
  struct Waiting: Sendable {
    var intended: Instant
    var choice: OperationSource.Choice
    var weight = 1
  }

  /// A double-ended queue in order of arrival.
  private struct Queue: Sendable {
    var items: ContiguousArray<Waiting> = []
    var head = 0
    /// The recent arrivals and starts, and when they were last discounted.
    var demand = (offered: 0.0, started: 0.0, at: Instant.zero)
  }

  private var queues: ContiguousArray<Queue> = []
  /// The arrivals in all queues, with their weights.
  private(set) var count = 0
  /// The indices of the queues that are not empty, ascending.
  private(set) var occupied: ContiguousArray<Int> = []

  @inline(__always)
  static func index(_ group: GroupID, isForLeader: Bool) -> Int { 2 * Int(group.rawValue) + (isForLeader ? 0 : 1) }

  static func group(of index: Int) -> GroupID { GroupID(UInt16(index / 2)) }

  @inline(__always)
  func isEmpty(_ index: Int) -> Bool {
    count == 0 || index >= queues.count || queues[index].head == queues[index].items.count
  }

  /// The oldest or the newest arrival of a queue that is not empty.
  func peek(_ index: Int, newest: Bool) -> Waiting {
    queues[index].items[position(in: index, newest: newest)]
  }

  private func position(in index: Int, newest: Bool) -> Int {
    newest ? queues[index].items.count - 1 : queues[index].head
  }

  /// The oldest arrival's queue and intended start.
  var oldest: (index: Int, intended: Instant)? {
    var oldest: (index: Int, intended: Instant)?
    for index in occupied {
      let intended = peek(index, newest: false).intended
      if intended < oldest?.intended ?? .distantFuture { oldest = (index, intended) }
    }
    return oldest
  }

  mutating func append(_ waiting: Waiting, to index: Int) {
    while queues.count <= index { queues.append(Queue()) }
    if isEmpty(index) { occupied.insert(index, at: occupied.firstIndex { $0 > index } ?? occupied.count) }
    queues[index].items.append(waiting)
    count += waiting.weight
  }

  /// Counts arrivals and starts, including those that did not wait. Older ones fade within about a second.
  mutating func recordDemand(offered: Int, started: Int, in index: Int, at now: Instant) {
    while queues.count <= index { queues.append(Queue()) }
    let old = queues[index].demand
    let kept = max(0, 1 - (now - old.at).seconds)
    queues[index].demand = (old.offered * kept + Double(offered), old.started * kept + Double(started), now)
  }

  /// How many operations have recently arrived for each one that started.
  func excessDemand(in index: Int) -> Double {
    index < queues.count ? queues[index].demand.offered / max(1, queues[index].demand.started) : 1
  }

  /// Removes what ``peek(_:newest:)`` returns, or a part of that bundle.
  mutating func remove(_ index: Int, newest: Bool, atMost weight: Int = .max) -> Waiting {
    let position = position(in: index, newest: newest)
    var waiting = queues[index].items[position]
    waiting.weight = min(waiting.weight, weight)
    count -= waiting.weight
    queues[index].items[position].weight -= waiting.weight
    guard queues[index].items[position].weight == 0 else { return waiting }
    if newest { queues[index].items.removeLast() } else { queues[index].head += 1 }
    // Moving the rest costs no more than the removals since the last move.
    if queues[index].head * 2 > queues[index].items.count {
      queues[index].items.removeFirst(queues[index].head)
      queues[index].head = 0
    }
    if isEmpty(index) { occupied.removeAll { $0 == index } }
    return waiting
  }
}
