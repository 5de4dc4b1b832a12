/// Flow control for pipelining: the window of in-flight appends to one receiver, by the last index of each.
struct Inflights: Sendable {
  private struct Message: Sendable {
    var end: LogIndex
    var bytes: Int
    var sent: Instant
  }

  private var messages = Queue<Message>()
  private(set) var bytes = 0
  /// The messages in flight. Older ones have arrived and count only by their bytes, until they are acknowledged.
  private(set) var count = 0

  /// The size of the oldest message in flight.
  var oldestBytes: Int { count > 0 ? messages[messages.count - count].bytes : 0 }

  /// Whether the message or byte limit is reached. One message always fits.
  func isFull(limit: Int, bytes byteLimit: Int = .max) -> Bool {
    count >= limit || (!messages.isEmpty && bytes >= byteLimit)
  }

  func contains(_ end: LogIndex) -> Bool { (0..<messages.count).contains { messages[$0].end == end } }

  /// When the first message that reaches beyond an index was sent.
  func sendTime(after index: LogIndex) -> Instant? {
    let place = messages.prefixLength { $0.end <= index }
    return place < messages.count ? messages[place].sent : nil
  }

  mutating func add(_ end: LogIndex, bytes size: Int = 0, at now: Instant = .zero) {
    messages.append(Message(end: end, bytes: size, sent: now))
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
