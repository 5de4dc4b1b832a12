/// A transport between the nodes of a group other than TCP, such as a service mesh, Unix sockets, QUIC or a tunnel.
///
/// It opens and accepts ``NodeStream``s. The replica handles the handshake, reconnection and backpressure. Test a
/// transport against this contract with `TransportTrial` from `RaftTesting`.
///
/// **The transport must authenticate its peers.** Unless a replica has certificates, it trusts the group name and node
/// ID that a peer sends in the handshake.
public protocol NodeTransport: Sendable {
  /// The type that accepts streams.
  associatedtype Listener: NodeListener

  /// Opens a stream to an address, whose format the transport defines.
  ///
  /// It must throw within ten seconds if the peer is unreachable, and promptly if its task is cancelled. The replica
  /// retries after a delay, and opens one stream to a node at a time.
  func connect(to address: String) async throws -> Listener.Stream

  /// Listens at an address, which an earlier process of the node may have used. If it throws, the replica fails to
  /// start.
  func listen(at address: String) async throws -> Listener
}

/// Accepts the streams that other nodes open.
public protocol NodeListener: Sendable {
  /// The type of the accepted streams.
  associatedtype Stream: NodeStream

  /// Waits for the next stream. After an error, the replica retries with a delay.
  func accept() async throws -> Stream

  /// Stops listening, and makes a pending ``accept()`` throw. Called once.
  func close() async
}

/// A full-duplex byte stream between two nodes: each byte arrives once and in order, or the stream ends.
///
/// One task reads while another writes. Any error ends the stream.
public protocol NodeStream: Sendable {
  /// Waits for at least one byte. Returns an empty array once the peer has closed the stream or is gone.
  func read() async throws -> [UInt8]

  /// Sends at most 64 KiB. It must apply backpressure: suspend until there is buffer space for more.
  func write(_ bytes: [UInt8]) async throws

  /// Closes the stream and ends pending calls. The peer can still read what was already written.
  ///
  /// Called once, even if the peer has closed the stream first.
  func close() async
}
