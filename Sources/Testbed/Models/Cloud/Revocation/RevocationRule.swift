import Raft
import RaftBase

/// The declaration of a revocation model with parameters. Parsing, writing, validation, the spec reference and the effect
/// follow from it. A model with independent lifetimes conforms to ``LifetimeModel``, which implements the effect.
package protocol RevocationRule: Hashable, Sendable {
  static var kind: RevocationKind { get }
  /// The model's keys in a spec, all required.
  static var parameters: [ModelParameter<Self>] { get }
  /// The value into which the parameters are read.
  static var blank: Self { get }

  /// The validation error for the parameters, or nil.
  var fault: String? { get }
  var cause: RevocationCause { get }
  /// When an instance launched at `start` is revoked; nil for never.
  func revocation(startedAt start: Instant, prices: PriceSeries) -> Instant?
  /// Why no instance can be launched at `now`; nil if one can.
  func refusal(at now: Instant, prices: PriceSeries) -> RejectionReason?
  /// The estimate of revocations per instance-hour that policies see. It must not use anything after `end`.
  func pastRate(before end: Instant, prices: PriceSeries) -> Double
}

/// A spec key of a revocation model. Models may share a key if its property has the same case.
package struct ModelParameter<Model> {
  /// Where the value is stored; the case determines the syntax. Durations and numbers are positive.
  package enum Property {
    case duration(WritableKeyPath<Model, TimeSpan>)
    case number(WritableKeyPath<Model, Double>)
    case probability(WritableKeyPath<Model, Double>)
    case price(WritableKeyPath<Model, HourlyRate>)
    case band(WritableKeyPath<Model, InterruptionBand>)
  }

  package let name: String
  package let property: Property
  package let meaning: String

  init(_ name: String, _ property: Property, _ meaning: String) {
    (self.name, self.property, self.meaning) = (name, property, meaning)
  }
}
