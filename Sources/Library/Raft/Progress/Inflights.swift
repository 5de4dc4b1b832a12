/// Flow control for pipelining: the window of in-flight appends to one receiver, by the last index of each.
struct Inflights: Sendable {
  private struct Message: Sendable {
    var end: LogIndex
    var bytes: Int
  }

  private var messages = Queue<Message>()
  private(set) var bytes = 0

  var count: Int { messages.count }

  /// Whether the message or byte limit is reached. One message always fits.
  func isFull(limit: Int, bytes byteLimit: Int = .max) -> Bool { count >= limit || (count > 0 && bytes >= byteLimit) }

  func contains(_ end: LogIndex) -> Bool { (0..<count).contains { messages[$0].end == end } }

  mutating func add(_ end: LogIndex, bytes size: Int = 0) {
    messages.append(Message(end: end, bytes: size))
    bytes += size
  }

  /// Forgets the messages whose entries are all acknowledged.
  mutating func free(through index: LogIndex) {
    while let first = messages.first, first.end <= index { bytes -= messages.removeFirst().bytes }
  }

  mutating func removeAll() {
    messages.removeAll()
    bytes = 0
  }
}
