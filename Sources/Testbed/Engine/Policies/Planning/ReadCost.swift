import Raft
import RaftBase

/// The share of an observer's capacity that one read per second takes at a site.
///
/// Every replica has other work too, so the lowest utilisation per read is the best estimate.
struct ReadCost {
  /// Below this utilisation, load is indistinguishable from heartbeats.
  static let noiseFloor = 0.05
  /// The upper bound on the assumed ratio of offered to served load.
  private static let largestShortfall = 16.0

  /// Nil if nothing was measured or assumed.
  private(set) var perRead: Double?
  /// Which resource limits reads; nil if unknown.
  private var isNICBound: Bool?
  private let observation: Observation
  private let observerEgress: Double?

  /// `assumedCapacity`, in reads per second, applies while no replica is busy enough to be measured.
  init(at site: SiteObservation, in observation: Observation, assumedCapacity: Double?) {
    self.observation = observation
    let present = observation.nodes.last { $0.site == site.id && $0.role == .observer }
    let offer = present.flatMap { observation.offer(for: $0.placement) } ?? observation.cheapestOffer(at: site.id)
    observerEgress = offer?.egressBytesPerSecond

    let work = observation.messagesPerSecond
    let readers = observation.nodes.filter { $0.isServing && $0.readsPerSecond > 0 }
    if let assumedCapacity, readers.allSatisfy({ $0.busyRatio * $0.readsPerSecond / work($0) < Self.noiseFloor }) {
      perRead = 1 / assumedCapacity
      return
    }
    let local = readers.filter { observation.sharesReads($0, at: site.id) && observation.servedWholeEpoch($0) }
    let followers = local.filter { observation.group($0.group)?.leader != $0.id }
    let candidates = [followers, local, readers].first { !$0.isEmpty }
    guard let reader = candidates?.min(by: { $0.utilisation / work($0) < $1.utilisation / work($1) }) else {
      return
    }
    isNICBound = reader.egressUtilisation * max(1, relativeEgress(of: reader)) >= reader.cpuUtilisation
    // In an outage, a few reads would be charged with all retries.
    let served = max(site.reads.okPerSecond, reader.readsPerSecond)
    let damping = min(1, Self.largestShortfall * served / max(served, site.reads.offeredPerSecond))
    perRead = damping * load(of: reader) / work(reader)
  }

  /// A node's capacity, in observers.
  func capacity(of node: NodeObservation) -> Double { isNICBound == true ? relativeEgress(of: node) : 1 }

  private func relativeEgress(of node: NodeObservation) -> Double {
    guard let observerEgress, let egress = observation.offer(for: node.placement)?.egressBytesPerSecond else {
      return 1
    }
    return egress / observerEgress
  }

  /// A node's load on the resource that limits reads, in observers. More observers do not relieve the other one.
  func load(of node: NodeObservation) -> Double {
    guard let isNICBound else { return node.utilisation }
    return isNICBound ? node.egressUtilisation * capacity(of: node) : node.cpuUtilisation
  }
}
