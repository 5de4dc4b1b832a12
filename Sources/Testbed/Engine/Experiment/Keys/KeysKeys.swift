import RaftWorkload

/// The key distribution of a workload, and the size of its key space.
struct KeyChoice: Sendable {
  /// nil leaves the choice to the mix.
  var distribution: KeyDistribution?
  var count = 10_000
  /// The skew of the distribution that the mix chooses.
  var theta: Double?

  func distribution(for mix: OperationMix) -> KeyDistribution {
    if let distribution { return distribution }
    guard let theta else { return mix.usualKeys }
    return if case .latest = mix.usualKeys { .latest(theta: theta) } else { .zipfian(theta: theta) }
  }
}

/// The keys of `workload[].keys`.
enum KeysKeys {
  static let codec = Codec<KeyChoice>.draft(
    { section }, initial: { Draft() },
    finish: { draft, node, key, reading in
      guard draft.theta == nil || draft.distribution != .uniform else {
        reading.refuse("\(key).theta", "found a skew, expected it with distribution zipfian or latest")
        return nil
      }
      return draft.choice
    },
    start: Draft.init)

  private static var section: Section<Draft> {
    Section(fields: [
      Field(
        "distribution", Codec<Distribution>.words().optional(), \.distribution,
        fallback: "`zipfian`; `latest` with `ycsb-d`",
        "`uniform`; `zipfian` (a few hot keys scattered over the key space, as in YCSB: the hottest gets 3.8 % "
          + "of the operations); `latest` (the newest keys are the hottest)."),
      Field(
        "count", .integer(1...100_000_000), \.count,
        "The number of keys preloaded before the run; `value` sets their sizes."),
      Field(
        "theta", Codec<Double>.positiveNumber.limited("a skew", "between 0 and 1, as in YCSB") { $0 < 1 }.optional(),
        \.theta, fallback: "`0.99`", "The skew of `zipfian` and `latest`."),
    ])
  }

  private enum Distribution: String, CaseIterable, Sendable {
    case uniform, zipfian, latest
  }

  private struct Draft: Sendable {
    var distribution: Distribution?
    var count = KeyChoice().count
    var theta: Double?

    init() {}

    init(_ choice: KeyChoice) {
      count = choice.count
      switch choice.distribution {
      case nil: theta = choice.theta
      case .uniform: distribution = .uniform
      case .zipfian(let theta): (distribution, self.theta) = (.zipfian, theta)
      case .latest(let theta): (distribution, self.theta) = (.latest, theta)
      }
    }

    var choice: KeyChoice {
      let theta = theta ?? 0.99
      return switch distribution {
      case nil: KeyChoice(count: count, theta: self.theta)
      case .uniform: KeyChoice(distribution: .uniform, count: count)
      case .zipfian: KeyChoice(distribution: .zipfian(theta: theta), count: count)
      case .latest: KeyChoice(distribution: .latest(theta: theta), count: count)
      }
    }
  }
}
