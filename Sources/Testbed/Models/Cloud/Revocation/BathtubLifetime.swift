import Raft
import RaftNetworkModel

/// `bathtub`: a bounded lifetime with many early and many late revocations (GCP preemptible VMs).
///
///     F(t) = A (1 - exp(-t / early) + exp((t - bound) / late)), cut at F = 1
///
/// Kadupitiya, Jadhao and Sharma, HPDC 2020. F is not 0 at t = 0 but A exp(-bound / late), which is about 10^-14 for
/// the published parameters: that fraction is revoked immediately. F reaches 1 a little after `bound`, at ``end``.
/// GCP's *Spot* VMs have no such bound.
package struct BathtubLifetime: LifetimeModel {
  package static let kind = RevocationKind(
    name: "bathtub", summary: "bounded lifetime with early and late revocations (GCP preemptible, 24 h)")
  package static let blank = Self(scale: 0, early: .zero, late: .zero, bound: .zero)
  package static var parameters: [ModelParameter<Self>] {
    [
      .init(
        "early_share", .probability(\.scale),
        "The scale A of the bathtub curve: roughly the fraction of instances revoked early."),
      .init("early", .duration(\.early), "The time constant of early revocations."),
      .init("late", .duration(\.late), "The time constant of late revocations."),
      .init("bound", .duration(\.bound), "The approximate maximum lifetime."),
    ]
  }

  package var scale: Double
  package var early: TimeSpan
  package var late: TimeSpan
  package var bound: TimeSpan

  package init(scale: Double, early: TimeSpan, late: TimeSpan, bound: TimeSpan) {
    self.scale = scale
    self.early = early
    self.late = late
    self.bound = bound
  }

  package func cumulative(_ age: TimeSpan) -> Double {
    guard age >= .zero else { return 0 }
    let rise = 1 - exponential(-age.hours / early.hours) + exponential((age.hours - bound.hours) / late.hours)
    return min(1, scale * rise)
  }

  /// The age by which every instance is revoked: where F reaches 1.
  package var end: TimeSpan { quantile(1) }

  /// The earliest age by which the fraction `probability` (0 ... 1) is revoked, but at least 1 ns.
  package func quantile(_ probability: Double) -> TimeSpan {
    // F(t) >= A exp((t - b) / τ2), so F has reached 1 by here; one more hour covers rounding.
    var high = Self.lifetime(hours: bound.hours + late.hours * naturalLogarithm(1 / scale) + 1).nanoseconds
    var low: Int64 = 0
    while high - low > 1 {
      let middle = low + (high - low) / 2
      if cumulative(TimeSpan(nanoseconds: middle)) >= probability { high = middle } else { low = middle }
    }
    return TimeSpan(nanoseconds: high)
  }

  package var fault: String? {
    Self.fault(of: "scale A", scale, in: 0.001...1) ?? Self.fault(of: "early time τ1", early)
      ?? Self.fault(of: "late time τ2", late) ?? Self.fault(of: "bound b", bound)
  }
}
