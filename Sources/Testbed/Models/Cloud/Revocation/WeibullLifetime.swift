import Raft
import RaftNetworkModel

/// `weibull`: F(t) = 1 - exp(-(t / scale)^shape); with a shape below 1 the hazard falls with age.
package struct WeibullLifetime: LifetimeModel {
  package static let kind = RevocationKind(
    name: "weibull", summary: "shape and scale; below shape 1, new instances are most at risk (AWS 2023: about 0.6)")
  package static let blank = Self(shape: 0, scale: .zero)
  package static var parameters: [ModelParameter<Self>] {
    [
      .init("shape", .number(\.shape), "The Weibull shape. Below 1, new instances have the highest revocation rate."),
      .init("scale", .duration(\.scale), "The age by which 63 % of instances are revoked."),
    ]
  }

  package var shape: Double
  package var scale: TimeSpan

  package init(shape: Double, scale: TimeSpan) {
    self.shape = shape
    self.scale = scale
  }

  package func cumulative(_ age: TimeSpan) -> Double {
    age > .zero ? 1 - exponential(-power(age.hours / scale.hours, shape)) : 0
  }

  package var fault: String? { Self.fault(of: "shape", shape, in: 0.05...100) ?? Self.fault(of: "scale", scale) }
}
