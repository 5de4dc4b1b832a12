import Logging
import NIOCore
import Raft
import RaftBase
import RaftKeyValue
import RaftKeyValueNode
import RaftLinkPlans
import RaftNetworkModel
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// A frame that waits for the emulated NIC.
enum EgressFrame {
  case peer(PeerLink, ShapedFrame)
  case client(FrameConnection, ByteBuffer)
}

/// The path of a frame in a testbed that emulates the network in the sender: the NIC, then the link, then the socket.
package final class NodeShaper: FrameShaper {
  private unowned let host: NodeHost
  private let linkTable: LinkTable?
  private var shaper: LinkShaper<ShapedFrame>
  /// Nil: the NIC is unlimited.
  private var egress: EgressLimiter<EgressFrame>?

  /// The emulated NIC and links of a node, if its configuration has any.
  ///
  /// Throws ``NodeStartError`` when the links do not fit the sites, or their shared table cannot be opened.
  @Sendable package static func make(for host: NodeHost) throws(NodeStartError) -> (any FrameShaper)? {
    guard host.configuration.links != nil || host.configuration.egress != nil else { return nil }
    do {
      return try NodeShaper(host)
    } catch {
      throw .configuration("links: \(error)")
    }
  }

  private init(_ host: NodeHost) throws {
    self.host = host
    let configuration = host.configuration
    linkTable = try configuration.links?.table(sites: configuration.sites)
    let reservations = try LinkReservations(siteCount: configuration.sites.count, path: configuration.sharedLinks)
    shaper = LinkShaper(
      seed: .random(in: 0...UInt64.max), jitterSeed: configuration.cluster.low, reservations: reservations)
    egress = configuration.egress.map { EgressLimiter(rate: $0) }
  }

  package var nextDue: Instant { min(shaper.nextDue, egress?.nextDeparture ?? .distantFuture) }

  func setOrigin(_ time: Instant) { shaper.setOrigin(time) }

  package var replyDelay: TimeSpan? {
    guard let bytes = egress?.replyBytes, bytes > 0 else { return nil }
    return egress!.time(forBytes: bytes)
  }

  package func backlog(toClient connection: FrameConnection?) -> TimeSpan {
    egress?.backlog(on: connection.map { Int(bitPattern: ObjectIdentifier($0)) }) ?? .zero
  }

  package func backlog(to peer: NodeID) -> TimeSpan { egress?.backlog(on: peer.slot) ?? .zero }

  package func egressStatus(at now: Instant) -> EgressStatus? { egress?.status(at: now) }

  package func delay(from locality: Locality) -> TimeSpan? {
    linkTable?[siteID(locality), siteID(host.introduction.locality)].delay
  }

  package func apply(_ update: LinkUpdate, at now: Instant) -> AdminResponse {
    do throws(NetworkError) {
      try shaper.set(update, at: now)
      return .done
    } catch {
      return .refused(.notAllowed("\(error)"))
    }
  }

  /// The site of a locality. An unknown locality from a peer maps to the last site.
  private func siteID(_ locality: Locality) -> SiteID {
    SiteID(min(locality.rawValue, UInt16(clamping: host.configuration.sites.count - 1)))
  }

  package func placesChanged(_ places: [NodeIntroduction]) {
    guard let linkTable else { return }
    for place in places where place.node != host.introduction.node {
      do throws(NetworkError) {
        try shaper.addPeer(
          place.node.slot, from: siteID(host.introduction.locality), to: siteID(place.locality), in: linkTable,
          now: host.turns.time())
      } catch {
        host.logNotice("the link to \(place.node) has no model: \(error)")
      }
    }
  }

  /// Sends a frame to a peer through NIC and link. Its delay counts from now, not from the beginning of the turn: a loop that
  /// was busy must not make a link shorter.
  package func shape(_ frame: ShapedFrame, to link: PeerLink) {
    let now = MonotonicClock.now
    guard egress != nil else { return enterLink(frame, to: link, at: now) }
    egress!.append(
      .peer(link, frame), bytes: frame.bytes.readableBytes, connection: link.node.slot, isUrgent: frame.isUrgent,
      at: now)
    drainEgress(at: now)
  }

  /// Moves the reply that was just written for a client, `bytes` long, to the NIC's queue if the NIC is busy. The client's
  /// process emulates the link.
  package func limitEgress(ofLast bytes: Int, to connection: FrameConnection, at now: Instant) {
    guard egress != nil, !egress!.bypass(bytes: bytes, at: now) else { return }
    let start = connection.outgoing.writerIndex - bytes
    let frame = ByteBufferAllocator().buffer(bytes: connection.outgoing.readableBytesView.suffix(bytes))
    connection.outgoing.moveWriterIndex(to: start)
    guard egress!.hasCapacity else { return }
    egress!.append(
      .client(connection, frame), bytes: bytes, connection: Int(bitPattern: ObjectIdentifier(connection)),
      isUrgent: false, at: now)
    egress!.replyBytes += bytes
  }

  /// Writes the frames that have passed the NIC and their link to the connections.
  package func sendDueFrames() {
    let now = MonotonicClock.now
    drainEgress(at: now)
    while let frame = shaper.popDue(at: now) {
      guard let link = host.peers[NodeID(UInt32(frame.peer))],
        host.peers.isReady(link, isUrgent: frame.payload.isUrgent)
      else { continue }
      host.peers.enqueue(frame.payload, for: link)
    }
  }

  /// Drops what is queued or in flight to a peer whose connection closed.
  package func dropFrames(to link: PeerLink) {
    shaper.reset(link.node.slot)
    egress?.removeAll(of: link.node.slot)
  }

  private func drainEgress(at now: Instant) {
    while let (frame, departure) = egress?.popDeparting(at: now) {
      switch frame {
      case .peer(let link, let frame): enterLink(frame, to: link, at: departure)
      case .client(let connection, let bytes):
        egress!.replyBytes -= bytes.readableBytes
        connection.outgoing.writeImmutableBuffer(bytes)
        host.clients.touch(connection)
      }
    }
  }

  private func enterLink(_ frame: ShapedFrame, to link: PeerLink, at departure: Instant) {
    let bytes = frame.bytes.readableBytes
    link.counters.framesOut += 1
    link.counters.bytesOut += UInt64(bytes)
    guard shaper.admit(frame, bytes: bytes, isUrgent: frame.isUrgent, for: link.node.slot, at: departure) else {
      return
    }
    host.peers.enqueue(frame, for: link)
  }
}

extension NodeStartup {
  /// Prepares a node of the key-value service, with the emulation that its configuration asks for.
  convenience init(_ configuration: NodeConfiguration, creates: Bool) throws(NodeStartError) {
    try self.init(KeyValueService(), configuration, creates: creates)
    makeShaper = NodeShaper.make
  }
}

extension RunningNode {
  /// Starts a node of the key-value service, with its configured emulation.
  package static func start(_ configuration: NodeConfiguration, creates: Bool = false, log: Logger)
    async throws(NodeStartError) -> RunningNode
  {
    try await start(NodeStartup(configuration, creates: creates), log: log)
  }
}
