import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftTraces

/// The cuts of a sampled run that do not depend on the engine, on the run's clock.
struct Cuts {
  /// Routes that change less often than this, over all links, cut the run. Others are sampled within each window.
  static let routeInterval = TimeSpan.seconds(60)

  /// The step length of a noisy load trace, whose steps differ in rate but do not cause cuts.
  let noiseStep: TimeSpan
  private let epoch: TimeSpan
  private let warmup: Instant
  private let loadEnd: Instant
  /// With `auto`, where the effort is reconsidered even if nothing changes.
  private let reviews: [Instant]
  private var loadChanges: ArraySlice<Instant>
  private var routeChange = Instant.distantFuture

  init(_ spec: ExperimentSpec, _ sampling: Sampling) {
    (epoch, warmup, loadEnd) = (sampling.epoch, .zero + spec.warmup, .zero + spec.duration)
    reviews = sampling.isAutomatic ? [8, 4, 2].map { .zero + spec.warmup + (spec.duration - spec.warmup) / $0 } : []
    let changes = LoadChanges(spec, sampling)
    (loadChanges, noiseStep) = (changes.times[...], changes.noiseStep)
  }

  /// When the load or a route changes next.
  var nextChange: Instant { min(loadChanges.first ?? .distantFuture, routeChange) }

  /// Returns whether the load or a route has changed since the last call. No skip may be pending.
  mutating func advance(to simulated: Instant, _ network: Network, clock: RunClock) -> Bool {
    let now = clock.run(simulated)
    let hasChanged = nextChange <= now
    loadChanges = loadChanges.drop { $0 <= now }
    let areRoutesSlow = network.routeChangesPerSecond * Self.routeInterval.seconds <= 1
    routeChange = (areRoutesSlow ? network.nextRouteChange(after: simulated) : nil).map(clock.run(_:)) ?? .distantFuture
    return hasChanged
  }

  /// The next change, multiple of `sampling.epoch`, review, or end of the warm-up or the load.
  func next(after now: Instant) -> Instant {
    let multiple = Instant.zero + epoch * (now.nanoseconds / epoch.nanoseconds + 1)
    return min(multiple, nextChange, warmup > now ? warmup : loadEnd, loadEnd, reviews.first { $0 > now } ?? loadEnd)
  }
}
