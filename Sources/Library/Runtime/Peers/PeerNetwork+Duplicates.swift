import Logging
import NIOCore
import Raft
import RaftSystem
import RaftWire

/// Noticing that a member runs twice, on copies of one data directory: a disk image that was restored, or started on two
/// machines.
///
/// Both have the member's number and its storage's, and each votes and acknowledges in the name of both: nothing that the group
/// commits is safe then. A restart looks the same at first. What tells them apart:
///
/// * Every start that reaches a peer is counted in the directory. A process whose count is not above that of one that was spoken with comes from an
///   older copy, whether or not the other still runs.
/// * A restarted process is the only one. While another is connected, it is asked with a ping, and who calls waits.
///   When the answer comes both are alive; when the connection ends, or is silent for ``dead``, it was a restart.
///
/// Whoever calls is refused, not who is connected: the group has counted on what that one acknowledged. Who is refused marks its
/// directory as rejected and stops. When each of the two is known to some node first, both stop, which costs a member and no data.
extension PeerNetwork {
  /// The process that shows that a caller's directory is an old copy; nil when none does.
  func newerRun(than run: MemberRun?, of node: NodeID) -> MemberRun? {
    guard let run, let known = table[node]?.run, known != run, run.start <= known.start else { return nil }
    return known
  }

  /// The link to a node whose connection belongs to another process than one that says it is the node.
  func contestedLink(to node: NodeID, by run: MemberRun?) -> PeerLink? {
    guard let link = table[node], let connection = link.connection, connection.run != run else { return nil }
    return link
  }

  /// Asks the process that is connected whether it is alive, while another one waits.
  func ask(_ link: PeerLink, about rival: FrameConnection, _ hello: Hello) {
    // Only the last caller is waited for: the one before it has most likely given up.
    let earlier = link.rival?.connection
    link.rival = PeerLink.Rival(connection: rival, hello: hello, asked: MonotonicClock.now)
    earlier?.close()
    askAgain(link)
  }

  private func askAgain(_ link: PeerLink) {
    writeDirectly(to: link, evenIfChoked: true) { $0.writeFrame(.ping(Ping(sentAt: MonotonicClock.now))) }
  }

  /// Takes a pong of the connected process: when it was asked for after another one had called, both are alive.
  func handlePong(_ link: PeerLink, asked: Instant) {
    guard let rival = link.rival, asked >= rival.asked else { return }
    link.rival = nil
    let known = link.connection?.run
    logDuplicate("\(link.node) runs twice, on copies of one data directory", rival.hello.run, known)
    // One of an earlier version knows no better word for it.
    rival.connection.refuse(
      rival.hello.run == nil
        ? .staleIncarnation(known: link.introduction?.incarnation ?? 0)
        : .copyRuns(start: known?.start ?? 0, at: link.connection?.remoteHost ?? "an unknown address"))
  }

  /// Goes on with a process that waits, once the connection of the one before it has ended.
  func goOnWithRival(of link: PeerLink) {
    guard let rival = link.rival, !host.hasEnded else { return }
    // Both ends may have opened a connection: the process is asked over the one that is left.
    guard link.connection == nil else { return askAgain(link) }
    link.rival = nil
    // Not while the ended connection is being taken care of.
    host.loop.execute { if case .rival = rival.connection.stage { rival.connection.answer(rival.hello) } }
  }

  /// Says it loudly.
  func logDuplicate(_ what: String, _ caller: MemberRun?, _ known: MemberRun?) {
    host.metrics.copiesRefused += 1
    func start(_ run: MemberRun?) -> String { run.map { "\($0.start)" } ?? "unknown" }
    host.log.critical(
      """
      \(what): the new connection is rejected. Never run two copies of one directory: remove the copy, and add its machine as a new \
      member if it is to stay
      """, metadata: ["caller_start": "\(start(caller))", "known_start": "\(start(known))"])
  }

  /// Whether a peer's refusal shows that this member runs on a copy of its directory, or on a new one under its old node ID.
  func isRejected(by refusal: HelloRefusal) -> Bool {
    switch refusal {
    case .copyRuns, .oldCopy: true
    case .staleIncarnation(let known): introduction.role.isMember && known != introduction.incarnation
    default: false
    }
  }

  /// Stops permanently after such a refusal, and sends nothing more.
  func standDown(_ refusal: HelloRefusal, says peer: NodeID) {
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
