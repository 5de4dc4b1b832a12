import Raft
import RaftNodeConfig
import RaftWire

/// Which peers may connect to this node.
extension PeerNetwork {
  /// The handshake to send to a node.
  func hello(for node: NodeID) -> Hello {
    Hello(
      cluster: host.configuration.cluster, receiver: node,
      sender: .node(introduction),
      groupCount: UInt16(host.configuration.groupCount), run: run)
  }

  /// The reply to an incoming handshake.
  func answer(to hello: Hello, certificate: PeerCertificate?) -> HelloReply {
    let answer = hello.answer(
      by: introduction, of: host.configuration.cluster, groupCount: UInt16(host.configuration.groupCount))
    guard case .accepted(var welcome) = answer else { return answer }
    welcome.run = run
    if host.isStopping { return .refused(.stopping) }
    if !host.hasSpareCapacity { return .refused(.tooManyConnections) }
    switch hello.sender {
    case .node(let caller):
      guard accepts(certificate, of: caller.node) else { return .refused(.unknownSender) }
      if let known = table[caller.node]?.introduction, isOver(caller, known) {
        return .refused(.staleIncarnation(known: known.incarnation))
      }
      if let newest = newerRun(than: hello.run, of: caller.node) {
        logDuplicate("\(caller.node) connected from a data directory that is an old copy", hello.run, newest)
        return .refused(.oldCopy(start: newest.start))
      }
      guard host.storage.recordAnnouncement() else { return .refused(.stopping) }
    case .client: break
    case .administrator:
      guard security == nil || certificate?.carries(TransportSecurity.administrator) == true
      else { return .refused(.unknownSender) }
    }
    return .accepted(welcome)
  }

  /// Whether a connecting peer is an earlier incarnation of a connected stateless node, or a member on different
  /// storage.
  private func isOver(_ caller: NodeIntroduction, _ known: NodeIntroduction) -> Bool {
    if caller.role.isMember { return isAnotherStorage(caller) }
    return table[caller.node]?.isUp == true && caller.incarnation < known.incarnation
  }

  /// Whether a member's storage ID has changed. It has then forgotten its votes and acknowledgements, and must not
  /// count under its old node ID. Remembered for as long as this node runs.
  func isAnotherStorage(_ caller: NodeIntroduction) -> Bool {
    guard caller.role.isMember, let known = table[caller.node]?.introduction, known.incarnation != 0 else {
      return false
    }
    return known.incarnation != caller.incarnation
  }

  /// Whether the peer's certificate proves its node ID. Without TLS no proof is needed, since nodes listen only on
  /// loopback.
  func accepts(_ certificate: PeerCertificate?, of node: NodeID) -> Bool {
    security == nil || certificate?.carries(TransportSecurity.name(of: node)) == true
  }
}
