import Raft

/// The spot instances of one pool, and the seeds of its random events.
struct SpotPool: Sendable {
  /// A process that revokes instances one by one.
  struct Hazard: Sendable {
    var curve: HazardCurve
    var cause: RevocationCause
    var seed: UInt64
  }

  /// The running instances, in order of their launch.
  var running: [InstanceID] = []
  /// The instances whose revocation is not announced yet. There are no gaps, so a fleet of `n` is subject to the events
  /// of the first `n` slots, whatever its history.
  var slots: [InstanceID] = []
  /// Until when each launch slot is occupied; see ``SpotMarkets/occupySlot(_:)``.
  var launchSlots: [Instant] = []
  /// The pool launches no instances until this time, after a shock.
  var droughtEnd: Instant = .zero
  let hazards: [Hazard]

  private let victimSeed: UInt64
  private let signalSeed: UInt64
  /// The number of kills scheduled at each future instant.
  private var kills: [Instant: UInt64] = [:]

  init(_ settings: MarketSettings, seed: UInt64, curve: (any LifetimeModel) -> HazardCurve) {
    let seed = RandomSource.seed(seed, name: settings.name)
    victimSeed = RandomSource.seed(seed, name: "victims")
    signalSeed = RandomSource.seed(seed, name: "signals")
    let models: [(RevocationCause, (any LifetimeModel)?)] = [
      (.lifetime, settings.revocation.base.lifetime),
      (.instanceShock, settings.revocation.shocks?.instance.map { ExponentialLifetime(mean: $0) }),
    ]
    hazards = models.compactMap { cause, model in
      model.map { Hazard(curve: curve($0), cause: cause, seed: RandomSource.seed(seed, name: cause.rawValue)) }
    }
  }

  /// The stream that chooses the victims of a replayed drop in capacity.
  func victims(ofFallAt fall: Instant) -> RandomSource {
    RandomSource(seed: victimSeed, stream: UInt64(fall.nanoseconds))
  }

  /// The stream that decides which signals are lost for the next kill scheduled at `kill`.
  mutating func signals(ofKillAt kill: Instant) -> RandomSource {
    kills[kill, default: 0] += 1
    return RandomSource(seed: signalSeed &+ kills[kill, default: 0], stream: UInt64(kill.nanoseconds))
  }

  mutating func forgetKills(at instant: Instant) { kills[instant] = nil }

  /// The first revocation in `from ..< until` of an instance in a slot; launch slots have negative numbers.
  func revocation(
    inSlot slot: Int, launched: Instant, from: Instant, until: Instant = .distantFuture
  ) -> (kill: Instant, cause: RevocationCause)? {
    hazards.compactMap { hazard in
      RevocationEvents(curve: hazard.curve, seed: hazard.seed &+ UInt64(truncatingIfNeeded: slot))
        .revocation(launched: launched, from: from, until: until).map { (kill: $0, cause: hazard.cause) }
    }.min { $0.kill < $1.kill }
  }
}
