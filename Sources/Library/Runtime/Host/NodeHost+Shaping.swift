import NIOCore
import Raft
import RaftBase
import RaftKeyValue
import RaftLinkPlans
import RaftNetworkModel
import RaftNodeConfig
import RaftReplica
import RaftWire

/// A frame that waits for the emulated network card.
enum EgressFrame {
  case peer(PeerLink, ShapedFrame)
  case client(FrameConnection, ByteBuffer)
}

/// The path of a frame in a testbed that emulates the network in the sender: the network card, then the link, then the socket.
extension NodeHost {
  /// Sets up the emulated card and links, if the configuration has any.
  ///
  /// Throws ``NodeRefusal`` when the links do not fit the sites, or their shared table cannot be opened.
  func setUpShaping() throws(NodeRefusal) {
    guard configuration.links != nil || configuration.egress != nil else { return }
    do {
      linkTable = try configuration.links?.table(sites: configuration.sites)
      let reservations = try LinkReservations(siteCount: configuration.sites.count, path: configuration.sharedLinks)
      shaper = LinkShaper(seed: random.next(), reservations: reservations)
    } catch {
      throw .configuration("links: \(error)")
    }
    egress = configuration.egress.map { EgressLimiter(rate: $0) }
  }

  /// Sends a frame to a peer through card and link. Its delay counts from now, not from the beginning of the turn: a loop that
  /// was busy must not make a link shorter.
  func shape(_ frame: ShapedFrame, to link: PeerLink) {
    let now = MonotonicClock.now
    guard egress != nil else { return enterLink(frame, to: link, at: now) }
    egress!.append(.peer(link, frame), bytes: frame.bytes.readableBytes, isUrgent: frame.isUrgent, at: now)
    drainEgress(at: now)
  }

  /// Moves the reply that was just written for a client, `bytes` long, to the card's queue if the card is busy. The client's
  /// process emulates the link.
  func limitEgress(ofLast bytes: Int, to connection: FrameConnection, at now: Instant) {
    guard !egress!.bypass(bytes: bytes, at: now) else { return }
    let start = connection.outgoing.writerIndex - bytes
    let frame = allocator.buffer(bytes: connection.outgoing.readableBytesView.suffix(bytes))
    connection.outgoing.moveWriterIndex(to: start)
    guard egress!.hasCapacity else { return }
    egress!.append(.client(connection, frame), bytes: bytes, isUrgent: false, at: now)
    egress!.replyBytes += bytes
  }

  /// Rejects a read whose reply would wait too long for the card. Returns whether it did.
  func rejectIfCardIsOverloaded(_ request: ClientRequest, from address: ClientAddress) -> Bool {
    guard let bytes = egress?.replyBytes, bytes > 0, let limit = configuration.group.maximumQueueing,
      request.operation.isRead
    else { return false }
    let delay = egress!.time(forBytes: bytes)
    guard delay > limit else { return false }
    process.reject(request, from: address, delay: delay, limit: limit)
    scheduleTurn()
    return true
  }

  /// Moves what card and links let through by now to the connections.
  func sendDueFrames() {
    guard shaper != nil else { return }
    let now = MonotonicClock.now
    drainEgress(at: now)
    while let frame = shaper!.popDue(at: now) {
      guard let link = peers.linkAtSlot(frame.peer), isReady(link, isUrgent: frame.payload.isUrgent) else { continue }
      link.sendQueue.add(frame.payload)
      touch(link)
    }
  }

  /// Drops what is queued or in flight to a peer whose connection closed.
  func dropShapedFrames(to link: PeerLink) {
    shaper?.reset(link.node.slot)
    guard egress != nil, !hasEnded else { return }
    egress!.removeAll { if case .peer(let target, _) = $0 { target === link } else { false } }
    // The turn starts the card's next frame.
    scheduleTurn()
  }

  private func drainEgress(at now: Instant) {
    while let (frame, departure) = egress?.popDeparting(at: now) {
      switch frame {
      case .peer(let link, let frame): enterLink(frame, to: link, at: departure)
      case .client(let connection, let bytes):
        egress!.replyBytes -= bytes.readableBytes
        connection.outgoing.writeImmutableBuffer(bytes)
        touch(connection)
      }
    }
  }

  private func enterLink(_ frame: ShapedFrame, to link: PeerLink, at departure: Instant) {
    let bytes = frame.bytes.readableBytes
    link.counters.framesOut += 1
    link.counters.bytesOut += UInt64(bytes)
    guard shaper!.take(frame, bytes: bytes, isUrgent: frame.isUrgent, for: link.node.slot, at: departure) else {
      return
    }
    link.sendQueue.add(frame)
    touch(link)
  }
}
