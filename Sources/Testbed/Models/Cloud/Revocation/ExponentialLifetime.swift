import Raft
import RaftNetworkModel

/// `exponential`: memoryless, F(t) = 1 - exp(-t / mean), as Flint- and SpotOn-class systems assume.
package struct ExponentialLifetime: LifetimeModel {
  package static let kind = RevocationKind(name: "exponential", summary: "memoryless: mean time to revocation")
  package static let blank = Self(mean: .zero)
  package static var parameters: [ModelParameter<Self>] {
    [.init("mean", .duration(\.mean), "The mean time to revocation.")]
  }

  package var mean: TimeSpan

  package init(mean: TimeSpan) { self.mean = mean }

  package func cumulative(_ age: TimeSpan) -> Double { age > .zero ? 1 - exponential(-age.hours / mean.hours) : 0 }

  /// Draws a lifetime, consuming one uniform random number.
  package func draw(_ random: inout RandomSource) -> TimeSpan {
    Self.lifetime(hours: mean.hours * random.nextExponential())
  }

  package var fault: String? { Self.fault(of: "mean", mean) }
}
