import NIOCore
import NIOPosix
import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// A client of the admin protocol: queries the status of nodes, and requests membership changes.
package struct Administrator: Sendable {
  /// The cluster that is administered.
  package var cluster: ClusterID
  let security: TransportSecurity?
  let group: any EventLoopGroup

  /// The timeout for a reply.
  package static let timeout = TimeSpan.seconds(10)

  /// Creates an administrator for a cluster; `tls` names its certificate, if the nodes require one.
  ///
  /// Throws ``TLSFilesError`` when the files cannot be used.
  package init(
    of cluster: ClusterID, tls: TLSFiles?, group: any EventLoopGroup = MultiThreadedEventLoopGroup.singleton
  ) throws(TLSFilesError) {
    self.cluster = cluster
    self.group = group
    security = try TransportSecurity.reading(tls)
  }

  /// Creates an administrator for a plaintext cluster with its own thread, which runs in the calling thread's network
  /// namespace; ``end()`` stops it.
  package static func inThisNamespace(of cluster: ClusterID) throws(TLSFilesError) -> Administrator {
    try Administrator(of: cluster, tls: nil, group: MultiThreadedEventLoopGroup(numberOfThreads: 1))
  }

  /// Stops the administrator's own thread, which releases its network namespace.
  package func end() { try? group.syncShutdownGracefully() }

  /// Sends a request to one node; throws ``AdministrationError`` if there is no response.
  package func ask(_ order: AdminOperation, of address: NetworkAddress) async throws(AdministrationError)
    -> AdminResponse
  {
    try await ask(order, of: address, expecting: nil)
  }

  /// Sends a request after verifying the peer's node ID; nil accepts any node. A cancelled task returns immediately.
  func ask(
    _ order: AdminOperation, of address: NetworkAddress, expecting node: NodeID?
  ) async throws(AdministrationError) -> AdminResponse {
    let hello = Hello(cluster: cluster, receiver: node, sender: .administrator, groupCount: 1)
    return try await exchange(.adminRequest(AdminRequest(id: 1, order: order)), hello, address) { frame in
      if case .adminReply(let reply) = frame { reply.answer } else { nil }
    }
  }

  /// Sends a request that moves keys between groups; the node replies as it does to clients.
  package func ask(
    _ request: ShardRequest, of address: NetworkAddress
  ) async throws(AdministrationError) -> ClientReply {
    let hello = Hello(cluster: cluster, receiver: nil, sender: .client, groupCount: 1)
    return try await exchange(.shardRequest(request), hello, address) { frame in
      if case .clientReply(let reply) = frame { reply } else { nil }
    }
  }

  private func exchange<Answer: Sendable>(
    _ request: Frame, _ hello: Hello, _ address: NetworkAddress, _ read: @escaping @Sendable (Frame) -> Answer?
  ) async throws(AdministrationError) -> Answer {
    let loop = group.next()
    let promise = loop.makePromise(of: Answer.self)
    loop.execute { self.exchange(request, hello, address, on: loop, promise, read) }
    do {
      return try await withTaskCancellationHandler {
        try await promise.futureResult.get()
      } onCancel: {
        promise.fail(AdministrationError(address: address, reason: "the request was abandoned"))
      }
    } catch {
      throw (error as? AdministrationError)
        ?? AdministrationError(address: address, reason: TransportErrorText.words(error))
    }
  }

  private func exchange<Answer: Sendable>(
    _ request: Frame, _ hello: Hello, _ address: NetworkAddress, on loop: any EventLoop,
    _ promise: EventLoopPromise<Answer>, _ read: @escaping @Sendable (Frame) -> Answer?
  ) {
    let box = NIOLoopBoundBox<OutgoingConnection?>(nil, eventLoop: loop)
    let timeout = loop.scheduleTask(in: .nanoseconds(Administrator.timeout.nanoseconds)) {
      promise.fail(AdministrationError(address: address, reason: "no response within \(Administrator.timeout)"))
    }
    box.value = OutgoingConnection.open(
      to: address, hello, security: security, on: loop,
      OutgoingConnection.Callbacks(
        ready: {
          var frame = ByteBufferAllocator().buffer(capacity: 128)
          frame.write(request)
          box.value?.send(frame)
        },
        frame: { frame, _ in
          if let answer = read(frame) { promise.succeed(answer) }
        },
        refused: { refusal in
          promise.fail(AdministrationError(address: address, reason: "\(refusal)", refusal: refusal))
        },
        closed: { reason in
          promise.fail(AdministrationError(address: address, reason: reason ?? "the connection was closed"))
        }))
    promise.futureResult.whenComplete { _ in
      timeout.cancel()
      box.value?.close()
      box.value = nil
    }
  }
}

/// Why a node did not respond.
package struct AdministrationError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The node's address.
  package var address: NetworkAddress
  /// What went wrong.
  package var reason: String
  /// The node's reason, if it rejected the handshake.
  package var refusal: HandshakeRejection?

  package var description: String { "\(address) does not respond: \(reason)" }
}
