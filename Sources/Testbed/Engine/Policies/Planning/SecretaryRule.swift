import Raft
import RaftBase

/// Keeps one secretary at each site with many replicas, or where it would relieve a busy member.
///
/// A secretary relays the log to the followers at its site and feeds the observers there, unless the leader must.
struct SecretaryRule {
  /// A secretary is hired only if it lowers a member's utilisation by at least this much.
  private static let leastRelief = 0.15
  /// It is dismissed only if it would not be hired again at this share of the thresholds.
  private static let hysteresis = 0.8

  /// The target utilisation.
  private let target: Double
  /// A site with this many followers and observers always has a secretary, since each write is a burst of that many
  /// copies.
  private let fanOut: Int
  private var wanted: Set<SiteID> = []
  /// By member, the utilisation that one decision's dismissals return to it. The copies of all sites may go to one leader.
  private var returning: (at: Instant?, work: [NodeID: Double]) = (nil, [:])

  init(_ values: PolicyParameters) { (target, fanOut) = (values.number(.target), values.count(.fanOut)) }

  /// How many secretaries a site should have. Reconsidered only at the end of an epoch.
  mutating func count(at site: SiteID, in observation: Observation) -> Int {
    guard observation.limits.fleetRoles.contains(.secretary), let group = observation.groups.first else { return 0 }
    let here = observation.nodes.filter { $0.site == site && $0.isStaying }
    if observation.trigger == .start, here.contains(where: { $0.role == .secretary }) { wanted.insert(site) }
    guard observation.trigger == nil, let leader = observation.leader(of: group),
      !observation.isTransferringState(at: site), !observation.hasOutage(at: site)
    else { return wanted.contains(site) ? 1 : 0 }
    let receivers = here.filter {
      $0.role == .observer ? !observation.leaderFeedsObservers : $0.role != .secretary && $0.id != leader.id
    }
    let followers = receivers.count { $0.role != .observer }
    let sources = here.filter { $0.role == .voter } + (followers >= 2 ? [leader] : [])
    let source = sources.max { $0.utilisation < $1.utilisation } ?? leader
    // The least busy replica is busy with reads, which a secretary does not take over.
    let readWork = receivers.filter(observation.servedWholeEpoch).map(\.utilisation).min() ?? 0
    func isWorthwhile(withWork work: Double, margin: Double) -> Bool {
      let busy = source.utilisation + work
      let relief = min(busy - readWork, observation.replicationLoad(of: source, copies: receivers.count) + work)
      return busy > target * margin && relief > Self.leastRelief * margin
    }
    if returning.at != observation.at { returning = (observation.at, [:]) }
    if receivers.count < 2 {
      wanted.remove(site)
    } else if receivers.count >= fanOut {
      wanted.insert(site)
    } else if let secretary = here.first(where: { $0.role == .secretary }) {
      let egress = observation.offer(for: source.placement)?.egressBytesPerSecond ?? .infinity
      let work =
        returning.work[source.id, default: 0] + max(secretary.utilisation, secretary.egressBytesPerSecond / egress)
      if observation.servedWholeEpoch(secretary), !isWorthwhile(withWork: work, margin: Self.hysteresis) {
        wanted.remove(site)
        returning.work[source.id] = work
      }
    } else if isWorthwhile(withWork: 0, margin: 1) {
      wanted.insert(site)
    }
    return wanted.contains(site) ? 1 : 0
  }
}
