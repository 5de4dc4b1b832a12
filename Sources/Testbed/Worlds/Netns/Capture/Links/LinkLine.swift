import Raft
import RaftNetworkModel

/// A link model's prediction for one packet.
struct ModelledPassage {
  /// The queueing, transmission and propagation delay, with a jitter that is a function of time.
  var travel: Int64
  /// The distribution of a jitter that the packet draws for itself.
  var jitter: Jitter
  /// Whether it had to be dropped because the queue was full; nil when it was nearly full.
  var isOverflow: Bool?
}

/// A link's queue, reconstructed from the packets that were captured entering it.
///
/// Randomly lost packets use no capacity; they are recognised by having no captured exit. The switch uses the same
/// kernel timestamps, so the reconstruction is exact to the nanosecond.
struct LinkLine {
  /// The start of the run, and when the queue will have drained, in nanoseconds since 1970.
  private let origin: Int64
  private var free: Int64 = 0
  private let jitterSeed: UInt64

  /// Overflow is left undecided within `1 / blur` of the queue limit, plus the packet's transmission time.
  private static let blur: Int64 = 50
  /// Caps waits at 36 years, which is effectively infinite but far from integer overflow.
  private static let longestWait: Int64 = 1 << 60

  init(origin: Int64, jitterSeed: UInt64) { (self.origin, self.jitterSeed) = (origin, jitterSeed) }

  /// Models a packet's passage. `mayHaveVanished` says whether a packet with no captured exit may have been dropped
  /// before it used capacity.
  mutating func pass(_ transit: Transit, _ model: LinkModel, mayHaveVanished: Bool) -> ModelledPassage {
    var wait: Int64 = 0
    var overflow: Bool? = false
    if let bandwidth = model.bandwidth {
      let duration = bandwidth.time(forBytes: Int(transit.bytes)).nanoseconds
      let limit = min(bandwidth.time(forBytes: model.queueBytes).nanoseconds, Self.longestWait)
      let backlog = max(0, free - transit.entry)
      wait = min(backlog + duration, Self.longestWait)
      if backlog > 0 {
        let isClose = abs(wait - limit) <= duration + limit / Self.blur
        overflow = isClose ? nil : wait > limit
      }
      if transit.exit != nil || (!mayHaveVanished && overflow == false) { free = transit.entry + wait }
    }
    let (delay, jitter) = route(of: transit, model, wait: wait)
    return ModelledPassage(travel: wait + delay, jitter: jitter, isOverflow: overflow)
  }

  /// The delay and the jitter of the route that a packet took.
  ///
  /// The switch chooses the current route at random, so a packet is compared with the route that fits it best.
  private func route(of transit: Transit, _ model: LinkModel, wait: Int64) -> (delay: Int64, jitter: Jitter) {
    func adding(_ jitter: Jitter, to delay: Int64) -> (delay: Int64, jitter: Jitter) {
      guard model.jitterHold != .zero else { return (delay, jitter) }
      var process = JitterProcess(jitter, hold: model.jitterHold, seed: jitterSeed)
      return (delay + process.value(at: .nanoseconds(transit.entry + wait - origin)).nanoseconds, .none)
    }
    let recorded = model.trace?.delay(at: .nanoseconds(transit.entry - origin), mean: model.delay).delay
    let own = adding(model.jitter, to: (recorded ?? model.delay).nanoseconds)
    guard let routes = model.routes, !routes.classes.isEmpty, recorded == nil else { return own }
    let delays = routes.classes.map { route in
      let delay = Int64((Double(model.delay.nanoseconds) * route.factor).rounded()) + route.extra.nanoseconds
      return adding(route.jitter ?? model.jitter, to: delay)
    }
    guard let exit = transit.exit else { return delays.max { $0.delay < $1.delay } ?? own }
    let taken = exit - transit.entry - wait
    return delays.min { abs(taken - $0.delay) < abs(taken - $1.delay) } ?? own
  }
}
