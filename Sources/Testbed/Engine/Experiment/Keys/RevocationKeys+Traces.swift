import Raft
import RaftBase
import RaftCloud

/// Traces, from files or from the spec itself.
extension RevocationKeys.Draft {
  func trace(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> BaseRevocation? {
    guard let replays else { return nil }
    guard (file == nil) != (steps == nil) else {
      reading.refuseSource(key, of: "trace", at: node, isMissing: file == nil)
      return nil
    }
    let series: PerSite<StepSeries<Int>>?
    if let file {
      series = file.map { site, path in self.series(path, PerSite<String>.key("\(key).file", site), reading) }
    } else {
      series = steps?.series(period: period)
      if series == nil {
        reading.refuse(
          "\(key).period", at: node.place, "found a period that is over before the last step, expected a longer one")
      }
    }
    guard let series else { return nil }
    guard Set(series.values.map(\.period)).count == 1 else {
      reading.refuse("\(key).repeats", "found files of different lengths that repeat, expected one length")
      return nil
    }
    return replayed(series, replays, key, reading)
  }

  private func replayed(
    _ series: PerSite<StepSeries<Int>>, _ replays: RevocationKeys.Replay, _ key: String, _ reading: SpecReading
  ) -> BaseRevocation? {
    switch replays {
    case .capacity: return .counts(series, .capacity, offset: offset ?? .start)
    case .share: return .counts(series, .share, offset: offset ?? .start)
    case .availability:
      let most = series.values.flatMap(\.steps).map(\.value).max() ?? 0
      guard most <= 1 else {
        guard steps == nil else {
          reading.refuse("\(key).steps", "found \(most), expected 1 (instances can be had) or 0")
          return nil
        }
        return series.map { TraceReplay.capacity(ofAvailability: $1) }
          .map { .counts($0, .capacity, offset: offset ?? .start) }
      }
      return series.map { StepSeries($1.steps.map { .init(at: $0.at, value: $0.value == 1) }, period: $1.period) }
        .map { .availability($0, offset: offset ?? .start) }
    }
  }

  private func series(_ path: String, _ key: String, _ reading: SpecReading) -> StepSeries<Int>? {
    let options = unit.map { ["--unit=\($0.rawValue)"] } ?? []
    let files = reading.readTrace(
      [path], key, kind: "revocations", options: options, mustConvert: unit ?? .seconds != .seconds,
      InputFormat.revocations.trace)
    guard let steps = files?.first else { return nil }
    // A trace that repeats starts again at its last row.
    let series = repeats == true ? StepSeries(Array(steps.dropLast()), period: steps.last?.at) : StepSeries(steps)
    guard let series else {
      reading.refuse(key, "found one instant in \(path), expected two or more in a trace that repeats")
      return nil
    }
    return reading.bounded(series, path, key)
  }
}

extension RevocationKeys {
  /// The unit of the times in a table of counts without a header.
  enum TimeUnit: String, Hashable, Sendable, CaseIterable {
    case milliseconds, seconds, hours
  }
}
