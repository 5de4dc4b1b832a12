import Raft
import RaftNetworkModel

/// What a link's model says of one packet.
struct ModelledPassage {
  /// How long it waits for the line and takes on it, and then to the other end, without jitter.
  var travel: Int64
  /// What is added at random.
  var jitter: Jitter
  /// Whether it had to be dropped because the queue was full; nil when it was nearly full.
  var isOverflow: Bool?
}

/// The queue before a link, worked out anew from the packets that were seen to enter it.
///
/// Packets that a link loses at random take no capacity, which is known here because they were not seen to leave. The
/// switch has the same times from the kernel, so that the queue is the same to the nanosecond.
struct LinkLine {
  /// When all that was given to the line has been sent, in nanoseconds since 1970.
  private var free: Int64 = 0

  /// How far from the queue's limit, as a share of it, nothing is said of overflows.
  private static let blur: Int64 = 50
  /// A wait of 36 years is as good as any longer one, and far from the end of the integers.
  private static let longestWait: Int64 = 1 << 60

  /// Takes a packet over the line; `mayHaveVanished` says whether one that was not seen to leave may have been dropped
  /// before it took capacity.
  mutating func pass(_ transit: Transit, _ model: LinkModel, mayHaveVanished: Bool) -> ModelledPassage {
    var wait: Int64 = 0
    var overflow: Bool? = false
    if let bandwidth = model.bandwidth {
      let duration = bandwidth.time(forBytes: Int(transit.bytes)).nanoseconds
      let limit = min(bandwidth.time(forBytes: model.queueLimit).nanoseconds, Self.longestWait)
      let backlog = max(0, free - transit.entry)
      wait = min(backlog + duration, Self.longestWait)
      if backlog > 0 {
        let isClose = abs(wait - limit) <= duration + limit / Self.blur
        overflow = isClose ? nil : wait > limit
      }
      if transit.exit != nil || (!mayHaveVanished && overflow == false) { free = transit.entry + wait }
    }
    let (delay, jitter) = Self.route(of: transit, model, wait: wait)
    return ModelledPassage(travel: wait + delay, jitter: jitter, isOverflow: overflow)
  }

  /// The delay and the jitter of the route that a packet took.
  ///
  /// Which route is in use when is the switch's own draw: a packet is held to the one that it fits best.
  private static func route(of transit: Transit, _ model: LinkModel, wait: Int64) -> (delay: Int64, jitter: Jitter) {
    let own = (model.delay.nanoseconds, model.jitter)
    guard let routes = model.routes, !routes.classes.isEmpty else { return own }
    let delays = routes.classes.map { route in
      (
        delay: Int64((Double(model.delay.nanoseconds) * route.factor).rounded()) + route.extra.nanoseconds,
        jitter: route.jitter ?? model.jitter
      )
    }
    guard let exit = transit.exit else { return delays.max { $0.delay < $1.delay } ?? own }
    let taken = exit - transit.entry - wait
    return delays.min { abs(taken - $0.delay) < abs(taken - $1.delay) } ?? own
  }
}
