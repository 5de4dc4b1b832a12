import Raft
import RaftNetworkModel
import RaftTraces

/// Turns a link's statistics into its row and its verdict.
struct LinkEvaluation {
  /// The minimum number of packets for a meaningful median, and for a 99th percentile.
  static let fewestForMedian = 20
  static let fewestForTail = 100
  /// The relative tolerance for bandwidth: one-second windows do not align with packets or bursts.
  static let bandwidthTolerance = 0.07
  /// The fraction of packets that must be within the p99 bound.
  static let tail = 0.99
  /// The tolerance for random delays, in standard deviations.
  private static let deviations = 4.5

  let bounds: LinkBounds
  /// Packets that the recorder missed: this many may wrongly appear lost.
  let unseen: Int

  /// A deviation of a link from its model.
  private struct Fault {
    var verdict: LinkVerdict
    var detail: String

    init(_ verdict: LinkVerdict, _ detail: String) {
      self.verdict = verdict
      self.detail = detail
    }
  }

  /// The row of a link.
  func row(from: String, to: String, _ evidence: LinkStatistics) -> LinkRow {
    let residences = SortedSample(evidence.residences)
    let residuals = SortedSample(evidence.residuals)
    let errors = [0.5, 0.99, 0.01].map { error(at: $0, residuals, evidence) }
    var faults: [Fault] = []
    faults += judgeLeaks(evidence) + judgeLoss(evidence) + judgeOrder(evidence)
    faults += judgeDelay(residuals, errors, isRandom: !evidence.played.isEmpty) + judgeBandwidth(evidence)
    let isKnown = residuals.count >= Self.fewestForMedian
    let configured = evidence.configured
    var detail = faults.map(\.detail).joined(separator: "; ")
    if faults.isEmpty, !isKnown {
      detail = "\(residuals.count) packets tell a delay, \(Self.fewestForMedian) are needed"
    }
    return LinkRow(
      from: from, to: to, packets: evidence.packets, delay: configured.delay, measured: Self.quantiles(residences),
      error: errors[0].flatMap { median in
        errors[1].map { tail in
          LinkRow.Errors(p50: .nanoseconds(median.error), p99: .nanoseconds(tail.error))
        }
      },
      loss: Self.ratio(evidence.expectedMissing, of: evidence.judged) ?? Ratio(millionths: 0), lost: evidence.lost,
      lossMeasured: Ratio(Int64(evidence.missing), of: Int64(evidence.judged)), bandwidth: configured.bandwidth,
      bandwidthMeasured: evidence.measuredBytes.values.max().map { Bandwidth(bitsPerSecond: UInt64($0) * 8) },
      verdict: faults.first?.verdict ?? (isKnown ? .ok : .unchecked), detail: detail.isEmpty ? nil : detail)
  }

  private static func ratio(_ part: Double, of whole: Int) -> Ratio? {
    whole > 0 ? Ratio(millionths: Int64((part / Double(whole) * 1_000_000).rounded())) : nil
  }

  private static func quantiles(_ sample: SortedSample) -> LinkRow.Quantiles? {
    guard let p50 = sample.quantile(0.5), let p90 = sample.quantile(0.9), let p99 = sample.quantile(0.99),
      let largest = sample.largest
    else { return nil }
    return LinkRow.Quantiles(
      p50: .nanoseconds(p50), p90: .nanoseconds(p90), p99: .nanoseconds(p99), max: .nanoseconds(largest))
  }

  /// How far a quantile is from the model's, and the tolerance for sampling noise.
  private func error(
    at share: Double, _ residuals: SortedSample, _ evidence: LinkStatistics
  ) -> (error: Int64, chance: Double)? {
    guard let measured = residuals.quantile(share) else { return nil }
    let modelled = evidence.played.compactMap { SortedSample($0).quantile(share) }.map(Double.init)
    guard modelled.count > 1 else { return (measured, 0) }
    let mean = modelled.reduce(0, +) / Double(modelled.count)
    let variance = modelled.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(modelled.count - 1)
    return (measured - Int64(mean.rounded()), Self.deviations * variance.squareRoot())
  }

  private func judgeLeaks(_ evidence: LinkStatistics) -> [Fault] {
    evidence.leaks == 0 ? [] : [Fault(.leaky, "\(evidence.leaks) packets came through while the hosts were cut off")]
  }

  private func judgeLoss(_ evidence: LinkStatistics) -> [Fault] {
    var faults: [Fault] = []
    let probability = evidence.judged > 0 ? evidence.expectedMissing / Double(evidence.judged) : 0
    let isExcess = Double(evidence.missing) > evidence.expectedMissing
    // Packets that seem lost may only have been missed by the recorder.
    let missing = isExcess ? max(evidence.missing - unseen, 0) : evidence.missing
    if !isExcess || Double(missing) > evidence.expectedMissing,
      Binomial.isDoubtful(missing, of: evidence.judged, probability: probability)
    {
      let expected = probability > 0 ? "some \(Int(evidence.expectedMissing.rounded()))" : "none"
      faults.append(
        Fault(.lossy, "\(evidence.missing) of \(evidence.judged) packets were lost instead of \(expected)"))
    }
    let copying = evidence.copiable > 0 ? evidence.expectedCopies / Double(evidence.copiable) : 0
    if Binomial.isDoubtful(evidence.copies, of: evidence.copiable, probability: copying) {
      let expected = Int(evidence.expectedCopies.rounded())
      faults.append(Fault(.repeating, "\(evidence.copies) packets came twice instead of some \(expected)"))
    }
    return faults
  }

  private func judgeOrder(_ evidence: LinkStatistics) -> [Fault] {
    evidence.overtakings == 0 ? [] : [Fault(.disordered, "\(evidence.overtakings) packets overtook others")]
  }

  private func judgeDelay(
    _ residuals: SortedSample, _ errors: [(error: Int64, chance: Double)?], isRandom: Bool
  ) -> [Fault] {
    let judged = [
      ("median", bounds.p50, Self.fewestForMedian), ("99th percentile", bounds.p99, Self.fewestForTail),
      // If only a few packets were early, only the first percentile shows it.
      ("1st percentile", bounds.p99, Self.fewestForTail),
    ]
    for (error, (name, bound, fewest)) in zip(errors, judged) {
      guard let error, residuals.count >= fewest else { continue }
      let excess = Double(abs(error.error)) - Double(bound.nanoseconds) - error.chance
      // With a few hundred packets, two or three that hit a busy moment decide a percentile, which may be chance. All
      // links together have enough packets to be checked against the bound itself.
      let beyond =
        error.error > 0 ? residuals.count(above: bound.nanoseconds) : residuals.count(below: -bound.nanoseconds)
      let isChance =
        !isRandom && bound == bounds.p99
        && !Binomial.isDoubtful(beyond, of: residuals.count, probability: 1 - Self.tail)
      if excess > 0, !isChance {
        let span = "\(abs(error.error) / 1_000) us"
        return [
          error.error > 0
            ? Fault(.late, "the \(name) of the delay is \(span) above the model's")
            : Fault(.early, "the \(name) of the delay is \(span) below the model's")
        ]
      }
    }
    return []
  }

  private func judgeBandwidth(_ evidence: LinkStatistics) -> [Fault] {
    guard let bandwidth = evidence.configured.bandwidth, Set(evidence.models.keys.map(\.bandwidth)).count == 1
    else { return [] }
    let limit = Double(bandwidth.bitsPerSecond) / 8
    // A one-second window may start in one packet and end in another.
    if let most = evidence.measuredBytes.values.max(), Double(most) > limit * (1 + Self.bandwidthTolerance) + 3_000 {
      return [Fault(.fast, "more came through in a second than the bandwidth allows")]
    }
    // Ties go to the earliest second, so that the message is deterministic.
    guard let busiest = evidence.modelledBytes.max(by: { ($0.value, $1.key) < ($1.value, $0.key) }),
      Double(busiest.value) > limit / 2
    else { return [] }
    let measured = Double(evidence.measuredBytes[busiest.key] ?? 0)
    guard measured < Double(busiest.value) * (1 - Self.bandwidthTolerance) else { return [] }
    let share = Int((100 * measured / Double(busiest.value)).rounded())
    return [Fault(.slow, "in the busiest second \(share) % of what should have come through did")]
  }
}
