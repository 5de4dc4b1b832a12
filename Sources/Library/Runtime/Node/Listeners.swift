import Glibc
import NIOCore
import NIOPosix
import RaftNodeConfig
import RaftSystem

extension NodeConfiguration {
  /// The node's advertised address, which with a custom transport may differ from its listen address.
  fileprivate var addressForOthers: NetworkAddress { nodes.first { $0.node == node }?.address ?? listen }
}

/// The sockets that a node listens on.
struct Listeners: Sendable {
  var all: [any Channel] = []
  /// Where other nodes connect.
  var nodes: NetworkAddress
  /// Where clients connect in the service's own protocol.
  var clients: NetworkAddress?
  /// Where the status page is.
  var status: NetworkAddress?

  /// Opens the sockets that the host's configuration asks for, all or none.
  static func open(for host: NodeHost, group: any EventLoop) -> EventLoopFuture<Listeners> {
    let configuration = host.configuration
    guard let transport = host.peers.transport else {
      return openSockets(for: host, nodes: configuration.listen, group)
    }
    return transport.listen(at: configuration.listen).flatMap { openSockets(for: host, nodes: nil, group) }
  }

  /// Opens the sockets, after the custom transport, if any, has started listening for peers.
  private static func openSockets(
    for host: NodeHost, nodes: NetworkAddress?, _ group: any EventLoop
  ) -> EventLoopFuture<Listeners> {
    let configuration = host.configuration
    let addresses: [(Kind, NetworkAddress?)] = [
      (.nodes, nodes), (.clients, configuration.clients), (.status, configuration.status),
    ]
    let wanted = addresses.compactMap { kind, address in address.map { (kind: kind, address: $0) } }
    let opened = wanted.map { kind, address in open(kind, address, host, group) }
    return EventLoopFuture.whenAllComplete(opened, on: group).flatMapThrowing { results in
      var listeners = Listeners(nodes: nodes ?? configuration.addressForOthers)
      var failure: (any Error)?
      for (want, result) in zip(wanted, results) {
        switch result {
        case .success(let channel): listeners.add(want.kind, want.address, channel)
        case .failure(let error):
          let reason = TransportErrorText.words(error)
          failure =
            failure ?? NodeStartError.network("cannot listen on \(want.address) for \(want.kind.rawValue): \(reason)")
        }
      }
      if let failure {
        for channel in listeners.all { channel.close(promise: nil) }
        throw failure
      }
      return listeners
    }
  }

  private enum Kind: String {
    case nodes
    case clients
    case status
  }

  private mutating func add(_ kind: Kind, _ address: NetworkAddress, _ channel: any Channel) {
    all.append(channel)
    let bound = NetworkAddress(host: address.host, port: UInt16(channel.localAddress?.port ?? Int(address.port)))
    switch kind {
    case .nodes: nodes = bound
    case .clients: clients = bound
    case .status: status = bound
    }
  }

  private static func open(
    _ kind: Kind, _ address: NetworkAddress, _ host: NodeHost, _ group: any EventLoop
  ) -> EventLoopFuture<any Channel> {
    let socket: CInt
    do { socket = try listener(at: address) } catch { return group.makeFailedFuture(error) }
    return ServerBootstrap(group: group)
      .serverChannelOption(.backlog, value: 1_024)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.writeBufferWaterMark, value: PeerNetwork.choke)
      // A client may half-close after its request, and still gets the reply.
      .childChannelOption(.allowRemoteHalfClosure, value: kind == .clients)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          let pipeline = channel.pipeline.syncOperations
          switch kind {
          case .status: try StatusPage.attach(to: pipeline, host: host)
          case .nodes:
            if let security = host.peers.security { try pipeline.addHandler(security.serverHandler()) }
            try pipeline.addHandler(FrameConnection(host: host, to: nil))
          case .clients:
            if let security = host.peers.security { try pipeline.addHandler(security.serverHandler()) }
            guard let handler = host.replica.clientHandler() else { throw ChannelError.operationUnsupported }
            try pipeline.addHandler(handler)
          }
        }
      }
      .withBoundSocket(socket)
  }

  /// A bound close-on-exec socket. A child process that inherited it would keep the address in use after the node has
  /// stopped.
  private static func listener(at address: NetworkAddress) throws -> CInt {
    let resolved = try SocketAddress.makeAddressResolvingHost(address.host, port: Int(address.port))
    return try resolved.withSockAddr { try TCPSocket.listener(at: $0, socklen_t($1)) }
  }
}
