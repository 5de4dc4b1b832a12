extension PairCounters {
  private static let fields: [(key: String, path: any WritableKeyPath<PairCounters, UInt64> & Sendable)] = [
    ("received", \.received), ("bytes", \.bytes), ("sent", \.sent), ("lost", \.lost), ("overflowed", \.overflowed),
    ("cut", \.cut), ("duplicated", \.duplicated), ("late", \.late),
  ]

  /// All counters as space-separated `key=value` words.
  var words: String { Self.fields.map { "\($0.key)=\(self[keyPath: $0.path])" }.joined(separator: " ") }

  /// Reads what ``words`` wrote: all counters, in their order.
  init?(words: some Collection<Substring>) {
    self.init()
    guard words.count == Self.fields.count else { return nil }
    for (word, field) in zip(words, Self.fields) {
      guard let value = CommandWords.value(of: field.key, in: word),
        let count = CommandWords.number(value, as: UInt64.self)
      else { return nil }
      self[keyPath: field.path] = count
    }
  }
}

extension SwitchTotals {
  private static let fields: [(key: String, path: any WritableKeyPath<SwitchTotals, UInt64> & Sendable)] = [
    ("received", \.received), ("missed", \.missed), ("crowded", \.crowded), ("unsent", \.unsent),
    ("strange", \.strange),
  ]

  /// All counters as space-separated `key=value` words; the histogram's counts are separated by colons.
  var words: String {
    let plain = Self.fields.map { "\($0.key)=\(self[keyPath: $0.path])" }
    return (plain + ["lateness=" + lateness.counts.map(String.init).joined(separator: ":")]).joined(separator: " ")
  }

  /// Reads what ``words`` wrote: all counters, in their order.
  init?(words: some BidirectionalCollection<Substring>) {
    self.init()
    guard words.count == Self.fields.count + 1, let last = words.last else { return nil }
    for (word, field) in zip(words, Self.fields) {
      guard let value = CommandWords.value(of: field.key, in: word),
        let count = CommandWords.number(value, as: UInt64.self)
      else { return nil }
      self[keyPath: field.path] = count
    }
    guard let value = CommandWords.value(of: "lateness", in: last) else { return nil }
    var counts: [UInt64] = []
    for part in value.split(separator: ":", omittingEmptySubsequences: false) {
      guard let count = CommandWords.number(part, as: UInt64.self) else { return nil }
      counts.append(count)
    }
    guard let lateness = LatenessHistogram(counts: counts) else { return nil }
    self.lateness = lateness
  }
}

extension CommandWords {
  /// The text after `key=`; nil if the word does not have that prefix.
  static func value(of key: String, in word: Substring) -> Substring? {
    guard word.hasPrefix(key + "=") else { return nil }
    return word.dropFirst(key.count + 1)
  }
}
