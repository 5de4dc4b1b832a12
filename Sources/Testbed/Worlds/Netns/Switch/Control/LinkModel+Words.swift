import Raft
import RaftNetworkModel

// The text format, with every key:
// delay=35ms jitter=normal:1ms loss=0.01 duplication=0 bandwidth=100000000 queue=65536 order=ordered
// routes=1:0s:120s:4:link;1.2:5ms:10s:1:gamma:2:50us hold=100ms trace=0s:70ms;1s:72ms
extension LinkModel {
  /// All values as space-separated words. A hold and a trace are left out at their defaults, as before 0.6.0.
  var words: String {
    [
      "delay=\(CommandWords.word(for: delay))", "jitter=\(jitter.word)", "loss=\(loss)", "duplication=\(duplication)",
      "bandwidth=\(bandwidth.map { "\($0.bitsPerSecond)" } ?? "unlimited")",
      "queue=\(queueLimit.map { "\($0)" } ?? "auto")",
      "order=\(ordering.rawValue)", "routes=\(routes.map(\.word) ?? "none")",
    ].joined(separator: " ")
      + (jitterHold == .zero ? "" : " hold=\(jitterHold.map(CommandWords.word(for:)) ?? "auto")")
      + (trace.map { " trace=\($0.word)" } ?? "")
  }

  /// Parses words in any order, each key at most once; nil if a key is unknown or the link is invalid.
  init?(words: some Sequence<Substring>) {
    var model = LinkModel(delay: .zero)
    var seen: Set<Substring> = []
    for word in words {
      guard let equals = word.firstIndex(of: "="), seen.insert(word[..<equals]).inserted,
        model.set(word[..<equals], to: word[word.index(after: equals)...])
      else { return nil }
    }
    guard model.fault == nil else { return nil }
    self = model
  }

  /// Sets one value; false when there is no such key or value.
  private mutating func set(_ key: Substring, to value: Substring) -> Bool {
    switch key {
    case "delay": Self.assign(CommandWords.span(value), into: &delay)
    case "jitter": Self.assign(Jitter(word: value), into: &jitter)
    case "hold" where value == "auto": Self.assign(.some(nil), into: &jitterHold)
    case "hold": Self.assign(CommandWords.span(value).map { .some($0) }, into: &jitterHold)
    case "trace": Self.assign(RoundTripTrace(word: value).map { .some($0) }, into: &trace)
    case "loss": Self.assign(CommandWords.decimal(value), into: &loss)
    case "duplication": Self.assign(CommandWords.decimal(value), into: &duplication)
    case "bandwidth" where value == "unlimited": Self.assign(.some(nil), into: &bandwidth)
    case "bandwidth":
      Self.assign(
        CommandWords.number(value, as: UInt64.self).map { .some(Bandwidth(bitsPerSecond: $0)) }, into: &bandwidth)
    case "queue" where value == "auto": Self.assign(.some(nil), into: &queueLimit)
    case "queue": Self.assign(CommandWords.number(value, as: Int.self).map { .some($0) }, into: &queueLimit)
    case "order": Self.assign(Ordering(rawValue: String(value)), into: &ordering)
    case "routes" where value == "none": Self.assign(.some(nil), into: &routes)
    case "routes": Self.assign(RouteClasses(word: value).map { .some($0) }, into: &routes)
    default: false
    }
  }

  private static func assign<Value>(_ read: Value?, into place: inout Value) -> Bool {
    guard let read else { return false }
    place = read
    return true
  }
}

extension Jitter {
  /// The kind and its parameters, separated by colons.
  fileprivate var word: String {
    switch self {
    case .none: "none"
    case .normal(let deviation): "normal:\(CommandWords.word(for: deviation))"
    case .lognormal(let median, let sigma): "lognormal:\(CommandWords.word(for: median)):\(sigma)"
    case .gamma(let shape, let scale), .centred(let shape, let scale): "gamma:\(shape):\(CommandWords.word(for: scale))"
    case .pareto(let shape, let scale): "pareto:\(shape):\(CommandWords.word(for: scale))"
    }
  }

  fileprivate init?(word: Substring) {
    let parts = word.split(separator: ":", omittingEmptySubsequences: false)
    switch (parts[0], parts.count) {
    case ("none", 1): self = .none
    case ("normal", 2):
      guard let deviation = CommandWords.span(parts[1]) else { return nil }
      self = .normal(deviation: deviation)
    case ("lognormal", 3):
      guard let median = CommandWords.span(parts[1]), let sigma = CommandWords.decimal(parts[2]) else { return nil }
      self = .lognormal(median: median, sigma: sigma)
    case ("gamma", 3), ("pareto", 3):
      guard let shape = CommandWords.decimal(parts[1]), let scale = CommandWords.span(parts[2]) else { return nil }
      self = parts[0] == "gamma" ? .gamma(shape: shape, scale: scale) : .pareto(shape: shape, scale: scale)
    default: return nil
    }
  }
}

extension RoundTripTrace {
  /// Times and round trips, with a semicolon between the samples.
  fileprivate var word: String {
    samples.map { "\(CommandWords.word(for: $0.at)):\(CommandWords.word(for: $0.roundTrip))" }.joined(separator: ";")
  }

  fileprivate init?(word: Substring) {
    var samples: [Sample] = []
    for sample in word.split(separator: ";", omittingEmptySubsequences: false) {
      let parts = sample.split(separator: ":", omittingEmptySubsequences: false)
      guard parts.count == 2, let at = CommandWords.span(parts[0]), let roundTrip = CommandWords.span(parts[1]) else {
        return nil
      }
      samples.append(Sample(at: at, roundTrip: roundTrip))
    }
    self.init(samples)
  }
}

extension RouteClasses {
  /// The routes, separated by semicolons.
  fileprivate var word: String { classes.map(\.word).joined(separator: ";") }

  fileprivate init?(word: Substring) {
    var classes: [RouteClass] = []
    for part in word.split(separator: ";", omittingEmptySubsequences: false) {
      guard let route = RouteClass(word: part) else { return nil }
      classes.append(route)
    }
    self.init(classes)
  }
}

extension RouteClass {
  /// Factor, extra delay, hold, weight and jitter, separated by colons; the jitter is `link` if it is the link's own.
  fileprivate var word: String {
    "\(factor):\(CommandWords.word(for: extra)):\(CommandWords.word(for: hold)):\(weight):\(jitter.map(\.word) ?? "link")"
  }

  fileprivate init?(word: Substring) {
    let parts = word.split(separator: ":", maxSplits: 4, omittingEmptySubsequences: false)
    guard parts.count == 5, let factor = CommandWords.decimal(parts[0]), let extra = CommandWords.span(parts[1]),
      let hold = CommandWords.span(parts[2]), let weight = CommandWords.decimal(parts[3])
    else { return nil }
    var own: Jitter?
    if parts[4] != "link" {
      guard let jitter = Jitter(word: parts[4]) else { return nil }
      own = jitter
    }
    self.init(factor: factor, extra: extra, jitter: own, hold: hold, weight: weight)
  }
}
