import Raft
import RaftNodeConfig
import RaftWire

/// Which peers may connect to this node.
extension PeerNetwork {
  /// The handshake to send to a node.
  func hello(for node: NodeID) -> Hello {
    var hello = Hello(
      cluster: host.configuration.cluster, receiver: node, sender: .node(introduction),
      groupCount: UInt16(host.configuration.groupCount), run: run)
    hello.knownStorage = storageToCompare(with: node)
    return hello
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
      if let known = otherStorage(of: caller) ?? laterIncarnation(than: caller) {
        return .refused(.staleIncarnation(known: known))
      }
      if isOtherFounder(hello.run) { return .refused(.otherFounding) }
      let own = storageToCompare(with: caller.node)
      let disputed = hello.knownStorage.filter { member, storage in own[member] != nil && own[member] != storage }
      if let member = disputed.keys.min() {
        host.logTrouble("\(caller.node) is rejected: \(HandshakeRejection.otherHistory(member))")
        return .refused(.otherHistory(member))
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

  /// The incarnation of a connected stateless node, if the caller is an earlier one.
  private func laterIncarnation(than caller: NodeIntroduction) -> UInt64? {
    guard !caller.role.isMember, let link = table[caller.node], link.isUp, let known = link.introduction?.incarnation
    else { return nil }
    return caller.incarnation < known ? known : nil
  }

  /// The known storage ID of a member, if it has changed. The member has then forgotten its votes and acknowledgements, and must
  /// not count under its old node ID.
  func otherStorage(of caller: NodeIntroduction) -> UInt64? {
    let known = host.storage.knownMembers[caller.node]?.incarnation ?? table[caller.node]?.introduction?.incarnation
    return caller.role.isMember && known != 0 && known != caller.incarnation ? known : nil
  }

  /// A founder that lost its directory and was created again can found the group a second time, with founders that never met it.
  /// The two logs then agree in terms and indices, so only its storage ID tells them apart. Empty unless this node has entries,
  /// and has never met the peer.
  private func storageToCompare(with peer: NodeID) -> [NodeID: UInt64] {
    let known = host.storage.knownMembers
    guard known[peer] == nil, let last = host.replica.member?.lastPosition, last.term > .zero else { return [:] }
    return known.storageIDs
  }

  /// Whether a peer and this node founded the group differently.
  func isOtherFounder(_ peer: MemberRun?) -> Bool {
    guard let own = run?.founding, let other = peer?.founding else { return false }
    return own != 0 && other != 0 && own != other
  }

  /// Whether the peer's certificate proves its node ID. Without TLS no proof is needed, since nodes listen only on
  /// loopback.
  func accepts(_ certificate: PeerCertificate?, of node: NodeID) -> Bool {
    security == nil || certificate?.carries(TransportSecurity.name(of: node)) == true
  }
}
