/// What a recorder says at its end.
package struct RecordingReport: Hashable, Sendable {
  /// Packets written, each sighting by itself.
  package var packets = 0
  /// Packets that the kernel dropped because the recorder did not take them in time: the capture has holes.
  package var dropped = 0
  /// Packets that were removed again, the oldest first, to keep the capture within its limit.
  package var removed = 0
  /// How large the capture is, in bytes.
  package var bytes = 0

  /// Nothing recorded yet.
  package init() {}

  /// The report as a line, without a line feed.
  package var line: String { "recorded packets=\(packets) dropped=\(dropped) removed=\(removed) bytes=\(bytes)" }

  /// Reads a report; nil when the line is none.
  package init?(line: String) {
    let words = line.split(separator: " ")
    guard words.count == 5, words[0] == "recorded" else { return nil }
    let keys = ["packets", "dropped", "removed", "bytes"]
    var values: [Int] = []
    for (word, key) in zip(words.dropFirst(), keys) {
      guard word.hasPrefix("\(key)="), let value = Int(word.dropFirst(key.count + 1)), value >= 0 else { return nil }
      values.append(value)
    }
    (packets, dropped, removed, bytes) = (values[0], values[1], values[2], values[3])
  }
}
