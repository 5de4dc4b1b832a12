import Raft
import RaftBase
import RaftNetworkModel

/// The links between the sites: first configured, then started.
struct SiteLinks: Sendable {
  private struct Pair: Hashable {
    var from: SiteID
    var to: SiteID
  }

  /// The configured link models.
  private var models: [Pair: LinkModel] = [:]
  /// The running links; nil until ``begin(hosts:seed:at:)``.
  private(set) var network: Network?
  private var siteCount = 0
  /// The start of the run; until it is known, that of the links.
  var origin: Instant? {
    didSet { if let origin { network?.setOrigin(origin) } }
  }
  /// Whether a link keeps packets in order: `keepsOrder[from * siteCount + to]`.
  private var keepsOrder: [Bool] = []
  /// Each link's count of queue overflows, as of the last call to `wasOverflow`.
  private var overflows: [UInt64] = []

  /// The delivery of a packet between two host indices, before per-pair ordering is applied.
  @inline(__always)
  mutating func transmit(_ from: Int, _ to: Int, bytes: Int, at now: Instant) -> Delivery {
    network!.transmit(from: EndpointID(UInt32(from)), to: EndpointID(UInt32(to)), bytes: bytes, at: now)
  }

  /// Whether packets between the sites keep their order.
  @inline(__always)
  func keepsOrder(_ from: SiteID, _ to: SiteID) -> Bool { keepsOrder[from.slot * siteCount + to.slot] }

  /// Whether the packet that the network just reported lost was dropped by a full queue. Call it for every lost packet.
  mutating func wasOverflow(_ from: SiteID, _ to: SiteID) -> Bool {
    let link = from.slot * siteCount + to.slot
    let overflowed = network!.counters(from: from, to: to).overflowed
    defer { overflows[link] = overflowed }
    return overflowed != overflows[link]
  }

  /// Configures a link, with immediate effect if the links are running.
  mutating func set(from: SiteID, to: SiteID, _ model: LinkModel, at now: Instant) throws(SwitchCommandError) {
    if let fault = model.fault { throw .network(.impossibleLink(from: from, to: to, fault: fault)) }
    if network != nil {
      for site in [from, to] where site.slot >= siteCount { throw .lateSite(site) }
      do {
        for effect in network!.link(from: from, to: to).effects(towards: Self.ofPackets(model)) {
          try network!.apply(LinkChange(.from([from], to: [to]), effect), at: now)
        }
      } catch {
        throw .network(error)
      }
      keepsOrder[from.slot * siteCount + to.slot] = model.ordering == .ordered
    }
    models[Pair(from: from, to: to)] = model
  }

  /// Starts the links. A host's index is its endpoint in the network.
  mutating func begin(hosts: [SwitchHost], seed: UInt64, at now: Instant) throws(SwitchCommandError) {
    guard network == nil else { throw .goesAlready }
    guard !hosts.isEmpty else { throw .noHosts }
    let named = Set(hosts.map(\.site) + models.keys.flatMap { [$0.from, $0.to] }).sorted()
    let count = named[named.count - 1].slot + 1
    var matrix: LatencyMatrix
    do {
      matrix = try LatencyMatrix(sites: (0..<count).map { "\($0)" }, roundTrip: .zero, within: .zero)
    } catch {
      throw .tooManySites
    }
    let plain = Self.ofPackets(LinkModel(delay: .zero))
    var table = LinkTable(matrix, between: plain, within: plain)
    var order = [Bool](repeating: true, count: count * count)
    for from in named {
      for to in named {
        guard let model = models[Pair(from: from, to: to)] else {
          // A link within a site needs no model.
          if from == to { continue }
          throw .missingLink(from: from, to: to)
        }
        table[from, to] = Self.ofPackets(model)
        order[from.slot * count + to.slot] = model.ordering == .ordered
      }
    }
    do {
      network = try Network(table, endpoints: hosts.map(\.site), seed: seed, start: now)
    } catch {
      throw .network(error)
    }
    network?.setOrigin(origin ?? now)
    siteCount = count
    keepsOrder = order
    overflows = Array(repeating: 0, count: count * count)
  }

  /// Adds a host at the next index, or reassigns an existing index to another machine.
  mutating func place(_ host: SwitchHost, at known: Int?) throws(SwitchCommandError) {
    guard network != nil else { return }
    guard host.site.slot < siteCount else { throw .lateSite(host.site) }
    do {
      if let known {
        try network!.replaceEndpoint(EndpointID(UInt32(known)), at: host.site)
      } else {
        _ = try network!.addEndpoint(at: host.site)
      }
    } catch {
      throw .network(error)
    }
  }

  /// The packet-level model for the emulated network, which leaves retransmissions to the hosts' kernels.
  private static func ofPackets(_ model: LinkModel) -> LinkModel {
    var link = model
    link.ordering = .unordered
    if model.ordering == .ordered { link.duplication = 0 }
    return link
  }
}

extension LinkModel {
  /// What has to change for the link to become like `other`.
  fileprivate func effects(towards other: LinkModel) -> [LinkEffect] {
    var effects: [LinkEffect] = []
    if delay != other.delay { effects.append(.setDelay(other.delay)) }
    if jitter != other.jitter { effects.append(.setJitter(other.jitter)) }
    if jitterHold != other.jitterHold { effects.append(.setJitterHold(other.jitterHold)) }
    if trace != other.trace || delay != other.delay { effects.append(.setTrace(other.trace)) }
    if loss != other.loss { effects.append(.setLoss(other.loss)) }
    if duplication != other.duplication { effects.append(.setDuplication(other.duplication)) }
    if bandwidth != other.bandwidth { effects.append(.setBandwidth(other.bandwidth)) }
    if queueLimit != other.queueLimit { effects.append(.setQueueLimit(other.queueLimit)) }
    if routes != other.routes { effects.append(.setRoutes(other.routes)) }
    return effects
  }
}
