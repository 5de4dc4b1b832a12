/// A recorder's final statistics.
package struct RecordingReport: Hashable, Sendable {
  /// Packets written; ingress and egress count separately.
  package var packets = 0
  /// Packets that the kernel dropped because the recorder did not read them in time, leaving gaps in the capture.
  package var dropped = 0
  /// Packets deleted, oldest first, to keep the capture within its size limit.
  package var removed = 0
  /// The size of the capture.
  package var bytes = 0

  package init() {}

  /// The report as a line, without a line feed.
  package var line: String { "recorded packets=\(packets) dropped=\(dropped) removed=\(removed) bytes=\(bytes)" }

  /// Parses a report; nil if the line is not one.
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
