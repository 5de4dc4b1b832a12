import Raft
import RaftNetworkModel
import RaftWorkload

/// The clients of a simulation, in the order in which their sites were added: their state, endpoints and timers.
struct ClientSites {
  private var sites: [SiteClients] = []
  private(set) var endpoints: [EndpointID] = []
  /// The time of each site's valid timer event. One that was superseded stays in the queue and is ignored.
  private var armed: [Instant] = []

  var indices: Range<Int> { sites.indices }
  var all: [SiteClients] { sites }

  subscript(slot: Int) -> SiteClients {
    @inline(__always) _read { yield sites[slot] }
    @inline(__always) _modify { yield &sites[slot] }
  }

  /// Returns the new site's slot.
  mutating func add(_ clients: SiteClients, at endpoint: EndpointID) -> Int {
    sites.append(clients)
    endpoints.append(endpoint)
    armed.append(.distantFuture)
    return sites.count - 1
  }

  /// Returns the time of a new timer event, if a site needs an earlier one than it has.
  @inline(__always)
  mutating func arm(_ slot: Int, at now: Instant) -> Instant? {
    let time = max(sites[slot].nextDeadline, now + .nanoseconds(1))
    guard time < armed[slot] else { return nil }
    armed[slot] = time
    return time
  }

  /// Handles a timer event, and returns whether it was the valid one.
  @inline(__always)
  mutating func fire(_ slot: Int, at now: Instant) -> Bool {
    guard armed[slot] == now else { return false }
    armed[slot] = .distantFuture
    sites[slot].advance(to: now)
    return true
  }
}
