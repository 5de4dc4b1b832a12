import Raft
import RaftNetworkModel

/// A Poisson process of shocks, and the markets that it affects.
struct ShockProcess: Sendable {
  let shock: Shock
  let cause: RevocationCause
  var markets: [Int]
  private var times: RandomSource
  /// Each shock draws its victims from its own stream, so that the number of running instances does not affect later
  /// shocks.
  private let victimSeed: UInt64

  /// The processes that the markets' models require: one per distinct region shock at a site, and one per pool.
  static func all(of settings: [MarketSettings], seed: UInt64) -> [ShockProcess] {
    var processes: [ShockProcess] = []
    func make(_ shock: Shock, _ cause: RevocationCause, _ market: Int) -> ShockProcess {
      let owner = cause == .poolShock ? settings[market].name : settings[market].siteName
      let name = "\(cause.rawValue) \(owner) \(shock.interval.nanoseconds)"
      return ShockProcess(
        shock: shock, cause: cause, markets: [market], times: RandomSource(seed: seed, name: name),
        victimSeed: RandomSource.seed(seed, name: "victims of \(name)"))
    }
    for (index, market) in settings.enumerated().sorted(by: { $0.element.name < $1.element.name }) {
      if let pool = market.revocation.shocks?.pool { processes.append(make(pool, .poolShock, index)) }
      guard let region = market.revocation.shocks?.region else { continue }
      let shared = processes.firstIndex {
        $0.cause == .regionShock && $0.shock == region && settings[$0.markets[0]].id.site == market.id.site
      }
      if let shared {
        processes[shared].markets.append(index)
      } else {
        processes.append(make(region, .regionShock, index))
      }
    }
    return processes
  }

  mutating func nextShock(after instant: Instant) -> Instant {
    instant + ExponentialLifetime(mean: shock.interval).draw(&times)
  }

  mutating func drought() -> TimeSpan {
    shock.drought == .zero ? .zero : ExponentialLifetime(mean: shock.drought).draw(&times)
  }

  func victims(at instant: Instant, among candidates: [InstanceID]) -> [InstanceID] {
    var random = RandomSource(seed: victimSeed, stream: UInt64(instant.nanoseconds))
    let count = shock.severity.draw(of: candidates.count, &random)
    return random.choose(count, of: candidates)
  }
}
