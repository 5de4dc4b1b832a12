import Raft
import RaftNetworkModel

/// How often spot instances of a type are interrupted in a region, in the bands of the AWS Spot Instance Advisor.
package enum InterruptionBand: Int, Hashable, Sendable, CaseIterable, CustomStringConvertible {
  /// Less than 5 % in a trailing month.
  case below5
  /// 5 to 10 %.
  case from5to10
  /// 10 to 15 %.
  case from10to15
  /// 15 to 20 %.
  case from15to20
  /// More than 20 %.
  case above20

  /// The band's representative fraction: its midpoint, or 25 % (our choice) for the open-ended band.
  package var share: Double {
    switch self {
    case .below5: 0.025
    case .from5to10: 0.075
    case .from10to15: 0.125
    case .from15to20: 0.175
    case .above20: 0.25
    }
  }

  /// The band as the advisor prints it.
  package var description: String {
    switch self {
    case .below5: "<5%"
    case .from5to10: "5-10%"
    case .from10to15: "10-15%"
    case .from15to20: "15-20%"
    case .above20: ">20%"
    }
  }
}

/// `advisor`: memoryless at the rate of an interruption band.
///
/// We assume, though the advisor does not say so, that the band's share p is the fraction of instances interrupted in a
/// trailing month of 730 h, so the hazard is -ln(1 - p) / 730 per hour (a mean of 28,834 h at 2.5 % to 2,538 h at 25
/// %). It is a lower bound if most instances live less than a month.
package struct AdvisorLifetime: LifetimeModel {
  package static let kind = RevocationKind(
    name: "advisor", summary: "memoryless at the rate of an AWS Spot Instance Advisor band")
  package static let blank = Self(band: .below5)
  package static var parameters: [ModelParameter<Self>] {
    [.init("band", .band(\.band), "The fraction of instances interrupted per month.")]
  }

  package var band: InterruptionBand

  package init(band: InterruptionBand) { self.band = band }

  /// The equivalent exponential model.
  package var memoryless: ExponentialLifetime {
    ExponentialLifetime(mean: .hours(-730 / naturalLogarithm(1 - band.share)))
  }

  package func cumulative(_ age: TimeSpan) -> Double { memoryless.cumulative(age) }

  package var fault: String? { nil }
}
