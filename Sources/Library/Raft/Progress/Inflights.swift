/// Flow control for pipelining: the window of in-flight appends to one receiver, by the last index of each.
struct Inflights: Sendable {
  private struct Message: Sendable {
    var end: LogIndex
    var bytes: Int
  }

  private var messages = Queue<Message>()
  private(set) var bytes = 0
  /// The messages in flight. Older ones have arrived and count only by their bytes, until they are acknowledged.
  private(set) var count = 0
  /// Fewer bytes may be in flight while the connection is congested, and for a while afterwards.
  private var congestionWindow = Int.max

  /// The size of the oldest message in flight.
  var oldestBytes: Int { count > 0 ? messages[messages.count - count].bytes : 0 }

  /// Whether the message or byte limit is reached. One message always fits.
  func isFull(limit: Int, bytes byteLimit: Int = .max) -> Bool {
    count >= limit || (!messages.isEmpty && bytes >= min(byteLimit, congestionWindow))
  }

  /// Adds nothing to a congested connection, and otherwise opens the window by an eighth. Returns whether it still limits.
  mutating func recordCongestion(_ isCongested: Bool, upTo most: Int) -> Bool {
    if isCongested {
      congestionWindow = 0
    } else if congestionWindow < most / 2 {
      congestionWindow = max(congestionWindow, bytes) + max(congestionWindow / 8, 1)
    } else {
      congestionWindow = .max
    }
    return congestionWindow != .max
  }

  func contains(_ end: LogIndex) -> Bool { (0..<messages.count).contains { messages[$0].end == end } }

  mutating func add(_ end: LogIndex, bytes size: Int = 0) {
    messages.append(Message(end: end, bytes: size))
    bytes += size
    count += 1
  }

  /// Forgets the messages whose entries are all acknowledged.
  mutating func free(through index: LogIndex) {
    while let first = messages.first, first.end <= index { bytes -= messages.removeFirst().bytes }
    count = min(count, messages.count)
  }

  /// Returns whether another message has arrived.
  mutating func recordReceipt(through index: LogIndex) -> Bool {
    let before = count
    while count > 0, messages[messages.count - count].end <= index { count -= 1 }
    return count < before
  }

  mutating func removeAll() {
    messages.removeAll()
    (bytes, count) = (0, 0)
  }
}
