import Raft
import RaftNetworkModel

/// The hosts attached to the switch, and the state of each ordered pair of them.
///
/// A host's place is a dense table index, assigned in the order in which hosts were added.
struct HostPairs: Sendable {
  /// The state of an ordered pair of hosts.
  struct Pair: Sendable {
    /// The delivery time of the last packet that must stay in order.
    var lastDue = Self.never
    /// Whether the pair is partitioned.
    var isCut = false
    var counters = PairCounters()

    /// Earlier than any real time.
    static let never = Instant(nanoseconds: .min)
  }

  /// The hosts by place.
  private(set) var hosts: [SwitchHost] = []
  /// Places by host number; -1 where there is no host.
  private var places: [Int32] = []
  /// `pairs[from * stride + to]`, by place.
  private var pairs: [Pair] = []
  private var stride = 0
  /// Partitioned pairs of endpoints, whether or not hosts are attached to them.
  private var cuts: Set<EndpointPair> = []

  private struct EndpointPair: Hashable {
    var from: EndpointID
    var to: EndpointID
  }

  /// The pair of two places.
  subscript(from: Int, to: Int) -> Pair {
    @inline(__always) get { pairs[from * stride + to] }
    @inline(__always) _modify { yield &pairs[from * stride + to] }
  }

  /// The place of the host with this number; -1 when there is none.
  @inline(__always)
  func place(of host: Int) -> Int { places.indices.contains(host) ? Int(places[host]) : -1 }

  /// Adds a host at the next place.
  mutating func append(_ host: SwitchHost) {
    if hosts.count == stride { resize(max(8, stride * 2)) }
    if places.count <= host.number { places += repeatElement(-1, count: host.number + 1 - places.count) }
    places[host.number] = Int32(hosts.count)
    hosts.append(host)
    applyCuts(at: hosts.count - 1)
  }

  /// Assigns a place to another machine, and resets the ordering state of its pairs.
  mutating func replace(_ place: Int, with host: SwitchHost) {
    hosts[place] = host
    for other in hosts.indices {
      self[place, other].lastDue = Pair.never
      self[other, place].lastDue = Pair.never
    }
    applyCuts(at: place)
  }

  /// Partitions or heals one direction between two endpoints.
  mutating func setCut(_ isCut: Bool, from: EndpointID, to: EndpointID) {
    let pair = EndpointPair(from: from, to: to)
    if isCut { cuts.insert(pair) } else { cuts.remove(pair) }
    for source in hosts.indices where hosts[source].endpoint == from {
      for target in hosts.indices where hosts[target].endpoint == to { self[source, target].isCut = isCut }
    }
  }

  private mutating func applyCuts(at place: Int) {
    let own = hosts[place].endpoint
    for (other, host) in hosts.enumerated() {
      self[place, other].isCut = cuts.contains(EndpointPair(from: own, to: host.endpoint))
      self[other, place].isCut = cuts.contains(EndpointPair(from: host.endpoint, to: own))
    }
  }

  private mutating func resize(_ capacity: Int) {
    var table = [Pair](repeating: Pair(), count: capacity * capacity)
    for from in hosts.indices {
      for to in hosts.indices { table[from * capacity + to] = self[from, to] }
    }
    pairs = table
    stride = capacity
  }

  /// The counters of each ordered pair of hosts that had traffic, sorted by host number.
  var traffic: [(from: Int, to: Int, counters: PairCounters)] {
    let order = hosts.indices.sorted { hosts[$0].number < hosts[$1].number }
    return order.flatMap { from in
      order.compactMap { to in
        let counters = self[from, to].counters
        return counters.received > 0 ? (hosts[from].number, hosts[to].number, counters) : nil
      }
    }
  }
}
