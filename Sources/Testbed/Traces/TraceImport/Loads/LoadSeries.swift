import Raft
import RaftBase
import RaftExperiment
import RaftWorkload

/// One time series of an export, before it is converted to rates.
struct LoadSeries {
  /// What distinguishes it from other series, and identifies its pages.
  struct Identity: Hashable, CustomStringConvertible {
    /// Its column, metric or statistic.
    var name: String
    var labels: [String: String] = [:]

    var description: String {
      let pairs = labels.map { "\($0)=\($1)" }.sorted().joined(separator: ",")
      return pairs.isEmpty ? (name.isEmpty ? "the series" : name) : "\(name){\(pairs)}"
    }
  }

  var identity: Identity
  var samples: [PeriodicSamples.Sample] = []
  /// What the file says about its values and their period, if anything.
  var meaning: LoadMeaning?
  var period: TimeSpan?
  /// Whether its times already count from the start of the trace.
  var isRelative = false
  /// Whether it is in the table format that specs also read, whose rows may be unevenly spaced.
  var isNative = false
  /// Whether its name is that of a Prometheus metric.
  var isNamedMetric = false

  /// Whether a field stands for a missing value.
  static func isMissing(_ text: String) -> Bool {
    text.first?.isNumber != true && ["", "-", "nan", "null", "undefined", "n/a", "na"].contains(text.lowercased())
  }

  /// Sorts the samples; throws if a time repeats.
  mutating func sort() throws(UserFileError) {
    samples.sort { $0.at < $1.at }
    guard meaning != .events, let (repeated, _) = zip(samples, samples.dropFirst()).first(where: { $0.at == $1.at })
    else { return }
    let time = isRelative ? DurationText.format(repeated.at) : "\(CalendarTime(nanoseconds: repeated.at.nanoseconds))"
    throw UserFileError(
      found: "two values at \(time) for \(identity)",
      expected: "--where LABEL=VALUE to select a series, --values events if each row is a request, or times in UTC "
        + "if the clocks changed")
  }

  /// Adds another page. Returns the number of samples that both have, or nil if they differ and so are two series.
  mutating func join(_ page: LoadSeries) -> Int? {
    guard (meaning, period, isRelative) == (page.meaning, page.period, page.isRelative) else { return nil }
    let all = (samples + page.samples).sorted { $0.at < $1.at }
    var joined: [PeriodicSamples.Sample] = []
    for sample in all {
      if meaning == .events || joined.last?.at != sample.at {
        joined.append(sample)
      } else if joined.last?.value != sample.value {
        return nil
      }
    }
    // Interleaved samples are those of two sources.
    let overlaps =
      samples[0].at < page.samples[page.samples.count - 1].at && page.samples[0].at < samples[samples.count - 1].at
    if meaning != .events, overlaps, joined.count == all.count { return nil }
    // A rate holds until the next row, so pages of rates agree only if each has all rows of the time that they share.
    if isNative, meaning == .rate, overlaps {
      let shared =
        max(
          samples[0].at, page.samples[0].at)...min(
          samples[samples.count - 1].at, page.samples[page.samples.count - 1].at)
      guard joined.count(where: { shared.contains($0.at) }) == all.count - joined.count else { return nil }
    }
    samples = joined
    return all.count - joined.count
  }

  /// The rates, with times since `origin`.
  func curve(since origin: TimeSpan, _ options: LoadOptions, noting: (TableNote) -> Void) throws -> LoadCurve {
    let samples = samples.map { (at: $0.at - origin, value: $0.value) }
    guard samples[samples.count - 1].at.seconds <= RateTrace.largestNumber else {
      throw UserFileError(found: "times that span over 30 years", expected: "one clock, in the right --unit")
    }
    switch options.meaning ?? meaning {
    case nil:
      throw UserFileError(
        found: "no unit for \(identity)",
        expected: "--values rate (requests per second), count (requests per period) or counter (a running total)")
    case .events:
      try options.reject(["--period", "--gaps"], for: "a log of requests")
      let points = try RequestLog.points(at: samples.map(\.at.nanoseconds)) { if options.meaning == nil { noting($0) } }
      return LoadCurve(points: points, end: points.last?.time)
    case .counter:
      try options.reject(["--period", "--gaps"], for: "a counter, which includes the requests of its gaps")
      return try counterCurve(samples, noting)
    case .rate where isNative && options.gaps != .zero && options.period ?? period == nil:
      var curve = LoadCurve.table(samples)
      // The rows of one label are the changes of its rate, so their end is not the recording's.
      if !identity.labels.isEmpty { curve.end = nil }
      return curve
    case let meaning: return try periodicCurve(samples, areCounts: meaning == .count, options, noting)
    }
  }

  private func periodicCurve(
    _ samples: [PeriodicSamples.Sample], areCounts: Bool, _ options: LoadOptions, _ noting: (TableNote) -> Void
  ) throws(UserFileError) -> LoadCurve {
    let stated = options.period ?? period
    let advice = "--period with the time that one value covers"
    guard stated != nil || samples.count > 1 else {
      throw UserFileError(found: "one value for \(identity)", expected: advice)
    }
    if let stated, let closest = zip(samples.dropFirst(), samples).lazy.map({ $0.at - $1.at }).min(),
      PeriodicSamples.isGap(stated, period: closest)
    {
      throw UserFileError(
        found: "values \(DurationText.format(closest)) apart",
        expected: "a --period no longer than that; --step averages")
    }
    let periodic = PeriodicSamples(samples, period: stated)
    let lastsUntilNext =
      options.gaps == .spread || (options.gaps == .hold && !areCounts) || (options.gaps == nil && isNative)
    guard periodic.period != nil || lastsUntilNext else {
      throw UserFileError(
        found: "unevenly spaced values for \(identity)",
        expected: "\(advice), or --gaps spread if each lasts until the next")
    }
    if areCounts, options.meaning == nil, samples.contains(where: { abs($0.value - $0.value.rounded()) > 1e-6 }) {
      noting(
        TableNote(
          found: "fractions for \(identity)", readAs: "requests per period",
          advice: "choose with --values count or rate"))
    }
    return LoadCurve(
      points: periodic.points(areCounts: areCounts, rule: options.gaps, noting: noting), end: periodic.end)
  }

  /// The increase between samples. As in Prometheus, a decrease is a restart from zero.
  private func counterCurve(_ samples: [PeriodicSamples.Sample], _ noting: (TableNote) -> Void) throws(UserFileError)
    -> LoadCurve
  {
    var points: [RatePoint] = []
    var (resets, peak, peakAtReset) = (0, 0.0, 0.0)
    var (shortest, longest) = (DurationText.longest, TimeSpan.zero)
    for (before, after) in zip(samples, samples.dropFirst()) {
      let (length, isReset) = (after.at - before.at, after.value < before.value)
      let rate = (after.value - (isReset ? 0 : before.value)) / length.seconds
      if isReset { (resets, peakAtReset) = (resets + 1, max(peakAtReset, rate)) } else { peak = max(peak, rate) }
      (shortest, longest) = (min(shortest, length), max(longest, length))
      points.append(RatePoint(time: before.at, rate: PeriodicSamples.rounded(rate)))
    }
    // A sum of counters drops only partly when one restarts, and what remains would pass for a spike.
    guard resets <= max(1, points.count / 4), peakAtReset <= max(1, 10 * peak) else {
      throw UserFileError(
        found: "decreases that are not restarts of \(identity)",
        expected: "--values rate or count; instead of a sum of counters, export each one, or sum(rate(...))")
    }
    if resets > 0 {
      noting(
        TableNote(
          found: "\(resets == 1 ? "a decrease" : "\(resets) decreases") of \(identity)", readAs: "a restart from zero",
          advice: peakAtReset > 1.5 * peak
            ? "that gives the highest rate; instead of a sum of counters, export each one"
            : "set --values if it is not a counter"))
    }
    if let interval = Self.updateInterval(of: samples) {
      noting(
        TableNote(
          found: "that \(identity) changes only about every \(DurationText.format(interval))", readAs: "bursts",
          advice: "if it was scraped that rarely, average with a --step of at least that"))
    }
    if PeriodicSamples.isGap(longest, period: shortest) {
      noting(
        TableNote(
          found: "gaps of up to \(DurationText.format(longest)) for \(identity)", readAs: "a constant rate",
          advice: "peaks within them are lost"))
    }
    // One sample shows no increase.
    guard !points.isEmpty else { return LoadCurve(points: [RatePoint(time: samples[0].at, rate: 0)]) }
    return LoadCurve(points: points, end: samples[samples.count - 1].at)
  }

  /// Nil unless a counter regularly repeats its value, as it does when a query's step is below the scrape interval.
  private static func updateInterval(of samples: [PeriodicSamples.Sample]) -> TimeSpan? {
    let changes = samples.indices.dropFirst().filter { samples[$0].value != samples[$0 - 1].value }
    let steps = zip(changes, changes.dropFirst()).map { $1 - $0 }
    guard steps.count > 2, let shortest = steps.min(), let longest = steps.max(), longest > 1, longest - shortest <= 1
    else { return nil }
    return zip(changes, changes.dropFirst()).map { samples[$1].at - samples[$0].at }.max()
  }
}
