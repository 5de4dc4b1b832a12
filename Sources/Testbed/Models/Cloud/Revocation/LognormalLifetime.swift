import Raft
import RaftNetworkModel

/// `lognormal`: the logarithm of the lifetime is normal, F(t) = Φ(ln(t / median) / sigma).
package struct LognormalLifetime: LifetimeModel {
  package static let kind = RevocationKind(name: "lognormal", summary: "median and sigma; the best fit to AWS 2023")
  package static let blank = Self(median: .zero, sigma: 0)
  package static var parameters: [ModelParameter<Self>] {
    [
      .init("median", .duration(\.median), "The age by which half of the instances are revoked."),
      .init("sigma", .number(\.sigma), "The standard deviation of the lifetime's logarithm."),
    ]
  }

  package var median: TimeSpan
  package var sigma: Double

  package init(median: TimeSpan, sigma: Double) {
    self.median = median
    self.sigma = sigma
  }

  /// Makes a model from the mean and the standard deviation of the natural logarithm of the lifetime in hours.
  package init(muOfHours mu: Double, sigma: Double) {
    self.init(median: Self.lifetime(hours: exponential(mu)), sigma: sigma)
  }

  package func cumulative(_ age: TimeSpan) -> Double {
    age > .zero ? standardNormal(naturalLogarithm(age.hours / median.hours) / sigma) : 0
  }

  package var fault: String? { Self.fault(of: "median", median) ?? Self.fault(of: "sigma", sigma, in: 0.001...10) }
}
