import Logging
import NIOCore
import Raft
import RaftSystem
import RaftWire

/// Detects a member that runs twice on copies of one data directory, such as a disk image that was restored or started
/// on two machines.
///
/// Both processes have the member's node ID and storage ID, and each votes and acknowledges for both, so nothing that
/// the group commits is safe. At first this looks like a restart. Two checks tell them apart.
///
/// First, the directory counts every start that reaches a peer. A process whose count is not above that of one seen
/// earlier runs on an older copy, whether or not the other still runs.
///
/// Second, a restarted process is the only one. If another is still connected, it is pinged while the new one waits. A
/// pong means that both are alive. If the connection closes, or is silent for ``dead``, it was a restart.
///
/// The new process is rejected, not the connected one, whose acknowledgements the group has relied on. A rejected
/// process marks its directory as rejected and stops. If each of the two reaches some node first, both stop, which
/// loses a member but no data.
extension PeerNetwork {
  /// The known run that proves that a connecting peer's directory is an old copy; nil if there is none.
  func newerRun(than run: MemberRun?, of node: NodeID) -> MemberRun? {
    guard let run, let known = host.storage.knownMembers[node], known.mark != run.mark, run.start <= known.start else {
      return nil
    }
    return MemberRun(start: known.start, mark: known.mark)
  }

  /// The link to a node, if its connection belongs to a different process than the one that claims the node's ID.
  func contestedLink(to node: NodeID, by run: MemberRun?) -> PeerLink? {
    guard let link = table[node], let connection = link.connection, connection.run != run else { return nil }
    return link
  }

  /// Pings the connected process while the new one waits.
  func ask(_ link: PeerLink, about rival: FrameConnection, _ hello: Hello) {
    // Keep only the latest waiting connection: the previous one has most likely timed out.
    let earlier = link.rival?.connection
    link.rival = PeerLink.Rival(connection: rival, hello: hello, asked: MonotonicClock.now)
    earlier?.close()
    askAgain(link)
  }

  private func askAgain(_ link: PeerLink) {
    writeDirectly(to: link, evenIfChoked: true) { $0.writeFrame(.ping(Ping(sentAt: MonotonicClock.now))) }
  }

  /// Handles a pong from the connected process. If the ping was sent after the new process connected, both are alive.
  func handlePong(_ link: PeerLink, asked: Instant) {
    guard let rival = link.rival, asked >= rival.asked else { return }
    link.rival = nil
    let known = link.connection?.run
    logDuplicate("\(link.node) runs twice, on copies of one data directory", rival.hello.run, known)
    rival.connection.refuse(
      .copyRuns(start: known?.start ?? 0, at: link.connection?.remoteHost ?? "an unknown address"))
  }

  /// Resumes the handshake of a waiting process once its predecessor's connection has closed.
  func goOnWithRival(of link: PeerLink) {
    guard let rival = link.rival, !host.hasEnded else { return }
    // Both ends may have opened a connection: the process is pinged over the remaining one.
    guard link.connection == nil else { return askAgain(link) }
    link.rival = nil
    // Deferred until the closed connection has been cleaned up.
    host.loop.execute { if case .rival = rival.connection.stage { rival.connection.answer(rival.hello) } }
  }

  /// Logs the duplicate prominently.
  func logDuplicate(_ what: String, _ caller: MemberRun?, _ known: MemberRun?) {
    host.metrics.copiesRefused += 1
    func start(_ run: MemberRun?) -> String { run.map { "\($0.start)" } ?? "unknown" }
    host.log.critical(
      """
      \(what): the new connection is rejected. Never run two copies of one directory: remove the copy, and add its machine as a new \
      member if it is to stay
      """, metadata: ["caller_start": "\(start(caller))", "known_start": "\(start(known))"])
  }

  /// Whether a peer's rejection shows that this member runs on a copy of its directory, or on a new one under its old
  /// node ID.
  func isRejected(by refusal: HandshakeRejection) -> Bool {
    switch refusal {
    case .copyRuns, .oldCopy: true
    case .staleIncarnation(let known): introduction.role.isMember && known != introduction.incarnation
    default: false
    }
  }

  /// Stops permanently after such a rejection, and sends nothing more.
  func standDown(_ refusal: HandshakeRejection, says peer: NodeID) {
    guard !host.hasEnded else { return }
    host.isStopping = true
    host.log.critical("this node must not participate: \(refusal)", metadata: ["says": "\(peer)"])
    var reason = "\(refusal), says \(peer). "
    if case .staleIncarnation = refusal {
      reason += "Remove this member, and add its machine under a new node ID with an empty directory"
    } else {
      reason += """
        Two copies of one data directory must never run: keep the one that the group knows, remove the other, and add its \
        machine as a new member if it is to stay
        """
    }
    host.storage.reject(reason)
    host.closeEverything()
  }
}
