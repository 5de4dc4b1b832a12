import Raft
import RaftNetworkModel

/// `exponential`: memoryless, F(t) = 1 - exp(-t / mean), as Flint- and SpotOn-class systems assume.
package struct ExponentialLifetime: LifetimeModel {
  /// The mean time to revocation.
  package var mean: TimeSpan

  /// Makes a model from its mean.
  package init(mean: TimeSpan) { self.mean = mean }

  /// The probability of having been revoked by this age: 1 - exp(-age / mean).
  package func cumulative(_ age: TimeSpan) -> Double { age > .zero ? 1 - exponential(-age.hours / mean.hours) : 0 }

  /// Draws a lifetime; one uniform number.
  package func draw(_ random: inout RandomSource) -> TimeSpan {
    Self.lifetime(hours: mean.hours * random.nextExponential())
  }

  /// What is wrong with the parameters, or nil: the mean lies in 1 s ... 100 years.
  package var fault: String? { Self.fault(of: "mean", mean) }
}
