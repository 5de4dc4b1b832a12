import Raft

/// A scheduled market event.
enum MarketTask: Hashable, Sendable {
  /// The event in an instance's slot is one horizon away.
  case revoke(InstanceID)
  case kill(InstanceID)
  /// A market's replayed count has dropped: instances above it must be killed.
  case enforce(market: Int)
  case shock(process: Int)
  /// The provider chooses the victims of an upcoming drop in a market's replayed count.
  case decide(market: Int, fall: Instant)
  case launch(InstanceID)
  case ready(InstanceID)
  case rebalance(InstanceID)
  case notice(InstanceID)

  /// Orders simultaneous tasks: terminations before launches, so that freed capacity can be reused.
  fileprivate var rank: Int8 {
    switch self {
    case .revoke: -1
    case .kill: 0
    case .enforce: 1
    case .shock: 2
    case .decide: 3
    case .launch: 4
    case .ready: 5
    case .rebalance: 6
    case .notice: 7
    }
  }

  fileprivate var subject: UInt32 {
    switch self {
    case .revoke(let id), .kill(let id), .launch(let id), .ready(let id), .rebalance(let id), .notice(let id):
      id.rawValue
    case .enforce(let index), .shock(let index), .decide(let index, _): UInt32(index)
    }
  }
}

/// Pending tasks, earliest first: a binary heap ordered by time, kind, subject and insertion order.
struct MarketQueue: Sendable {
  struct Entry: Sendable {
    var at: Instant
    var task: MarketTask
    fileprivate var number: UInt64

    fileprivate func precedes(_ other: Entry) -> Bool {
      (at.nanoseconds, task.rank, task.subject, number)
        < (other.at.nanoseconds, other.task.rank, other.task.subject, other.number)
    }
  }

  private var heap: [Entry] = []
  private var added: UInt64 = 0

  var first: Entry? { heap.first }

  mutating func add(_ task: MarketTask, at instant: Instant) {
    guard instant < .distantFuture else { return }
    added += 1
    heap.append(Entry(at: instant, task: task, number: added))
    var place = heap.count - 1
    while place > 0, heap[place].precedes(heap[(place - 1) / 2]) {
      heap.swapAt(place, (place - 1) / 2)
      place = (place - 1) / 2
    }
  }

  mutating func removeFirst() {
    heap.swapAt(0, heap.count - 1)
    heap.removeLast()
    var place = 0
    while true {
      var least = place
      for child in (2 * place + 1)...(2 * place + 2) where child < heap.count && heap[child].precedes(heap[least]) {
        least = child
      }
      guard least != place else { return }
      heap.swapAt(place, least)
      place = least
    }
  }
}
