import Foundation
import Raft
import RaftWorkload

/// A request rate over time.
struct LoadCurve {
  /// At least one, in order of time.
  var points: [RatePoint]
  /// When the last point ends; nil if the recording does not say.
  var end: TimeSpan?

  /// When the recording ends. Unless it says so, its last point lasts as long as the one before; nil for a single point.
  var length: TimeSpan? {
    let last = points[points.count - 1].time
    if let end, end >= last { return end }
    return points.count > 1 ? last + (last - points[points.count - 2].time) : nil
  }

  /// A table of rates. Its last row marks the end if it is zero or repeats the rate, and no earlier row repeats one: an import
  /// merges those. Otherwise evenly spaced rows end after one more period.
  static func table(_ samples: [PeriodicSamples.Sample]) -> LoadCurve {
    let points = samples.map { RatePoint(time: $0.at, rate: $0.value) }
    guard let last = points.last, points.count > 1 else { return LoadCurve(points: points) }
    let repeats = zip(points, points.dropFirst()).map { $0.rate == $1.rate }
    if !repeats.dropLast().contains(true), repeats.last == true || last.rate == 0 {
      return LoadCurve(points: points, end: last.time)
    }
    let periodic = PeriodicSamples(samples)
    return LoadCurve(points: points, end: periodic.period.map { _ in periodic.end })
  }

  /// The sum of curves. One that ends early, such as that of a deleted pod, adds nothing afterwards.
  static func sum(_ curves: [LoadCurve]) -> LoadCurve {
    if curves.count == 1 { return curves[0] }
    let end = curves.compactMap(\.end).max()
    var changes: [TimeSpan: Double] = [:]
    for curve in curves {
      var last = RatePoint(time: .zero, rate: 0)
      for point in curve.points {
        changes[point.time, default: 0] += point.rate - last.rate
        last = point
      }
      // Targets are scraped at different offsets, so ending less than a period early is normal.
      if let end, let own = curve.end, own < end, end - own >= own - last.time {
        changes[own, default: 0] -= last.rate
      }
    }
    var rate = 0.0
    let points = changes.sorted { $0.key < $1.key }.map { time, change in
      rate += change
      return RatePoint(time: time, rate: max(0, PeriodicSamples.rounded(rate)))
    }
    return LoadCurve(points: points, end: end)
  }

  /// The mean rate of each step, which preserves the number of requests. The last step may be shorter.
  func averaged(over step: TimeSpan) throws -> LoadCurve {
    let last = points[points.count - 1]
    guard let stop = length, stop > .zero else { return self }
    guard stop.nanoseconds / step.nanoseconds <= 10 * RateTrace.maximumPoints else {
      throw ImportProblem(text: "--step: found \(stop.nanoseconds / step.nanoseconds) steps, expected a longer step")
    }
    var means: [RatePoint] = []
    var (now, rate, next) = (TimeSpan.zero, 0.0, 0)
    while now < stop {
      let (start, limit) = (now, min(now + step, stop))
      var requests = 0.0
      while next < points.count, points[next].time < limit {
        requests += rate * (points[next].time - now).seconds
        (now, rate) = (points[next].time, points[next].rate)
        next += 1
      }
      requests += rate * (limit - now).seconds
      now = limit
      means.append(RatePoint(time: start, rate: Self.shortened(requests / (limit - start).seconds)))
    }
    return LoadCurve(points: last.time == stop && last.rate == 0 ? means + [last] : means, end: stop)
  }

  /// Rounds to nine significant digits, rather than decimals, because normalized rates can be tiny.
  static func shortened(_ rate: Double) -> Double { Double(String(format: "%.9g", rate)) ?? rate }
}
