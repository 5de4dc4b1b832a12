import Foundation
import Raft
import RaftWorkload

/// A sinusoid that modulates the rate of a phase. The loader turns it into a rate trace, which is what a run stores.
struct DiurnalLoad: Hashable, Sendable {
  var amplitude = 0.5
  var period = TimeSpan.seconds(86_400)
  var peak: PerSite<TimeSpan>?
  var steps = 24

  /// The maximum number of points, summed over all sites.
  static let pointLimit = 20_000

  static let codec = Codec<DiurnalLoad>.section(
    {
      Section(fields: [
        Field("amplitude", .probability, \.amplitude, "How far the rate swings above and below its mean."),
        Field("period", .positiveDuration, \.period, "The length of one cycle."),
        Field(
          "peak", Codec<TimeSpan>.duration.perSite().optional(), \.peak, fallback: "half of the period",
          "When the rate is highest, since the start of the run; per site, the load follows the sun."),
        Field("steps", .integer(2...1_440), \.steps, "How many times the rate changes in one cycle."),
      ])
    }, initial: { DiurnalLoad() })

  private var step: TimeSpan { TimeSpan(nanoseconds: max(1, period.nanoseconds / Int64(steps))) }

  /// A site's rates from `start` to `end` of the run. Each step uses the rate at its midpoint, which preserves the mean
  /// over a cycle.
  fileprivate func points(mean: Double, peak: TimeSpan, from start: TimeSpan, to end: TimeSpan) -> [RatePoint] {
    stride(from: 0, to: max(1, (end - start).nanoseconds), by: Int(step.nanoseconds)).map { offset in
      let time = TimeSpan(nanoseconds: offset)
      let angle = 2 * Double.pi * (start + time + step / 2 - peak).seconds / period.seconds
      return RatePoint(time: time, rate: (mean * (1 + amplitude * cos(angle)) * 1_000).rounded() / 1_000)
    }
  }

  /// Replaces the rates of all diurnal phases by traces.
  static func expand(in spec: inout ExperimentSpec, _ reading: SpecReading) {
    for (position, phase) in spec.workload.enumerated() {
      guard let diurnal = phase.diurnal, !phase.sites.isEmpty else { continue }
      let key = "workload[\(position)].diurnal"
      let end = min(spec.duration, spec.workload.dropFirst(position + 1).first?.load.start ?? spec.duration)
      let count = (end - phase.load.start).nanoseconds / diurnal.step.nanoseconds
      guard count <= pointLimit / phase.sites.count else {
        let most = pointLimit / phase.sites.count
        reading.refuse(key, "found \(count) steps in the phase, expected at most \(most): lower diurnal.steps")
        continue
      }
      if let names = diurnal.peak?.names, !names.isEmpty, Set(names) != Set(phase.sites) {
        let (found, expected) = (names.joined(separator: ", "), phase.sites.joined(separator: ", "))
        reading.refuse("\(key).peak", "found peaks of \(found), expected one for each of \(expected)")
        continue
      }
      let arrivals = phase.sites.compactMap { site -> (site: String, arrival: Arrival)? in
        guard case .poisson(let mean) = phase.arrival(at: site) else { return nil }
        let peak = diurnal.peak?[site] ?? diurnal.period / 2
        return (site, .trace(points: diurnal.points(mean: mean, peak: peak, from: phase.load.start, to: end)))
      }
      guard arrivals.count == phase.sites.count else {
        reading.refuse(key, "found it without a rate of Poisson arrivals, expected it with rate")
        continue
      }
      spec.workload[position] = WorkloadPhase(arrivals: arrivals, load: phase.load)
      spec.workload[position].unusedThink = phase.unusedThink
    }
  }
}
