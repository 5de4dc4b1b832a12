/// How the nodes of a group reach each other where that is not TCP: a service mesh, Unix sockets, QUIC, a tunnel.
///
/// It opens and accepts ``NodeStream``s, and a replica does the rest: it greets, connects again when a stream ends, and bounds what
/// waits. A `TransportTrial` of `RaftTesting` tells whether a transport keeps what is promised here.
///
/// **Who is at the other end is for the transport to know.** A replica asks whoever gets through for the group's name and the node's
/// number, and believes the answers, unless it has certificates.
public protocol NodeTransport: Sendable {
  /// What accepts streams.
  associatedtype Listener: NodeListener

  /// Opens a stream to whoever listens at an address, which is any text that the transport understands.
  ///
  /// It throws when nobody is there, at the latest after ten seconds, and soon when its task is cancelled. A replica tries again after a
  /// pause, and opens one stream to a node at a time.
  func connect(to address: String) async throws -> Listener.Stream

  /// Listens at an address, where an earlier process of the node may have listened before. An error ends the start of the replica.
  func listen(at address: String) async throws -> Listener
}

/// Accepts the streams that other nodes open.
public protocol NodeListener: Sendable {
  /// What other nodes open.
  associatedtype Stream: NodeStream

  /// Waits for the next stream. After an error it is asked again, with a pause.
  func accept() async throws -> Stream

  /// Stops listening. It is called once, and ends a call of ``accept()`` that is under way, with an error.
  func close() async
}

/// Carries bytes between two nodes, both ways at the same time: each byte arrives once, and in order, or the stream ends.
///
/// One task reads while another one writes. Any error ends the stream.
public protocol NodeStream: Sendable {
  /// Waits for bytes from the other end and returns them, at least one; none once the other end has closed the stream, or is gone.
  func read() async throws -> [UInt8]

  /// Sends bytes, at most 64 KiB, and returns when there is room for more: whoever writes faster than the other end reads has to wait.
  func write(_ bytes: [UInt8]) async throws

  /// Closes the stream. What was written before still arrives, if the other end takes it.
  ///
  /// It is called once, be it that the other end has closed the stream, too. It ends calls that are under way.
  func close() async
}
