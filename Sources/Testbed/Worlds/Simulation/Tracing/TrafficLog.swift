import Raft
import RaftBase
import RaftNetworkModel

/// Everything that crossed the NICs and links during a span of a ``SimulationTrace``, including the messages of untraced clients.
package struct TrafficLog {
  /// One direction of the path between two sites.
  package struct Link: Hashable, Sendable {
    package var from: SiteID
    package var to: SiteID
  }

  /// What a message is for.
  package enum Kind: String, Sendable {
    case requests, replies, replication, feed, snapshot, control
    case catchUp = "catch-up"
  }

  package struct Transfer {
    package var from: TracedMessage.Party
    package var to: TracedMessage.Party
    /// The machine whose NIC sent it; nil for clients.
    package var host: NodeID?
    package var link: Link
    package var kind: Kind
    package var bytes: Int
    package var left: Instant
    package var arrived: Instant?
  }

  /// A link's totals since the span began.
  package struct LinkSample {
    package var at: Instant
    package var busy = TimeSpan.zero
    /// Losses and retransmissions.
    package var losses: UInt64 = 0
  }

  package private(set) var transfers: [Transfer] = []
  /// In order of time, whenever a total changed.
  package private(set) var samples: [Link: [LinkSample]] = [:]
  private var latest: [Link: (counters: LinkCounters, bandwidth: Bandwidth?)] = [:]
  /// The transfers in flight, by their slots in the event queue.
  private var inFlight: [Int: Int] = [:]

  /// A nil transfer is one that is not logged, and only releases the slot.
  mutating func recordDeparture(_ transfer: Transfer?, slot: Int, over network: Network, at now: Instant) {
    inFlight[slot] = transfer == nil ? nil : transfers.count
    guard let transfer else { return }
    transfers.append(transfer)
    sample(transfer.link, of: network, at: now)
  }

  mutating func recordArrival(slot: Int, over network: Network, at now: Instant) {
    guard let id = inFlight.removeValue(forKey: slot) else { return }
    transfers[id].arrived = now
    sample(transfers[id].link, of: network, at: now)
  }

  private mutating func sample(_ link: Link, of network: Network, at now: Instant) {
    let counters = network.counters(from: link.from, to: link.to)
    let bandwidth = network.link(from: link.from, to: link.to).bandwidth
    guard let before = latest.updateValue((counters, bandwidth), forKey: link) else { return }
    let busy = before.bandwidth?.time(forBytes: Int(counters.bytes - before.counters.bytes)) ?? .zero
    let losses = counters.lost + counters.retransmitted - before.counters.lost - before.counters.retransmitted
    guard busy > .zero || losses > 0 else { return }
    let last = samples[link]?.last ?? LinkSample(at: now)
    samples[link, default: []].append(LinkSample(at: now, busy: last.busy + busy, losses: last.losses + losses))
  }
}
